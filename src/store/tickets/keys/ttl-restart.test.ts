/** Tests that the TTLs of keys, locks and waiters restart when the group's time is set back. */
import { describe, expect, it } from 'vitest';
import { plainKey } from '../../../proto/keys.js';
import { TTL_ENTRY_FORMAT } from '../../../proto/versions.js';
import { ENTRY_KEY_EXPIRES_MAX } from '../limits.js';
import { MINUTE, T0 } from '../testing/commands.js';
import { cut } from '../testing/cut.js';
import { KeyGroup, put, remove } from '../testing/key-group.js';
import { encodeEntry } from '../testing/replica.js';

const HOUR = 60 * MINUTE;
const WRONG = T0 + 8 * HOUR;
const RIGHT = T0 + 2 * MINUTE;

const acquire = (ticket: string, ttlMs: number) => ({
  key: 'job',
  acquire: { ticket, value: Buffer.from(ticket), ttlMs, wait: true },
});

function setBack(group: KeyGroup, timeMs = RIGHT): void {
  const { replica } = group;
  const command = { requestId: `at${timeMs}`, notAfterMs: timeMs + MINUTE, kvDelete: { key: 'other' } };
  replica.apply(encodeEntry(timeMs, [{ command }], { format: replica.format, latestMs: timeMs + 10_000 }));
  expect(replica.machine.timeMs).toBe(timeMs);
  group.nowMs = timeMs;
}

const ahead = (): KeyGroup => new KeyGroup(undefined, WRONG);

/** A group with more keys than two entries visit. */
function withManyKeys(): { group: KeyGroup; keys: string[] } {
  const group = ahead();
  const keys = Array.from({ length: 2 * ENTRY_KEY_EXPIRES_MAX + 50 }, (_, at) => `k${1_000 + at}`);
  group.send(...keys.map((key) => ({ kvTxn: { success: [put(key, 'v', MINUTE)] } })));
  return { group, keys };
}

const expiriesOf = (group: KeyGroup, keys: string[]) =>
  new Set(keys.map((key) => group.read(key)?.expiresMs));

describe('when the time is set back', () => {
  it('a key gets its full TTL again, keeps its revision, and then expires', () => {
    const group = ahead();
    group.run(put('session', 'v', MINUTE));
    const before = group.read('session');
    group.nowMs += 50_000;
    setBack(group);
    expect(group.read('session')).toEqual({ ...before, expiresMs: RIGHT + MINUTE });
    group.tickAt(RIGHT + MINUTE);
    expect(group.read('session')).toBeUndefined();
  });

  it('a lock from before the clocks went ahead keeps its expiry', () => {
    const group = new KeyGroup();
    group.run(acquire('a', 10 * HOUR));
    group.nowMs = WRONG;
    group.run(acquire('b', MINUTE));
    setBack(group);
    expect(group.read('job')?.expiresMs).toBe(T0 + 10 * HOUR);
  });

  it('the TTL of the last renewal counts, for the holder and for a waiter', () => {
    const group = ahead();
    group.run(acquire('a', 5_000), acquire('b', 5_000));
    group.run(acquire('a', MINUTE), acquire('b', 3 * MINUTE));
    setBack(group);
    group.tickAt(RIGHT + MINUTE - 1);
    expect(group.read('job')?.value).toBe('a');
    group.tickAt(RIGHT + MINUTE);
    expect(group.read('job')).toMatchObject({ value: 'b', expiresMs: RIGHT + 3 * MINUTE });
  });

  it('a waiter behind a permanent key gets the lock for at most its TTL', () => {
    const group = ahead();
    group.run(put('job', 'permanent'), acquire('b', MINUTE));
    setBack(group);
    group.nowMs += 15 * MINUTE;
    group.run(remove('job'));
    expect(group.read('job')).toMatchObject({ value: 'b', expiresMs: group.nowMs + MINUTE });
  });

  it('each entry restarts a bounded number of keys, and a restart or a split does not end the pass', () => {
    const { group, keys } = withManyKeys();
    setBack(group);
    expect(keys.filter((key) => group.read(key)?.expiresMs === RIGHT + MINUTE)).toHaveLength(
      ENTRY_KEY_EXPIRES_MAX,
    );
    group.replica.restart();
    group.tickAt(RIGHT);
    const { left, right } = cut(group.replica, plainKey('k1100'));
    for (const [replica, own] of [
      [left, keys.slice(0, 100)],
      [right, keys.slice(100)],
    ] as const) {
      const half = new KeyGroup(replica);
      expect(replica.machine.nextDeadlineMs()).toBe(RIGHT);
      half.tickAt(RIGHT);
      expect(expiriesOf(half, own)).toEqual(new Set([RIGHT + MINUTE]));
      expect(replica.machine.nextDeadlineMs()).toBe(RIGHT + MINUTE);
    }
  });

  it('a second correction during the pass reaches every key', () => {
    const { group, keys } = withManyKeys();
    setBack(group, RIGHT + HOUR);
    setBack(group);
    group.tickAt(RIGHT);
    group.tickAt(RIGHT);
    expect(expiriesOf(group, keys)).toEqual(new Set([RIGHT + MINUTE]));
  });

  it('the previous entry format changes no expiry, and stores no TTL', () => {
    const group = ahead();
    group.replica.format = TTL_ENTRY_FORMAT - 1;
    group.run(acquire('a', MINUTE), acquire('b', 2 * MINUTE));
    setBack(group, RIGHT + HOUR);
    group.replica.restart();
    group.replica.format = TTL_ENTRY_FORMAT;
    setBack(group);
    expect(group.read('job')?.expiresMs).toBe(WRONG + MINUTE);
    group.tickAt(WRONG + MINUTE);
    expect(group.read('job')).toMatchObject({ value: 'b', expiresMs: WRONG + 2 * MINUTE });
  });
});
