/**
 * Runs a few fixed seeds, a few with services, and every seed that has found a bug. `npm run sim` explores fresh seeds.
 * SIM_SEED sets the first seed and SIM_SEEDS their number.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { replayCommand } from './cli/report.js';
import { printMenu, unlisted } from './menu.js';
import { drawPlan, FAULT_KINDS, type PlanOptions } from './plan.js';
import { REGRESSION_SEEDS } from './regression-seeds.js';
import { lossBudget } from './shape.js';
import { type Outcome, simulate } from './simulation.js';

const first = Number(process.env['SIM_SEED'] ?? 1_000);
const count = Number(process.env['SIM_SEEDS'] ?? 3);
/** The timeout for one seed. A seed needs one or two seconds of CPU time, which can take much longer on a busy machine. */
const PATIENCE_MS = 300_000;
/** No services beside the cluster. */
const ALONE: PlanOptions = { services: false };
const SEEDS_WITH_SERVICES = [120000002, 120000003];

function complaint({ seed, failure }: Outcome, options: PlanOptions = {}): string | undefined {
  if (failure === undefined) return undefined;
  const lines = [`seed ${seed} breaks ${failure.property}: ${failure.message}`, ...failure.dialogue];
  return `${lines.join('\n')}\n${replayCommand(seed, options)}`;
}

describe('a simulated cluster', () => {
  it.each(Array.from({ length: count }, (_, at) => first + at))(
    'keeps every promise under the faults of seed %i',
    async (seed) => expect(complaint(await simulate(seed, ALONE), ALONE)).toBeUndefined(),
    PATIENCE_MS,
  );

  it.each(SEEDS_WITH_SERVICES)(
    'notifies every buyer and accounts for every payment under the faults of seed %i',
    async (seed) => {
      const options = { services: true, durationMs: 5_000 };
      const outcome = await simulate(seed, options);
      expect(complaint(outcome, options)).toBeUndefined();
      expect(outcome.figures.told).toBeGreaterThan(0);
    },
    PATIENCE_MS,
  );

  it.each(REGRESSION_SEEDS)(
    'passes regression seed $seed: $found',
    async ({ seed, found: _found, ...given }) => {
      const options = { ...ALONE, ...given };
      expect(complaint(await simulate(seed, options), options)).toBeUndefined();
    },
    PATIENCE_MS,
  );

  it(
    'does exactly the same again from the same seed',
    async () => {
      const [once, again] = [
        await simulate(first, { durationMs: 2_000, ...ALONE }),
        await simulate(first, { durationMs: 2_000, ...ALONE }),
      ];
      expect(again.hash).toBe(once.hash);
      expect(again.figures.events).toBe(once.figures.events);
    },
    PATIENCE_MS,
  );

  it('does something else from another seed', () => {
    const [one, other] = [1, 2].map((seed) => drawPlan(seed));
    expect(other).not.toEqual(one);
  });
});

describe('the plan of a seed', () => {
  const plans = Array.from({ length: 600 }, (_, seed) => drawPlan(seed));

  it('draws every kind of fault from some seed, and no seed draws them all', () => {
    const kindsOf = (plan: (typeof plans)[number]) => new Set(plan.faults.map(({ kind }) => kind));
    expect(new Set(plans.flatMap((plan) => [...kindsOf(plan)])).size).toBe(FAULT_KINDS.length);
    for (const plan of plans) expect(kindsOf(plan).size).toBeLessThan(FAULT_KINDS.length);
  });

  it('is described in FAULTS.md, with the frequency of each kind of fault (npm run sim -- --menu)', () => {
    expect(unlisted()).toEqual([]);
    expect(readFileSync(new URL('FAULTS.md', import.meta.url), 'utf8')).toBe(printMenu());
  });

  it('keeps the random draws of a fault when other faults are left out', () => {
    const whole = drawPlan(7);
    const [, second] = whole.faults;
    expect(drawPlan(7, { keep: [1] }).faults).toEqual(second === undefined ? [] : [second]);
  });

  it('never corrupts so many disks that an acknowledged sale could be on corrupt ones only', () => {
    for (const { shape } of plans) {
      const { replicas, ackQuorum } = shape;
      expect(lossBudget(shape)).toBeLessThan(Math.max(1, ackQuorum));
      expect(replicas - lossBudget(shape)).toBeGreaterThanOrEqual(ackQuorum);
    }
  });
});
