/**
 * A token-bucket rate limiter for each caller. Tokens accrue at a steady rate up to the burst size, and each query takes one. The
 * number of buckets is bounded: the least recently seen caller is evicted, and starts with a full bucket if it returns.
 */

interface Bucket {
  tokens: number;
  updatedMs: number;
}

/** The tolerance for floating-point error in sums of fractional tokens. */
const ROUNDING = 1e-6;

export class TokenBuckets {
  /** Buckets in LRU order. A Map keeps insertion order, so a bucket is reinserted whenever it is used. */
  readonly #buckets = new Map<string, Bucket>();
  /** The most recently used bucket. Remembering it saves the reinsertion when one caller sends many queries in a row. */
  #last: { readonly caller: string; readonly bucket: Bucket } | undefined;

  /** @param nowMs A monotonic clock. */
  constructor(
    private readonly perSecond: number,
    private readonly burst: number,
    private readonly callersMax: number,
    private readonly nowMs: () => number,
  ) {}

  /** Takes tokens from the caller's bucket. Returns 0 on success, or else the milliseconds until enough tokens have accrued. */
  take(caller: string, tokens = 1): number {
    const now = this.nowMs();
    const bucket = this.#bucketOf(caller, now);
    const gained = (Math.max(0, now - bucket.updatedMs) * this.perSecond) / 1_000;
    bucket.tokens = Math.min(this.burst, bucket.tokens + gained);
    bucket.updatedMs = now;
    const missing = Math.min(tokens, this.burst) - bucket.tokens;
    if (missing > ROUNDING) return Math.max(1, Math.ceil((missing * 1_000) / this.perSecond - ROUNDING));
    bucket.tokens = Math.max(0, bucket.tokens - tokens);
    return 0;
  }

  get callers(): number {
    return this.#buckets.size;
  }

  #bucketOf(caller: string, now: number): Bucket {
    if (this.#last?.caller === caller) return this.#last.bucket;
    const known = this.#buckets.get(caller);
    if (known) this.#buckets.delete(caller);
    else if (this.#buckets.size >= this.callersMax) {
      const [oldest] = this.#buckets.keys();
      if (oldest !== undefined) this.#buckets.delete(oldest);
    }
    const bucket = known ?? { tokens: this.burst, updatedMs: now };
    this.#buckets.set(caller, bucket);
    this.#last = { caller, bucket };
    return bucket;
  }
}
