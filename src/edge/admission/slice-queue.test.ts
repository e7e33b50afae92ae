import { expect, it } from 'vitest';
import { SliceQueue, TASKS_PER_MS, WAIT_MS_MAX } from './slice-queue.js';
import { SLICE_MS } from './slices.js';

const WAITING_MAX = 100;

function queueOf(searches: number, costMs: number) {
  let nowMs = 0;
  const due: (() => void)[] = [];
  const [started, shed]: [number[], number[]] = [[], []];
  const queue = new SliceQueue(
    {
      monotonicMs: () => nowMs,
      soon: (callback) => void due.push(callback),
      after: () => expect.unreachable(),
    },
    WAITING_MAX,
  );
  for (let n = 0; n < searches; n += 1)
    queue.add((isAdmitted) => {
      (isAdmitted ? started : shed).push(n);
      if (isAdmitted)
        queueMicrotask(() => {
          nowMs += costMs;
        });
    });
  /** Runs the event loop until it is idle, and returns the most searches that one iteration started. */
  const drain = async (otherWorkMs = 0): Promise<number> => {
    let most = 0;
    while (due.length > 0) {
      nowMs += otherWorkMs;
      const before = started.length;
      for (const callback of due.splice(0)) {
        callback();
        await Promise.resolve();
      }
      most = Math.max(most, started.length - before);
    }
    return most;
  };
  return { started, shed, drain };
}

it.each([
  [0, SLICE_MS * TASKS_PER_MS],
  [SLICE_MS / 2, 2],
  [2 * SLICE_MS, 1],
])('starts searches of %d ms, at most %d in one iteration of the event loop', async (costMs, most) => {
  const { started, drain } = queueOf(50, costMs);
  expect(started).toEqual([]);
  expect(await drain()).toBe(most);
  expect(started).toHaveLength(50);
});

it('starts searches in order while the queue is not congested', async () => {
  const { started, drain } = queueOf(50, 0);
  await drain();
  expect(started).toEqual([...Array(50).keys()]);
});

it('gives searches a third of the time when other work is slow', async () => {
  const { shed, drain } = queueOf(WAITING_MAX, 2);
  expect(await drain(100)).toBeOneOf([25, 26]); // The last search of a slice may count as part of the pause.
  expect(shed).toEqual([]);
});

it('sheds the oldest search if the queue is full', () => {
  expect(queueOf(WAITING_MAX + 1, 0).shed).toEqual([0]);
});

it('serves the newest search once the queue is congested, and sheds those that have waited too long', async () => {
  const { started, shed, drain } = queueOf(5, 0.6 * WAIT_MS_MAX);
  await drain();
  expect({ started, shed }).toEqual({ started: [0, 4], shed: [1, 2, 3] });
});

it('pauses as long as it computes, refuses work beyond its limit, and outlives a failure', async () => {
  let nowMs = 0;
  const after = (ms: number, fire: () => void) => {
    const atMs = nowMs + ms;
    setImmediate(() => {
      nowMs = Math.max(nowMs, atMs);
      fire();
    });
    return { cancel: () => {} };
  };
  const queue = new SliceQueue({ monotonicMs: () => nowMs, after, soon: setImmediate }, 4);
  const [displaced, ...ends] = Array.from({ length: 5 }, () => queue.run(() => (nowMs += 10)));
  await expect(displaced).rejects.toMatchObject({ reason: 'SERVER_BUSY' });
  expect(await Promise.all(ends)).toEqual([10, 30, 50, 70]);
  await expect(queue.run(() => JSON.parse(''))).rejects.toThrow();
  expect(await queue.run(() => 'done')).toBe('done');
});
