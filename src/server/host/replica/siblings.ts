/** Finds the groups that are adjacent after a split, from the state of the local replicas and without the placement driver. */
import type { pb } from '../../../proto/index.js';
import { compareKeys } from '../../../proto/keys.js';
import type { GroupId } from '../../../raft/ids.js';
import { lastSplitOf } from './host-row.js';
import { type HostedReplica, routeOf } from './hosted-replica.js';

/** Returns the local replica of the group whose range begins at `key`. */
export function beginningAt(replicas: Iterable<HostedReplica>, key: Uint8Array): HostedReplica | undefined {
  for (const replica of replicas)
    if (replica.group !== 0 && compareKeys(replica.meta.range.start, key) === 0) return replica;
  return undefined;
}

/** Returns the routes of a group and of the child of its last split, which a client with an outdated route needs. */
export function siblingRoutes(
  replica: HostedReplica,
  here: { get(group: GroupId): HostedReplica | undefined },
): pb.Route[] {
  const lastSplit = lastSplitOf(replica.meta);
  if (lastSplit === undefined) return [routeOf(replica)];
  const child = here.get(lastSplit.child);
  if (child !== undefined) return [routeOf(replica), routeOf(child)];
  const { rangeVersion } = lastSplit;
  return [
    routeOf(replica),
    {
      group: lastSplit.child,
      range: lastSplit.range ?? null,
      epoch: { confVersion: 0, rangeVersion },
      replicas: lastSplit.replicas,
      leaderReplicaId: 0,
      ackQuorum: replica.meta.configuration.ackQuorum,
    },
  ];
}
