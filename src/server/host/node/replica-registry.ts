/**
 * The registry of this node's replicas. It opens and closes them, and notifies the other parts of the node when a replica halts
 * or changes its role or members. The group host runs the open replicas.
 */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import { fail } from '../../../env/invariant.js';
import type { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { GroupId, ReplicaId } from '../../../raft/ids.js';
import { PLACEMENT_BUCKET } from '../../../shard/descriptor.js';
import type { PlacementAnswer } from '../../../shard/placement-answer.js';
import { createPlacementMachine, PlacementMachine } from '../../../shard/placement-machine.js';
import type { GroupMeta, Member } from '../../../store/state/group-meta.js';
import type { GroupState } from '../../../store/state/group-state.js';
import type { GroupRange } from '../../../store/state/state-machine.js';
import { TicketMachine } from '../../../store/tickets/ticket-machine.js';
import { Proposals, type TicketReplica } from '../commands/proposals.js';
import { isPlacement } from '../new-group.js';
import type { PlacementReplica } from '../placement/placement-proposals.js';
import { PlacementTurns } from '../placement/placement-turns.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { Replica } from '../replica/replica.js';
import type { NodeComponents } from './node-components.js';

type RegistryNode = Pick<NodeComponents, 'config' | 'env' | 'store' | 'cache' | 'view' | 'placement'> &
  Pick<NodeComponents, 'host' | 'liveness' | 'floor' | 'checks' | 'checkpoints' | 'installs'> &
  Pick<NodeComponents, 'membership' | 'changes' | 'leadershipLog' | 'agent' | 'reports'>;

export class ReplicaRegistry {
  /** The groups whose local replica has halted permanently, with the reason. */
  readonly damaged = new Map<GroupId, string>();
  /** Groups that a recovery from lost quorum has closed and will reopen. No other part may create a replica of them meanwhile. */
  readonly recovering = new Set<GroupId>();
  readonly #proposals = new Map<GroupId, Proposals>();

  constructor(private readonly node: RegistryNode) {}

  /** Opens a group's replica from the store, at start-up or after it was created or installed from a snapshot. */
  open(group: GroupId): HostedReplica {
    const { store, host } = this.node;
    const state = store.state.openGroup(group);
    const { meta } = state;
    const common = { meta, state, log: store.log.group(group), host, priority: this.#priority(meta) };
    this.damaged.delete(group);
    this.node.membership.opened(group);
    const replica = isPlacement(group) ? this.#openPlacement(common) : this.#openTickets(common);
    host.add(replica);
    return replica;
  }

  #openPlacement(common: Opening): PlacementReplica {
    const { group } = common.meta;
    const { host, agent } = this.node;
    const replica = new Replica<PlacementAnswer, PlacementMachine>({
      ...common,
      makeMachine: (rows: GroupState) => {
        const machine = createPlacementMachine({ group, store: rows, range: rangeOf(rows.meta) });
        if (!(machine instanceof PlacementMachine)) fail('group 0 runs the placement machine');
        return machine;
      },
      epochChanged: () => undefined,
    });
    replica.source = new PlacementTurns(replica, this.node, agent);
    this.node.placement = replica;
    replica.load([PLACEMENT_BUCKET]).then(
      () => host.wake(replica),
      () => undefined, // the replica has halted and logged the reason
    );
    return replica;
  }

  #openTickets(common: Opening): TicketReplica {
    const { group } = common.meta;
    const { env, config, checks, cache } = this.node;
    const halt = (error: unknown): void => replica.halt(`its changes cannot be encoded: ${describe(error)}`);
    const random = (): number => env.random.next();
    const replica: Replica<pb.Answer.$Properties, TicketMachine> = new Replica({
      ...common,
      makeMachine: (store: GroupState) =>
        new TicketMachine({ group, store, range: rangeOf(store.meta), cache: cache.owner(halt), random }),
      epochChanged: (machine, meta) => machine.setRange(rangeOf(meta)),
    });
    const proposals = new Proposals(replica, env, config.limits, checks);
    replica.source = proposals;
    this.#proposals.set(group, proposals);
    return replica;
  }

  /**
   * Returns the election priority of the local replica. The first replica that group 0 lists for a group is its preferred leader,
   * and gets a priority that makes it campaign before the others.
   */
  #priority(meta: GroupMeta): number {
    const first = this.node.view.group(meta.group)?.replicas[0]?.replica ?? meta.members[0]?.replica;
    return first === meta.replica ? 3 : 0;
  }

  /** True if this node has a replica of the group in any state, including one that is being installed or deleted. */
  has(group: GroupId): boolean {
    const { host, installs, membership } = this.node;
    return (
      host.get(group) !== undefined ||
      this.damaged.has(group) ||
      this.recovering.has(group) ||
      installs.isInstalling(group) ||
      membership.isRemoving(group)
    );
  }

  /** Returns the command queue of a group, whose `replica` field is the local replica. Group 0 has no such queue. */
  tickets(group: GroupId): Proposals | undefined {
    return this.#proposals.get(group);
  }

  /** Yields the local replicas that are leaders, except for that of group 0. */
  *led(): Generator<TicketReplica> {
    for (const { replica } of this.#proposals.values()) if (replica.isCurrentLeader) yield replica;
  }

  /**
   * Closes a replica. Resolves when its writes have finished, so that the store may replace or delete its data.
   * @param why the error for the replica's pending calls
   */
  async close(replica: HostedReplica, why: RailkvError): Promise<void> {
    const { store, checkpoints } = this.node;
    replica.close(why);
    this.#detach(replica);
    await store.log.settled();
    await checkpoints.quiet(replica);
    store.state.release(replica.state);
  }

  #detach(replica: HostedReplica): void {
    const { host, leadershipLog, agent, placement } = this.node;
    host.remove(replica);
    leadershipLog.note(replica);
    this.#proposals.delete(replica.group);
    if (placement === undefined || !isPlacement(replica.group)) return;
    agent.left(placement.machine);
    this.node.placement = undefined;
  }

  halted(replica: HostedReplica, reason: string): void {
    const { env, store } = this.node;
    const { group, id } = replica;
    this.#detach(replica);
    this.keepDamaged(group, id, reason);
    env.log.error({ group, replica: id, reason }, 'replica halted');
    store.markDamaged(group, id, reason).catch((error: unknown) => {
      endProcess(env, `failed to record that the replica of group ${group} is damaged`, error);
    });
  }

  /** Registers a corrupt replica. It never votes or serves again, and its data is kept until the group has removed it. */
  keepDamaged(group: GroupId, replica: ReplicaId, reason: string): void {
    this.damaged.set(group, reason);
    this.node.membership.damaged(group, replica);
  }

  roleChanged(replica: HostedReplica): void {
    this.node.leadershipLog.note(replica);
    this.node.reports.changed(replica.group);
  }

  /** Handles an applied membership change. It is checkpointed immediately, so that a restart begins with the current members. */
  membersChanged(replica: HostedReplica, gone: readonly Member[]): void {
    const { env, checkpoints, membership, changes, reports } = this.node;
    const { group, meta } = replica;
    env.log.info({ group, epoch: meta.epoch, configuration: meta.configuration }, 'members changed');
    env.clock.soon(() => {
      if (replica.closed) return;
      void checkpoints.ensure(replica).catch(() => undefined);
      membership.changed(replica, gone);
      changes.advance(group);
      reports.changed(group);
    });
  }
}

type Opening = Pick<ConstructorParameters<typeof Replica>[0], 'meta' | 'state' | 'log' | 'host' | 'priority'>;

function rangeOf(meta: GroupMeta): GroupRange {
  return { ...meta.range, ...meta.epoch };
}
