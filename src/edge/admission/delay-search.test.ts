/** Floods a gate in front of a store that works in batches, on a virtual clock. */
import { expect, it } from 'vitest';
import { VirtualClock } from '../../client/testing/virtual-clock.js';
import { Gate, type GatePolicy } from './gate.js';

const FIXED = { floor: 16, targetMs: 100, waitingMax: 64, waitMsMax: 1_000 };
const SEARCHING = { ...FIXED, targetMsMax: 800 };

/** With `refuses`, two of three requests are refused. */
type Policy = Omit<GatePolicy, 'onRefused'> & { refuses?: 'at once' | 'after their batch' };

/** Returns how long a batch of this size takes. */
type Cost = (size: number) => number;

/** @returns for each cost in turn, the rate and the mean time in the store during 60 seconds, after 30 in which the gate adapts */
async function flood(policy: Policy, perSecond: number, ...costs: Cost[]) {
  const clock = new VirtualClock();
  const gate = new Gate({ ...policy, onRefused() {} }, clock);
  let [cost, seed, isBusy, served] = [costs[0]!, 1, false, 0];
  let took: number[] = [];
  const waiting: (() => void)[] = [];
  const work = (): void => {
    const batch = waiting.splice(0);
    isBusy = batch.length > 0;
    seed = (seed * 48_271) % 2_147_483_647;
    const noise = 0.8 + (0.4 * seed) / 2_147_483_647;
    if (isBusy)
      clock.after(noise * cost(batch.length), () => {
        for (const end of batch) end();
        work();
      });
  };
  const serve = async (): Promise<void> => {
    const beganMs = clock.monotonicMs();
    const refuses = served++ % 3 === 0 ? undefined : policy.refuses;
    if (refuses === 'at once') throw new Error('refused');
    await new Promise<void>((resolve) => {
      waiting.push(resolve);
      if (!isBusy) work();
    });
    if (refuses) throw new Error('refused');
    took.push(clock.monotonicMs() - beganMs);
  };
  const offer = async (seconds: number, rate: number): Promise<void> => {
    for (let step = 0; step < 20 * seconds; step += 1) {
      for (let n = 0; n < rate / 20; n += 1) gate.run(`${(step + n) % 50}`, serve).catch(() => {});
      await clock.advance(50);
    }
  };
  const results = [];
  for (cost of costs) {
    await offer(30, perSecond);
    took = [];
    await offer(60, perSecond);
    results.push({ rate: took.length / 60, ms: took.reduce((a, b) => a + b) / took.length });
  }
  return results;
}

const batching: Cost = (size) => 20 + 2 * size + 6 * Math.sqrt(size);
const thrashing: Cost = (size) => 4 * size + 0.05 * size ** 2;
const serial: Cost = (size) => 4 * size;

it('completes more where batches make requests cheaper, and stays within its bound', async () => {
  const [[fixed], [found]] = [await flood(FIXED, 600, batching), await flood(SEARCHING, 600, batching)];
  expect(found!.rate).toBeGreaterThan(1.15 * fixed!.rate);
  expect(found!.ms).toBeLessThan(1.25 * SEARCHING.targetMsMax);
});

it('avoids the longest delay on a machine that more concurrency makes slower', async () => {
  const [longest] = await flood({ ...FIXED, targetMs: SEARCHING.targetMsMax }, 500, thrashing);
  const [found] = await flood(SEARCHING, 500, thrashing);
  expect(found!.rate).toBeGreaterThan(1.15 * longest!.rate);
  expect(found!.ms).toBeLessThan(longest!.ms / 2);
});

it('keeps its limit if most requests are refused after their work, and does not raise it for quick refusals', async () => {
  const refusing = { ...FIXED, targetMs: 400, isRefusal: () => true };
  const [plain] = await flood(refusing, 1_200, batching);
  const [late] = await flood({ ...refusing, refuses: 'after their batch' }, 1_200, batching);
  const [early] = await flood({ ...refusing, refuses: 'at once' }, 1_200, batching);
  expect(3 * late!.rate).toBeGreaterThan(0.95 * plain!.rate);
  expect(early!.ms).toBeLessThan(1.1 * plain!.ms);
});

it('gives up a delay that gains nothing, and takes it again when the machine changes', async () => {
  const [useless, useful] = await flood(SEARCHING, 600, serial, batching);
  expect(useless!.rate).toBeGreaterThan(240);
  expect(useless!.ms).toBeLessThan(SEARCHING.targetMsMax / 2);
  expect(useful!.rate).toBeGreaterThan(325);
});
