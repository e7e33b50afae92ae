import { getEventListeners } from 'node:events';
import { expect, test, vi } from 'vitest';
import { sleep } from './sleep.js';

function manualClock() {
  const cancel = vi.fn();
  return { cancel, after: vi.fn((_ms: number, _callback: () => void) => ({ cancel })) };
}

test('a sleep ends with its timer, and leaves no listener on the signal', async () => {
  const clock = manualClock();
  const { signal } = new AbortController();
  const slept = sleep(clock, 50, signal);
  expect(clock.after).toHaveBeenCalledExactlyOnceWith(50, expect.any(Function));
  clock.after.mock.calls[0]?.[1]();
  await slept;
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('an abort ends a sleep and cancels its timer, and a later sleep sets none', async () => {
  const clock = manualClock();
  const stop = new AbortController();
  const slept = sleep(clock, 50, stop.signal);
  stop.abort();
  await Promise.all([slept, sleep(clock, 50, stop.signal)]);
  expect(clock.cancel).toHaveBeenCalledOnce();
  expect(clock.after).toHaveBeenCalledOnce();
});
