/**
 * Runs a few fixed seeds, and a few with services. `npm run sim` explores fresh seeds.
 * SIM_SEED sets the first seed and SIM_SEEDS their number.
 */

import { describe, expect, it } from 'vitest';
import { drawPlan, FAULT_CLASSES, type FaultKind, type Plan } from './plan.js';
import { ALONE, complaint } from './seed-tests.js';
import { simulate } from './simulation.js';

const first = Number(process.env['SIM_SEED'] ?? 1_000);
const count = Number(process.env['SIM_SEEDS'] ?? 3);
const SEEDS_WITH_SERVICES = [120000002, 120000003];
/** Its groups have 3 replicas and an ack quorum of 2, so that a node may die. */
const SEED_WITH_A_SPARE_VOTER = 2;

describe('a simulated cluster', () => {
  it.each(Array.from({ length: count }, (_, at) => first + at))(
    'keeps every promise under the faults of seed %i',
    async (seed) => expect(complaint(await simulate(seed, ALONE), ALONE)).toBeUndefined(),
  );

  it.each(SEEDS_WITH_SERVICES)(
    'notifies every buyer and accounts for every payment under the faults of seed %i',
    async (seed) => {
      const options = { ...ALONE, services: true, durationMs: 5_000 };
      const outcome = await simulate(seed, options);
      expect(complaint(outcome, options)).toBeUndefined();
      expect(outcome.figures.told).toBeGreaterThan(0);
    },
  );

  it.each<FaultKind[]>([
    ['splitGroup', 'crashLeader', 'delay'],
    ['upgrade', 'clocksJump'],
  ])('keeps the promises of transactions, locks and the change feed under %s and %s', async (...kinds) => {
    const options = { ...ALONE, keys: true, kinds, durationMs: 6_000 };
    const outcome = await simulate(first, options);
    expect(complaint(outcome, options)).toBeUndefined();
    expect(outcome.figures.transactions).toBeGreaterThan(0);
  });

  it.each<FaultKind[]>([
    ['twoChanges', 'addLearner', 'setReplication', 'withoutPlacement'],
    ['lowDisk', 'deadNode'],
  ])('keeps every request, and bounds repairs and elections, under %s and %s', async (...kinds) => {
    const options = { ...ALONE, kinds, durationMs: kinds.includes('withoutPlacement') ? 8_000 : 1_000 };
    const outcome = await simulate(SEED_WITH_A_SPARE_VOTER, options);
    expect(complaint(outcome, options)).toBeUndefined();
    expect(Object.keys(outcome.figures.byKind)).toEqual(expect.arrayContaining(kinds.slice(-2)));
  });

  it('keeps every promise when processes inherit from their predecessors, and send queues fill', async () => {
    const kinds = [...FAULT_CLASSES.restarts, ...FAULT_CLASSES.traffic];
    const options = { ...ALONE, kinds, durationMs: 6_000 };
    const outcome = await simulate(SEED_WITH_A_SPARE_VOTER, options);
    expect(complaint(outcome, options)).toBeUndefined();
    expect(Object.keys(outcome.figures.byKind)).toEqual(expect.arrayContaining(kinds));
  });

  it.each<[string, (plan: Plan) => boolean]>([
    ['an ack quorum of five', ({ shape }) => shape.ackQuorum === 5],
    [
      'a short log',
      ({ shape, limits }) => shape.replicas === 3 && shape.ackQuorum === 2 && limits.logKeepEntries === 1,
    ],
  ])('sells with %s under crashes, partitions and wrong clocks', async (_, fits) => {
    const kinds: FaultKind[] = ['crash', 'isolate', 'oneWay', 'loss', 'clockStep'];
    const options = { ...ALONE, kinds, durationMs: 8_000 };
    const drawsAll = ({ faults }: Plan): boolean =>
      kinds.every((kind) => faults.some((fault) => fault.kind === kind));
    const plans = Array.from({ length: 2_000 }, (_, seed) => drawPlan(seed + 1, options));
    const outcome = await simulate(plans.find((plan) => fits(plan) && drawsAll(plan))!.seed, options);
    expect(complaint(outcome, options)).toBeUndefined();
    expect(outcome.figures.crashes).toBeGreaterThan(0);
    expect(outcome.figures.sales).toBeGreaterThan(0);
  });

  it('runs each typed call once, and reads current data, under splits and crashes', async () => {
    const kinds: FaultKind[] = ['splitGroup', 'crashLeader'];
    const options = { ...ALONE, typed: true, kinds, durationMs: 6_000 };
    expect(complaint(await simulate(first, options), options)).toBeUndefined();
  });

  it('serves only the registered lines of a shared group under splits and crashes', async () => {
    const kinds: FaultKind[] = ['splitGroup', 'crashLeader', 'crashPlacement'];
    const options = { ...ALONE, shared: true, keys: true, kinds, durationMs: 6_000 };
    expect(complaint(await simulate(first, options), options)).toBeUndefined();
  });

  it('settles linked orders and serves waiters in order under splits, crashes and evictions', async () => {
    const kinds: FaultKind[] = ['splitGroup', 'crashLeader', 'coldRows'];
    const options = { ...ALONE, links: true, kinds, durationMs: 6_000 };
    expect(complaint(await simulate(first, options), options)).toBeUndefined();
  });

  it('restores the points of a backup of shared groups and linked orders under splits and crashes', async () => {
    const kinds: FaultKind[] = ['splitGroup', 'crashLeader'];
    const options = { ...ALONE, backup: true, shared: true, links: true, kinds, durationMs: 6_000 };
    expect(complaint(await simulate(first, options), options)).toBeUndefined();
  });

  it('does exactly the same again from the same seed', async () => {
    const [once, again] = [
      await simulate(first, { durationMs: 2_000, ...ALONE, keys: true, backup: true }),
      await simulate(first, { durationMs: 2_000, ...ALONE, keys: true, backup: true }),
    ];
    expect(again.hash).toBe(once.hash);
    expect(again.figures.events).toBe(once.figures.events);
  });

  it('does something else from another seed', () => {
    const [one, other] = [1, 2].map((seed) => drawPlan(seed));
    expect(other).not.toEqual(one);
  });
});
