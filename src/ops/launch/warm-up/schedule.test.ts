import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { silentLogger } from '../../../env/env.js';
import { WarmUpSchedule } from './schedule.js';
import { isWarmUpOn } from './warm-up.js';

const MINUTE = 60_000;

/** Starts a schedule whose rehearsals would never end by themselves. Times count from the start. */
function started(...openings: number[]) {
  const clock = new VirtualClock();
  const startMs = clock.wallMs();
  const log = { ...silentLogger, warn: vi.fn() };
  const process = {
    isBusy: false,
    spareBytes: 2 ** 30,
    fails: false,
    bursts: 0,
    burstFraction: 0,
    burstMs: 0,
  };
  const work = { ticketsSold: 0, commands: 0, latencyMs: 0 };
  const began: number[] = [];
  const ended: number[] = [];
  const schedule = new WarmUpSchedule({
    env: { clock, log },
    nextOpeningMs: () => openings.map((ms) => startMs + ms).find((ms) => ms > clock.wallMs()),
    async rehearse(pacing) {
      began.push(clock.monotonicMs());
      if (process.fails) throw new Error('no port');
      pacing.signal.addEventListener('abort', () => ended.push(clock.monotonicMs()));
      for (; !pacing.signal.aborted; process.bursts += 1) {
        if (process.burstMs > 0) await new Promise<void>((resolve) => clock.after(process.burstMs, resolve));
        await pacing.rest(process.bursts * process.burstFraction);
      }
      return 0;
    },
    realWork: () => ({ ...work }),
    busyMs: () => (process.isBusy ? clock.monotonicMs() : 0),
    spareBytes: () => process.spareBytes,
  });
  schedule.start();
  /** Completes ten real commands a second. */
  const serve = async (forMs: number, latencyMs: number, ticketsEach = 0): Promise<void> => {
    for (let leftMs = forMs; leftMs > 0; leftMs -= 100) {
      work.commands += 1;
      work.latencyMs += latencyMs;
      work.ticketsSold += ticketsEach;
      await clock.advance(100);
    }
  };
  return { serve, clock, log, process, began, ended, schedule };
}

describe('the warm-up', () => {
  it('rehearses only before an opening, but not for each of several close openings', async () => {
    const { clock, began } = started(20 * MINUTE, 22 * MINUTE, 40 * MINUTE);
    await clock.advance(60 * MINUTE);
    expect(began.map((ms) => Math.round(ms / MINUTE))).toEqual([19, 39]);
  });

  it('does not rehearse in a node that has just sold many tickets', async () => {
    const { clock, serve, began } = started(3 * MINUTE, 10 * MINUTE);
    await serve(3 * MINUTE, 3, 5);
    await clock.advance(10 * MINUTE);
    expect(began.map((ms) => Math.round(ms / MINUTE))).toEqual([9]);
  });

  it.each([
    { usualMs: 3, toleratedMs: 8, slowMs: 25 },
    { usualMs: 80, toleratedMs: 120, slowMs: 300 },
  ])(
    'stops when real commands take $slowMs instead of $usualMs ms',
    async ({ usualMs, toleratedMs, slowMs }) => {
      const { serve, began, ended } = started(2 * MINUTE);
      await serve(MINUTE, usualMs);
      await serve(10_000, toleratedMs);
      expect([began.length, ended.length]).toEqual([1, 0]);
      await serve(3_000, slowMs);
      expect(ended).toHaveLength(1);
      await serve(MINUTE, usualMs);
      expect(began).toHaveLength(1);
    },
  );

  it('rests for two thirds of the time while real commands arrive', async () => {
    const { serve, process } = started(MINUTE);
    process.burstMs = 1_000;
    await serve(41_000, 3);
    expect(process.bursts).toBe(10);
  });

  it('spreads its bursts until shortly before the opening, so that the process is never idle for long', async () => {
    const { clock, process } = started(74_000);
    process.burstFraction = 0.1;
    await clock.advance(41_000);
    expect(process.bursts).toBe(6);
    await clock.advance(29_500);
    expect(process.bursts).toBe(11);
  });

  it('ends before the sale opens', async () => {
    const { clock, ended } = started(30_000);
    await clock.advance(29_000);
    expect(ended).toHaveLength(1);
  });

  it('neither begins nor continues under real load', async () => {
    const { clock, process, began } = started(2 * MINUTE);
    process.isBusy = true;
    await clock.advance(MINUTE);
    expect(began).toEqual([]);
    process.isBusy = false;
    await clock.advance(15_000);
    const { bursts } = process;
    expect(bursts).toBeGreaterThan(0);
    process.isBusy = true;
    await clock.advance(15_000);
    expect(process.bursts).toBe(bursts);
  });

  it('is skipped when memory is short', async () => {
    const { clock, process, began } = started(MINUTE);
    process.spareBytes = 2 ** 20;
    await clock.advance(MINUTE);
    expect(began).toEqual([]);
  });

  it('logs a failure, and tries again only before the next opening', async () => {
    const { clock, process, log } = started(MINUTE, 20 * MINUTE);
    process.fails = true;
    await clock.advance(30 * MINUTE);
    expect(log.warn).toHaveBeenCalledTimes(2);
  });

  it('stops with its process', async () => {
    const { clock, schedule, ended } = started(MINUTE);
    await clock.advance(15_000);
    schedule.stop();
    expect([ended.length, clock.timers]).toEqual([1, 0]);
  });

  it('is on unless RAILKV_WARM_UP is off, and rejects other values', () => {
    expect([isWarmUpOn({}), isWarmUpOn({ RAILKV_WARM_UP: 'off' })]).toEqual([true, false]);
    expect(() => isWarmUpOn({ RAILKV_WARM_UP: '0' })).toThrow('RAILKV_WARM_UP is "0"');
  });
});
