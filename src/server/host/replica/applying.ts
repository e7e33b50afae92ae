/**
 * Applies committed entries to one replica's state machine, in order and exactly once. If an entry needs buckets (sets of stored
 * rows) that are not loaded, it and all later entries wait for them while other groups continue. An error halts only this replica.
 */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import { fail } from '../../../env/invariant.js';
import { entryFormat, formatsOf } from '../../../proto/versions.js';
import type { LogIndex, Term } from '../../../raft/ids.js';
import type { Entry } from '../../../raft/message.js';
import type { BucketId } from '../../../store/state/bucket.js';
import type { ApplyContext, StateMachine } from '../../../store/state/state-machine.js';
import { isPlacement } from '../new-group.js';
import { ApplyTurn, DEFERRED_MAX } from './apply-turn.js';
import { hasBacklog } from './backlog-time.js';
import type { BucketLoads } from './bucket-loads.js';
import type { DigestTurn } from './digest-turn.js';
import type { HostedReplica } from './hosted-replica.js';
import type { InFlight } from './in-flight.js';
import type { ReplicaHost } from './replica-host.js';

/** The replica whose log is applied. */
export interface ApplyingReplica<Answer> extends HostedReplica {
  readonly machine: StateMachine<Answer>;
  readonly buckets: BucketLoads<Answer>;
  readonly inFlight: InFlight<Answer>;
  readonly digestTurn: DigestTurn;
  changeMembers(index: LogIndex, data: Uint8Array): void;
}

/** The approximate overhead of an entry in the log, in addition to its data. */
const ENTRY_BYTES = 32;

export class Applier<Answer> {
  applied: Readonly<{ index: LogIndex; term: Term }>;
  /** The log bytes applied since the last checkpoint. */
  logBytes = 0;
  /** The monotonic time of the first change since the last checkpoint. */
  dirtySinceMs: number | undefined;
  readonly turn: ApplyTurn;
  #queue: Entry[] = [];
  #waiting = false;
  /** True from a backlog or a wait for buckets until the queue is empty, because even a few of those entries can take a second. */
  #isCatchingUp = false;
  #closed = false;
  /** The newest entry format that this version can read. */
  readonly #formatMax: number;
  readonly #waiters = new Set<{ readonly index: LogIndex; readonly run: () => void }>();

  constructor(
    private readonly replica: ApplyingReplica<Answer>,
    private readonly host: ReplicaHost,
    applied: Readonly<{ index: LogIndex; term: Term }>,
  ) {
    this.applied = { ...applied };
    this.turn = new ApplyTurn(replica.group + replica.id);
    const { entry, placement } = formatsOf(host.node.config.versions.level);
    this.#formatMax = isPlacement(replica.group) ? placement : entry;
  }

  /** Committed entries that are not applied yet. */
  get size(): number {
    return this.#queue.length;
  }

  /** True if a caller of `whenApplied` is waiting. */
  get isAwaited(): boolean {
    return this.#waiters.size > 0;
  }

  /** True if applying the entry takes long enough to justify an extra turn of the event loop. */
  isLong(data: Uint8Array): boolean {
    return data.length >= this.host.node.config.limits.longEntryBytes;
  }

  /** Queues newly committed entries, which `run` applies. */
  take(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.#queue.push(entry);
      this.turn.committed(entry);
    }
  }

  /**
   * Applies queued entries until one has to wait: for buckets, for a checkpoint, or for the next turn of the event loop.
   * @returns whether any entry was applied
   */
  run(): boolean {
    if (this.#closed || this.#waiting || this.#queue.length === 0) return false;
    this.#isCatchingUp ||= hasBacklog(this.replica);
    const { replica } = this;
    const { node, applyTime } = this.host;
    const { clock } = node.env;
    let nowMs = clock.monotonicMs();
    let bytes = 0;
    let done = 0;
    try {
      for (const entry of this.#queue) {
        const changesRows = entry.type === 'normal' && entry.data.length > 0;
        if (changesRows && node.checkpointGate.holds(replica)) break;
        if (!this.#hasTime(done) || !this.#applyOne(entry)) break;
        if (changesRows && node.disk.needsExactRows(replica)) replica.machine.flush();
        done += 1;
        bytes += entry.data.length;
        const startMs = nowMs;
        nowMs = clock.monotonicMs();
        applyTime.spend(nowMs - startMs);
      }
    } catch (error) {
      this.replica.halt(`entry ${this.#queue[done]?.index} cannot be applied: ${describe(error)}`);
      return false;
    }
    if (done === 0) return false;
    this.#queue.splice(0, done);
    if (this.#queue.length === 0) this.#isCatchingUp = false;
    // The queue may be empty although many committed entries are unapplied, because they must first be read from disk. In that
    // case the turn stays due, so that the follower does not defer them.
    const backlog = this.replica.raft.commit - this.applied.index;
    if (this.#queue.length === 0 && backlog < DEFERRED_MAX.entries) this.turn.allApplied();
    this.logBytes += bytes + ENTRY_BYTES * done;
    this.dirtySinceMs ??= nowMs;
    return true;
  }

  /** Whether this turn has time for another entry. If not, the replica is pumped in the next one. */
  #hasTime(done: number): boolean {
    const { replica, host } = this;
    // Only a follower's backlog gets short turns, because clients wait for a leader and the whole node waits for group 0.
    const isBacklog = this.#isCatchingUp && !replica.isLeader && !isPlacement(replica.group);
    if (host.applyTime.isSpent) {
      if (done === 0) host.applyTime.passOver(replica);
    } else if (!isBacklog || host.backlogTime.isLeft()) return true;
    host.wake(replica);
    return false;
  }

  /** Resets the counters, because entries applied from now on belong to the next checkpoint. */
  checkpointBegins(): void {
    this.logBytes = 0;
    this.dirtySinceMs = undefined;
  }

  /** Marks the split entry at the head of the queue as applied, after the store has executed the split. */
  splitDone(applied: Readonly<{ index: LogIndex; term: Term }>): void {
    const [entry] = this.#queue.splice(0, 1);
    if (entry?.index !== applied.index) fail(`entry ${applied.index} split the rows, not ${entry?.index}`);
    this.#waiting = false;
    this.applied = { ...applied };
    this.replica.inFlight.applied(applied.index, applied.term, []);
    this.checkpointBegins();
  }

  /**
   * @param run called by `runWaiters` once `index` is applied
   * @returns a function that cancels the wait
   */
  whenApplied(index: LogIndex, run: () => void): () => void {
    const waiter = { index, run };
    this.#waiters.add(waiter);
    return () => this.#waiters.delete(waiter);
  }

  runWaiters(): void {
    for (const waiter of this.#waiters) {
      if (waiter.index > this.applied.index) continue;
      this.#waiters.delete(waiter);
      waiter.run();
    }
  }

  close(): void {
    this.#closed = true;
    this.#queue = [];
  }

  /** @returns false if the entry has to wait for buckets or for a split, or if its format is too new */
  #applyOne(entry: Entry): boolean {
    const { group, machine, inFlight, digestTurn } = this.replica;
    const { node } = this.host;
    const { index, term, data } = entry;
    if (index !== this.applied.index + 1) fail(`entry ${index} follows ${this.applied.index}`);
    if (entry.type === 'confChange') {
      this.replica.changeMembers(index, data);
      inFlight.applied(index, term, []);
    } else if (entryFormat(data) > this.#formatMax) {
      this.#endAt(entry);
      return false;
    } else {
      const missing = machine.missing(data);
      if (missing.length > 0) {
        this.#waitForBuckets(missing);
        return false;
      }
      const needsAnswers = inFlight.awaits(index);
      const context: ApplyContext = {
        group,
        index,
        term,
        needsAnswers,
        // Deferred work is not timed, so only one entry of a turn may leave any.
        defersWork: needsAnswers && this.isLong(data) && entry === this.#queue.at(-1),
        countOrder: this.replica.isLeader && term === this.replica.term ? node.orderCounts.count : undefined,
      };
      const answers = machine.apply(context, data);
      if (machine.splitOrdered !== undefined) {
        this.#waiting = true;
        node.splits.ordered(this.replica, machine.splitOrdered, { index, term });
        return false;
      }
      inFlight.applied(index, term, answers);
      if (context.defersWork) this.host.afterTurn(this.replica);
      if (machine.digestNamed) {
        digestTurn.named();
        machine.flush(); // the digest must cover the rows exactly as of this entry
        node.digests.took(this.replica, index, this.replica.state.digest());
      } else digestTurn.applied(data.length);
    }
    this.applied = { index, term };
    return true;
  }

  /**
   * Ends the process at an entry that a newer version wrote, before any of it is applied. The replica is not marked as corrupt,
   * because it can continue under the newer version.
   */
  #endAt({ index, data }: Entry): void {
    this.#closed = true;
    const { env, config } = this.host.node;
    endProcess(
      env,
      `entry ${index} of group ${this.replica.group} has format ${entryFormat(data)}, and node ${config.nodeId} (railkv ${config.version}) reads formats up to ${this.#formatMax}: start it with the version that the other nodes run`,
    );
  }

  #waitForBuckets(missing: readonly BucketId[]): void {
    this.#waiting = true;
    this.#isCatchingUp = true;
    this.replica.buckets.load(missing, true).then(
      () => {
        this.#waiting = false;
        if (!this.#closed) this.host.wake(this.replica);
      },
      // For example, the bucket is outside the group's range. Retrying would fail forever.
      (error: unknown) =>
        this.replica.halt(`the buckets for its next entry cannot be loaded: ${describe(error)}`),
    );
  }
}
