/** The gateway's copy of the states of the waiting rooms. Each read also reports to the order service whether this gateway is overloaded. */
import type { Room } from '../../../client/index.js';
import type { Gateway } from '../gateway.js';
import { orUndefined } from './background-read.js';

/** The pause between two reads. */
export const ROOMS_POLL_MS = 500;
/** Each failed read doubles the timeout, because an overloaded gateway would otherwise never receive a response in time. */
const TIMEOUT_MS = { first: 2_000, max: 16_000 } as const;
/**
 * The gateway is overloaded if two reads in a row begin this much too late. A buyer needs about ten turns of the event loop from
 * admission to an order, so with such turns scripts gain several seconds.
 */
const LATE_MS = 200;

export class RoomMirror {
  list: readonly Room[] = [];
  /** When `list` was read, on the monotonic clock. */
  readMs = -Infinity;
  #timeoutMs: number = TIMEOUT_MS.first;
  #dueMs = Infinity;
  #wasLate = false;

  constructor(private readonly gateway: Pick<Gateway, 'railkv' | 'clock' | 'log'>) {}

  /**
   * Must be called ROOMS_POLL_MS after the end of the previous call.
   * @param isReady False while the gateway starts. It is busy then, but its load balancer sends it no buyers.
   */
  async refresh(isReady: boolean): Promise<void> {
    const { railkv, clock, log } = this.gateway;
    const isLate = isReady && clock.monotonicMs() - this.#dueMs > LATE_MS;
    const options = { timeoutMs: this.#timeoutMs, overloaded: isLate && this.#wasLate };
    this.#wasLate = isLate;
    const list = await orUndefined(railkv.rooms.list(options), log);
    this.#timeoutMs = list ? TIMEOUT_MS.first : Math.min(2 * this.#timeoutMs, TIMEOUT_MS.max);
    this.#dueMs = clock.monotonicMs() + ROOMS_POLL_MS;
    if (list === undefined) return;
    this.list = list;
    this.readMs = clock.monotonicMs();
  }
}
