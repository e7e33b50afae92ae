/**
 * The node's failure detector. For each peer it tracks reachability, the round-trip time, the clock offset and the incarnation (a
 * counter that increases at each start of the peer).
 *
 * Every pair of nodes exchanges heartbeats continuously, so quiesced groups need no heartbeats of their own. Those groups are
 * woken when a peer becomes unresponsive or restarts.
 */

import type { Clock } from '../../../env/env.js';
import type { GroupId } from '../../../raft/ids.js';
import { isOutvoted } from '../../../rules/cluster/node-condition.js';
import type { NodeConfig } from '../node-config.js';
import { AdaptiveTimeout, factorFor } from './adaptive-timeout.js';
import { ClockStep } from './clock-step.js';
import { FIT, type NodeCondition } from './node-condition.js';

interface Peer {
  heardMs: number | undefined;
  /** The highest incarnation from which a frame has arrived. */
  incarnation: number;
  silent: boolean;
  /** True if the peer's current outage has already been reported by the method `lasting()`, which reports each long outage once. */
  lasting: boolean;
  /**
   * The peer's monotonic time in its last heartbeat. That clock restarts with each process. The value is 0 for an older version
   * that does not send it, and undefined if the current process has sent no heartbeat yet.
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
  /**
   * Samples for estimating the peer's clock offset, one for each recent heartbeat: the peer's wall clock minus our monotonic
   * clock. They use our monotonic clock so that they stay valid if our wall clock jumps, which makes such a jump visible
   * immediately. A delayed heartbeat can only lower a sample, so the highest sample is the most accurate.
   */
  readonly samples: number[];
}

export interface PeerView {
  readonly nodeId: string;
  readonly heard: boolean;
  readonly silentMs: number;
  readonly incarnation: number;
  readonly clockOffsetMs: number;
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

const SAMPLES = 8;
/**
 * A peer counts as slow once its adaptive timeout factor reaches this value. Above this value, the peer may also stay silent for
 * longer before it counts as unresponsive.
 */
const SLOW = 2;
/** A node transfers its leaderships away after being slower than most of its peers for this many election timeouts. */
const SLOW_ALONE_TIMEOUTS = 5;
/**
 * The method `lost()` reports a peer that has been silent for this many election timeouts. This is far longer than an election, even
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
  readonly #peers = new Map<string, Peer>();
  readonly #clockStep: ClockStep;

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
  readonly #clockOffsetMsMax: number;

  constructor(
    { nodeId, limits }: Pick<NodeConfig, 'nodeId' | 'limits'>,
    private readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>,
    /** Whether a node is a voter of some group. Only such a node's clock can speak against another. */
    private readonly isVoter: (nodeId: string) => boolean = () => true,
  ) {
    this.#nodeId = nodeId;
    this.#placementLeaderMs = clock.monotonicMs();
    this.#silenceMs = limits.tickMs * limits.electionTicks;
    this.#echoHeldMs = limits.peerHeartbeatMs + limits.tickMs;
    this.#clockOffsetMsMax = limits.clockOffsetMsMax;
    this.#clockStep = new ClockStep(limits.clockOffsetMsMax, STEADY_CLOCK_TIMEOUTS * this.#silenceMs);
  }

  /** Records that a frame arrived from a peer. @returns whether the peer has restarted or has become reachable again */
  heard(nodeId: string, incarnation: number, heartbeat?: Heartbeat): PeerEvent {
    const nowMs = this.clock.monotonicMs();
    const peer = this.#peer(nodeId);
    if (incarnation < peer.incarnation) return undefined;
    const wasAway = peer.silent || this.#followsOutage(peer, heartbeat);
    const event: PeerEvent =
      peer.incarnation !== incarnation ? 'newIncarnation' : wasAway ? 'heardAgain' : undefined;
    if (peer.incarnation !== incarnation) {
      peer.samples.length = 0;
      peer.sentMs = undefined;
      peer.echoMs = Number.NEGATIVE_INFINITY;
      peer.tripMs = 0;
      peer.timeout = new AdaptiveTimeout(this.#silenceMs);
    }
    peer.incarnation = incarnation;
    peer.heardMs = nowMs;
    peer.silent = false;
    peer.lasting = false;
    if (heartbeat) {
      peer.damagedGroups = heartbeat.damagedGroups ?? [];
      peer.sentMs = heartbeat.sentMs ?? 0;
      peer.quick = heartbeat.quick ?? false;
      this.#echoed(peer, heartbeat.echoMs ?? Number.NEGATIVE_INFINITY, nowMs);
      peer.condition = heartbeat.condition ?? FIT;
      const isAnswered = nowMs - peer.echoMs < NO_PLACEMENT_TIMEOUTS * this.#silenceMs * peer.timeout.factor;
      if (heartbeat.leadsPlacement && isAnswered) this.notePlacementLeader();
      peer.samples.push(heartbeat.wallMs - nowMs);
      if (peer.samples.length > SAMPLES) peer.samples.shift();
      this.#clockStep.accept(nowMs, this.clock.wallMs());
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
  isQuick(): boolean {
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
    this.#clockStep.tick(nowMs, this.clock.wallMs());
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
  lasting(): string[] {
    if (this.#lateTurns === 1) return [];
    const nowMs = this.clock.monotonicMs();
    const lasting: string[] = [];
    for (const [nodeId, peer] of this.#peers) {
      if (!peer.silent || peer.lasting || this.#missedMs(peer, nowMs) < this.#silenceMs) continue;
      peer.lasting = true;
      lasting.push(nodeId);
    }
    return lasting.sort();
  }

  /**
   * Marks a peer as unresponsive because its streams have closed and its port refuses connections.
   * @returns false if it already counted as unresponsive
   */
  ended(nodeId: string): boolean {
    const peer = this.#peers.get(nodeId);
    if (peer?.heardMs === undefined || peer.silent) return false;
    peer.silent = true;
    return true;
  }

  /** Returns the peers that have been silent for so long that the other nodes must have elected leaders without them. */
  lost(): ReadonlySet<string> {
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
   * late, because frames may be delayed. It is used only for a peer of an older version, which sends no echoes.
   */
  sentAfterMs(nodeId: string): number {
    if (nodeId === this.#nodeId) return this.clock.monotonicMs();
    const peer = this.#peers.get(nodeId);
    if (peer?.heardMs === undefined) return Number.NEGATIVE_INFINITY;
    return peer.sentMs === 0 ? peer.heardMs : peer.echoMs;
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

  /**
   * True if this node's wall clock cannot be trusted: it differs too much from more than half of the reachable peers, or it has
   * just stepped while no peer was reachable. Such a node must not propose entries, because a timestamp far in the future would make
   * every later command expire. A peer that is no voter counts only if it agrees, and a cluster's only voter never doubts its clock.
   */
  clockSuspect(): boolean {
    const nowMs = this.clock.monotonicMs();
    const wallMs = this.clock.wallMs();
    let heard = 0;
    let far = 0;
    for (const [nodeId, peer] of this.#peers) {
      if (peer.samples.length === 0 || this.#missedMs(peer, nowMs) >= 0) continue;
      const isFar = Math.abs(offsetOf(peer, nowMs, wallMs)) > this.#clockOffsetMsMax;
      if (isFar && !this.isVoter(nodeId)) continue;
      heard += 1;
      if (isFar) far += 1;
    }
    if (heard > 0) return isOutvoted(far, heard);
    return this.#clockStep.hasStepped(nowMs, wallMs) && [...this.#peers.keys()].some(this.isVoter);
  }

  /**
   * Returns the time by this node's wall clock, unless that clock is suspect. It then returns the median of the reachable peers'
   * clocks or, if none is reachable, the time that our clock would show had it not stepped.
   */
  peersWallMs(): number {
    const wallMs = this.clock.wallMs();
    if (!this.clockSuspect()) return wallMs;
    const nowMs = this.clock.monotonicMs();
    const offsets = this.#withClocks()
      .map((peer) => offsetOf(peer, nowMs, wallMs))
      .sort((a, b) => a - b);
    const medianMs = offsets[offsets.length >> 1];
    return medianMs === undefined ? this.#clockStep.withoutStep(nowMs) : wallMs + medianMs;
  }

  /** Returns the best estimate of the time. It is `peersWallMs`, except that a single peer does not outvote this node's clock. */
  clusterWallMs(): number {
    return this.#withClocks().length === 1 ? this.clock.wallMs() : this.peersWallMs();
  }

  /** Returns the reachable peers whose clocks count for or against ours. */
  #withClocks(): Peer[] {
    return [...this.#peers].flatMap(([nodeId, peer]) =>
      this.agrees(nodeId) || this.disagrees(nodeId) ? [peer] : [],
    );
  }

  /** True if the node is reachable and its clock is within the allowed offset of ours. */
  agrees(nodeId: string): boolean {
    if (nodeId === this.#nodeId) return true;
    const peer = this.#peers.get(nodeId);
    if (peer === undefined || peer.samples.length === 0 || !this.isReachable(nodeId)) return false;
    const offsetMs = offsetOf(peer, this.clock.monotonicMs(), this.clock.wallMs());
    return Math.abs(offsetMs) <= this.#clockOffsetMsMax;
  }

  /** True if the node is a reachable voter, and its clock is known to differ from ours by more than the allowed offset. */
  disagrees(nodeId: string): boolean {
    return (
      (this.#peers.get(nodeId)?.samples.length ?? 0) > 0 &&
      this.isReachable(nodeId) &&
      !this.agrees(nodeId) &&
      this.isVoter(nodeId)
    );
  }

  /**
   * Estimates whether a peer considers its own clock suspect, before its next heartbeat can say so. That is the case if its clock differs too much from more than half
   * of the other reachable nodes, including this one.
   */
  isOff(nodeId: string): boolean {
    const nowMs = this.clock.monotonicMs();
    const wallMs = this.clock.wallMs();
    const peer = this.#peers.get(nodeId);
    if (peer === undefined || peer.samples.length === 0) return false;
    const offsetMs = offsetOf(peer, nowMs, wallMs);
    let heard = 1;
    let far = Math.abs(offsetMs) > this.#clockOffsetMsMax ? 1 : 0;
    for (const [other, { samples }] of this.#peers) {
      if (other === nodeId || samples.length === 0 || !this.isReachable(other)) continue;
      const isFar = Math.abs(offsetOf({ samples }, nowMs, wallMs) - offsetMs) > this.#clockOffsetMsMax;
      if (isFar && !this.isVoter(other)) continue;
      heard += 1;
      if (isFar) far += 1;
    }
    return isOutvoted(far, heard);
  }

  view(): PeerView[] {
    const nowMs = this.clock.monotonicMs();
    const wallMs = this.clock.wallMs();
    return [...this.#peers]
      .map(([nodeId, peer]) => ({
        nodeId,
        heard: this.#missedMs(peer, nowMs) < 0,
        silentMs: peer.heardMs === undefined ? 0 : Math.round(nowMs - peer.heardMs),
        incarnation: peer.incarnation,
        clockOffsetMs: Math.round(offsetOf(peer, nowMs, wallMs)),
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
        lasting: false,
        sentMs: undefined,
        echoMs: Number.NEGATIVE_INFINITY,
        timeout: new AdaptiveTimeout(this.#silenceMs),
        tripMs: 0,
        inTimeMs: 0,
        quick: false,
        condition: FIT,
        damagedGroups: [],
        samples: [],
      };
      this.#peers.set(nodeId, peer);
    }
    return peer;
  }
}

/** Returns the peer's wall clock minus ours. */
function offsetOf({ samples }: Pick<Peer, 'samples'>, nowMs: number, wallMs: number): number {
  if (samples.length === 0) return 0;
  let highest = Number.NEGATIVE_INFINITY;
  for (const sample of samples) highest = Math.max(highest, sample); // a spread would box every number
  return highest - (wallMs - nowMs);
}
