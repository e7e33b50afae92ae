/**
 * Rejects peers that a recovery from lost quorum has excluded.
 *
 * A node that was declared lost is rejected permanently by its id, because its groups continued without it and its data is
 * obsolete. A node is also rejected if it took part in a different recovery that has the same epoch (sequence number) as one of
 * this node's recoveries. That happens when two halves of a cluster are recovered separately.
 */
import {
  lostIn,
  lostNodes,
  mergeRecoveries,
  type Recovery,
  splitBrainEpoch,
} from '../../../shard/recoveries.js';
import type { RecoveryRecord } from '../../../store/replica-records.js';
import type { HelloRefusal } from '../../peer-transport.js';

type Records = ReadonlyMap<number, RecoveryRecord>;

/** Lists each recovery once, however many groups it covered. */
export const recoveriesOf = (records: Records): readonly Recovery[] =>
  mergeRecoveries(
    [],
    [...records.values()].map(({ epoch, id, lostNodes: lost }) => ({ epoch, id, lostNodes: lost })),
  );

/** Returns the ids of all nodes that were declared lost, sorted. */
export const lostNodesOf = (records: Records): readonly string[] => lostNodes(recoveriesOf(records));

/** Returns the epoch of this node's latest recovery, or 0 if it never took part in one. */
export function recoveryEpochOf(records: Records): number {
  return Math.max(0, ...[...records.values()].map(({ epoch }) => epoch));
}

export function refuseLost(recoveries: readonly Recovery[], node: string): HelloRefusal | undefined {
  const found = lostIn(recoveries, node);
  if (found === undefined) return undefined;
  return {
    reason: 'NODE_LOST',
    message:
      `node ${node} was declared lost in recovery epoch ${found.epoch}, and its groups continued without it, so its data ` +
      'directory is permanently out of date. Move that directory away, and let the machine join as a new node under another name',
  };
}

export function refuseApart(
  own: readonly Recovery[],
  theirs: readonly Recovery[],
  node: string,
): HelloRefusal | undefined {
  const epoch = splitBrainEpoch(own, theirs);
  if (epoch === undefined) return undefined;
  return {
    reason: 'RECOVERED_APART',
    message:
      `node ${node} took part in a different recovery of epoch ${epoch} than this node: two halves of the cluster were recovered ` +
      'separately, and their groups have diverged. Decide which half to keep. Then stop ' +
      'the nodes of the other one, move their directories away, and let those machines join as new nodes under other names',
  };
}
