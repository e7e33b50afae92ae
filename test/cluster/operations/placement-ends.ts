/**
 * The conditions that scenarios wait for: replicas and leaders are balanced, every line has all its replicas, and the placement
 * driver is idle.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { tolerated } from '../../../src/shard/driver/could-move.js';
import { DEFAULT_SETTINGS } from '../../../src/shard/placement-settings.js';
import {
  copiesOn,
  type Layout,
  leadsOf,
  movesBetween,
  type OperatedCluster,
  spreadOf,
} from './operated-cluster.js';
import type { Stage } from './stage.js';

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
  nodes: readonly string[],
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
      const spread = spreadOf(layout, nodes);
      const so = isSo(layout);
      if (spread !== said && (so || elapsedMs - saidMs >= SAID_EVERY_MS)) {
        stage.say(`    ${(elapsedMs / 1_000).toFixed(1)} s  copies/leaders: ${spread}`);
        saidMs = elapsedMs;
        said = spread;
      }
      if (so) {
        const { copies, leaders } = movesBetween(before, layout);
        stage.say(
          `${what} after ${(elapsedMs / 1_000).toFixed(1)} s: ${copies} copies moved, ${leaders} leaders`,
        );
        return layout;
      }
    }
    if (elapsedMs > withinMs) throw new Error(`not within ${withinMs / 1_000} s: ${what}; ${said}`);
    await sleep(LOOK_EVERY_MS);
  }
}

/** Waits until every running node reports that it is ready. */
export async function allReady(cluster: OperatedCluster): Promise<void> {
  await cluster.processes.ready([...cluster.processes.running.keys()]);
}
