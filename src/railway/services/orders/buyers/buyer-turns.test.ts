/** Tests how the concurrent orders of one buyer take turns. */
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../../client/testing/virtual-clock.js';
import { BuyerTurns, TURN_MS_MAX, WAITING_MAX } from './buyer-turns.js';

const never = (): Promise<never> => new Promise(() => {});

it('starts the next order when one fails, and does not delay other buyers', async () => {
  const clock = new VirtualClock();
  const turns = new BuyerTurns(clock);
  const failing = () => new Promise((_, reject) => clock.after(100, () => reject(new Error('failed'))));
  const now = async () => clock.monotonicMs();
  const all = [turns.take('ann', {}, failing), turns.take('ann', {}, now), turns.take('ben', {}, now)];
  expect(await clock.run(Promise.allSettled(all))).toMatchObject([
    { status: 'rejected' },
    { value: 100 },
    { value: 0 },
  ]);
});

it('does not wait long for an order that hangs, and deducts the wait from the timeout', async () => {
  const clock = new VirtualClock();
  const turns = new BuyerTurns(clock);
  void turns.take('ann', {}, never);
  const late = turns.take('ann', { timeoutMs: TURN_MS_MAX - 1 }, never);
  const next = turns.take('ann', { timeoutMs: TURN_MS_MAX + 500 }, async (call) => call.timeoutMs);
  expect(await clock.run(Promise.allSettled([late, next]))).toMatchObject([
    { reason: { reason: 'SERVER_BUSY' } },
    { value: 500 },
  ]);
});

it('refuses an order immediately if too many are waiting', async () => {
  const turns = new BuyerTurns(new VirtualClock());
  for (let at = 0; at <= WAITING_MAX; at += 1) void turns.take('ann', {}, never);
  await expect(turns.take('ann', {}, never)).rejects.toMatchObject({ reason: 'SERVER_BUSY' });
});
