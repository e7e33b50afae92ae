/**
 * The node's failure detector. For each peer it tracks reachability, the round-trip time and the incarnation (a counter that
 * increases at each start of the peer). It passes the times in the heartbeats on to `PeerClocks`.
 *
 * Every pair of nodes exchanges heartbeats continuously, so quiesced groups need no heartbeats of their own. Those groups are
 * woken when a peer becomes unresponsive or restarts.
 */

import type { Clock } from '../../../env/env.js';
import type { GroupId } from '../../../raft/ids.js';
import type { NodeConfig } from '../node-config.js';
import { AdaptiveTimeout, factorFor } from './adaptive-timeout.js';
import { FIT, type NodeCondition } from './node-condition.js';
import { PeerClocks } from './peer-clocks.js';

interface Peer {
  heardMs: number | undefined;
  /** The highest incarnation from which a frame has arrived. */
  incarnation: number;
  silent: boolean;
  /** True if `newLongOutages` has already reported the peer's current outage. */
  isOutageReported: boolean;
  /**
   * The peer's monotonic time in its last heartbeat. That clock restarts with each process. The value is
   * undefined if the current process has sent no heartbeat yet.
   */
  sentMs: number | undefined;
  /** The send time, on our monotonic clock, of the latest of our heartbeats that the peer has echoed. */
  echoMs: number;
  /** The round-trip time that the peer's last heartbeat showed. */
  tripMs: number;
  /** The adaptive timeout for this peer, based on its round-trip times. */
  timeout: AdaptiveTimeout;
  /** When a round trip last took less than an election timeout. */
  inTimeMs: number;
  /** True if the peer reports that at least one of its own peers responds within the configured timeouts. */
  quick: boolean;
  condition: NodeCondition;
  /** The groups whose replica on the peer is corrupt, according to its last heartbeat. */
  damagedGroups: readonly GroupId[];
}

export interface PeerView {
  readonly nodeId: string;
  readonly heard: boolean;
  readonly silentMs: number;
  readonly incarnation: number;
}

export interface Heartbeat {
  readonly wallMs: number;
  readonly damagedGroups?: readonly GroupId[];
  readonly sentMs?: number;
  readonly quick?: boolean;
  readonly condition?: NodeCondition;
  /** True if the peer is a working leader of group 0. */
  readonly leadsPlacement?: boolean;
  /** The latest `sentMs` that the peer has received from us, or undefined if it has none from our current process. */
  readonly echoMs?: number | undefined;
}

export type PeerEvent = 'heardAgain' | 'newIncarnation' | undefined;

/**
 * A peer counts as slow once its adaptive timeout factor reaches this value. Above this value, the peer may also stay silent for
 * longer before it counts as unresponsive.
 */
const SLOW = 2;
/** A node transfers its leaderships away after being slower than most of its peers for this many election timeouts. */
const SLOW_ALONE_TIMEOUTS = 5;
/**
 * `longSilentPeers` reports a peer that has been silent for this many election timeouts. This is far longer than an election, even
 * on a busy machine.
 */
const LOST_TIMEOUTS = 10;
/**
 * A node without reachable peers accepts a step of its clock after this many election timeouts. That is longer than `LOST_TIMEOUTS`,
 * so a leader that needs those peers has stepped down, and proposes no entry with the new time that they could commit later.
 */
const STEADY_CLOCK_TIMEOUTS = LOST_TIMEOUTS + 5;
/** Group 0 counts as leaderless after this many election timeouts without contact with a leader. That outlasts a normal failover. */
const NO_PLACEMENT_TIMEOUTS = 3;
/** Contact with a peer counts as lost once it has echoed no heartbeat of this many election timeouts. */
const NO_CONTACT_TIMEOUTS = 3;

export class PeerLiveness {
  readonly clocks: PeerClocks;
  readonly #peers = new Map<string, Peer>();

  /** When this node last led group 0, or last exchanged heartbeats with its leader. */
  #placementLeaderMs: number;
  #sweptMs: number | undefined;
  /** The number of consecutive calls of `sweep` that came late. */
  #lateTurns = 0;

  readonly #nodeId: string;
  /** The silence after which a peer counts as unresponsive, unless it is known to be slow. */
  readonly #silenceMs: number;
  /** The longest time between a peer receiving our heartbeat and echoing it in its next one. It is subtracted from round trips. */
  readonly #echoHeldMs: number;

  constructor(
    { nodeId, limits }: Pick<NodeConfig, 'nodeId' | 'limits'>,
    private readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>,
    isVoter: (nodeId: string) => boolean = () => true,
  ) {
    this.#nodeId = nodeId;
    this.#placementLeaderMs = clock.monotonicMs();
    this.#silenceMs = limits.tickMs * limits.electionTicks;
    this.#echoHeldMs = limits.peerHeartbeatMs + limits.tickMs;
    this.clocks = new PeerClocks(
      nodeId,
      clock,
      {
        ids: () => this.#peers.keys(),
        isReachable: (peer, nowMs) => this.#missedMs(this.#peer(peer), nowMs) < 0,
        isVoter,
      },
      limits.clockOffsetMsMax,
      STEADY_CLOCK_TIMEOUTS * this.#silenceMs,
    );
  }

  /** Records that a frame arrived from a peer. @returns whether the peer has restarted or has become reachable again */
  onFrame(nodeId: string, incarnation: number, heartbeat?: Heartbeat): PeerEvent {
    const nowMs = this.clock.monotonicMs();
    const peer = this.#peer(nodeId);
    if (incarnation < peer.incarnation) return undefined;
    const wasAway = peer.silent || this.#followsOutage(peer, heartbeat);
    const event: PeerEvent =
      peer.incarnation !== incarnation ? 'newIncarnation' : wasAway ? 'heardAgain' : undefined;
    if (peer.incarnation !== incarnation) {
      this.clocks.forget(nodeId);
      peer.sentMs = undefined;
      peer.echoMs = Number.NEGATIVE_INFINITY;
      peer.tripMs = 0;
      peer.timeout = new AdaptiveTimeout(this.#silenceMs);
    }
    peer.incarnation = incarnation;
    peer.heardMs = nowMs;
    peer.silent = false;
    peer.isOutageReported = false;
    if (heartbeat) {
      peer.damagedGroups = heartbeat.damagedGroups ?? [];
      peer.sentMs = heartbeat.sentMs ?? 0;
      peer.quick = heartbeat.quick ?? false;
      this.#echoed(peer, heartbeat.echoMs ?? Number.NEGATIVE_INFINITY, nowMs);
      peer.condition = heartbeat.condition ?? FIT;
      const isAnswered = nowMs - peer.echoMs < NO_PLACEMENT_TIMEOUTS * this.#silenceMs * peer.timeout.factor;
      if (heartbeat.leadsPlacement && isAnswered) this.notePlacementLeader();
      this.clocks.record(nodeId, heartbeat.wallMs, nowMs);
    }
    return event;
  }

  /**
   * Whether the peer's heartbeats were lost for longer than its timeout. `sweep` misses such an outage if this node was stalled
   * meanwhile. A stall alone leaves no gap in the send times, because the frames wait until they are read.
   */
  #followsOutage(peer: Peer, heartbeat: Heartbeat | undefined): boolean {
    return (
      (heartbeat?.sentMs ?? 0) - (peer.sentMs ?? Number.POSITIVE_INFINITY) >= this.#allowedSilenceMs(peer)
    );
  }

  #allowedSilenceMs({ timeout }: Peer): number {
    return this.#silenceMs * Math.max(1, timeout.factor / SLOW);
  }

  /**
   * Updates the round-trip time from a heartbeat in which the peer echoes the send time of one of our heartbeats. This is a
   * realistic measure, because an echo waits in both event loops and both send queues like any other response. A delay is
   * recorded only when a new echo arrives. If the peer keeps repeating an old echo, it does not receive our frames, so it is cut
   * off rather than slow.
   */
  #echoed(peer: Peer, echoMs: number, nowMs: number): void {
    const isNew = echoMs > peer.echoMs;
    if (isNew) peer.echoMs = echoMs;
    const tripMs = Number.isFinite(peer.echoMs) ? nowMs - peer.echoMs - this.#echoHeldMs : 0;
    const waitedMs = Math.max(tripMs, peer.tripMs);
    peer.tripMs = tripMs;
    peer.timeout.recordDelay(isNew ? waitedMs : 0, nowMs);
    if (waitedMs < this.#silenceMs) peer.inTimeMs = nowMs;
  }

  /** Returns how long ago the peer's liveness timeout expired. A negative value means that the peer is reachable. */
  #missedMs(peer: Peer, nowMs: number): number {
    if (peer.heardMs === undefined) return Number.POSITIVE_INFINITY;
    return nowMs - peer.heardMs - this.#allowedSilenceMs(peer);
  }

  /** Returns the factor by which timeouts for a peer are stretched, or undefined for an unresponsive peer and for this node. */
  timeoutFactor(nodeId: string): number | undefined {
    const peer = this.#peers.get(nodeId);
    return peer?.heardMs === undefined || peer.silent ? undefined : peer.timeout.factor;
  }

  /**
   * Like `timeoutFactor`, for a response that the peer must first sync to its disk. It is also undefined for a quick peer that does
   * not receive this node's messages, because its vote never comes.
   */
  voteTimeoutFactor(nodeId: string): number | undefined {
    const factor = this.timeoutFactor(nodeId);
    if (factor === undefined || (factor === 1 && !this.isInContact(nodeId))) return undefined;
    return Math.max(factor, factorFor(this.conditionOf(nodeId).stated?.syncMs ?? 0, this.#silenceMs));
  }

  notePlacementLeader(): void {
    this.#placementLeaderMs = this.clock.monotonicMs();
  }

  /** True unless this node has been without a working leader of group 0 for longer than a failover takes. */
  reachesPlacement(): boolean {
    return this.clock.monotonicMs() - this.#placementLeaderMs < NO_PLACEMENT_TIMEOUTS * this.#silenceMs;
  }

  conditionOf(nodeId: string): NodeCondition {
    return this.#peers.get(nodeId)?.condition ?? FIT;
  }

  isSlow(nodeId: string): boolean {
    return (this.timeoutFactor(nodeId) ?? 1) >= SLOW;
  }

  /** True if at least one peer responds within the configured timeouts. A peer that only sends does not count. */
  hasQuickPeer(): boolean {
    return [...this.#peers.keys()].some(
      (nodeId) => this.timeoutFactor(nodeId) === 1 && this.isInContact(nodeId),
    );
  }

  /** True if the timeouts of no reachable peer are stretched. */
  areAllQuick(): boolean {
    return [...this.#peers.keys()].every((nodeId) => (this.voteTimeoutFactor(nodeId) ?? 1) === 1);
  }

  /**
   * True if this node, and not its peers, is the cause of slow round trips, so that the peers would be better leaders. Two things
   * must hold: our round trips to every reachable peer have exceeded an election timeout for a while, and most of those peers report
   * quick round trips to some node. Not all of them must, because a second slow node would otherwise hide the first.
   *
   * A peer that receives nothing is ignored, because it has no round trips to compare. Two other peers must remain for that,
   * because a single one may be the slow node itself.
   */
  isSlowAlone(): boolean {
    const sinceMs = this.clock.monotonicMs() - SLOW_ALONE_TIMEOUTS * this.#silenceMs;
    const heard = [...this.#peers].filter(([, { heardMs, silent }]) => heardMs !== undefined && !silent);
    const inContact = heard.filter(([nodeId]) => this.isInContact(nodeId));
    const compared = inContact.length >= 2 ? inContact : heard;
    const quickPeers = compared.filter(([, { quick }]) => quick).length;
    return 2 * quickPeers > compared.length && compared.every(([, { inTimeMs }]) => inTimeMs < sinceMs);
  }

  /**
   * Marks peers whose timeout has expired as unresponsive. Called at every tick.
   *
   * If a call comes late, this node was stalled and the peers' frames may still be unread, so the first late call marks no peer.
   * Otherwise a stall would wake all quiesced groups on a node that is already overloaded.
   * @returns the newly unresponsive peers, sorted by name
   */
  sweep(): string[] {
    const nowMs = this.clock.monotonicMs();
    this.clocks.tick(nowMs);
    const late = nowMs - (this.#sweptMs ?? nowMs) > this.#silenceMs / 2;
    this.#sweptMs = nowMs;
    this.#lateTurns = late ? this.#lateTurns + 1 : 0;
    if (this.#lateTurns === 1) return [];
    const fallen: string[] = [];
    for (const [nodeId, peer] of this.#peers) {
      if (peer.silent || peer.heardMs === undefined || this.#missedMs(peer, nowMs) < 0) continue;
      peer.silent = true;
      fallen.push(nodeId);
    }
    return fallen.sort();
  }

  /**
   * Returns the peers that have stayed unresponsive for another election timeout after they were marked as such. That is too long
   * to be a mere pause of a busy process. Each peer is returned only once per outage. Call it after `sweep`.
   */
  newLongOutages(): string[] {
    if (this.#lateTurns === 1) return [];
    const nowMs = this.clock.monotonicMs();
    const lasting: string[] = [];
    for (const [nodeId, peer] of this.#peers) {
      if (!peer.silent || peer.isOutageReported || this.#missedMs(peer, nowMs) < this.#silenceMs) continue;
      peer.isOutageReported = true;
      lasting.push(nodeId);
    }
    return lasting.sort();
  }

  /**
   * Marks a peer as unresponsive because its streams have closed and its port refuses connections.
   * @returns false if it already counted as unresponsive
   */
  markExited(nodeId: string): boolean {
    const peer = this.#peers.get(nodeId);
    if (peer?.heardMs === undefined || peer.silent) return false;
    peer.silent = true;
    return true;
  }

  /** Returns the peers that have been silent for so long that the other nodes must have elected leaders without them. */
  longSilentPeers(): ReadonlySet<string> {
    const nowMs = this.clock.monotonicMs();
    const lost = new Set<string>();
    for (const [nodeId, peer] of this.#peers)
      if (peer.silent && nowMs - (peer.heardMs ?? nowMs) >= LOST_TIMEOUTS * this.#silenceMs) lost.add(nodeId);
    return lost;
  }

  /** True if the node is reachable. This node always is. */
  isReachable(nodeId: string): boolean {
    if (nodeId === this.#nodeId) return true;
    const peer = this.#peers.get(nodeId);
    return peer !== undefined && this.#missedMs(peer, this.clock.monotonicMs()) < 0;
  }

  /**
   * True if the group's replica on a node could acknowledge an entry now: the node is reachable and has not reported it as
   * corrupt.
   */
  responds(nodeId: string, group: GroupId): boolean {
    return nodeId === this.#nodeId || (this.isReachable(nodeId) && !this.isUnavailable(nodeId, group));
  }

  /**
   * True if the node has been marked unresponsive, or has reported its replica of the group as corrupt. Unlike `responds`, it
   * does not read the clock. Its result therefore changes only through events that also wake quiesced groups.
   */
  isUnavailable(nodeId: string, group: GroupId): boolean {
    const peer = this.#peers.get(nodeId);
    return peer?.heardMs === undefined || peer.silent || peer.damagedGroups.includes(group);
  }

  /**
   * Returns a time, on our monotonic clock, after which the frames now arriving from a node must have been sent. It is the send
   * time of our latest heartbeat that the node has echoed, or negative infinity if there is none. The arrival time would be too
   * late, because frames may be delayed.
   */
  sentAfterMs(nodeId: string): number {
    if (nodeId === this.#nodeId) return this.clock.monotonicMs();
    const peer = this.#peers.get(nodeId);
    if (peer?.heardMs === undefined) return Number.NEGATIVE_INFINITY;
    return peer.echoMs;
  }

  /** True if frames have recently passed in both directions. The frames that now arrive from the node were then sent recently too. */
  isInContact(nodeId: string): boolean {
    const allowedMs = NO_CONTACT_TIMEOUTS * this.#silenceMs * (this.timeoutFactor(nodeId) ?? 1);
    return this.clock.monotonicMs() - this.sentAfterMs(nodeId) < allowedMs + this.#echoHeldMs;
  }

  /** Returns the fields with which our next heartbeat echoes the last heartbeat from a node. */
  echoTo(nodeId: string): { readonly heardMs: number; readonly heardIncarnation: number } {
    const { sentMs = 0, incarnation } = this.#peer(nodeId);
    return { heardMs: sentMs, heardIncarnation: sentMs === 0 ? 0 : incarnation };
  }

  incarnation(nodeId: string): number {
    return this.#peers.get(nodeId)?.incarnation ?? 0;
  }

  view(): PeerView[] {
    const nowMs = this.clock.monotonicMs();
    return [...this.#peers]
      .map(([nodeId, peer]) => ({
        nodeId,
        heard: this.#missedMs(peer, nowMs) < 0,
        silentMs: peer.heardMs === undefined ? 0 : Math.round(nowMs - peer.heardMs),
        incarnation: peer.incarnation,
      }))
      .sort((a, b) => (a.nodeId < b.nodeId ? -1 : a.nodeId > b.nodeId ? 1 : 0));
  }

  /** Forgets a peer's processes, so that another copy of its data directory may come with a lower incarnation. */
  forget(nodeId: string): void {
    this.#peer(nodeId).incarnation = 0;
  }

  /** Registers a peer, so that it appears in `view` before any frame has arrived from it. */
  expect(nodeId: string): void {
    this.#peer(nodeId);
  }

  #peer(nodeId: string): Peer {
    let peer = this.#peers.get(nodeId);
    if (peer === undefined) {
      peer = {
        heardMs: undefined,
        incarnation: 0,
        silent: false,
        isOutageReported: false,
        sentMs: undefined,
        echoMs: Number.NEGATIVE_INFINITY,
        timeout: new AdaptiveTimeout(this.#silenceMs),
        tripMs: 0,
        inTimeMs: 0,
        quick: false,
        condition: FIT,
        damagedGroups: [],
      };
      this.#peers.set(nodeId, peer);
    }
    return peer;
  }
}
