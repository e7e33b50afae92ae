/**
 * The floor is the lowest cluster level at which this release writes. A node applies the committed entries of every level, but
 * below the floor it proposes nothing, except the one entry that raises the cluster to the floor.
 *
 * A migration at the start could not replace that entry. Replicas stop at different indexes, and only Raft can decide whether the end
 * of a log is committed, so the rules must change at a position in the log.
 */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { FLOOR_LEVEL, formatsOf } from '../../../proto/versions.js';
import type { GroupId } from '../../../raft/ids.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import type { TicketReplica } from '../commands/proposals.js';
import type { NodeView } from '../node-view.js';
import type { PeerVersions } from '../peers/peer-versions.js';

/** A running node of an older release repeats its handshake well within this time. */
const OLDER_PEER_MS = 15_000;

export interface FloorNode extends Pick<NodeView, 'env' | 'view' | 'liveness'> {
  readonly registry: { tickets(group: GroupId): { readonly replica: TicketReplica } | undefined };
}

export class Floor {
  readonly #startedMs: number;
  #loggedBlocker: string | undefined;

  constructor(
    private readonly node: FloorNode,
    private readonly versions: PeerVersions,
  ) {
    this.#startedMs = node.env.clock.monotonicMs();
  }

  /** Whether this node knows that the cluster has reached the floor. */
  get isReached(): boolean {
    return this.node.view.level >= FLOOR_LEVEL;
  }

  /**
   * Returns the format in which the leader of a ticket group writes commands, or 0 if it may write nothing yet. The group's own rows
   * also show which format the cluster has allowed, so a restarted leader sells while group 0 is unavailable.
   */
  entryFormat(group: GroupId): number {
    const replica = this.node.registry.tickets(group)?.replica;
    const used = replica?.isCurrentLeader ? replica.machine.markedFormat : 0;
    return this.isReached ? Math.max(used, formatsOf(this.node.view.level).entry) : used;
  }

  /** Whether the group's leader may append to its log. */
  admits(group: GroupId): boolean {
    return this.isReached || this.entryFormat(group) > 0;
  }

  /** The error for a call that `admits` does not allow. */
  refusal(): RailkvError {
    const why = this.blocker() ?? 'this node has not received the state of group 0 yet';
    return new RailkvError('NO_LEADER', `${why}; nothing was done`, { retryAfterMs: 200 });
  }

  /** Returns why the cluster is below the floor, with the next step. It is undefined at the floor, and while nothing is known. */
  blocker(): string | undefined {
    if (this.isReached) return undefined;
    const older = this.#olderPeers();
    if (older.length > 0)
      return `this release cannot run beside a release before 0.10, which runs on ${older.join(', ')}: stop all nodes, and then start them all with this release`;
    const { level, revision } = this.node.view;
    if (revision === 0) return undefined;
    return this.yieldsLeadership
      ? `the cluster is at level ${level}, and this release needs level ${FLOOR_LEVEL}: run railkv level release, and continue the upgrade when railkv status shows that level`
      : `the cluster is rising from level ${level} to ${FLOOR_LEVEL}: start a majority of the nodes, and wait a few seconds`;
  }

  /** Called about once a second. It logs each new blocker, because an operator who has just started the node reads its log first. */
  sweep(): void {
    const blocker = this.blocker();
    if (blocker !== undefined && blocker !== this.#loggedBlocker)
      this.node.env.log.warn({ reason: blocker }, 'the cluster level is too low for this release');
    this.#loggedBlocker = blocker;
  }

  /** Whether this node was upgraded too early: a release before 0.10 runs the cluster, and rejects it. */
  get isShutOut(): boolean {
    return !this.isReached && this.#olderPeers().length > 0;
  }

  /** Whether nodes of release 0.10 run the cluster below the floor. They can sell there and this node cannot, so they must lead. */
  get yieldsLeadership(): boolean {
    const { view, liveness } = this.node;
    if (this.isReached || view.revision === 0) return false;
    return view.nodes().some(({ node }) => this.versions.runsPrevious(node) && liveness.isReachable(node));
  }

  /**
   * For the leader of group 0 below the floor: returns the command that raises the cluster to it, unless an earlier release still runs.
   *
   * The command counts an absent node as upgraded, because the handshake rejects it until it is. To wait for it would block a cluster
   * with a dead node, whose removal needs an entry. A hold of the level is ignored for the same reason, and takes effect at the floor.
   */
  raise(view: PlacementView): pb.PlacementCommand.$Properties | undefined {
    const { env, liveness } = this.node;
    if (this.yieldsLeadership || this.#olderPeers().length > 0) return undefined;
    const members = view.nodes().filter(({ state }) => state !== 'removed');
    const isComplete = members.every(({ node }) => this.versions.of(node) && liveness.isReachable(node));
    if (!isComplete && env.clock.monotonicMs() - this.#startedMs < OLDER_PEER_MS) return undefined;
    const nodes = members.map(({ node }) => ({
      nodeId: node,
      level: FLOOR_LEVEL,
      ...this.versions.of(node),
    }));
    return { raiseLevel: { level: FLOOR_LEVEL, nodes } };
  }

  #olderPeers(): string[] {
    return this.versions.rejectedSince(this.node.env.clock.monotonicMs() - OLDER_PEER_MS);
  }
}
