/**
 * Creates and deletes this node's replicas when the membership of their groups changes.
 *
 * A new replica starts empty when a leader contacts it or a candidate asks for its vote, and then pulls a snapshot. A removed
 * replica is notified by a member that knows for certain that the removal is committed. It then stops permanently and deletes its
 * data, and a tombstone rejects messages that are still in flight to it. A corrupt replica keeps its data until it has been
 * removed too.
 *
 * A candidate's request must be able to create a replica, because of splits. A node normally creates its replica of a new group
 * (the child) when it applies the split entry of the parent group. If it skips that entry by installing a later snapshot, it
 * never creates the child. If the child's election needs every voter, the child then never gets a leader that could contact the
 * node.
 *
 * The election stays safe, because a replica that starts in this way has made no promises. Below, n is the number of voters, c
 * the commit quorum and e the election quorum.
 * - The replica has cast no vote and acknowledged no entry, because it never existed on this node. If it had existed, the node's
 *   log database, which is verified at start-up, would hold its log, its corruption marker or a tombstone above its id. The node
 *   cannot have forgotten these: it never restarts with an empty directory, and its peers reject an old disk image
 *   (peer-boot-ids.ts).
 * - It is equivalent to a voter that applied the split and has received nothing since. A committed or acknowledged entry is
 *   durable on at least c other voters. Because e > n - c, every election quorum includes one of those voters, which rejects a
 *   candidate that lacks the entry. That holds whether or not the new replica's vote is among the e votes.
 * - The snapshot that it pulls has been applied by the candidate and is therefore committed. So it starts like any voter that a
 *   leader brings up to date. It neither votes nor acknowledges before the snapshot is durable (snapshot-installs.ts).
 * - The candidate may have been removed without knowing it. The same argument then holds for the candidate's older configuration:
 *   the entry with the newer configuration is durable on c voters of the older one, and the new replica is not one of those. Like
 *   every replica without a leader, the new replica then asks whether it is still a member, and is deleted if it is not.
 */

import { endProcess } from '../../../env/end-process.js';
import { SingleFlight } from '../../../env/single-flight.js';
import { FIRST_EPOCH } from '../../../proto/epoch.js';
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { type GroupId, type ReplicaId, replicaId } from '../../../raft/ids.js';
import type { Message } from '../../../raft/message.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { Member } from '../../../store/state/group-meta.js';
import type { PeerTransport } from '../../peer-transport.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import type { FirstSnapshotResult, InstallingNode, SnapshotInstalls } from '../state/snapshot-installs.js';

export interface MembershipNode extends InstallingNode {
  readonly damaged: Map<GroupId, string>;
}

/**
 * The first replicas of a new group are normally created locally, without a snapshot. After the first message for such a replica,
 * the node waits this long for that to happen before it pulls a snapshot instead.
 */
const OWN_CREATION_MS = 1_000;
/** After this long without contact with a leader, a replica asks whether it is still a member. */
const LEADERLESS_MS = 3_000;

const NOTHING = new Uint8Array(0);

export class Membership {
  /** Replicas that do not exist here but have received messages, with the time of the first message. */
  readonly #expected = new Map<GroupId, { readonly replica: ReplicaId; readonly sinceMs: number }>();
  readonly #removing = new SingleFlight<GroupId, void>();
  /** The id of each group's corrupt replica on this node. */
  readonly #damaged = new Map<GroupId, ReplicaId>();
  #stopped = false;

  constructor(
    private readonly node: MembershipNode,
    private readonly store: NodeStore,
    private readonly installs: SnapshotInstalls,
    private readonly peers: Pick<PeerTransport, 'send'>,
    /** Creates the initial replicas of new groups. */
    private readonly agent: { isCreating(group: GroupId): boolean },
  ) {}

  /** Records that a local replica has halted as corrupt. Its data is kept until the group has removed it. */
  damaged(group: GroupId, replica: ReplicaId): void {
    this.#damaged.set(group, replica);
  }

  /** Records that a replica of the group runs again, which ends a discarded one. */
  opened(group: GroupId): void {
    this.#damaged.delete(group);
  }

  isRemoving(group: GroupId): boolean {
    return this.#removing.has(group);
  }

  // --- a new replica ---

  /** Handles a message for a replica that is not running on this node, and creates the replica if that is safe. */
  onMessageForAbsentReplica(group: GroupId, { to, type }: Message, fromNode: string): void {
    const leads = type === 'app' || type === 'heartbeat' || type === 'snap';
    if (!leads && type !== 'preVote' && type !== 'vote') return;
    const { store, installs, agent, node } = this;
    const { env, host } = node;
    if (to < store.leastReplica(group) || this.#removing.has(group)) return;
    if (installs.isInstalling(group) || agent.isCreating(group)) return;
    // The replica exists but is temporarily closed by a recovery from lost quorum.
    if (store.log.has(group) && store.log.group(group).replica >= to) return;
    const here = Math.max(host.get(group)?.id ?? 0, this.#damaged.get(group) ?? 0);
    if (here >= to) return;
    // A node has at most one replica of a group, so a message for a newer replica id means that the local, older replica was
    // removed. Delete it only if the message is from a leader. A candidate's message can be ignored, because a replica without a
    // leader asks other nodes anyway whether it is still a member.
    // A replica that a recovery has discarded stays until its successor's snapshot has arrived, because the leader may be lost before.
    if (here > 0 && !store.discarded.has(group)) {
      if (leads) this.remove(group, to - 1);
      return;
    }
    const nowMs = env.clock.monotonicMs();
    const expected = this.#expected.get(group);
    if (expected?.replica !== to) this.#expected.set(group, { replica: to, sinceMs: nowMs });
    const waitedMs = expected?.replica === to ? nowMs - expected.sinceMs : 0;
    if (!this.#joined(group, to) && waitedMs < OWN_CREATION_MS) return;
    this.#expected.delete(group);
    env.log.info({ group, replica: to, fromNode }, 'creating a new replica');
    void this.#awaitFirstSnapshot(group, to, installs.begin(group, to, fromNode));
  }

  /** Resumes the creation of a replica whose first snapshot was not yet installed when the node last stopped. */
  repair(group: GroupId, replica: ReplicaId): void {
    void this.#awaitFirstSnapshot(group, replica, this.installs.repair(group, replica));
  }

  /** Waits for a replica's first snapshot, and deletes the replica's remains if it was removed in the meantime. */
  async #awaitFirstSnapshot(
    group: GroupId,
    replica: ReplicaId,
    result: Promise<FirstSnapshotResult>,
  ): Promise<void> {
    if ((await result) === 'removed') this.#discard(group, replica);
  }

  /** True if the placement shows that the group's membership has changed since its creation, and lists this replica. */
  #joined(group: GroupId, replica: ReplicaId): boolean {
    const placed = this.node.view.group(group);
    if (placed === undefined || placed.epoch.confVersion === FIRST_EPOCH.confVersion) return false;
    return placed.replicas.some((each) => each.replica === replica);
  }

  // --- notifying removed replicas ---

  /**
   * Notifies the replicas that a membership change has removed, which makes them delete their data. To make that safe, the leader
   * first proposes an empty entry, and waits until it is durable on the ack quorum of the new configuration.
   */
  changed(replica: HostedReplica, gone: readonly Member[]): void {
    if (gone.length === 0 || !replica.isLeader) return;
    const notify = (): void => {
      for (const { node, replica: id } of gone) this.notifyRemoved(replica, id, node);
    };
    replica.propose(NOTHING, { answered: notify, unknown() {}, expire() {} });
  }

  notifyRemoved(replica: HostedReplica, id: ReplicaId, node: string): void {
    if (!mayForget(replica, id)) return;
    const name = { group: replica.group, replicaId: id };
    if (node === this.node.config.nodeId) this.remove(replica.group, id);
    else this.peers.send(node, { removed: [name] });
  }

  /** Answers another node that asks whether its replicas are still members. Only the removed ones are reported. */
  onMembershipQuery(fromNode: string, names: readonly pb.ReplicaName[]): void {
    const removed = names.filter(({ group, replicaId }) => {
      const replica = this.node.host.get(group);
      return replica !== undefined && mayForget(replica, replicaId);
    });
    if (removed.length > 0)
      this.peers.send(fromNode, {
        removed: removed.map(({ group, replicaId }) => ({ group, replicaId })),
      });
  }

  onRemovalNotices(names: readonly pb.ReplicaName[]): void {
    for (const { group, replicaId } of names) this.remove(group, replicaId);
  }

  /** Asks other nodes whether the leaderless and the corrupt local replicas are still members. Called about once a second. */
  queryMembership(nowMs: number): void {
    const questions = new Map<string, pb.ReplicaName[]>();
    const put = (group: GroupId, replica: ReplicaId, nodes: Iterable<string>): void => {
      for (const node of new Set(nodes)) {
        if (node === this.node.config.nodeId) continue;
        questions.getOrInsert(node, []).push({ group, replicaId: replica });
      }
    };
    for (const replica of this.node.host.replicas()) {
      // A quiesced replica may have missed every message about its removal, and its group sends it no more.
      if (replica.asleep && this.#isNoLongerPlaced(replica)) replica.activate();
      if (replica.isLeader || replica.asleep) continue;
      const isInDoubt = nowMs - replica.freshMs > LEADERLESS_MS || !replica.members.has(replica.id);
      if (!isInDoubt) continue;
      const members = [...replica.members.values()].map(({ node }) => node);
      put(replica.group, replica.id, [...members, ...this.#placedOn(replica.group)]);
    }
    for (const [group, replica] of this.#damaged) put(group, replica, this.#placedOn(group));
    for (const [node, amIMember] of questions) this.peers.send(node, { amIMember });
  }

  /** True if group 0 has recorded a newer membership than the replica knows, and does not list the replica. */
  #isNoLongerPlaced({ group, id, meta }: HostedReplica): boolean {
    const placed = this.node.view.group(group);
    if (placed === undefined || placed.epoch.confVersion <= meta.epoch.confVersion) return false;
    return !placed.replicas.some(({ replica }) => replica === id);
  }

  #placedOn(group: GroupId): readonly string[] {
    return this.node.view.group(group)?.replicas.map(({ node }) => node) ?? [];
  }

  // --- deleting a replica ---

  /** Deletes the local replica of the group if its id is at most `last`. The caller knows that those replicas were removed. */
  remove(group: GroupId, last: ReplicaId): void {
    const { env, host } = this.node;
    const hosted = host.get(group);
    const damaged = this.#damaged.get(group);
    const here = hosted?.id ?? damaged;
    if (here === undefined) {
      this.#writeTombstone(group, last);
      return;
    }
    if (here > last || this.#removing.has(group) || this.#stopped) return;
    if (hosted === undefined && this.installs.isInstalling(group)) return; // The install replaces the discarded replica.
    env.log.info({ group, replica: here }, 'replica was removed from its group');
    this.#startDeletion(group, hosted, last);
  }

  /** Starts the deletion. The caller ensures that no other deletion of this group is in progress. */
  #startDeletion(group: GroupId, hosted: HostedReplica | undefined, last: ReplicaId): void {
    void this.#removing.run(group, () =>
      this.#delete(group, hosted, last).catch((error: unknown) =>
        endProcess(this.node.env, `the replica of group ${group} could not be removed`, error),
      ),
    );
  }

  /**
   * Writes a tombstone for removed replicas that do not exist on this node, because an unapplied log entry could still create
   * one. For example, a lagging local replica may later apply a split, although the new group's replica has since been moved to
   * another node.
   */
  #writeTombstone(group: GroupId, last: ReplicaId): void {
    if (this.store.leastReplica(group) > last) return;
    if (this.installs.isInstalling(group) || this.agent.isCreating(group)) return;
    this.#discard(group, last);
  }

  /**
   * Deletes a replica that has no rows on this node, because it never got its first snapshot. Do not call it for a replica that a
   * recovery from lost quorum has closed, because the recovery still needs that replica's log.
   */
  #discard(group: GroupId, replica: ReplicaId): void {
    if (this.node.host.get(group) !== undefined || this.#removing.has(group) || this.#damaged.has(group))
      return;
    // Skip a replica that a split is creating right now. It will ask by itself whether it is a member.
    if (!this.#stopped && !this.store.isSplitChildPending(group))
      this.#startDeletion(group, undefined, replica);
  }

  async #delete(group: GroupId, hosted: HostedReplica | undefined, last: ReplicaId): Promise<void> {
    const { store, node } = this;
    if (hosted !== undefined) await node.registry.close(hosted, gone());
    await store.removeGroup(group, Math.max(last + 1, store.leastReplica(group)));
    this.#damaged.delete(group);
    node.damaged.delete(group);
  }

  /** Starts no more deletions, and waits for those in progress because they write to the store. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#removing.all();
  }
}

/**
 * True if a replica was permanently removed and may delete its data. After a recovery from lost quorum, the old replicas have the
 * only other copies of the data, so they keep it until the recovered group has a second voter.
 */
function mayForget(replica: HostedReplica, id: ReplicaId): boolean {
  const { recoveryEpoch, configuration } = replica.meta;
  const ofBefore = id < replicaId(recoveryEpoch, 1);
  return replica.isRemoved(id) && !(ofBefore && configuration.voters.length < 2);
}

/** The error for the pending calls of a removed replica. */
const gone = (): RailkvError => new RailkvError('GROUP_NOT_FOUND', 'this replica was removed from its group');
