/**
 * The leader's record of one replica's log, and the flow control for sending to it. The fields and states follow etcd-io/raft's
 * `tracker/progress.go`. This file defines the state transitions, and replication.ts decides when they happen.
 */

import { fail } from '../env/invariant.js';
import type { LogIndex, ReplicaId } from './ids.js';
import { Inflights } from './inflights.js';

/**
 * - `probe`: the leader is searching for the point where the logs match, and sends one append per heartbeat interval or response.
 * - `replicate`: the leader sends appends optimistically, without waiting for responses, as far as the in-flight window allows.
 * - `snapshot`: the replica needs a snapshot, and gets no appends until it has installed one.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot';

export class Progress {
  readonly id: ReplicaId;
  readonly inflights: Inflights;
  /** The highest index up to which the replica's log is known to be durable and to match the leader's. */
  match: LogIndex = 0;
  /** The index of the next entry to send. The entries in (match, next) are in flight. Invariant: match < next. */
  next: LogIndex;
  /** The highest commit index that is in flight to the replica. */
  sentCommit: LogIndex = 0;
  state: ProgressState = 'probe';
  /** The index of the snapshot that was offered to the replica, or 0 if there is none. */
  pendingSnapshot: LogIndex = 0;
  /** True if the replica has responded since the last quorum check. */
  recentActive = false;
  /** True if the replica responded in the interval before the last quorum check. */
  wasActive = false;
  /** While true, no append is sent. A response to an append or to a heartbeat clears it. */
  appendsPaused = false;
  /** True while sending waits for the host to fetch entries that are not in memory. */
  awaitingEntries = false;
  learner = false;
  /** The highest ReadIndex sequence number ("read position") that the replica has echoed in a heartbeat response. */
  readAck = 0;
  /** True if the replica has forwarded a read since the last quorum check. It then gets every commit index immediately. */
  servesReads = false;

  constructor(id: ReplicaId, next: LogIndex, maxInflight: number, maxInflightBytes: number) {
    this.id = id;
    this.next = next;
    this.inflights = new Inflights(maxInflight, maxInflightBytes);
  }

  /** Discards everything known about the replica. It is called when the local term or role changes. */
  reset(next: LogIndex, match: LogIndex): void {
    if (match >= next) fail('match must stay below next');
    this.#enter('probe');
    this.match = match;
    this.next = next;
    this.sentCommit = 0;
    this.recentActive = false;
    this.wasActive = false;
    this.readAck = 0;
    this.servesReads = false;
  }

  get paused(): boolean {
    return this.state === 'snapshot' || this.appendsPaused;
  }

  get active(): boolean {
    return this.recentActive || this.wasActive;
  }

  /**
   * Coming from the `snapshot` state, probing resumes after the snapshot's index. If the snapshot failed, the caller clears
   * `pendingSnapshot` first, and probing resumes after `match`.
   */
  becomeProbe(): void {
    const afterSnapshot = this.state === 'snapshot' ? this.pendingSnapshot + 1 : 0;
    this.#enter('probe');
    this.next = Math.max(this.match + 1, afterSnapshot);
    this.sentCommit = Math.min(this.sentCommit, this.next - 1);
  }

  becomeReplicate(): void {
    this.#enter('replicate');
    this.next = this.match + 1;
  }

  becomeSnapshot(index: LogIndex): void {
    this.#enter('snapshot');
    this.pendingSnapshot = index;
    // Keep `next` above `match`. A repeated offer may name a snapshot that is older than the entries that the replica has
    // acknowledged since.
    this.next = Math.max(index, this.match) + 1;
    this.sentCommit = index;
  }

  sentEntries(count: number, bytes: number): void {
    switch (this.state) {
      case 'replicate':
        if (count > 0) {
          this.next += count;
          this.inflights.add(this.next - 1, bytes);
        }
        // While the window is full, only one empty append is sent per heartbeat. If all in-flight messages were lost, the
        // response to that append frees the window.
        this.appendsPaused = this.inflights.full;
        return;
      case 'probe':
        if (count > 0) this.appendsPaused = true;
        return;
      case 'snapshot':
        fail('an append was sent to a replica that is waiting for a snapshot');
    }
  }

  /** Whether sending `commit` could advance the replica's commit index, given the entries that were sent to it. */
  wantsCommit(commit: LogIndex): boolean {
    return commit > this.sentCommit && this.sentCommit < this.next - 1;
  }

  /** Records that the replica has acknowledged all entries up to `index`. Returns false if that was already known. */
  acked(index: LogIndex): boolean {
    if (index <= this.match) return false;
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    this.appendsPaused = false;
    return true;
  }

  /**
   * Records that the replica rejected an append, and moves `next` back.
   * @param rejected the index that preceded the entries of the rejected append
   * @param hint the highest index at which the logs may match
   * @returns false if the rejection is stale and was ignored
   */
  rejected(rejected: LogIndex, hint: LogIndex): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
      this.sentCommit = Math.min(this.sentCommit, this.next - 1);
      return true;
    }
    // Probes are sent one at a time, so a rejection of any other index is stale.
    if (this.next - 1 !== rejected) return false;
    this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
    this.sentCommit = Math.min(this.sentCommit, this.next - 1);
    this.appendsPaused = false;
    return true;
  }

  #enter(state: ProgressState): void {
    this.state = state;
    this.appendsPaused = false;
    this.awaitingEntries = false;
    this.pendingSnapshot = 0;
    this.inflights.reset();
  }
}
