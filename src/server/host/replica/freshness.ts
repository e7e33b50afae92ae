/** How old what a replica has applied may be: when it was last known to have all that its leader had committed. */
import type { LogIndex, Term } from '../../../raft/ids.js';
import type { Message } from '../../../raft/message.js';
import type { Position } from '../../../store/group-state.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaNode } from './replica-host.js';

/** What was committed at a word of its leader, in which term, and when that was said. */
type Word = Position & { readonly atMs: number };

export class Freshness {
  /** The highest commit index that a leader told of. */
  #knownCommit: LogIndex = 0;
  /** Of the words that tell of more than is applied here: one that is far behind never gets to the last. */
  #first: Word | undefined;
  #last: Word | undefined;
  #freshMs = Number.NEGATIVE_INFINITY;

  /** Monotonic ms; before its first word from a leader, long ago. */
  get freshMs(): number {
    return this.#freshMs;
  }

  /** A word of the leader of this term. @param sentMs it was said after this, monotonic */
  heard(message: Message, applied: Position, sentMs: number): void {
    if (message.type !== 'app' && message.type !== 'heartbeat') return;
    // A heartbeat's commit index says no more than what is known to be here; its index names all that is committed.
    const committed = message.type === 'app' ? message.commit : Math.max(message.commit, message.index);
    this.committed(committed, message.term, applied, sentMs);
  }

  /** As fresh as the word that told of it: entries are applied late, and after a restart without any word at all. */
  applied(applied: Position): void {
    while (this.#first !== undefined && covers(applied, this.#first)) {
      this.#freshMs = Math.max(this.#freshMs, this.#first.atMs);
      this.#first = this.#last;
      this.#last = undefined;
    }
  }

  /** The leader of this term, which may be this replica, had committed no more at that time. */
  committed(index: LogIndex, term: Term, applied: Position, atMs: number): void {
    this.#knownCommit = Math.max(this.#knownCommit, index);
    const told = { index: this.#knownCommit, term, atMs };
    if (covers(applied, told)) this.#freshMs = Math.max(this.#freshMs, atMs);
    else if (this.#first === undefined) this.#first = told;
    else this.#last = told;
  }
}

/** A new leader does not know all that was committed before it: its word counts once an entry of its own term is applied. */
const covers = (applied: Position, told: Position): boolean =>
  applied.index >= told.index && applied.term >= told.term;

type Liveness = ReplicaNode['liveness'];

/** Of a leader: when a majority was last known to hear its node. Until then nobody else was elected. */
export function ledUntilMs({ members }: HostedReplica, liveness: Liveness): number {
  const heardMs: number[] = [];
  for (const { node, learner } of members.values()) if (!learner) heardMs.push(liveness.sentAfterMs(node));
  return heardMs.sort((a, b) => b - a)[Math.floor(heardMs.length / 2)] ?? Number.NEGATIVE_INFINITY;
}

/** When the replica last knew that it was up to date, also while nothing is said in its group; monotonic ms. */
export function upToDateMs(replica: HostedReplica, liveness: Liveness): number {
  const { applied, raft, leaderNode, freshMs } = replica;
  if (!covers(applied, { index: raft.commit, term: raft.term })) return freshMs;
  if (replica.isLeader) return ledUntilMs(replica, liveness);
  // Asleep it holds everything, as long as its leader's node lives: that one wakes it before it changes anything.
  return replica.asleep && leaderNode !== undefined ? liveness.sentAfterMs(leaderNode) : freshMs;
}
