/**
 * The cluster level: a feature gate that says which behavior of newer versions is enabled. It is part of group 0's state. It is
 * raised by a log entry that shows that every node supports the new level, and it is never lowered.
 */

import type { pb } from '../proto/index.js';
import { levelFromWire, VERSIONS } from '../proto/versions.js';
import { type NewFeature, needsNewLevel } from '../rules/cluster/level-hold.js';
import type { PlacementAnswer } from './placement-answer.js';
import { type PlacementRefusal, refuse } from './placement-check.js';
import type { PlacementState } from './placement-state.js';

/** The version and the highest supported level that a node has reported. */
export interface ReportedVersion {
  readonly level: number;
  readonly version: string;
}

/**
 * Raises the level if the entry shows that every node supports it. A node that joined after the entry was proposed blocks the
 * change.
 */
export function raiseLevel(state: PlacementState, asked: pb.RaiseLevel): PlacementAnswer {
  const { head, view } = state;
  const level = levelFromWire(asked.level);
  if (!state.bootstrapped)
    return refuse('NO_LEADER', 'the placement driver is not initialized yet: try again shortly');
  if (level <= head.level) return { kind: 'raised', level: head.level };
  const reports = new Map(asked.nodes.map((node) => [node.nodeId, node]));
  const members = view.nodes().filter((node) => node.state !== 'removed');
  const old = members.filter(({ node }) => levelFromWire(reports.get(node)?.level) < level);
  if (old.length > 0)
    return refuse(
      'VERSION_TOO_OLD',
      `level ${level} is not supported by ${old.map(({ node }) => node).join(', ')}`,
    );
  const revision = state.touch({ level });
  for (const node of members) {
    const reported = reports.get(node.node);
    const version = keptVersion(reported?.version) || node.version;
    state.putNode({ ...node, level: levelFromWire(reported?.level), version, revision });
  }
  return { kind: 'raised', level };
}

const VERSION_LENGTH_MAX = 64;

/**
 * Truncates a reported version. A split surrogate pair is replaced with U+FFFD, because a lone surrogate cannot be stored as
 * UTF-8.
 */
export const keptVersion = (reported: string | null | undefined): string =>
  (reported ?? '').slice(0, VERSION_LENGTH_MAX).replace(/[\uD800-\uDBFF]$/u, '\uFFFD');

export function checkJoinLevel(clusterLevel: number, wire: pb.NodeDescriptor): PlacementRefusal | undefined {
  const level = levelFromWire(wire.level);
  if (level >= clusterLevel) return undefined;
  return refuse(
    'VERSION_TOO_OLD',
    `the cluster is at level ${clusterLevel}, and node ${wire.nodeId} (railkv ${wire.version}) supports levels up to ${level}: install the version that the other nodes run, then join again`,
  );
}

/** The commands and fields of group 0 that need the newest level. */
const NEW_FEATURES: readonly NewFeature<pb.PlacementCommand.$Properties>[] = [
  ['declaring a line free', ({ recordFares }) => Boolean(recordFares?.free?.length)],
  [
    'recording how buyers are named',
    ({ recordBuyerNaming, setSettings }) => Boolean(recordBuyerNaming ?? setSettings?.settings?.buyerNaming),
  ],
];

/** Returns a refusal if a node of the previous release, which the level still admits, could not apply the command. */
export function refusedAt(
  level: number,
  command: pb.PlacementCommand.$Properties,
  features = NEW_FEATURES,
): PlacementRefusal | undefined {
  const feature = features.find(([, isUsedBy]) => isUsedBy(command))?.[0];
  if (level >= VERSIONS.level || feature === undefined) return undefined;
  return refuse('VERSION_TOO_OLD', needsNewLevel(feature));
}
