/**
 * A bounded queue of requests that wait to begin. It is first in, first out until it is congested, and then serves the newest request
 * first (adaptive LIFO), because in a flood every request would otherwise wait for the longest allowed time.
 */

/** The queue is congested while its oldest request has waited longer. A shorter time would starve some of a few callers who each wait for their response. */
const CONGESTED_MS = 500;

export interface QueueLimits {
  /** A further request displaces the oldest one. */
  readonly waitingMax: number;
  readonly waitMsMax: number;
  /** The default is CONGESTED_MS. */
  readonly congestedMs?: number;
}

export class WaitQueue<Request> {
  /** Oldest first. */
  readonly #entries: { readonly sinceMs: number; readonly request: Request }[] = [];

  /** @param refuse Receives each request that was displaced or has waited too long. */
  constructor(
    private readonly limits: QueueLimits,
    private readonly refuse: (request: Request) => void,
  ) {}

  get length(): number {
    return this.#entries.length;
  }

  add(request: Request, nowMs: number): void {
    this.#entries.push({ sinceMs: nowMs, request });
    if (this.#entries.length > this.limits.waitingMax) this.#refuseOldest();
  }

  /** Refuses the requests that have waited too long. */
  expire(nowMs: number): void {
    while (this.waitedMs(nowMs) > this.limits.waitMsMax) this.#refuseOldest();
  }

  isCongested(nowMs: number): boolean {
    return this.waitedMs(nowMs) > (this.limits.congestedMs ?? CONGESTED_MS);
  }

  /** Removes and returns the next request among those that may begin. */
  take(nowMs: number, mayBegin: (request: Request) => boolean = () => true): Request | undefined {
    const at = this.isCongested(nowMs)
      ? this.#entries.findLastIndex(({ request }) => mayBegin(request))
      : this.#entries.findIndex(({ request }) => mayBegin(request));
    if (at === 0) return this.#entries.shift()?.request;
    return at < 0 ? undefined : this.#entries.splice(at, 1)[0]?.request;
  }

  /** How long the oldest request has waited. */
  waitedMs(nowMs: number): number {
    return nowMs - (this.#entries[0]?.sinceMs ?? nowMs);
  }

  #refuseOldest(): void {
    const oldest = this.#entries.shift();
    if (oldest !== undefined) this.refuse(oldest.request);
  }
}
