/** Splits a hot line during a sale, once by a command and once because of its load. Buyers with stale routes must notice nothing. */
import { inParallel } from '../../../src/env/in-parallel.js';
import { compareText } from '../../../src/env/sorted.js';
import { eventually } from '../../eventually.js';
import { UNNOTICED } from '../checks/steady-sale.js';
import type { Journey } from '../load/plan.js';
import { steadySale } from '../load/steady-sale.js';
import { quiet, type Scene, type Stage, type Step } from '../stage.js';
import { staleBuyers } from '../steps/stale-buyers.js';

const HOT_SHARE = 0.8;
const READ_AT_ONCE = 8;

/** Returns a journey on each train of the hot line, in key order, and those that the first split moves. */
function journeysOf({ load, lines }: Stage): { all: Journey[]; upper: Journey[] } {
  const byTrain = new Map<string, Journey>();
  for (const wish of load.plan.wishes)
    if (wish.kind === 'purchase' && wish.journey.trip.run.line === lines[0])
      byTrain.set(wish.journey.trip.run.train, wish.journey);
  const all = [...byTrain].sort(([a], [b]) => compareText(a, b)).map(([, journey]) => journey);
  return { all, upper: all.slice(all.length >> 1) };
}

/** Checks that free + held + sold seats equal the published seats, on every segment of every run of the line. */
const sumsAddUp: Step = (stage) =>
  inParallel(journeysOf(stage).all, READ_AT_ONCE, async ({ trip: { run } }) => {
    const { inventory } = await stage.cluster.railkv.tickets.run(run, {
      read: 'linearizable',
      timeoutMs: 30_000,
    });
    for (const { class: name, published, free, held, sold } of inventory)
      stage.expect(
        free.every((count, segment) => count + held[segment]! + sold[segment]! === published),
        `the free, held and sold seats of ${run.train} in ${name} class do not add up to ${published}`,
      );
  });

/** Waits until the line has at least `count` groups, because a node may serve the routes of before a split for a moment. */
function untilGroups({ cluster, lines }: Stage, count: number): Promise<number> {
  const read = async (): Promise<number | false> => {
    const { length } = await cluster.railkv.cluster.routes({ lines: lines.slice(0, 1) });
    return length >= count && length;
  };
  return eventually(`${count} groups of ${lines[0]}`, read, 250, 180_000);
}

const splitByCommand: Step = async (stage) => {
  const { upper } = journeysOf(stage);
  const { line, train } = upper[0]!.trip.run;
  const { group } = await stage.cluster.groupOf(line);
  const buyWithOldRoutes = await staleBuyers(stage, 'old-1', upper.slice(0, 1));
  await stage.phase('split by command', () =>
    stage.done('group', 'split', String(group), '--line', line, '--train', train, '--yes'),
  );
  stage.check(`${line} has two groups now`, (await untilGroups(stage, 2)) === 2);
  await buyWithOldRoutes(upper);
};

const splitByLoad: Step = async (stage) => {
  const { all, upper } = journeysOf(stage);
  const { operations } = stage.cluster.railkv;
  const buyWithOldRoutes = await staleBuyers(stage, 'old-2', [all[0]!, upper[0]!]);
  await stage.phase('split by load', async () => {
    await operations.setSettings({ splitCommandsPerSecond: 5, splitAfterMs: 5_000 });
    stage.say(
      `a group above 5 commands/s for 5 s is split: the line has ${await untilGroups(stage, 3)} groups now`,
    );
    await operations.setSettings({ splitCommandsPerSecond: 1_000_000 });
  });
  await buyWithOldRoutes(all);
};

export const SPLIT: Scene = {
  name: 'split',
  summary: 'a hot line is split at a train by a command, and then by its load',
  cluster: { nodes: 5, zones: 5 },
  load: steadySale(HOT_SHARE),
  steps: [
    quiet('before'),
    splitByCommand,
    sumsAddUp,
    quiet('halves'),
    splitByLoad,
    sumsAddUp,
    quiet('after'),
  ],
  checks: UNNOTICED,
};
