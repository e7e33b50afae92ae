import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { onAbort } from './on-abort.js';

test('an abort reaches exactly the calls that are still listening', () => {
  const controller = new AbortController();
  const told: string[] = [];
  const tell = (): void => {
    told.push('same');
  };
  onAbort(controller.signal, tell);
  onAbort(controller.signal, tell);
  const stop = onAbort(controller.signal, () => told.push('stopped'));
  let leave = (): void => {};
  onAbort(controller.signal, () => {
    told.push('first');
    leave();
  });
  leave = onAbort(controller.signal, () => told.push('left meanwhile'));
  stop();
  controller.abort();
  expect(told).toEqual(['same', 'same', 'first']);
  expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
});
