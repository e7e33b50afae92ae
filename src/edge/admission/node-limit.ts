/** How much a node takes on at once, and of whom. Pure arithmetic over a monotonic clock.
 *
 *  - As much as it has finished of late in `delayMsMax`. By Little's law what is let in now is answered about that much later, however fast
 *    the node is: a bound on time, without a clock for each call. One that had to refuse nobody of late takes a burst, whoever sends it.
 *  - Of that, nobody has more in progress than is left free (dynamic thresholds, Choudhury and Hahne 1998). So who asks for much
 *    stops first, and those who ask for little find room, though nobody knows how many they are.
 *  - What the heaviest caller has more than another does not count against that one's sales: when the node pauses, the others have all the
 *    room that they would have without it. */

/** What is asked for, from the first to be refused to the one that never is.
 *  - `query`: reads; may fill the limit to four fifths, so that sales go on when queries flood.
 *  - `sale`: whatever takes seats or adds work.
 *  - `settle`: what frees resources or answers what became of something. Counted, never refused. */
export type Work = 'query' | 'sale' | 'settle';

const QUERY_SHARE = 0.8;
/** Of the most, while nobody is refused. */
const BURST_SHARE = 1 / 8;
/** Several entries of the log end within it, and each ends a thousand calls at once. */
const LOOK_MS = 400;

export class NodeLimit {
  #limit: number;
  #running = 0;
  readonly #ofCaller = new Map<string, number>();
  /** Who had most in progress when anybody began last. */
  #heaviest = '';
  /** Since the last look. */
  #finished = 0;
  #hasRefused = false;
  #lookedMs: number;

  constructor(
    private readonly min: number,
    private readonly max: number,
    private readonly delayMsMax: number,
    private readonly nowMs: () => number,
  ) {
    this.#limit = this.#burst;
    this.#lookedMs = nowMs();
  }

  get inFlight(): number {
    return this.#running;
  }

  get current(): number {
    return this.#limit;
  }

  /** @returns how many more the caller may begin */
  room(work: Work, caller: string): number {
    if (work === 'settle') return Number.POSITIVE_INFINITY;
    this.#look();
    const own = this.#ofCaller.get(caller) ?? 0;
    const limit = work === 'query' ? this.#limit * QUERY_SHARE : this.#limit + Math.max(0, this.#most - own);
    const free = Math.ceil(Math.min(this.max, limit)) - this.#running;
    return Math.max(0, Math.ceil((free - own) / 2));
  }

  /** Somebody found less room than wanted. */
  refused(): void {
    this.#hasRefused = true;
  }

  /** Each of them has to end. */
  began(caller: string, count = 1): void {
    this.#running += count;
    const own = (this.#ofCaller.get(caller) ?? 0) + count;
    this.#ofCaller.set(caller, own);
    if (own > this.#most) this.#heaviest = caller;
  }

  ended(caller: string, count = 1): void {
    const left = (this.#ofCaller.get(caller) ?? 0) - count;
    if (left < 0) throw new Error(`${count} ended of ${left + count} that ${caller} has in progress`);
    if (left === 0) this.#ofCaller.delete(caller);
    else this.#ofCaller.set(caller, left);
    this.#running -= count;
    this.#finished += count;
  }

  /** What settles is not limited, and shall not lift the limit without end. */
  get #most(): number {
    return Math.min(this.#limit / 2, this.#ofCaller.get(this.#heaviest) ?? 0);
  }

  get #burst(): number {
    return Math.max(this.min, Math.floor(this.max * BURST_SHARE));
  }

  #look(): void {
    const nowMs = this.nowMs();
    const elapsedMs = nowMs - this.#lookedMs;
    if (elapsedMs < LOOK_MS) return;
    const inTime = Math.ceil((this.#finished * this.delayMsMax) / elapsedMs);
    this.#limit = Math.min(this.max, Math.max(this.#hasRefused ? this.min : this.#burst, inTime));
    this.#hasRefused = false;
    this.#finished = 0;
    this.#lookedMs = nowMs;
  }
}
