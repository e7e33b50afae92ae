/**
 * The record of the cluster's recoveries from a lost quorum. Each lists the nodes that it declared permanently lost, and has a
 * random id. The id distinguishes two recoveries with the same epoch that were run independently on the two sides of a partition.
 * The record is part of group 0's state, so that nodes that join later learn of it too.
 */

import { compareText } from '../env/sorted.js';
import type { pb } from '../proto/index.js';

export interface Recovery {
  readonly epoch: number;
  /** Chosen at random when the recovery is planned. It is '' if an older version made the recovery. */
  readonly id: string;
  /** The ids of the nodes that the recovery declared lost, sorted. */
  readonly lostNodes: readonly string[];
}

export const recoveriesToWire = (recoveries: readonly Recovery[]): pb.RecoveryRecord[] =>
  recoveries.map(({ epoch, id, lostNodes }) => ({
    recoveryEpoch: epoch,
    recoveryId: id,
    lostNodes: [...lostNodes],
  }));

export const recoveriesFromWire = (wire: readonly pb.RecoveryRecord[]): Recovery[] =>
  wire.map(({ recoveryEpoch, recoveryId, lostNodes }) => ({
    epoch: recoveryEpoch,
    id: recoveryId,
    lostNodes: [...lostNodes].sort(compareText),
  }));

/** Returns the union of two lists, without duplicates and sorted by epoch and id. Returns `held` itself if `more` adds nothing. */
export function mergeRecoveries(held: readonly Recovery[], more: readonly Recovery[]): readonly Recovery[] {
  let merged = held;
  for (const recovery of more) {
    const known = merged.find(({ epoch, id }) => epoch === recovery.epoch && id === recovery.id);
    const lost = new Set([...(known?.lostNodes ?? []), ...recovery.lostNodes]);
    if (recovery.epoch < 1 || known?.lostNodes.length === lost.size) continue;
    const after = { ...recovery, lostNodes: [...lost].sort(compareText) };
    merged = [...merged.filter((each) => each !== known), after].sort(
      (a, b) => a.epoch - b.epoch || compareText(a.id, b.id),
    );
  }
  return merged;
}

/** Returns the sorted ids of all nodes that any recovery declared lost. */
export const lostNodes = (recoveries: readonly Recovery[]): readonly string[] =>
  [...new Set(recoveries.flatMap((each) => each.lostNodes))].sort(compareText);

/** The recovery that declared the node lost. */
export const lostIn = (recoveries: readonly Recovery[], node: string): Recovery | undefined =>
  recoveries.find((each) => each.lostNodes.includes(node));

/**
 * Detects a split brain: two nodes that took part in different recoveries with the same epoch. Their replicas may then have the
 * same ids but different logs.
 * @returns that epoch, or undefined if there is none
 */
export function splitBrainEpoch(own: readonly Recovery[], theirs: readonly Recovery[]): number | undefined {
  const rival = own.find(({ epoch, id }) => {
    const same = theirs.filter((each) => each.epoch === epoch && each.id !== '');
    return id !== '' && same.length > 0 && same.every((each) => each.id !== id);
  });
  return rival?.epoch;
}
