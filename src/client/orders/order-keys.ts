/**
 * Tracks the attempts that this client has made with each idempotency key of `orders.place`. The order service needs to know
 * whether an earlier attempt with the key can still take a seat. Only if none can may it return SOLD_OUT without writing that
 * rejection to the Raft log (see KeyUse in orders.proto).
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
   * Registers a call whose idempotency key the application chose. Returns KEY_USE_OPEN if an earlier attempt with that key may
   * still run. This is always assumed for a key in the format that the SDK generates, because the application can only have got
   * such a key from an earlier call: usually from an UNKNOWN error, and perhaps in another process.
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
