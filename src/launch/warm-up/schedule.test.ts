import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../client/testing/virtual-clock.js';
import { silentLogger } from '../../env/env.js';
import { WarmUpSchedule } from './schedule.js';
import { isWarmUpOn } from './warm-up.js';

const MINUTE = 60_000;

/** Starts a schedule whose rehearsals would never end by themselves. Times count from the start. */
function started(...openings: number[]) {
  const clock = new VirtualClock();
  const startMs = clock.wallMs();
  const log = { ...silentLogger, warn: vi.fn() };
  const process = { isBusy: false, spareBytes: 2 ** 30, fails: false, bursts: 0, burstFraction: 0 };
  const began: number[] = [];
  const ended: number[] = [];
  const schedule = new WarmUpSchedule({
    env: { clock, log },
    nextOpeningMs: async () => openings.map((ms) => startMs + ms).find((ms) => ms > clock.wallMs()),
    async rehearse(pacing) {
      began.push(clock.monotonicMs());
      if (process.fails) throw new Error('no port');
      pacing.signal.addEventListener('abort', () => ended.push(clock.monotonicMs()));
      for (; !pacing.signal.aborted; process.bursts += 1)
        await pacing.rest(process.bursts * process.burstFraction);
      return 0;
    },
    busyMs: () => (process.isBusy ? clock.monotonicMs() : 0),
    spareBytes: () => process.spareBytes,
  });
  schedule.start();
  return { clock, log, process, began, ended, schedule };
}

describe('the warm-up', () => {
  it('rehearses after the start and before an opening, but not for each of several close openings', async () => {
    const { clock, began } = started(20 * MINUTE, 22 * MINUTE, 40 * MINUTE);
    await clock.advance(60 * MINUTE);
    expect(began.map((ms) => Math.round(ms / MINUTE))).toEqual([0, 19, 39]);
  });

  it('rehearses again for an opening a few minutes after the start', async () => {
    const { clock, began } = started(3 * MINUTE);
    await clock.advance(10 * MINUTE);
    expect(began.map((ms) => Math.round(ms / MINUTE))).toEqual([0, 2]);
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
    const { clock, process, began } = started();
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
    const { clock, process, began } = started();
    process.spareBytes = 2 ** 20;
    await clock.advance(MINUTE);
    expect(began).toEqual([]);
  });

  it('logs a failure, and tries again only before the next opening', async () => {
    const { clock, process, log } = started(20 * MINUTE);
    process.fails = true;
    await clock.advance(30 * MINUTE);
    expect(log.warn).toHaveBeenCalledTimes(2);
  });

  it('stops with its process', async () => {
    const { clock, schedule, ended } = started();
    await clock.advance(15_000);
    schedule.stop();
    expect([ended.length, clock.timers]).toEqual([1, 0]);
  });

  it('is on unless RAILKV_WARM_UP is off, and rejects other values', () => {
    expect([isWarmUpOn({}), isWarmUpOn({ RAILKV_WARM_UP: 'off' })]).toEqual([true, false]);
    expect(() => isWarmUpOn({ RAILKV_WARM_UP: '0' })).toThrow('RAILKV_WARM_UP is "0"');
  });
});
