/**
 * Compares this node's wall clock with those of its peers, using the times in their heartbeats. A node whose clock is outvoted must
 * not propose entries, because a timestamp far in the future would make every later command expire.
 */

import type { Clock } from '../../../env/env.js';
import { isOutvoted } from '../../../rules/cluster/node-condition.js';
import { ClockStep } from './clock-step.js';

export interface KnownPeers {
  ids(): Iterable<string>;
  isReachable(nodeId: string, nowMs: number): boolean;
  /** Whether a node is a voter of some group. Only such a node's clock can speak against another. */
  isVoter(nodeId: string): boolean;
}

const SAMPLES = 8;

export class PeerClocks {
  /**
   * Samples for estimating each peer's clock offset, one for each recent heartbeat: the peer's wall clock minus our monotonic
   * clock. They use our monotonic clock so that they stay valid if our wall clock jumps, which makes such a jump visible
   * immediately. A delayed heartbeat can only lower a sample, so the highest sample is the most accurate.
   */
  readonly #samples = new Map<string, number[]>();
  readonly #step: ClockStep;

  /** @param steadyMs how long a step of our clock must last before a node without reachable peers accepts it */
  constructor(
    private readonly nodeId: string,
    private readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>,
    private readonly peers: KnownPeers,
    private readonly offsetMsMax: number,
    steadyMs: number,
  ) {
    this.#step = new ClockStep(offsetMsMax, steadyMs);
  }

  /** Records the time in a peer's heartbeat that has arrived at `nowMs` on our monotonic clock. */
  record(nodeId: string, peerWallMs: number, nowMs: number): void {
    const samples = this.#samples.getOrInsert(nodeId, []);
    if (samples.push(peerWallMs - nowMs) > SAMPLES) samples.shift();
    this.#step.accept(nowMs, this.clock.wallMs());
  }

  /** Drops the samples of a peer that has restarted. */
  forget(nodeId: string): void {
    this.#samples.delete(nodeId);
  }

  tick(nowMs: number): void {
    this.#step.tick(nowMs, this.clock.wallMs());
  }

  /** Returns a peer's wall clock minus ours, or 0 if it is unknown. */
  offsetMs(nodeId: string): number {
    const samples = this.#samples.get(nodeId);
    return samples === undefined ? 0 : highest(samples) - (this.clock.wallMs() - this.clock.monotonicMs());
  }

  /**
   * True if this node's wall clock cannot be trusted: it differs too much from more than half of the reachable peers, or it has
   * just stepped while no peer was reachable. A peer that is no voter counts only if it agrees, and a cluster's only voter never
   * doubts its clock.
   */
  isOwnSuspect(): boolean {
    const nowMs = this.clock.monotonicMs();
    const wallMs = this.clock.wallMs();
    const { heard, far } = this.#compare(this.nodeId, wallMs - nowMs, nowMs);
    if (heard > 0) return isOutvoted(far, heard);
    return this.#step.hasStepped(nowMs, wallMs) && [...this.peers.ids()].some(this.peers.isVoter);
  }

  /**
   * Estimates whether a peer considers its own clock suspect, before its next heartbeat can say so. That is the case if its clock
   * differs too much from more than half of the other reachable nodes, including this one.
   */
  isPeerSuspect(nodeId: string): boolean {
    const samples = this.#samples.get(nodeId);
    if (samples === undefined) return false;
    const { heard, far } = this.#compare(nodeId, highest(samples), this.clock.monotonicMs());
    return isOutvoted(far + (Math.abs(this.offsetMs(nodeId)) > this.offsetMsMax ? 1 : 0), heard + 1);
  }

  /** Counts the other reachable peers that judge a node's clock, and those that are far from it. The clock is given as a sample. */
  #compare(nodeId: string, sample: number, nowMs: number): { readonly heard: number; readonly far: number } {
    let heard = 0;
    let far = 0;
    for (const [other, samples] of this.#samples) {
      if (other === nodeId || !this.peers.isReachable(other, nowMs)) continue;
      const isFar = Math.abs(highest(samples) - sample) > this.offsetMsMax;
      if (isFar && !this.peers.isVoter(other)) continue;
      heard += 1;
      if (isFar) far += 1;
    }
    return { heard, far };
  }

  /**
   * Returns the time by this node's wall clock, unless that clock is suspect. It then returns the median of the reachable peers'
   * clocks or, if none is reachable, the time that our clock would show had it not stepped.
   */
  peersWallMs(): number {
    const wallMs = this.clock.wallMs();
    if (!this.isOwnSuspect()) return wallMs;
    const offsets = this.#judges()
      .map((nodeId) => this.offsetMs(nodeId))
      .sort((a, b) => a - b);
    const medianMs = offsets[offsets.length >> 1];
    return medianMs === undefined ? this.#step.withoutStep(this.clock.monotonicMs()) : wallMs + medianMs;
  }

  /** Returns the best estimate of the time. It is `peersWallMs`, except that a single peer does not outvote this node's clock. */
  clusterWallMs(): number {
    return this.#judges().length === 1 ? this.clock.wallMs() : this.peersWallMs();
  }

  /** Returns the reachable peers whose clocks count for or against ours. */
  #judges(): string[] {
    return [...this.#samples.keys()].filter((nodeId) => this.agrees(nodeId) || this.disagrees(nodeId));
  }

  /** True if the node is reachable and its clock is within the allowed offset of ours. */
  agrees(nodeId: string): boolean {
    if (nodeId === this.nodeId) return true;
    return this.#isKnown(nodeId) && Math.abs(this.offsetMs(nodeId)) <= this.offsetMsMax;
  }

  /** True if the node is a reachable voter, and its clock is known to differ from ours by more than the allowed offset. */
  disagrees(nodeId: string): boolean {
    return this.#isKnown(nodeId) && !this.agrees(nodeId) && this.peers.isVoter(nodeId);
  }

  #isKnown(nodeId: string): boolean {
    return this.#samples.has(nodeId) && this.peers.isReachable(nodeId, this.clock.monotonicMs());
  }
}

function highest(samples: readonly number[]): number {
  let found = Number.NEGATIVE_INFINITY;
  for (const sample of samples) found = Math.max(found, sample); // a spread would box every number
  return found;
}
