/**
 * Bounds the staleness of a replica's state, which stale reads report as their age.
 *
 * A replica is fresh as of time t if it has applied everything that was committed at t. The leader's messages show when that is
 * true. If a message was sent after t and carries commit index i, then no entry after i was committed at t. Once the replica has
 * applied i, it is therefore fresh as of t. For t it uses the earliest time at which the message can have been sent. With the
 * arrival time, a delayed message would make old state look new.
 */

import type { LogIndex, Term } from '../../../raft/ids.js';
import type { Message } from '../../../raft/message.js';
import { kthLargest } from '../../../raft/quorum-sizes.js';
import { majorityOf } from '../../../rules/quorums.js';
import type { Position } from '../../../store/state/group-state.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaNode } from './replica-host.js';

/** Evidence from a leader: its commit index and term at the monotonic time `atMs`. */
type CommitNotice = Position & { readonly atMs: number };

export class Freshness {
  /** The highest commit index that any leader has reported. */
  #knownCommit: LogIndex = 0;
  /**
   * The oldest and the newest notice whose commit index is not applied yet. Keeping only the newest would not be enough, because
   * a replica that lags constantly never applies the newest commit index, so `freshMs` would never advance.
   */
  #oldest: CommitNotice | undefined;
  #newest: CommitNotice | undefined;
  #freshMs = Number.NEGATIVE_INFINITY;

  /** The monotonic time as of which the replica is fresh. It is negative infinity before the first message from a leader. */
  get freshMs(): number {
    return this.#freshMs;
  }

  /** Records a message from the current leader. @param sentMs a lower bound for its send time, on the monotonic clock */
  onMessage(message: Message, applied: Position, sentMs: number): void {
    if (message.type !== 'app' && message.type !== 'heartbeat') return;
    // A heartbeat's `commit` is capped at what this follower is known to have. Its `index` carries the leader's real commit
    // index.
    const committed = message.type === 'app' ? message.commit : Math.max(message.commit, message.index);
    // A message with an outdated commit index may have been overtaken by a heartbeat, so `sentMs` may be too late for it.
    // The applied index shows that too, because a replica has heard nothing after a restart or a snapshot.
    if (committed >= Math.max(this.#knownCommit, applied.index))
      this.committed(committed, message.term, applied, sentMs);
  }

  /**
   * Advances `freshMs` to the time of the newest notice whose commit index is now applied. The current time cannot be used, because
   * entries may be applied long after their commit, for example when the log is replayed after a restart.
   */
  applied(applied: Position): void {
    while (this.#oldest !== undefined && covers(applied, this.#oldest)) {
      this.#freshMs = Math.max(this.#freshMs, this.#oldest.atMs);
      this.#oldest = this.#newest;
      this.#newest = undefined;
    }
  }

  /** Records that the leader of `term`, which may be this replica, had committed at most `index` at the time `atMs`. */
  committed(index: LogIndex, term: Term, applied: Position, atMs: number): void {
    this.#knownCommit = Math.max(this.#knownCommit, index);
    const notice = { index: this.#knownCommit, term, atMs };
    if (covers(applied, notice)) this.#freshMs = Math.max(this.#freshMs, atMs);
    else if (this.#oldest === undefined) this.#oldest = notice;
    else this.#newest = notice;
  }
}

/**
 * Whether the replica has applied everything that a notice reports as committed. It must also have applied an entry of the
 * notice's term, because a new leader's commit index may be too low until an entry of its own term is committed.
 */
const covers = (applied: Position, notice: Position): boolean =>
  applied.index >= notice.index && applied.term >= notice.term;

type Liveness = ReplicaNode['liveness'];

/** All groups share this buffer, because each call fills it before reading it. */
const heardMs: number[] = [];

/**
 * For a leader: the last time at which a majority was known to be in contact with its node. No other leader was elected before
 * then.
 */
export function ledUntilMs({ members }: HostedReplica, liveness: Liveness): number {
  let voters = 0;
  for (const { node, learner } of members.values())
    if (!learner) heardMs[voters++] = liveness.sentAfterMs(node);
  return voters === 0 ? Number.NEGATIVE_INFINITY : kthLargest(heardMs, voters, majorityOf(voters));
}

/** Returns the last monotonic time at which the replica is known to have been up to date, even if its group is quiesced. */
export function upToDateMs(replica: HostedReplica, liveness: Liveness): number {
  const { applied, raft, leaderNode, freshMs } = replica;
  if (!covers(applied, { index: raft.commit, term: raft.term })) return freshMs;
  if (replica.isLeader) return ledUntilMs(replica, liveness);
  // A quiesced follower is up to date as long as its leader's node is alive, because the leader wakes it before changing
  // anything.
  return replica.asleep && leaderNode !== undefined ? liveness.sentAfterMs(leaderNode) : freshMs;
}
