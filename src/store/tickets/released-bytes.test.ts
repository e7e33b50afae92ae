/** Replicas of different versions compare digests during an upgrade, so an entry of a released format must write exactly the released rows. */
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import type { pb } from '../../proto/index.js';
import { plainKey } from '../../proto/keys.js';
import { DAY_MS } from '../../rules/dates.js';
import { follow, MINUTE, publish, purchase, retire, seal, setSale, T0 } from './testing/commands.js';
import { cut } from './testing/cut.js';
import { answerBytes, Replica } from './testing/replica.js';

/** Hashes the answers and the rows of a history with every kind of change that takes a revision in newer formats. */
function hashOfHistory(format: number): string {
  const hash = createHash('sha256');
  const replica = new Replica();
  replica.format = format;
  const send = (nowMs: number, commands: readonly pb.Command.$Properties[]): void => {
    for (const command of commands)
      hash.update(
        answerBytes(
          replica.one(nowMs, { requestId: `r${replica.index}`, ...command, notAfterMs: nowMs + MINUTE }),
        ),
      );
    replica.restart();
    hash.update(replica.store.dump().join());
  };
  const value = Buffer.from('10');
  const keys = Array.from({ length: 300 }, (_, at) => `{tag}/${at}`);
  send(
    T0,
    keys.map((key) => ({ kvPut: { key, value } })),
  );
  send(T0, [
    ...keys.slice(100).map((key) => ({ kvDelete: { key } })),
    { kvDecrement: { key: '{tag}/1', by: 1 } },
    { kvCompareAndSet: { key: '{tag}/2', expected: value, value } },
    publish({}, { requestId: 'publish' }),
    purchase({ passengers: ['a'] }, { requestId: 'sold' }),
    purchase({ passengers: ['b'], holdMs: MINUTE }, { requestId: 'held' }),
  ]);
  replica.apply(replica.machine.expireEntry(T0 + MINUTE));
  send(T0 + MINUTE, [follow('refund', 'sold', { requestId: 'refund' })]);
  send(T0 + 60 * DAY_MS, [
    setSale(false, { requestId: 'close' }),
    { ...seal(), requestId: 'seal' },
    { ...retire(), requestId: 'retire' },
    { kvDelete: { key: '{tag}/3' } },
  ]);
  if (replica.machine.canSplitKeys) hash.update(cut(replica, plainKey('{tag}/5')).right.store.dump().join());
  return hash.digest('hex').slice(0, 16);
}

/** The hashes come from running `hashOfHistory` with the code of release 0.3. Never update them from the present code. */
it.each([
  [9, '981765b2bcf07793'],
  [10, 'e3fac168daae2c03'],
  [12, '989edea8d7cd6c6a'],
])('entries of format %i give the rows and answers that release 0.3 gives', (format, released) => {
  expect(hashOfHistory(format)).toBe(released);
});
