import { beforeEach, describe, expect, it, vi } from 'vitest';
import { aside } from '../../test/signal-aside.js';
import { exitCodeOfSignal, listenForStop, type StopSignal, type StopSignals } from './stop-signals.js';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const;

let signals: StopSignals | undefined;
beforeEach(() => {
  const backs = SIGNALS.map(aside);
  return () => {
    signals?.release();
    for (const back of backs) back();
    vi.restoreAllMocks();
  };
});

const send = (signal: StopSignal): boolean => process.emit(signal, signal);

/** Returns the output so far. */
const settled = async (promise: Promise<string>): Promise<string> =>
  await Promise.race([promise, new Promise<string>((resolve) => setImmediate(() => resolve('nothing')))]);

describe('signals to stop', () => {
  it('count a duplicated Ctrl-C once, and force the exit on a later signal', async () => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(0);
    signals = listenForStop(1_000, true);
    expect(signals.isAsked()).toBe(false);
    send('SIGINT');
    send('SIGINT');
    now.mockReturnValue(900);
    send('SIGTERM');
    expect(await signals.asked).toBe('SIGINT');
    expect(await settled(signals.insisted)).toBe('nothing');
    now.mockReturnValue(1_100);
    send('SIGTERM');
    expect(await signals.insisted).toBe('SIGTERM');
  });

  it('ignore SIGHUP without a terminal, as under nohup', async () => {
    signals = listenForStop(1_000, false);
    send('SIGHUP');
    expect(signals.isAsked()).toBe(false);
    signals.release();
    signals = listenForStop(1_000, true);
    send('SIGHUP');
    expect(await signals.asked).toBe('SIGHUP');
  });

  it('do not kill a gracefully stopped process when the same Ctrl-C arrives again', () => {
    signals = listenForStop(1_000, true);
    send('SIGINT');
    signals.release();
    expect(send('SIGINT')).toBe(true); // a listener is registered, so the signal does not end the process
  });

  it('exclude SIGUSR1 and SIGUSR2, which neither end the process nor open the debugger', () => {
    signals = listenForStop();
    for (const signal of ['SIGUSR1', 'SIGUSR2'] as const)
      expect(process.listenerCount(signal)).toBeGreaterThan(0);
  });

  it('give the exit code that a shell reports for the signal', () => {
    expect([exitCodeOfSignal('SIGTERM'), exitCodeOfSignal('SIGINT')]).toEqual([143, 130]);
  });
});
