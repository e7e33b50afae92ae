import { describe, expect, test, vi } from 'vitest';
import { SingleFlight } from './single-flight.js';

describe('run', () => {
  test('shares the work of one key while it is in progress, and starts new work afterwards', async () => {
    const flights = new SingleFlight<string, number>();
    let starts = 0;
    const start = (): Promise<number> => Promise.resolve(++starts);
    const calls = [flights.run('a', start), flights.run('a', start), flights.run('b', start)];
    expect([flights.size, flights.has('a'), flights.get('a')]).toEqual([2, true, calls[0]]);
    expect(await flights.all()).toEqual([1, 2]);
    expect(await Promise.all(calls)).toEqual([1, 1, 2]);
    expect(await flights.run('a', start)).toBe(3);
  });

  test('does not keep a failure', async () => {
    const flights = new SingleFlight<string, number>();
    await expect(flights.run('a', () => Promise.reject(new Error('failed')))).rejects.toThrow('failed');
    expect(await flights.run('a', () => Promise.resolve(1))).toBe(1);
  });
});

describe('join', () => {
  test('cancels the work only when its last caller has left', async () => {
    const flights = new SingleFlight<string, never>();
    const start = vi.fn((_stopped: AbortSignal) => new Promise<never>(() => undefined));
    const [first, second] = [new AbortController(), new AbortController()];
    const calls = [flights.join('a', first.signal, start), flights.join('a', second.signal, start)];
    first.abort(new Error('first'));
    await expect(calls[0]).rejects.toThrow('first');
    expect(start.mock.calls.map(([stopped]) => stopped.aborted)).toEqual([false]);
    second.abort(new Error('second'));
    await expect(calls[1]).rejects.toThrow('second');
    expect([start.mock.calls[0]?.[0].aborted, flights.size]).toEqual([true, 0]);
  });

  test.each([
    ['until settled', 2],
    ['while used', 1],
  ] as const)(
    'with work that lasts %s, a later caller gets the result of start %i',
    async (lasts, expected) => {
      const flights = new SingleFlight<string, number>(lasts);
      const { signal } = new AbortController();
      let starts = 0;
      const start = (): Promise<number> => Promise.resolve(++starts);
      await flights.join('a', signal, start);
      expect(await flights.join('a', signal, start)).toBe(expected);
    },
  );
});
