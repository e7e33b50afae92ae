import { describe, expect, it } from 'vitest';
import { type Clock, silentLogger } from '../../../env/env.js';
import { pb } from '../../../proto/index.js';
import { LevelRaiser } from './level-raiser.js';

const RAISE = new pb.PlacementCommand({ raiseLevel: { level: 2 } });

function raiserWithReads() {
  const time = { nowMs: 1 };
  const clock = { monotonicMs: () => time.nowMs, wallMs: () => time.nowMs } as Clock;
  const reads: ((held: boolean | Promise<boolean>) => void)[] = [];
  const raiser = new LevelRaiser({ clock, log: silentLogger }, () => new Promise((end) => reads.push(end)));
  const endRead = async (held: boolean | Promise<boolean>): Promise<void> => {
    reads.at(-1)?.(held);
    await new Promise(setImmediate);
  };
  return { time, reads, raiser, endRead };
}

describe('the level raiser', () => {
  it('reads nothing while no rise is possible, and has one read in progress at most', () => {
    const { time, reads, raiser } = raiserWithReads();
    raiser.permit(undefined);
    expect(reads).toHaveLength(0);
    for (; time.nowMs < 60_000; time.nowMs += 250) expect(raiser.permit(RAISE)).toBeUndefined();
    expect(reads).toHaveLength(1);
  });

  it('takes a failed read for a hold, and permits the rise after a later read', async () => {
    const { time, raiser, endRead } = raiserWithReads();
    raiser.permit(RAISE);
    await endRead(Promise.reject(new Error('no leader')));
    time.nowMs += 1_000;
    expect(raiser.permit(RAISE)).toBeUndefined();
    await endRead(false);
    expect(raiser.permit(RAISE)).toBe(RAISE);
  });

  it('does not rely on an old read, because the level may have been held since', async () => {
    const { time, reads, raiser, endRead } = raiserWithReads();
    raiser.permit(RAISE);
    await endRead(false);
    time.nowMs += 60_000;
    expect(raiser.permit(RAISE)).toBeUndefined();
    expect(reads).toHaveLength(2);
  });
});
