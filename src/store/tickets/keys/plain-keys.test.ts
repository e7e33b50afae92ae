import { describe, expect, it } from 'vitest';
import type { pb } from '../../../proto/index.js';
import { plainKey } from '../../../proto/keys.js';
import { KEY_RANGES_ENTRY_FORMAT, LEDGER_ENTRY_FORMAT } from '../../../proto/versions.js';
import { KEY_TREE_BUCKET } from '../../state/physical-key.js';
import { eventsBucket, PLAIN_BUCKETS, plainBucketOf } from '../buckets.js';
import { MIGRATION_ROWS_MAX } from '../limits.js';
import { kvGet, missingKvGet } from '../reads/reads.js';
import { MINUTE, plain, T0 } from '../testing/commands.js';
import { cut } from '../testing/cut.js';
import { answerBytes, encodeEntry, Replica } from '../testing/replica.js';

const put = (key: string, value: string): pb.Command.$Properties =>
  plain({ kvPut: { key, value: Buffer.from(value) } }, { requestId: `put-${key}-${value}` });
const decrement = (requestId: string): pb.Command.$Properties =>
  plain({ kvDecrement: { key: 'left', by: 1 } }, { requestId });

const send = (replica: Replica, format: number, commands: readonly pb.Command.$Properties[], timeMs = T0) =>
  replica.apply(
    encodeEntry(
      timeMs,
      commands.map((command) => ({ command })),
      { format },
    ),
  );

function get(replica: Replica, key: string): string | undefined {
  replica.load(() => missingKvGet(replica.machine, { key }));
  const { value } = kvGet(replica.machine, { key });
  return value ? Buffer.from(value).toString() : undefined;
}

function hashedRows(replica: Replica): number {
  replica.checkpoint();
  let rows = 0;
  for (let number = 0; number < PLAIN_BUCKETS; number += 1)
    rows += replica.store.rowsOf(plainBucketOf(number)).size;
  return rows;
}

const KEYS = Array.from({ length: 600 }, (_, n) => `key/${n}`);
const DECREMENTS = Array.from({ length: 700 }, (_, n) => decrement(`d${n}`));

/** A group as the previous level wrote it. One key has more request ids than a step moves. */
function written(): { replica: Replica; answers: readonly pb.Answer.$Properties[] } {
  const replica = new Replica();
  send(replica, LEDGER_ENTRY_FORMAT, [put('left', '1000'), ...KEYS.map((key) => put(key, 'old'))]);
  return { replica, answers: send(replica, LEDGER_ENTRY_FORMAT, DECREMENTS) };
}

const step = (replica: Replica) => replica.apply(replica.machine.migrationEntry(T0, 10));

describe('the migration of plain keys', () => {
  it('moves a bounded number of rows in each step, and keeps every key and request id readable meanwhile', () => {
    const { replica, answers } = written();
    for (let before = hashedRows(replica), n = 0; !replica.machine.canSplitKeys; n += 1) {
      step(replica);
      const after = hashedRows(replica);
      expect(before - after).toBeLessThanOrEqual(MIGRATION_ROWS_MAX);
      replica.restart();
      expect(KEYS.filter((key) => get(replica, key) !== 'old')).toEqual([]);
      const [again] = send(replica, KEY_RANGES_ENTRY_FORMAT, [DECREMENTS[20 * n]!]);
      expect([again?.repeated, answerBytes(again!)]).toEqual([true, answerBytes(answers[20 * n]!)]);
      before = hashedRows(replica);
    }
    expect(hashedRows(replica)).toBe(0);
    expect(send(replica, KEY_RANGES_ENTRY_FORMAT, DECREMENTS).every(({ repeated }) => repeated)).toBe(true);
    expect(get(replica, 'left')).toBe('300');
  });

  it('gives the same rows whatever is in memory, and never brings back a key that was changed meanwhile', () => {
    const replicas = [written().replica, written().replica] as const;
    for (let n = 0; !replicas[0].machine.canSplitKeys; n += 1) {
      for (const replica of replicas) {
        step(replica);
        // A leader that has just restarted writes an old format until it knows the level.
        const remove = plain({ kvDelete: { key: `key/${100 + n}` } }, { requestId: `delete${n}` });
        send(replica, n % 2 === 0 ? KEY_RANGES_ENTRY_FORMAT : 1, [put(`key/${n}`, 'new'), remove]);
      }
      if (n % 3 === 0) replicas[1].restart();
      else replicas[1].cache.trim(0);
    }
    for (const replica of replicas) replica.checkpoint();
    expect(replicas[1].store.dump()).toEqual(replicas[0].store.dump());
    expect(['key/9', 'key/109', 'key/599'].map((key) => get(replicas[1], key))).toEqual([
      'new',
      undefined,
      'old',
    ]);
  });

  it('loads the small buckets of a step together, so that a replay does not wait for the disk once for each', () => {
    const replica = new Replica();
    send(replica, LEDGER_ENTRY_FORMAT, [put('a', '1')]);
    replica.restart();
    const entry = replica.machine.migrationEntry(T0, 10);
    const rounds: number[] = [];
    replica.load(() => {
      const missing = replica.machine.missing(entry);
      rounds.push(missing.length);
      return missing;
    });
    expect(rounds.slice(-8)).toEqual([expect.any(Number), 1, 2, 4, 8, 16, 32, 0]);
  });

  it('is not needed in a new group, which loads no hash bucket after its first entry', () => {
    const replica = new Replica();
    replica.one(T0, put('a', '1'));
    const { loads } = replica.store;
    replica.one(T0, put('b', '2'));
    expect([replica.machine.canSplitKeys, replica.store.loads, hashedRows(replica)]).toEqual([
      true,
      loads,
      0,
    ]);
  });

  it('leaves it as it was whether buyers are notified', () => {
    const replica = new Replica();
    replica.notes = true;
    replica.one(T0, put('a', '1'));
    step(replica);
    expect(replica.machine.state.notifiesAll).toBe(true);
  });
});

describe('plain keys in a key tree', () => {
  it('take their request ids along in a split', () => {
    const { replica } = written();
    while (!replica.machine.canSplitKeys) step(replica);
    const { left, right } = cut(replica, plainKey('key/3'));
    expect(KEYS.filter((key) => get(key < 'key/3' ? left : right, key) !== 'old')).toEqual([]);
    expect(right.send(T0, { command: DECREMENTS[0]!, rangeVersion: 2 })[0]?.repeated).toBe(true);
    expect(() => get(left, 'left')).toThrow('another group');
  });

  it('have their expired request ids swept by commands on other keys', () => {
    const replica = new Replica();
    send(replica, KEY_RANGES_ENTRY_FORMAT, [put('left', '1000'), ...DECREMENTS]);
    const rows = (): number => {
      replica.checkpoint();
      return replica.store.rowsOf(KEY_TREE_BUCKET).size;
    };
    expect(rows()).toBeGreaterThan(20);
    const later = T0 + 60 * MINUTE;
    for (let n = 0; n < 100; n += 1) replica.one(later + n, { ...put('a', `${n}`), notAfterMs: later + n });
    expect(rows()).toBeLessThan(6);
    expect(get(replica, 'left')).toBe('300');
  });
});

describe('event rows', () => {
  it('are not written from format 10 on, and the old ones are deleted', () => {
    const replica = new Replica();
    for (let n = 0; n < 100; n += 1) send(replica, LEDGER_ENTRY_FORMAT, [put('a', `${n}`)]);
    const events = (): number => replica.store.rowsOf(eventsBucket(replica.group)).size;
    expect(events()).toBe(100);
    for (let n = 0; n < 2; n += 1) send(replica, KEY_RANGES_ENTRY_FORMAT, [put('b', `${n}`)]);
    expect(events()).toBe(0);
  });
});

it('the cache evicts no bucket that the store has released at the end of a split', () => {
  const replica = new Replica();
  send(replica, LEDGER_ENTRY_FORMAT, [put('key', 'value')]);
  replica.checkpoint();
  const buckets = Array.from({ length: PLAIN_BUCKETS }, (_, number) => plainBucketOf(number));
  const loaded = buckets.filter((bucket) => replica.store.isLoaded(bucket));
  expect(loaded).not.toEqual([]);
  for (const bucket of loaded) replica.store.forget(bucket);
  expect(() => replica.cache.trim(0)).not.toThrow();
});
