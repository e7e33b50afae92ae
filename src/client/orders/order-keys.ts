/**
 * Tracks earlier attempts with an order's idempotency key. The service may return SOLD_OUT without a log entry only if no earlier
 * attempt can still take a seat (see KeyUse in orders.proto).
 */
import { pb } from '../../proto/index.js';
import { isOrderId } from '../delivery/request-id.js';

/**
 * The maximum number of open keys (keys with an attempt whose outcome is not known yet). Beyond it, the oldest key is forgotten. Old
 * keys matter least, because an attempt cannot run later than a minute after its deadline.
 */
const OPEN_KEYS_MAX = 10_000;

export class OrderKeys {
  /** For each key that the application passed, the number of calls that are in progress or ended with UNKNOWN. */
  readonly #open = new Map<string, number>();

  /**
   * Registers a call with a key that the application passed, and returns KEY_USE_OPEN if an earlier attempt with that key may still
   * run. A key in the format that the SDK generates always counts as open, because it can only come from an earlier call, usually
   * from its UNKNOWN error and perhaps in another process.
   * @param isRetry True if the application declared the call a retry.
   */
  begin(key: string, isRetry: boolean): pb.KeyUse {
    const open = this.#open.get(key) ?? 0;
    this.#open.set(key, open + 1);
    const [oldest] = this.#open.keys();
    if (this.#open.size > OPEN_KEYS_MAX && oldest !== undefined) this.#open.delete(oldest);
    return isRetry || open > 0 || isOrderId(key) ? pb.KeyUse.KEY_USE_OPEN : pb.KeyUse.KEY_USE_SETTLED;
  }

  /** Ends a call whose outcome is certain. */
  settle(key: string): void {
    const open = this.#open.get(key) ?? 0;
    if (open > 1) this.#open.set(key, open - 1);
    else this.#open.delete(key);
  }
}
