import { describe, expect, it } from 'vitest';
import { plainKey } from '../../../../proto/keys.js';
import { DELETE_PAGE_KEYS_MAX, deletePageProblem, TTL_MS_MIN } from '../../../../proto/kv-txn.js';
import { LEVEL_32_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { ENTRY_KEY_EXPIRES_MAX } from '../../limits.js';
import { MINUTE } from '../../testing/commands.js';
import { cut } from '../../testing/cut.js';
import { Consumer, KeyGroup, put } from '../../testing/key-group.js';

const page = (...keys: string[]) => ({ kvDeletePage: { keys } });

function groupWith(keys: readonly string[], ttlMs = 0): KeyGroup {
  const group = new KeyGroup();
  for (const key of keys) group.run(put(key, '1', ttlMs));
  return group;
}

describe('deleting a page of keys', () => {
  it('counts the keys that existed, and leaves a tombstone without an expiry for each', () => {
    const group = groupWith(['a', 'b', 'c'], MINUTE);
    const consumer = new Consumer('keys');
    consumer.pass(group.replica);
    expect(group.send(page('a', 'absent', 'c', 'a'))[0]?.kv).toMatchObject({ deleted: 2, keysLeft: 0 });
    expect(consumer.pass(group.replica, 1)).toEqual(['a deleted', 'c deleted']);
    group.tickAt(group.nowMs + MINUTE);
    expect(consumer.pass(group.replica)).toEqual(['b deleted']);
  });

  it('stops at a split, where a retry has its first answer and spares a key that was written again', () => {
    const group = groupWith(['a', 'b', 'x', 'y']);
    const first = { ...page('a', 'x'), requestId: 'first' };
    group.send(first);
    group.run(put('a', 'again'));
    const { left, right } = cut(group.replica, plainKey('m'));
    const [retry, second] = new KeyGroup(left).send(first, page('b', 'y'));
    expect(retry).toMatchObject({ repeated: true, kv: { deleted: 2, keysLeft: 0 } });
    expect(second?.kv).toMatchObject({ deleted: 1, keysLeft: 1 });
    expect([left, right].map((half) => new Consumer('keys').pass(half))).toEqual([['a=again'], ['y=1']]);
  });

  it('does not count an overdue key, and takes its revision after that key has expired', () => {
    const due = Array.from({ length: ENTRY_KEY_EXPIRES_MAX }, (_, n) => `due/${n}`);
    const group = groupWith([...due, 'overdue'], TTL_MS_MIN);
    group.run(put('a', '1'));
    group.nowMs += TTL_MS_MIN;
    const { kv } = group.send(page('a', 'overdue'))[0]!;
    expect(kv).toMatchObject({ deleted: 1, revision: group.replica.machine.state.revisions.last });
  });

  it('is invalid in an entry of the previous release', () => {
    const group = groupWith(['a']);
    group.replica.format = LEVEL_32_ENTRY_FORMAT - 1;
    expect(group.send(page('a'))[0]?.refusal?.reason).toBe('INVALID_REQUEST');
    expect(group.read('a')).toBeDefined();
  });

  it.each([
    ['no key', [], 'keys'],
    ['too many keys', Array<string>(DELETE_PAGE_KEYS_MAX + 1).fill('a'), 'keys'],
    ['an empty key', ['a', ''], 'keys[1]'],
    ['a key of the services', ['a', 'railkv/contact/ada'], 'keys[1]'],
  ])('rejects %s', (_, keys, field) => {
    expect(deletePageProblem({ keys })?.field).toBe(field);
  });
});
