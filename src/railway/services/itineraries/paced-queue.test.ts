import { expect, it } from 'vitest';
import type { Clock } from '../../../env/env.js';
import { PacedQueue, WAITING_MAX } from './paced-queue.js';

it('pauses as long as it computes, refuses work beyond its limit, and outlives a failure', async () => {
  let nowMs = 0;
  const after: Clock['after'] = (ms, fire) => {
    nowMs += ms;
    fire();
    return { cancel: () => {} };
  };
  const queue = new PacedQueue({ monotonicMs: () => nowMs, after } as Clock);
  const compute = (): number => (nowMs += 10);
  const ends = Array.from({ length: WAITING_MAX }, () => queue.run(compute));
  await expect(queue.run(compute)).rejects.toMatchObject({ reason: 'SERVER_BUSY' });
  expect(await Promise.all(ends)).toEqual(ends.map((_, at) => 10 + 20 * at));
  await expect(queue.run(() => JSON.parse(''))).rejects.toThrow();
  expect(await queue.run(() => 'done')).toBe('done');
});
