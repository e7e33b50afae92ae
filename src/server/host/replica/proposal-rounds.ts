/**
 * Group commit across the Raft groups of a node: groups that have only a few commands waiting propose together, in rounds.
 *
 * A log entry has a fixed cost equal to that of dozens of commands, and a synced write or a frame costs as much as several
 * entries. Without rounds, a node that leads many busy groups spends most of its time on these fixed costs, and the entries queue
 * for the CPU. With rounds, commands wait before they are proposed instead, so that more of them share one entry.
 *
 * All entries of a round are proposed in one turn of the event loop, so they share one disk write and one frame to each peer. The
 * round ends when its first entry is applied, so that a group that is stuck does not delay the others. The next round starts
 * after a pause that is at most as long as the previous round. There is no pause after a round with only one group, so a single
 * buyer or a single busy train never waits.
 */
import type { Clock, Timer } from '../../../env/env.js';
import type { LogIndex } from '../../../raft/ids.js';
import type { HostedReplica } from './hosted-replica.js';

export type Proposer = Pick<HostedReplica, 'applied' | 'inFlight'>;

/**
 * The pause after a round grows with the number of groups in it. With this many groups or more, it equals the round's duration. Smaller
 * rounds get a shorter pause, because they gain little from batching and show that the node has spare capacity.
 */
const GROUPS_FOR_FULL_PAUSE = 8;
export const PAUSE_MS_MAX = 20;
/** A shorter pause is skipped, because a timer cannot wait for less than a millisecond. */
const PAUSE_MS_MIN = 1;

/** A node is busy while its rounds have this many groups, and for `BUSY_MS` after such a round. */
const BUSY_GROUPS_MIN = 3;
const BUSY_MS = PAUSE_MS_MAX + 10;

/**
 * The phase of the current round.
 * - `idle`: no round is in progress.
 * - `open`: groups may join the round and propose, in the current or the next turn of the event loop.
 * - `replicating`: the round's entries are proposed, and none of them is applied yet.
 */
type Phase = 'idle' | 'open' | 'replicating';

export class ProposalRounds<Replica extends Proposer> {
  #phase: Phase = 'idle';
  /** The groups of the current round, each with the index that it had applied when it joined. */
  readonly #members = new Map<Replica, LogIndex>();
  /** The groups that wait for the next round. */
  readonly #waiting = new Set<Replica>();
  #startedMs = 0;
  /** The earliest start of the next round, monotonic. */
  #nextMs = Number.NEGATIVE_INFINITY;
  #busyUntilMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  /** @param intervalMsMax The longest time from the start of one round to the start of the next. 0 turns rounds off.
   *  @param wake Schedules the replica to run in the host's next turn. */
  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs' | 'after'>,
    private readonly intervalMsMax: number,
    private readonly wake: (replica: Replica) => void,
  ) {}

  /** For at least how much longer the node counts as busy with many groups, or 0 if it does not. */
  get busyForMs(): number {
    if (this.#members.size + this.#waiting.size >= BUSY_GROUPS_MIN) return PAUSE_MS_MAX;
    return Math.max(0, this.#busyUntilMs - this.clock.monotonicMs());
  }

  /** Called during a turn by a group that has commands waiting and no entry in flight.
   *  @returns Whether it may propose now. If not, it is woken when the next round starts. */
  join(replica: Replica): boolean {
    if (this.#phase !== 'open') {
      if (this.#waiting.size > 0 || this.clock.monotonicMs() < this.#nextMs) {
        this.#waiting.add(replica);
        return false;
      }
      this.#open();
    }
    this.#members.set(replica, replica.applied.index);
    return true;
  }

  /** Called at the end of each turn of the host. */
  endTurn(): void {
    if (this.#phase === 'open') {
      this.#phase = 'replicating';
      this.#startedMs = this.clock.monotonicMs();
      this.#nextMs = this.#startedMs + this.intervalMsMax;
    }
    if (this.#phase === 'replicating' && this.#hasEnded()) this.#pause();
    if (this.#waiting.size > 0 && this.#timer === undefined) {
      const waitMs = this.#nextMs - this.clock.monotonicMs();
      if (waitMs < PAUSE_MS_MIN) this.#open();
      else this.#timer = this.clock.after(waitMs, () => this.#open());
    }
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #open(): void {
    this.#phase = 'open';
    this.#timer = undefined;
    this.#members.clear();
    for (const replica of this.#waiting) this.wake(replica);
    this.#waiting.clear();
  }

  /** A round also ends if none of its entries is in flight, which happens when its proposals were refused or its leaders stepped down. */
  #hasEnded(): boolean {
    let isInFlight = false;
    for (const [{ applied, inFlight }, index] of this.#members) {
      if (applied.index > index) return true;
      isInFlight ||= inFlight.unapplied > 0;
    }
    return !isInFlight;
  }

  #pause(): void {
    const nowMs = this.clock.monotonicMs();
    if (this.#members.size >= BUSY_GROUPS_MIN) this.#busyUntilMs = nowMs + BUSY_MS;
    const share = Math.min(1, (this.#members.size - 1) / (GROUPS_FOR_FULL_PAUSE - 1));
    const pauseMs = share * Math.min(PAUSE_MS_MAX, nowMs - this.#startedMs);
    this.#nextMs = Math.min(this.#nextMs, pauseMs < PAUSE_MS_MIN ? nowMs : nowMs + pauseMs);
    this.#phase = 'idle';
    this.#members.clear();
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
