/**
 * The conditions that scenes wait for: replicas and leaders are balanced, every line has all its replicas, and the placement
 * driver is idle.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { tolerated } from '../../../src/shard/driver/could-move.js';
import { DEFAULT_SETTINGS } from '../../../src/shard/placement-settings.js';
import { copiesOn, type Layout, leadsOf, movesBetween, spreadOf } from '../cluster/layout.js';
import type { Stage, Step } from '../stage.js';

/** The poll interval. Polling adds load, because each node is asked for the status of all its groups. */
const LOOK_EVERY_MS = 1_000;
const SAID_EVERY_MS = 5_000;

/**
 * Whether replicas and leaders are as balanced as the placement driver must make them. Each node's count must be within
 * `balancePercent` of the highest count, or within one of it. This counts the actual leaders, whereas the driver counts the
 * intended ones.
 */
export function isEven(layout: Layout, nodes: readonly string[]): boolean {
  const even = (count: (node: string) => number): boolean => {
    const counts = nodes.map(count);
    const most = Math.max(...counts);
    return most - Math.min(...counts) <= tolerated(most, DEFAULT_SETTINGS.balancePercent);
  };
  return (
    layout.leaders.size === layout.carriers.size &&
    even((node) => copiesOn(layout, node)) &&
    even((node) => leadsOf(layout, node))
  );
}

/** Whether every railway line has a leader and `copies` replicas, all of them on the given nodes. */
export function isWhole(layout: Layout, copies: number, nodes: readonly string[]): boolean {
  return (
    layout.leaders.size === layout.carriers.size &&
    [...layout.carriers.values()].every(
      (each) => each.length === copies && each.every((node) => nodes.includes(node)),
    )
  );
}

/** Waits until the cluster view meets a condition, and prints the progress meanwhile. */
export async function waitForLayout(
  stage: Stage,
  what: string,
  isSo: (layout: Layout) => boolean,
  withinMs = 600_000,
): Promise<Layout> {
  const { cluster } = stage;
  const before = await cluster.layout();
  const began = Date.now();
  let said = '';
  let saidMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    const layout = await cluster.layout().catch(() => undefined);
    const elapsedMs = Date.now() - began;
    if (layout !== undefined) {
      const spread = spreadOf(layout, cluster.nodeIds);
      const so = isSo(layout);
      if (spread !== said && (so || elapsedMs - saidMs >= SAID_EVERY_MS)) {
        stage.say(`    ${(elapsedMs / 1_000).toFixed(1)} s  replicas/leaders: ${spread}`);
        saidMs = elapsedMs;
        said = spread;
      }
      if (so) {
        const { copies, leaders } = movesBetween(before, layout);
        stage.say(
          `${what} after ${(elapsedMs / 1_000).toFixed(1)} s: ${copies} replicas moved, ${leaders} leaders`,
        );
        return layout;
      }
    }
    if (elapsedMs > withinMs) throw new Error(`not within ${withinMs / 1_000} s: ${what}; ${said}`);
    await sleep(LOOK_EVERY_MS);
  }
}

/** Waits until every line has a leader and three replicas, all on running nodes. */
export const untilWhole: Step = (stage) => {
  const running = [...stage.cluster.nodes.running.keys()];
  return waitForLayout(stage, `every line has three replicas on ${running.join(' ')}`, (layout) =>
    isWhole(layout, 3, running),
  );
};

/** Makes the placement driver replace the replicas of an unresponsive node after eight seconds. */
export const replaceSoon: Step = ({ cluster }) =>
  cluster.railkv.operations.setSettings({ disconnectedAfterMs: 4_000, downAfterMs: 8_000 });

/** Starts further nodes, which join the cluster. Each has a zone of its own, unless one is given. */
export const joinNodes =
  (ids: readonly string[], zone?: string): Step =>
  async (stage) => {
    for (const id of ids) {
      const beganMs = Date.now();
      await stage.cluster.nodes.join(id, { zone: zone ?? `z${id.slice(1)}`, host: `h${id.slice(1)}` });
      await stage.cluster.nodes.ready([id]);
      stage.say(`${id} has joined, and was ready after ${Date.now() - beganMs} ms`);
    }
  };
