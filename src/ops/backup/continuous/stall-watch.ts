/** Aborts the requests that make no progress. There is no limit on a request's duration, because a link may be slow. */
import type { Clock, Timer } from '../../../env/env.js';

const SILENCE_MS = { min: 10_000, max: 60_000 };
/** Sent bytes may still wait in the kernel or in a proxy, where their progress is invisible. They get time at this rate. */
const BUFFERED_BYTES_PER_MS = 256;
const FACTOR_MAX = 32;

export interface Watched {
  readonly signal: AbortSignal;
  /** @param sentBytes How much of the request's body has been sent, or 0 once the response has begun. */
  progress(sentBytes: number): void;
}

/** Watches one kind of request. A stall doubles the limit, because the server may only be slow, and a quick success halves it. */
export class StallWatch {
  readonly #running = new Set<AbortController>();
  #factor = 1;

  constructor(private readonly clock: Clock) {}

  async run<Result>(send: (watched: Watched) => Promise<Result>): Promise<Result> {
    const [request, factor] = [new AbortController(), this.#factor];
    let timer: Timer | undefined;
    let [slowAtMs, wasSlow] = [Infinity, false];
    const progress = (sentBytes: number): void => {
      if (!this.#running.has(request)) return;
      const limitMs =
        Math.min(factor * SILENCE_MS.min, SILENCE_MS.max) + (factor * sentBytes) / BUFFERED_BYTES_PER_MS;
      wasSlow ||= this.clock.monotonicMs() > slowAtMs;
      slowAtMs = this.clock.monotonicMs() + limitMs / 4;
      timer?.cancel();
      timer = this.clock.after(Math.ceil(limitMs), () => {
        this.#factor = Math.min(2 * factor, FACTOR_MAX);
        request.abort(new Error(`no progress for ${Math.round(limitMs / 1_000)} s`));
      });
    };
    this.#running.add(request);
    progress(0);
    try {
      const result = await send({ signal: request.signal, progress });
      if (!wasSlow && this.#factor === factor) this.#factor = Math.max(1, factor / 2);
      return result;
    } catch (error) {
      request.signal.throwIfAborted();
      throw error;
    } finally {
      timer?.cancel();
      this.#running.delete(request);
    }
  }

  abortAll(): void {
    for (const request of this.#running) request.abort();
  }
}
