/**
 * The queues of ReadIndex requests that wait for confirmation, on a leader and on a follower.
 *
 * Messages identify reads by their position in the queue, which only increases, rather than by the caller's request id. A delayed
 * response to an earlier heartbeat round therefore cannot confirm a later read, and one round confirms all reads queued before
 * it.
 */

import { fail } from '../env/invariant.js';
import type { LogIndex, ReplicaId } from './ids.js';

/** A read request on the leader, either from its own host or forwarded by a follower. */
export interface WaitingRead {
  readonly from: ReplicaId;
  /**
   * Identifies the read to its requester: the host's request id for a local read, or the follower's sequence number for a
   * forwarded read.
   */
  readonly token: number;
}

export interface ConfirmedRead extends WaitingRead {
  readonly index: LogIndex;
}

/** The leader's queue of reads. It is emptied whenever the term or role changes. */
export class ReadQueue {
  /**
   * Reads that wait until the leader has committed an entry of its term, because until then its commit index may be out of
   * date. Suppose that A commits a sale as entry 5 with B's copy, acknowledges it, and stops before B learns of the commit. B
   * wins term 2 with the commit index 4, and a read at that index would miss the sale. B's first entry, 6, commits entry 5 with
   * it.
   */
  #held: WaitingRead[] = [];
  #waiting: ConfirmedRead[] = [];
  #confirmed = 0;
  #asked = 0;

  /** @param commit the leader's current commit index, or undefined if it has not yet committed an entry of its term */
  add(read: WaitingRead, commit: LogIndex | undefined): void {
    if (commit === undefined) this.#held.push(read);
    else this.#waiting.push({ ...read, index: commit });
  }

  /** Assigns a read index to the held reads, once the leader has committed an entry of its term. */
  release(commit: LogIndex): void {
    if (this.#held.length === 0) return;
    for (const read of this.#held) this.#waiting.push({ ...read, index: commit });
    this.#held = [];
  }

  get isEmpty(): boolean {
    return this.#held.length === 0 && this.#waiting.length === 0;
  }

  /**
   * The sequence number of the newest waiting read, or 0 if none is waiting. A heartbeat round that carries it confirms all
   * waiting reads.
   */
  get position(): number {
    return this.#waiting.length === 0 ? 0 : this.#confirmed + this.#waiting.length;
  }

  /**
   * True if reads are waiting and no heartbeat round is in progress. Reads that arrive during a round share the next one. If a
   * round is lost, the regular heartbeats repeat it.
   */
  get wantsRound(): boolean {
    return this.position > this.#asked && this.#confirmed === this.#asked;
  }

  /** The highest position that was sent in a heartbeat. No valid acknowledgement can exceed it. */
  get askedTo(): number {
    return this.#asked;
  }

  asked(position: number): void {
    this.#asked = Math.max(this.#asked, position);
  }

  /** Removes and returns the reads up to `position`, which a quorum has confirmed. */
  confirm(position: number): readonly ConfirmedRead[] {
    if (position <= this.#confirmed) return [];
    const count = position - this.#confirmed;
    if (count > this.#waiting.length) fail('more reads were confirmed than are waiting');
    this.#confirmed = position;
    this.#asked = Math.max(this.#asked, position);
    return this.#waiting.splice(0, count);
  }

  /** Removes and returns all reads without confirming them, because this replica is no longer the leader. */
  drain(): readonly WaitingRead[] {
    const reads = [...this.#waiting, ...this.#held];
    this.#held = [];
    this.#waiting = [];
    this.#confirmed = 0;
    this.#asked = 0;
    return reads;
  }
}

/**
 * The reads that a follower forwards to its leader. One message can stand for several reads. Each start uses its own range of
 * positions, which may lie above or below that of the previous start.
 */
export class ForwardedReads {
  #waiting: { readonly position: number; readonly requestId: number }[] = [];
  #position: number;
  #sent: number;
  #heardSinceSent = 0;

  /** @param first must be far from every position that this replica has used before */
  constructor(first: number) {
    this.#position = first;
    this.#sent = first;
  }

  add(requestId: number): void {
    this.#position++;
    if (!Number.isSafeInteger(this.#position)) fail('the read position exceeds the largest safe integer');
    this.#waiting.push({ position: this.#position, requestId });
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  get hasUnsent(): boolean {
    return this.#waiting.length > 0 && this.#sent < this.#position;
  }

  /** Marks all waiting reads as sent, and returns the newest read's position. A response for that position confirms all of them. */
  send(): number {
    this.#sent = this.#position;
    this.#heardSinceSent = 0;
    return this.#position;
  }

  /**
   * Counts a heartbeat from the leader. After three heartbeats without a response, the request or its response was probably lost,
   * so the waiting reads are sent again.
   */
  onHeartbeat(): void {
    if (this.#waiting.length === 0) return;
    this.#heardSinceSent++;
    if (this.#heardSinceSent >= 3) this.#sent = (this.#waiting[0]?.position ?? 1) - 1;
  }

  /**
   * Removes the reads up to the `position` that the leader has confirmed, and returns their request ids.
   *
   * A position that this process has not reached belongs to an earlier one. Suppose that B forwards read 901, and crashes while the
   * leader's response, with index 5, is delayed. The leader acknowledges a write at index 6. B restarts with positions from 100, and
   * forwards read 101. If the old response confirmed every read up to 901, B would serve that read at index 5, without the write.
   */
  answered(position: number): readonly number[] {
    if (position > this.#position) return [];
    let count = 0;
    while (count < this.#waiting.length && (this.#waiting[count]?.position ?? 0) <= position) count++;
    return this.#waiting.splice(0, count).map(({ requestId }) => requestId);
  }

  drain(): readonly number[] {
    const ids = this.#waiting.map(({ requestId }) => requestId);
    this.#waiting = [];
    this.#sent = this.#position;
    return ids;
  }
}
