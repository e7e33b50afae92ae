import { expect, test } from 'vitest';
import { VirtualClock } from '../src/client/testing/virtual-clock.js';
import { PeriodicTask } from '../src/env/periodic-task.js';
import { sleep } from '../src/env/sleep.js';

/** A task whose rounds take 30 ms. */
function slowTask(pauseMs: number | (() => number) = 10) {
  const clock = new VirtualClock();
  const starts: number[] = [];
  const task = new PeriodicTask(clock, pauseMs, () => {
    starts.push(clock.monotonicMs());
    return sleep(clock, 30);
  });
  return { clock, starts, task };
}

test('the pause counts from the end of a round, and may differ each time', async () => {
  const pauses = [10, 20, 5];
  const { clock, starts, task } = slowTask(() => pauses.shift() ?? 1_000);
  task.start();
  await clock.advance(200);
  expect(starts).toEqual([10, 60, 95]);
});

test.each([
  ['a round', 15],
  ['a pause', 35],
])('a task that is stopped during %s runs no further round', async (_, atMs) => {
  const { clock, starts, task } = slowTask();
  task.start({ immediately: true });
  await clock.advance(atMs);
  task.stop();
  await clock.advance(200);
  expect(starts).toEqual([0]);
  expect(clock.timers).toBe(0);
});

test('neither a second start nor a restart during a round adds a second loop', async () => {
  const { clock, starts, task } = slowTask();
  task.start();
  task.start();
  await clock.advance(15);
  task.stop();
  task.start({ immediately: true });
  await clock.advance(85);
  expect(starts).toEqual([10, 50, 90]);
});

test('draining waits for the round in progress', async () => {
  const { clock, task } = slowTask();
  task.start({ immediately: true });
  await clock.run(task.drain());
  expect([clock.monotonicMs(), clock.timers]).toEqual([30, 0]);
});

test('a synchronous round can stop its own task', async () => {
  const clock = new VirtualClock();
  let rounds = 0;
  const task = new PeriodicTask(clock, 10, () => {
    if (++rounds === 3) task.stop();
  });
  task.start();
  await clock.advance(100);
  expect(rounds).toBe(3);
});
