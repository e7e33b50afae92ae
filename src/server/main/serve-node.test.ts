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

it.each([
  ['SIGTERM', ['drain', 8_000, 'stop']],
  ['SIGINT', ['stop']],
] as const)('takes these steps after %s: %j', async (signal, expected) => {
  vi.spyOn(process, 'on').mockReturnValue(process);
  const steps: unknown[] = [];
  const after = (ms: number, run: () => void): void => {
    steps.push(ms);
    run();
  };
  const env = { log: { info: () => {} }, clock: { after } } as never;
  const server = { env, drain: () => void steps.push('drain'), stop: async () => void steps.push('stop') };
  const insisted = new Promise<StopSignal>(() => {});
  const signals = { asked: Promise.resolve(signal), insisted, isAsked: () => true, release: () => {} };
  await serveUntilStopped(server, signals, undefined, 8_000).stopped;
  expect(steps).toEqual(expected);
});
