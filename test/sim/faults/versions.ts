/** A rolling upgrade from the level of the previous release. Once every node is upgraded, the level rises while the other faults continue. */
import { VERSIONS, type Versions } from '../../../src/proto/versions.js';
import type { SimNode } from '../sim-node.js';
import { type Begin, type FaultContext, NOTHING_TO_UNDO, shuffled, untilIt } from './fault.js';

/** What the nodes of a seed with an upgrade start with. */
export const OLD_VERSIONS: Versions = { ...VERSIONS, level: VERSIONS.level - 1 };

const DOWN_MS_MAX = 600;

/**
 * The upgrade counts as injected only when the last old process has ended, so that no fault phase ends with a half-upgraded
 * cluster.
 */
export const upgrade: Begin = (context) => {
  const { cluster, random, forMs, prepared, tell } = context;
  const nodes = shuffled(random, cluster.nodes);
  const pauseMs = Math.ceil(forMs / nodes.length);
  const next = (): void => {
    const node = nodes.pop();
    if (node === undefined) return;
    node.install(VERSIONS);
    const { life } = node;
    untilIt(context, () => {
      if (node.up && node.life === life && !restart(node, context)) return false;
      if (nodes.length === 0) tell(`${node.id}, the last one`);
      else prepared(node.id);
      cluster.time.at(cluster.time.nowMs + random.between(1, pauseMs), next);
      return true;
    });
  };
  next();
  return NOTHING_TO_UNDO;
};

/** @returns false while the node is starting or stopping */
function restart(node: SimNode, { keeper, random }: FaultContext): boolean {
  if (!keeper.settled(node)) return false;
  const downMs = random.between(1, DOWN_MS_MAX);
  if (random.chance(0.5)) keeper.stop(node, downMs);
  else {
    node.kill();
    keeper.startIn(node, downMs);
  }
  return true;
}
