/** Linearizable reads of one replica: one ReadIndex round serves all that wait when it begins; those that come later wait
 *  for the next. Rounds travel on lossy messages: one that stays out is asked again under a new id. */
import type { RawNode } from '../../../raft/raw-node.js';
import type { ReadState } from '../../../raft/ready.js';
import type { HostLimits } from '../node-config.js';
import type { Applier } from './applying.js';

export interface ReadRequest {
  /** Monotonic. */
  readonly deadlineMs: number;
  /** The replica has applied all that was acknowledged before the read was asked for. */
  ready(): void;
  failed(why: string): void;
}

interface Round {
  readonly requestId: number;
  requests: ReadRequest[];
  ticks: number;
}

export class ReadRounds {
  #waiting: ReadRequest[] = [];
  /** Under way. */
  #round: Round | undefined;
  /** Confirmed, until the replica has applied what was committed then. */
  readonly #confirmed = new Set<ReadRequest>();
  #nextId = 1;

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

  /** Starts a round when some wait and none is under way. */
  begin(): void {
    if (this.#round !== undefined || this.#waiting.length === 0) return;
    const requestId = this.#nextId;
    if (this.raft.readIndex(requestId) !== 'ok') return; // no leader: asked again at the next pump
    this.#nextId += 1;
    this.#round = { requestId, requests: this.#waiting, ticks: 0 };
    this.#waiting = [];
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

  /** The core gave the round up: its reads wait for the next, until their deadlines. */
  dropped(requestId: number): void {
    if (this.#round?.requestId === requestId) this.#giveBack(this.#round);
  }

  /** @param part of a tick that passes  @returns whether any read waits */
  tick(part = 1): boolean {
    if (this.#round !== undefined) {
      this.#round.ticks += part;
      if (this.#round.ticks > this.limits.electionTicks) this.#giveBack(this.#round);
    }
    return this.size > 0;
  }

  #giveBack(round: Round): void {
    this.#round = undefined;
    this.#waiting = [...round.requests, ...this.#waiting];
  }

  expire(nowMs: number): void {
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
