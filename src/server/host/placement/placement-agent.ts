/**
 * Keeps this node's view of group 0 up to date, and creates the replicas of new groups that are assigned to this node.
 *
 * If the node has a replica of group 0, the view comes from that replica. Otherwise the agent pulls changes from a node that has
 * one. A pull is triggered by a heartbeat with a newer revision, or by a message for an unknown group.
 */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import { fail, InvariantError } from '../../../env/invariant.js';
import { SingleFlight } from '../../../env/single-flight.js';
import { compareEpochs, FIRST_EPOCH } from '../../../proto/epoch.js';
import { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import type { GroupId } from '../../../raft/ids.js';
import { nodeFromWire, type PlacedGroup } from '../../../shard/descriptor.js';
import type { PlacementMachine } from '../../../shard/placement-machine.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import type { NodeStore, Refusal } from '../../../store/node-store.js';
import type { GroupSeed } from '../../../store/state/group-meta.js';
import type { PeerTransport } from '../../peer-transport.js';
import { nodesHosting } from '../hosting-nodes.js';
import { firstMeta } from '../new-group.js';
import { ledUntilMs } from '../replica/freshness.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import type { PlacementNode } from './placement-proposals.js';
import { ViewAge } from './view-age.js';

/** A new group's preferred leader campaigns repeatedly at this interval, because the other replicas may not exist yet. */
const CAMPAIGN_AGAIN_MS = 250;
const CAMPAIGNS_MAX = 20;
const PULL_AGAIN_MS = 500;
/** The delay before retrying to create a replica whose key range is still owned by another local replica. */
const CREATE_AGAIN_MS = 2_000;

export interface AgentNode extends PlacementNode {
  /**
   * This node's copy of the state of group 0. It comes from the local replica of group 0, or from another node if that copy is
   * newer.
   */
  view: PlacementView;
  readonly registry: { has(group: GroupId): boolean; open(group: GroupId): HostedReplica };
  /** Connects to the nodes that the view lists. */
  readonly neighbours: { follow(view: PlacementView): void };
  readonly checkpoints: { writeOut(replica: HostedReplica): Promise<void> };
  readonly disk: { readonly mayCompact: boolean };
}

const isNew = ({ epoch }: PlacedGroup): boolean => compareEpochs(epoch, FIRST_EPOCH) === 'same';

export class PlacementAgent {
  readonly #pulled: PlacementView;
  #pulling = false;
  /** True during the delay after a failed pull. */
  #pausing = false;
  /** The node to try first in the next pull. */
  #first: string | undefined;
  #pullAgain = false;
  #syncedRevision = 0;
  /** The rules of the sale that the local replica's last requested checkpoint has. */
  #stored: readonly unknown[] | undefined;
  readonly #age = new ViewAge();
  readonly #creating = new SingleFlight<GroupId, void>();
  #stopped = false;

  constructor(
    private readonly node: AgentNode,
    private readonly store: NodeStore,
    private readonly transport: Pick<PeerTransport, 'pullPlacement'>,
  ) {
    this.#pulled = node.view;
  }

  /** Called when the local replica of group 0 may have applied entries. */
  applied({ bootstrapped, view }: PlacementMachine): void {
    if (!bootstrapped || view.revision < this.#pulled.revision) return;
    this.node.view = view;
    this.#storeSaleRules(view);
    if (view.revision > this.#syncedRevision) this.#sync(view.groupsOn(this.node.config.nodeId));
  }

  /** After a crash, the node has the rules of its last checkpoint until group 0 has a leader, so old ones would give tickets away. */
  #storeSaleRules({ sales, fares, level }: PlacementView): void {
    const { placement, checkpoints, disk } = this.node;
    const rules = [sales, fares, level];
    this.#stored ??= rules;
    const isStored = this.#stored.every((rule, at) => rule === rules[at]);
    if (isStored || placement === undefined || !disk.mayCompact) return;
    this.#stored = rules;
    void checkpoints.writeOut(placement);
  }

  /** How long ago the view was last known to be up to date. It is Infinity if that has not happened since the start. */
  get viewAgeMs(): number {
    const { placement, liveness, view, env } = this.node;
    const ledMs = placement?.isCurrentLeader ? ledUntilMs(placement, liveness) : Number.NEGATIVE_INFINITY;
    this.#age.note(view.revision, ledMs, view.revision);
    return env.clock.monotonicMs() - this.#age.freshMs(view.revision);
  }

  /** Called for each heartbeat of the node that leads group 0. */
  heardLeader(revision: number, fromNode: string): void {
    const { liveness, view } = this.node;
    this.#age.note(revision, liveness.sentAfterMs(fromNode), view.revision);
  }

  /** Called when the local replica of group 0 closes. Its view is kept, and is updated by pulling from then on. */
  left({ bootstrapped, view }: PlacementMachine): void {
    if (bootstrapped) this.#pulled.applyDelta(new pb.PlacementDelta(view.delta(this.#pulled.revision)));
    this.node.view = this.#pulled;
  }

  /** True if this node has to pull the state of group 0, because it has no replica of it or its replica has no state or no leader. */
  get asks(): boolean {
    const { placement } = this.node;
    return placement === undefined || !placement.machine.bootstrapped || placement.leader === 0;
  }

  /**
   * Pulls the state of group 0 because there is a sign that the view is outdated, such as a message for an unknown group.
   * @param first a node to try before those known to host group 0
   */
  nudge(first?: string): void {
    if (this.asks) this.#pull(0, first);
  }

  /**
   * Pulls the state of group 0 if a peer's heartbeat shows a newer revision. That peer is asked first, because our outdated state
   * may list the wrong nodes as hosts of group 0, and those nodes may know no more than we do.
   */
  onRevision(revision: number, fromNode: string): void {
    if (revision > this.node.view.revision && this.asks) this.#pull(0, fromNode);
  }

  #pull(turn: number, first: string | undefined): void {
    if (this.#stopped) return;
    if (this.#pulling || this.#pausing) {
      this.#pullAgain = true;
      this.#first = first ?? this.#first;
      return;
    }
    const { config, env } = this.node;
    const placementNodes = nodesHosting(this.node, PLACEMENT_GROUP);
    const nodes = first === undefined ? placementNodes : [first, ...placementNodes];
    const node = nodes[turn % Math.max(1, nodes.length)];
    if (node === undefined) return;
    this.#pulling = true;
    this.#pullAgain = false;
    const isUnknown = !placementNodes.includes(node) && this.node.view.node(node) === undefined;
    const request = { nodeId: config.nodeId, sinceRevision: isUnknown ? 0 : this.#pulled.revision };
    this.transport.pullPlacement(node, request).then(
      (delta) => {
        this.#pulling = false;
        if (!isUnknown || this.#namesBoth(delta, node)) this.#take(delta);
        if (this.#pullAgain) this.#pull(turn, this.#takeFirst() ?? first);
      },
      (error: unknown) => {
        this.#pulling = false;
        env.log.debug({ peer: node, error: describe(error) }, 'placement pull failed');
        this.#pausing = true;
        env.clock.after(PULL_AGAIN_MS, () => {
          this.#pausing = false;
          const named = this.#takeFirst();
          this.#pull(named === undefined ? turn + 1 : 0, named ?? first);
        });
      },
    );
  }

  #takeFirst(): string | undefined {
    const named = this.#first;
    this.#first = undefined;
    return named;
  }

  /**
   * Whether the state of group 0 that an unknown node has sent lists both that node and this one as members. Only such state is
   * accepted, so that an unknown node cannot make this node believe that it was removed.
   */
  #namesBoth({ nodes }: pb.PlacementDelta, unknownPeer: string): boolean {
    const members = new Set(
      nodes
        .map(nodeFromWire)
        .filter(({ state }) => state !== 'removed')
        .map(({ node }) => node),
    );
    return members.has(unknownPeer) && members.has(this.node.config.nodeId);
  }

  #take(delta: pb.PlacementDelta): void {
    const changed = this.#pulled.applyDelta(delta);
    if (this.#pulled.revision > this.node.view.revision) this.node.view = this.#pulled;
    if (changed.length === 0 && this.#pulled.revision <= this.#syncedRevision) return;
    const { nodeId } = this.node.config;
    this.#sync(changed.filter(({ replicas }) => replicas.some(({ node }) => node === nodeId)));
  }

  isCreating(group: GroupId): boolean {
    return this.#creating.has(group);
  }

  /**
   * Acts on a change in the state of group 0: updates the peers, and creates this node's replicas of newly created groups. These
   * replicas are created together, so that their first writes share one disk write. A replica that joins an existing group is not
   * created here, but starts from a snapshot (membership.ts).
   */
  #sync(groups: readonly PlacedGroup[]): void {
    if (this.#stopped) return; // replicas still apply entries while the node is stopping
    this.#syncedRevision = this.node.view.revision;
    this.node.neighbours.follow(this.node.view);
    this.#createMissing(groups);
  }

  #createMissing(groups: readonly PlacedGroup[]): void {
    if (this.#stopped) return;
    for (const placed of groups) {
      if (placed.group === PLACEMENT_GROUP || this.#creating.has(placed.group)) continue;
      if (this.node.registry.has(placed.group) || !isNew(placed)) continue;
      const meta = firstMeta(placed, this.node.config.nodeId);
      if (meta === undefined || meta.replica < this.store.leastReplica(placed.group)) continue;
      void this.#creating.run(placed.group, () => this.#create(placed, meta));
    }
  }

  async #create(placed: PlacedGroup, meta: GroupSeed): Promise<void> {
    const { env, config, registry } = this.node;
    try {
      const created = await this.store.createGroup(meta);
      if (this.#stopped) return;
      if (created.kind !== 'created') {
        this.#notCreated(placed, created);
        return;
      }
    } catch (error) {
      endProcess(env, `the replica of group ${placed.group} cannot be created`, error);
      return;
    }
    const replica = registry.open(placed.group);
    if (placed.replicas[0]?.node === config.nodeId) this.#campaign(replica, CAMPAIGNS_MAX);
  }

  #notCreated({ group }: PlacedGroup, refused: Refusal): void {
    const { env } = this.node;
    switch (refused.kind) {
      case 'tombstoned':
        // This cannot happen, because `#createMissing` checked for a tombstone and then called the store without yielding.
        throw new InvariantError(`group ${group} is tombstoned below replica ${refused.leastReplica}`);
      case 'exists':
        if (this.store.state.has(group))
          fail(`the replica of group ${group} is in the store, but was never opened`);
        // The store has only a log for this group, which belongs to a replica that joined later. That replica gets its rows from
        // a snapshot.
        env.log.info({ group }, 'replica not created: its group has changed since its creation');
        return;
      case 'overlap':
        // A local replica has not yet learned that it lost this range or was removed. Retry when it has released the range.
        env.log.warn(
          { group, groups: refused.groups },
          'replica not created yet: another local replica still owns its range',
        );
        env.clock.after(CREATE_AGAIN_MS, () => {
          const placed = this.node.view.group(group);
          if (placed !== undefined) this.#createMissing([placed]);
        });
    }
  }

  #campaign(replica: HostedReplica, left: number): void {
    if (this.#stopped || replica.closed || replica.leader !== 0 || left === 0) return;
    // A candidate is already collecting votes, and a new campaign would discard those in flight.
    if (replica.role !== 'candidate') replica.campaign();
    this.node.env.clock.after(CAMPAIGN_AGAIN_MS, () => this.#campaign(replica, left - 1));
  }

  /** Resolves when no replica is being created. The store must not be closed before that. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#creating.all();
  }
}
