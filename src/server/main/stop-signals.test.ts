import { beforeEach, describe, expect, it, vi } from 'vitest';
import { aside } from '../../../test/signal-aside.js';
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

/** What was said by now. */
const settled = async (promise: Promise<string>): Promise<string> =>
  await Promise.race([promise, new Promise<string>((resolve) => setImmediate(() => resolve('nothing')))]);

describe('signals to stop', () => {
  it('ask once, however often one Ctrl-C arrives, and insist when another comes later', async () => {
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

  it('count the end of a terminal only where there is one: nohup means to stay', async () => {
    signals = listenForStop(1_000, false);
    send('SIGHUP');
    expect(signals.isAsked()).toBe(false);
    signals.release();
    signals = listenForStop(1_000, true);
    send('SIGHUP');
    expect(await signals.asked).toBe('SIGHUP');
  });

  it('do not kill a process that has stopped in order when the same Ctrl-C arrives once more', () => {
    signals = listenForStop(1_000, true);
    send('SIGINT');
    signals.release();
    expect(send('SIGINT')).toBe(true); // somebody listens: the system does not end the process
  });

  it('are not those that log rotation sends: they neither end the process nor open it to a debugger', () => {
    signals = listenForStop();
    for (const signal of ['SIGUSR1', 'SIGUSR2'] as const)
      expect(process.listenerCount(signal)).toBeGreaterThan(0);
  });

  it('leave the exit code that a shell reports of them', () => {
    expect([exitCodeOfSignal('SIGTERM'), exitCodeOfSignal('SIGINT')]).toEqual([143, 130]);
  });
});
