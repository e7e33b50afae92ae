import { describe, expect, it } from 'vitest';
import { pb } from '../../../../proto/index.js';
import { plainKey } from '../../../../proto/keys.js';
import { tagOf, txnProblem } from '../../../../proto/kv-txn.js';
import {
  CORRECTIONS_ENTRY_FORMAT,
  ENTRY_FORMAT,
  ENTRY_FORMAT_MAX,
  KEY_RANGES_ENTRY_FORMAT,
} from '../../../../proto/versions.js';
import { MINUTE, T0 } from '../../testing/commands.js';
import { CHILD, cut } from '../../testing/cut.js';
import { get, KeyGroup, put, remove, text } from '../../testing/key-group.js';
import { answerBytes } from '../../testing/replica.js';

const { OPERATOR_EQUAL, OPERATOR_NOT_EQUAL, OPERATOR_LESS, OPERATOR_GREATER } = pb.KvCondition.Operator;
const oldPut = (key: string, value: string): pb.Command.$Properties => ({
  kvPut: { key, value: Buffer.from(value) },
});

describe('a transaction', () => {
  it('writes at one revision, and each operation sees the ones before it', () => {
    const group = new KeyGroup();
    const { kv } = group.run(
      put('{a}x', '1'),
      { key: '{a}x', add: { by: 4 } },
      get('{a}x'),
      put('{a}y', 'y'),
      remove('{a}z'),
    );
    expect(kv?.revision).toBe(T0 * 1000);
    expect(
      kv?.txn?.results?.map(({ found, value, revision }) => [found, text(value), revision ?? 0]),
    ).toEqual([
      [true, '', kv?.revision],
      [true, '5', kv?.revision],
      [true, '5', kv?.revision],
      [true, '', kv?.revision],
      [false, '', 0],
    ]);
    expect(group.read('{a}y')).toEqual({ value: 'y', revision: kv?.revision, expiresMs: 0 });
  });

  it.each([
    [{ key: '{a}x', value: Buffer.from('m') }, [true, false, false, false]],
    [{ key: '{a}x', value: Buffer.from('n') }, [false, true, true, false]],
    [{ key: '{a}x', value: Buffer.from('') }, [false, true, false, true]],
    [{ key: '{a}x', revision: T0 * 1000 }, [true, false, false, false]],
    [{ key: '{a}x', revision: 0 }, [false, true, false, true]],
    [{ key: '{a}none', revision: 0 }, [true, false, false, false]],
    [{ key: '{a}none', value: Buffer.from('') }, [false, false, false, false]],
  ])('chooses its branch by the condition %j', (condition, expected) => {
    const group = new KeyGroup();
    group.run(put('{a}x', 'm'));
    const branches = [OPERATOR_EQUAL, OPERATOR_NOT_EQUAL, OPERATOR_LESS, OPERATOR_GREATER].map((operator) => {
      const conditions = [{ ...condition, operator }];
      const { kv } = group.txn({
        conditions,
        success: [put('{a}ran', 'true')],
        failure: [put('{a}ran', 'false')],
      });
      expect(group.read('{a}ran')?.value).toBe(String(kv?.txn?.succeeded));
      return kv?.txn?.succeeded;
    });
    expect(branches).toEqual(expected);
  });

  it.each<[string, pb.KvOperation.$Properties[]]>([
    ['BELOW_FLOOR', [{ key: '{a}n', add: { by: -6, floor: 0 } }]],
    ['ABOVE_CEILING', [{ key: '{a}n', add: { by: 1, ceiling: 0 } }]],
    ['NOT_A_NUMBER', [{ key: '{a}large', add: { by: 1 } }]],
    ['NOT_A_NUMBER', [{ key: '{a}n', add: { by: Number.MAX_SAFE_INTEGER } }]],
    ['RESULT_TOO_LARGE', Array.from({ length: 5 }, () => get('{a}large'))],
  ])('changes nothing if it is rejected with %s', (reason, operations) => {
    const group = new KeyGroup();
    group.run(put('{a}n', '5'), put('{a}large', 'x'.repeat(65_536)));
    const { last } = group.replica.machine.state.revisions;
    expect(group.run(put('{a}first', 'x'), ...operations).refusal?.reason).toBe(reason);
    expect([group.read('{a}first'), group.read('{a}n')?.value]).toEqual([undefined, '5']);
    expect(group.replica.machine.state.revisions.last).toBe(last);
  });

  describe('with several keys', () => {
    const transfer = {
      requestId: 'move',
      kvTxn: {
        conditions: [{ key: '{a}frozen', revision: 0 }],
        success: [put('{a}x', '1'), put('{a}y', '1')],
      },
    };
    const settle = (group: KeyGroup, key: string) =>
      group.send({ getOutcome: { key, askedRequestId: 'move' } })[0]?.asked;

    it.each(['{a}frozen', '{a}x', '{a}y'])('is settled by %s, also after a restart', (key) => {
      const group = new KeyGroup();
      group.send(transfer);
      group.replica.restart();
      expect(settle(group, key)?.kv?.txn?.succeeded).toBe(true);
      expect(settle(group, '{a}other')?.refusal?.reason).toBe('ABANDONED');
    });

    it.each(['{a}frozen', '{a}y'])('never runs after it was settled by %s', (key) => {
      const group = new KeyGroup();
      expect(settle(group, key)?.refusal?.reason).toBe('ABANDONED');
      expect(group.send(transfer)[0]?.refusal?.reason).toBe('ABANDONED');
      expect(group.read('{a}x')).toBeUndefined();
    });

    it('leaves its request id free for a command on a further key', () => {
      const group = new KeyGroup();
      group.send(transfer, { requestId: 'move', ...oldPut('{a}x', '2') });
      expect(group.read('{a}x')?.value).toBe('2');
    });
  });

  it('runs once for a request id, also after a restart', () => {
    const group = new KeyGroup();
    const command = { requestId: 'once', kvTxn: { success: [{ key: 'n', add: { by: 1 } }] } };
    const [first] = group.send(command);
    group.replica.restart();
    const [again] = group.send(command);
    expect([again?.repeated, answerBytes(again!)]).toEqual([true, answerBytes(first!)]);
    expect(group.read('n')?.value).toBe('1');
  });

  it.each<[pb.KvTxn.$Properties, RegExp]>([
    [{}, /^transaction needs/],
    [{ success: [get('a'), get('b')] }, /same tag, but "a" and "b"/],
    [{ conditions: [{ key: '{a}', revision: 0 }], failure: [get('{ab}')] }, /same tag/],
    [{ success: Array.from({ length: 65 }, () => get('a')) }, /may have 64 .* has 65/],
    [{ success: Array.from({ length: 4 }, () => put('a', 'x'.repeat(65_536))) }, /256 KiB.* has 262148/],
    [{ success: [put('a', '', 4_999)] }, /^success\[0\].ttl_ms must be from 5 seconds/],
    [{ failure: [{ key: 'a', renew: {} }] }, /^failure\[0\].ttl_ms/],
    [{ success: [{ key: 'a' }] }, /action must be exactly one/],
    [{ conditions: [{ key: 'a' }] }, /operand must be either/],
  ])('is invalid if it breaks a limit (case %#)', (txn, message) => {
    const problem = txnProblem(txn);
    expect(`${problem?.field} ${problem?.message}`).toMatch(message);
    expect(new KeyGroup().txn(txn).refusal?.reason).toBe('INVALID_REQUEST');
  });

  it('is invalid in an entry of an older format, as it is for older versions', () => {
    const group = new KeyGroup();
    group.replica.format = CORRECTIONS_ENTRY_FORMAT;
    expect(group.run(put('a', '1')).refusal?.reason).toBe('INVALID_REQUEST');
  });
});

describe('a tag', () => {
  it('ends at the first closing brace after an opening one', () => {
    expect(['{a}/b}', 'app/{a}b', '}{a}', '{a', 'a}'].map(tagOf)).toEqual([
      '{a}',
      'app/{a}',
      '}{a}',
      undefined,
      undefined,
    ]);
  });

  it('is divided by no split', () => {
    const group = new KeyGroup();
    group.run(put('{a}x', '1'));
    const splits = ['{a}x', '{a}', '{a'].map((key) => {
      const split = {
        key: plainKey(key),
        child: CHILD,
        confVersion: 1,
        rangeVersion: 1,
        replicas: [{ replicaId: 1 }],
      };
      group.replica.apply(
        pb.CommandEntry.encode({ format: KEY_RANGES_ENTRY_FORMAT, timeMs: T0, split }).finish(),
      );
      return group.replica.machine.splitOrdered !== undefined;
    });
    expect(splits).toEqual([false, true, true]);
  });

  it('that an older split has divided rejects transactions on keys of both groups', () => {
    const parent = new KeyGroup();
    parent.replica.format = CORRECTIONS_ENTRY_FORMAT;
    parent.send(oldPut('{a}x', '1'));
    const left = new KeyGroup(cut(parent.replica, plainKey('{a}y')).left);
    expect(left.run(put('{a}x', '2'), put('{a}z', '2')).refusal?.reason).toBe('TAG_DIVIDED');
    expect(left.read('{a}x')?.value).toBe('1');
  });
});

describe('revisions', () => {
  it('begin with the new format, and then count in entries of every format', () => {
    const group = new KeyGroup();
    group.replica.format = CORRECTIONS_ENTRY_FORMAT;
    expect(group.send(oldPut('a', '1'))[0]?.kv).toEqual({ found: true });
    expect([group.read('a')?.revision, group.replica.machine.lacksRevisions]).toEqual([0, true]);
    group.replica.apply(group.replica.machine.migrationEntry(T0, ENTRY_FORMAT_MAX));
    group.replica.restart();
    expect([group.read('a')?.revision, group.replica.machine.lacksRevisions]).toEqual([1, false]);
    group.replica.format = ENTRY_FORMAT;
    const answers = group.send(oldPut('a', '2'), oldPut('a', '3'));
    expect(answers.map(({ kv }) => kv?.revision)).toEqual([T0 * 1000, T0 * 1000 + 1]);
  });

  it('keep rising in the child of a split', () => {
    const parent = new KeyGroup();
    parent.send(oldPut('z', '1'), oldPut('z', '2'));
    const child = new KeyGroup(cut(parent.replica, plainKey('m')).right);
    expect(child.run(put('z', '3')).kv?.revision).toBe(T0 * 1000 + 2);
  });
});

describe('a key with a time to live', () => {
  it('expires at its deadline in an idle group, and a renewal survives a restart and keeps the revision', () => {
    const group = new KeyGroup();
    const revision = group.run(put('lock', 'ann', MINUTE)).kv?.revision;
    group.nowMs += 30_000;
    expect(group.run({ key: 'lock', renew: { ttlMs: MINUTE } }).kv?.revision).toBe(0);
    group.replica.restart();
    const expiresMs = T0 + 90_000;
    expect(group.replica.machine.nextDeadlineMs()).toBe(expiresMs);
    group.tickAt(expiresMs - 1);
    expect(group.read('lock')).toEqual({ value: 'ann', revision, expiresMs });
    group.tickAt(expiresMs);
    expect([group.read('lock'), group.replica.machine.nextDeadlineMs()]).toEqual([undefined, undefined]);
    expect(group.run({ key: 'lock', renew: { ttlMs: MINUTE } }).kv?.txn?.results).toEqual([{ found: false }]);
  });

  it('keeps its expiry in an add or a decrement, and loses it in a put', () => {
    const group = new KeyGroup();
    group.run({ key: 'n', add: { by: 5, ttlMs: MINUTE } });
    group.run({ key: 'n', add: { by: 5, ttlMs: 2 * MINUTE } });
    group.send({ kvDecrement: { key: 'n', by: 1 } });
    expect(group.read('n')).toMatchObject({ value: '9', expiresMs: T0 + MINUTE });
    group.send(oldPut('n', '1'));
    expect(group.replica.machine.nextDeadlineMs()).toBeUndefined();
  });

  it('is expired by a command that names it, although the entry has expired its 256 keys', () => {
    const group = new KeyGroup();
    const keys = Array.from({ length: 600 }, (_, at) => `k${1_000 + at}`);
    group.send(...keys.map((key) => ({ kvTxn: { success: [put(key, 'x', MINUTE)] } })));
    group.nowMs += MINUTE;
    expect(group.run(get('k1599')).kv?.txn?.results).toEqual([{ found: false }]);
    expect(keys.filter((key) => group.read(key))).toHaveLength(600 - 256 - 1);
    for (const _ of [1, 2]) group.tickAt(group.replica.machine.nextDeadlineMs() ?? 0);
    expect(keys.filter((key) => group.read(key))).toEqual([]);
  });
});
