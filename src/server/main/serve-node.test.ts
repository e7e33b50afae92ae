import { afterEach, expect, it, vi } from 'vitest';
import type { StopSignal } from '../../env/stop-signals.js';
import { serveUntilStopped } from './serve-node.js';

afterEach(() => vi.restoreAllMocks());

it('exits at the second signal, although the graceful stop has not finished', async () => {
  vi.spyOn(process, 'on').mockReturnValue(process);
  const exit = vi.spyOn(process, 'exit').mockReturnValue(undefined as never);
  const stop = vi.fn(() => new Promise<void>(() => {}));
  let insist = (_: StopSignal) => {};
  const insisted = new Promise<StopSignal>((resolve) => {
    insist = resolve;
  });
  const asked = Promise.resolve<StopSignal>('SIGINT');
  const env = { log: { info: () => {} } } as never;
  serveUntilStopped({ env, stop }, { asked, insisted, isAsked: () => true, release: () => {} });
  await asked;
  expect([stop.mock.calls.length, exit.mock.calls]).toEqual([1, []]);
  insist('SIGTERM');
  await insisted;
  expect(exit.mock.calls).toEqual([[143]]);
});
