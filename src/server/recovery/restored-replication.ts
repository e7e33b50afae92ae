/** Decides how many voters and which ack quorum each group has after a restore. All functions are pure. */

import type { OperatorStep } from '../../proto/operator-steps.js';
import { placementReplicasFor } from '../../rules/cluster/placement-size.js';
import { majorityOf } from '../../rules/quorums.js';
import { type PlacedGroup, wantedOf } from '../../shard/descriptor.js';
import { runningRequest, type WantedState } from '../../shard/intent.js';
import type { GroupMeta } from '../../store/state/group-meta.js';
import { isPlacement } from '../host/new-group.js';
import { unadoptedRequestOf } from '../host/replica/host-row.js';

export type Replication = Pick<WantedState, 'voters' | 'ackQuorum'>;

export const byMajority = (voters: number): Replication => ({ voters, ackQuorum: majorityOf(voters) });

export const isWeaker = (one: Replication, other: Replication): boolean =>
  one.voters < other.voters || one.ackQuorum < other.ackQuorum;

/**
 * Returns the numbers that a group wanted when it was saved. A restore drops unfinished requests, so a request counts only if the
 * group's own configuration shows its effect. That configuration was saved after the descriptor.
 */
export function savedReplication(old: PlacedGroup, meta: GroupMeta, defaultReplicas: number): Replication {
  const request = unadoptedRequestOf(meta, { group: () => old }) ?? runningRequest(old.intent);
  const isCarriedOut = request?.steps.every((step) => isInEffect(step, meta));
  const { voters, ackQuorum, mayLower } =
    (isCarriedOut ? request?.wanted : request?.before) ?? wantedOf(old, defaultReplicas);
  if (isPlacement(old.group)) return byMajority(voters);
  // The permission does not cover a raise since the descriptor was saved, because a later command may have asked for it.
  const lowers = mayLower && meta.configuration.ackQuorum <= old.ackQuorum;
  const kept = lowers ? ackQuorum : Math.max(ackQuorum, meta.configuration.ackQuorum);
  return { voters: Math.max(voters, kept), ackQuorum: kept };
}

/** A joint configuration counts as its outcome, because a group always leaves it forwards. */
function isInEffect(step: OperatorStep, { members, configuration }: GroupMeta): boolean {
  const votes = (node: string): boolean =>
    members.some((member) => member.node === node && configuration.voters.includes(member.replica));
  if (step.kind === 'setAckQuorum') return configuration.ackQuorum === step.ackQuorum;
  return step.kind !== 'joint' || ((step.add === '' || votes(step.add)) && !votes(step.remove));
}

/**
 * Reduces the numbers to a cluster of `nodes` nodes. A group that could sell without one of its voters still can, unless that takes
 * an ack quorum below a majority. For example, 5 voters with an ack quorum of 3 become 3 voters with an ack quorum of 2.
 */
function fitted(saved: Replication, nodes: number): Replication {
  if (saved.voters <= nodes) return saved;
  const most = saved.ackQuorum < saved.voters ? Math.max(nodes - 1, majorityOf(nodes)) : nodes;
  return { voters: nodes, ackQuorum: Math.min(saved.ackQuorum, most) };
}

/** The replication of a restored cluster, given the saved cluster's defaults and the new cluster file. */
export class RestoredReplication {
  /** The stronger of the saved defaults and those of the cluster file. */
  readonly defaults: Replication;

  constructor(
    private readonly savedDefaults: Replication,
    file: Replication,
    private readonly nodes: number,
  ) {
    const { voters, ackQuorum } = fitted(savedDefaults, nodes);
    this.defaults = { voters: Math.max(voters, file.voters), ackQuorum: Math.max(ackQuorum, file.ackQuorum) };
  }

  /** A data group keeps its own numbers. One that had the saved defaults gets the new defaults. */
  ofGroup(saved: Replication): Replication {
    const { voters, ackQuorum } = this.savedDefaults;
    return saved.voters === voters && saved.ackQuorum === ackQuorum
      ? this.defaults
      : fitted(saved, this.nodes);
  }

  /** @param listed the number of nodes on which the cluster file starts group 0 */
  ofPlacement(saved: Replication, listed: number): Replication {
    const kept = saved.voters <= this.nodes ? saved.voters : placementReplicasFor(this.nodes);
    return byMajority(Math.max(listed, kept));
  }
}
