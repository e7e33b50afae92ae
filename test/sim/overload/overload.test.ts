import { expect, it } from 'vitest';
import { WorkScheduler } from '../../../src/edge/admission/work-scheduler.js';
import { DEFAULT_LIMITS } from '../../../src/server/config/limits.js';
import { CostedNode } from './costed-node.js';
import { EventLoop } from './event-loop.js';
import { simulateOverload } from './overload.js';

// In the last seed, the admission limit falls while a burst of searches is still waiting.
it.each([1, 2, 1798694847])('a node sells through the flood of seed %i', async (seed) => {
  const { failure, figures } = await simulateOverload(seed);
  expect(failure).toBeUndefined();
  expect(figures.dropped).toBeGreaterThan(figures.messages / 4);
});

it.each(['publish', 'load'] as const)(
  'delays %s requests only during a sale, and refuses none',
  async (kind) => {
    const loop = new EventLoop();
    const node = new CostedNode(loop, { computeMs: 0.1, waitMs: 60, isCold: true });
    let done = 0;
    const burst = async (): Promise<void> => {
      done = 0;
      for (let n = 0; n < 64; n += 1) void node.send(kind, 'bulk', 1_500).then(() => (done += 1));
      await loop.runUntil(loop.monotonicMs() + 220);
    };
    await burst();
    expect(done).toBe(64);
    void node.send('purchase', 'buyer', 1_500);
    await burst();
    expect(done).toBeLessThan(16);
    await loop.runUntil(3_000);
    expect(done).toBe(64);
    await burst();
    expect(done).toBe(64);
  },
);

it('serves queries although stalled ones have taken every place', async () => {
  const loop = new EventLoop();
  const scheduler = new WorkScheduler(loop, DEFAULT_LIMITS);
  const job = { work: 'query', caller: 'app', deadlineMs: Infinity } as const;
  for (let n = 0; n < 64; n += 1) void scheduler.run({ ...job }, () => loop.wait(60_000));
  const served = scheduler.run(job, async () => 'served');
  await loop.runUntil(2_000);
  expect(await served).toBe('served');
});

it('holds back a burst until most of it has begun, but no other caller', async () => {
  const loop = new EventLoop();
  const scheduler = new WorkScheduler(loop, DEFAULT_LIMITS);
  const resumed: string[] = [];
  for (let n = 0; n < 1_000; n += 1)
    void scheduler.run({ work: 'query', caller: 'burst', deadlineMs: Infinity }, async () =>
      loop.compute(0.1),
    );
  for (const caller of ['burst', 'other']) scheduler.whenCaughtUp(caller, () => resumed.push(caller));
  await loop.runUntil(50);
  expect(resumed).toEqual(['other']);
  await loop.runUntil(100);
  expect(resumed).toEqual(['other', 'burst']);
});
