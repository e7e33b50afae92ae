/** Runs committed entries through the state machine of one replica, in order and each once. An entry waits for its buckets, and
 *  those behind it wait with it, while other groups go on; a fault halts this replica alone. */

import { describe } from '../../../env/describe.js';
import { endProcess } from '../../../env/end-process.js';
import { fail } from '../../../env/invariant.js';
import { entryFormat, formatsOf } from '../../../proto/versions.js';
import type { LogIndex, Term } from '../../../raft/ids.js';
import type { Entry } from '../../../raft/message.js';
import type { BucketId } from '../../../store/bucket.js';
import type { StateMachine } from '../../../store/state-machine.js';
import { isPlacement } from '../new-group.js';
import { ApplyTurn } from './apply-turn.js';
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

/** What an entry costs in the log besides its data, about. */
const ENTRY_BYTES = 32;

export class Applier<Answer> {
  applied: Readonly<{ index: LogIndex; term: Term }>;
  /** Of the log, since the last checkpoint. */
  logBytes = 0;
  /** The first change since the last checkpoint, monotonic ms. */
  dirtySinceMs: number | undefined;
  readonly turn: ApplyTurn;
  #queue: Entry[] = [];
  #waiting = false;
  #closed = false;
  /** Of the entries that this program reads. */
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

  /** Whether anybody waits for an entry to be applied. */
  get isAwaited(): boolean {
    return this.#waiters.size > 0;
  }

  /** Whether to apply it takes longer than a turn of the event loop costs. */
  isLong(data: Uint8Array): boolean {
    return data.length >= this.host.node.config.limits.longEntryBytes;
  }

  /** @param entries were committed since; `run` applies them */
  take(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.#queue.push(entry);
      this.turn.committed(entry);
    }
  }

  /** As far as the buckets are here, and a follower with a backlog has time. @returns whether anything was applied */
  run(): boolean {
    if (this.#closed || this.#waiting || this.#queue.length === 0) return false;
    // Answers wait for a leader, and the whole node for group 0.
    const mayWait = hasBacklog(this.replica) && !this.replica.isLeader && !isPlacement(this.replica.group);
    let bytes = 0;
    let done = 0;
    try {
      for (const entry of this.#queue) {
        if (mayWait && !this.host.backlogTime.isLeft()) {
          this.host.wake(this.replica);
          break;
        }
        if (!this.#applyOne(entry)) break;
        done += 1;
        bytes += entry.data.length;
      }
    } catch (error) {
      this.replica.halt(`entry ${this.#queue[done]?.index} cannot be applied: ${describe(error)}`);
      return false;
    }
    if (done === 0) return false;
    this.#queue.splice(0, done);
    if (this.#queue.length === 0) this.turn.allApplied();
    this.logBytes += bytes + ENTRY_BYTES * done;
    this.dirtySinceMs ??= this.host.node.env.clock.monotonicMs();
    return true;
  }

  /** What is applied from now on belongs to the next checkpoint. */
  checkpointBegins(): void {
    this.logBytes = 0;
    this.dirtySinceMs = undefined;
  }

  /** The rows are cut as the first entry of those that wait ordered: it is applied. */
  splitDone(applied: Readonly<{ index: LogIndex; term: Term }>): void {
    const [entry] = this.#queue.splice(0, 1);
    if (entry?.index !== applied.index) fail(`entry ${applied.index} split the rows, not ${entry?.index}`);
    this.#waiting = false;
    this.applied = { ...applied };
    this.replica.inFlight.applied(applied.index, applied.term, []);
    this.checkpointBegins();
  }

  /** @param run called by `runWaiters` once `index` is applied
   *  @returns how to give it up */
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

  /** @returns false when it has to wait for its buckets, or is not applied here at all. */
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
      const tells = inFlight.awaits(index);
      const context = { group, index, term, tells, hurries: tells && this.isLong(data) };
      const answers = machine.apply(context, data);
      if (machine.splitOrdered !== undefined) {
        this.#waiting = true;
        node.splits.ordered(this.replica, machine.splitOrdered, { index, term });
        return false;
      }
      inFlight.applied(index, term, answers);
      if (context.hurries) this.host.afterTurn(this.replica);
      if (machine.digestNamed) {
        digestTurn.named();
        machine.flush(); // now the rows are as of this entry, and of no other
        node.digests.took(this.replica, index, this.replica.state.digest());
      } else digestTurn.applied(data.length);
    }
    this.applied = { index, term };
    return true;
  }

  /** A newer program wrote the entry: this process ends before anything of it is applied, and the replica goes on under that
   *  program. It is not damaged. */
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
    this.replica.buckets.load(missing, true).then(
      () => {
        this.#waiting = false;
        if (!this.#closed) this.host.wake(this.replica);
      },
      // Of a bucket that it has no right to: asking again would never end.
      (error: unknown) => this.replica.halt(`what its next entry needs cannot be loaded: ${describe(error)}`),
    );
  }
}
