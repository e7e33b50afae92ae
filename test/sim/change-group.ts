/**
 * Changes a group's members, ack quorum or leader as an administrator does: it repeats the request to the current leader until it
 * is done.
 */

import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import type { Cluster } from './cluster.js';

/** A change in its protobuf form. The SDK's form is `GroupChange`. */
export type WireChange = Omit<pb.ChangeGroupRequest.$Properties, 'group' | 'dryRun'>;

export const move = (fromNodeId: string, toNodeId: string): WireChange => ({
  moveReplica: { fromNodeId, toNodeId },
});

const PASSING = ['NOT_LEADER', 'NO_LEADER', 'GROUP_NOT_FOUND', 'SHUTTING_DOWN', 'CHANGE_PENDING', 'UNKNOWN'];

/**
 * Sends the change to the group's leader once.
 * @returns the progress of the change, or undefined if the group has no leader
 * @throws RailkvError if the change is rejected
 */
export async function askChange(
  cluster: Cluster,
  group: number,
  change: WireChange,
): Promise<pb.ChangeGroupResponse.$Properties | undefined> {
  const leader = cluster.leaderOf(group);
  if (leader === undefined) return undefined;
  try {
    const caller = { id: 'operator', role: 'operator' } as const;
    return await cluster.finish(
      leader.services.admin.changeGroup(
        caller,
        new pb.ChangeGroupRequest({ ...change, group }),
        Number.POSITIVE_INFINITY,
      ),
    );
  } catch (error) {
    if (error instanceof RailkvError && PASSING.includes(error.reason)) return undefined;
    throw error;
  }
}

/**
 * Repeats the request until the change is done.
 * @throws RailkvError if the change is rejected; Error if it does not finish within `withinMs`
 */
export async function changeGroup(
  cluster: Cluster,
  group: number,
  change: WireChange,
  withinMs = 60_000,
): Promise<pb.ChangeGroupResponse.$Properties> {
  const endMs = cluster.time.nowMs + withinMs;
  for (;;) {
    const progress = await askChange(cluster, group, change);
    if (progress?.done === true) return progress;
    if (cluster.time.nowMs >= endMs)
      throw new Error(`not done within ${withinMs} ms: ${progress?.doing ?? 'nobody leads'}`);
    await cluster.run(50);
  }
}
