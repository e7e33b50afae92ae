/**
 * Decides when leaders send their commit index in a message of its own.
 *
 * No client's response waits for such a message, and with its acknowledgement it costs almost as much as replicating the entry. While
 * the node is busy with many groups, it therefore sends none, and followers learn the index from the group's next append or
 * heartbeat. Otherwise the index is sent after a short delay, unless another append has carried it by then.
 */
import type { Clock, Timer } from '../../../env/env.js';
import type { HostedReplica } from './hosted-replica.js';

const DELAY_MS = 5;

export class CommitAnnouncer {
  readonly #leaders = new Set<HostedReplica>();
  #timer: Timer | undefined;

  /** @param wake Schedules the replica to run in the host's next turn. */
  constructor(
    private readonly clock: Pick<Clock, 'after'>,
    private readonly rounds: { readonly busyForMs: number },
    private readonly wake: (replica: HostedReplica) => void,
  ) {}

  /** Called after each pump of a replica. */
  track(replica: HostedReplica): void {
    if (!replica.isLeader) return;
    if (replica.raft.hasUnannouncedCommit) {
      this.#leaders.add(replica);
      this.#timer ??= this.clock.after(DELAY_MS, () => this.#announce());
    } else if (this.#leaders.delete(replica) && this.#leaders.size === 0) this.stop();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #announce(): void {
    const { busyForMs } = this.rounds;
    if (busyForMs > 0) {
      this.#timer = this.clock.after(Math.max(DELAY_MS, busyForMs), () => this.#announce());
      return;
    }
    this.#timer = undefined;
    for (const replica of this.#leaders) {
      if (replica.closed) continue;
      replica.raft.announceCommit();
      if (replica.raft.hasReady()) this.wake(replica);
    }
    this.#leaders.clear();
  }
}
