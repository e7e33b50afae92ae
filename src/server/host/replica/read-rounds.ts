/**
 * Batches the linearizable reads of one replica. One ReadIndex round serves all reads that are waiting when it begins. A later
 * read waits for the next round, because the running one may miss a write that was acknowledged in between. Messages may be lost,
 * so a round without a response is repeated with a new id.
 */
import type { RawNode } from '../../../raft/raw-node.js';
import type { ReadState } from '../../../raft/ready.js';
import type { HostLimits } from '../node-config.js';
import type { Applier } from './applying.js';
import type { ReadRequest } from './hosted-replica.js';

interface Round {
  readonly requestId: number;
  requests: ReadRequest[];
  ticks: number;
}

export class ReadRounds {
  #waiting: ReadRequest[] = [];
  /** The round in progress. */
  #round: Round | undefined;
  /** Reads that have their read index and are waiting for the replica to apply it. */
  readonly #confirmed = new Set<ReadRequest>();
  #nextId = 1;
  #hasRequestedCommit = false;

  constructor(
    private readonly raft: Pick<RawNode, 'readIndex'>,
    private readonly applying: Pick<Applier<unknown>, 'whenApplied'>,
    private readonly limits: Pick<HostLimits, 'electionTicks'>,
  ) {}

  get size(): number {
    return this.#waiting.length + (this.#round?.requests.length ?? 0) + this.#confirmed.size;
  }

  add(request: ReadRequest): void {
    this.#waiting.push(request);
  }

  /** Starts a round if reads are waiting and no round is in progress. */
  begin(): void {
    if (this.#round !== undefined || this.#waiting.length === 0) return;
    const requestId = this.#nextId;
    if (this.raft.readIndex(requestId) !== 'ok') return; // there is no leader, so the next pump retries
    this.#nextId += 1;
    this.#round = { requestId, requests: this.#waiting, ticks: 0 };
    this.#waiting = [];
  }

  /**
   * Asks the leader for its commit index, at most once in a tick, because a busy leader does not send it immediately. A ReadIndex
   * request has that effect. No round has the id 0, so the response is ignored.
   */
  requestCommit(): void {
    this.#hasRequestedCommit ||= this.raft.readIndex(0) === 'ok';
  }

  confirmed({ requestId, index }: ReadState): void {
    if (this.#round?.requestId !== requestId) return;
    const { requests } = this.#round;
    this.#round = undefined;
    for (const request of requests) this.#confirmed.add(request);
    this.applying.whenApplied(index, () => {
      for (const request of requests) if (this.#confirmed.delete(request)) request.ready();
    });
  }

  /** Called when the core has dropped a round. Its reads join the next round, unless their deadlines pass first. */
  dropped(requestId: number): void {
    if (this.#round?.requestId === requestId) this.#requeue(this.#round);
  }

  /**
   * Abandons the round in progress after an election timeout.
   * @param part the fraction of a tick that has passed
   * @returns whether any read is waiting
   */
  tick(part = 1): boolean {
    this.#hasRequestedCommit = false;
    if (this.#round !== undefined) {
      this.#round.ticks += part;
      if (this.#round.ticks > this.limits.electionTicks) this.#requeue(this.#round);
    }
    return this.size > 0;
  }

  #requeue(round: Round): void {
    this.#round = undefined;
    this.#waiting = [...round.requests, ...this.#waiting];
  }

  expire(nowMs: number): void {
    if (this.size === 0) return;
    const alive = (request: ReadRequest): boolean => {
      if (request.deadlineMs > nowMs) return true;
      request.failed('no leader confirmed the read before its deadline');
      return false;
    };
    this.#waiting = this.#waiting.filter(alive);
    if (this.#round !== undefined) this.#round.requests = this.#round.requests.filter(alive);
    for (const request of this.#confirmed) if (!alive(request)) this.#confirmed.delete(request);
  }

  close(why: string): void {
    const all = [...this.#waiting, ...(this.#round?.requests ?? []), ...this.#confirmed];
    this.#waiting = [];
    this.#round = undefined;
    this.#confirmed.clear();
    for (const request of all) request.failed(why);
  }
}
