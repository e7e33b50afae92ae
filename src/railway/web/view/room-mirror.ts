/** The gateway's copy of the states of the waiting rooms. Each read also reports to the order service whether this gateway is overloaded. */
import type { Room } from '../../../client/index.js';
import { POLL_MS_MAX } from '../../../rules/orders/room-pass.js';
import type { Gateway } from '../gateway.js';
import { orUndefined } from './background-read.js';

/** The pause between two reads. */
export const ROOMS_POLL_MS = 500;
/** The timeout is twice the duration of the previous read, because an overloaded gateway would otherwise never receive a response in time. */
const TIMEOUT_MS = { min: 2_000, max: 16_000 } as const;
/**
 * The gateway is overloaded if two reads in a row begin this much too late. A buyer needs about ten turns of the event loop from
 * admission to an order, so with such turns scripts gain several seconds.
 */
const LATE_MS = 200;
const WARNING_INTERVAL_MS = 60_000;

export class RoomMirror {
  list: readonly Room[] = [];
  /** When the read of `list` began. All times are on the monotonic clock. */
  readMs = -Infinity;
  #timeoutMs: number = TIMEOUT_MS.min;
  #dueMs = Infinity;
  #wasLate = false;
  #polledMs = -Infinity;
  #warnedMs = -Infinity;

  constructor(private readonly gateway: Pick<Gateway, 'railkv' | 'clock' | 'log'>) {}

  /** Records a waiting buyer's poll. A gateway without such buyers reports no overload, because it delays no turn. */
  recordPoll(): void {
    this.#polledMs = this.gateway.clock.monotonicMs();
  }

  /** Must be called ROOMS_POLL_MS after the end of the previous call. */
  async refresh(): Promise<void> {
    const { railkv, clock, log } = this.gateway;
    const beganMs = clock.monotonicMs();
    const options = { timeoutMs: this.#timeoutMs, overloaded: this.#checkOverload(beganMs) };
    const list = await orUndefined(railkv.rooms.list(options), log);
    const endedMs = clock.monotonicMs();
    this.#timeoutMs = Math.min(TIMEOUT_MS.max, Math.max(TIMEOUT_MS.min, Math.ceil(2 * (endedMs - beganMs))));
    this.#dueMs = endedMs + ROOMS_POLL_MS;
    if (list === undefined) return;
    this.list = list;
    this.readMs = beganMs;
  }

  #checkOverload(nowMs: number): boolean {
    const lateMs = nowMs - this.#dueMs;
    const isOverloaded = lateMs > LATE_MS && this.#wasLate && nowMs - this.#polledMs <= POLL_MS_MAX;
    this.#wasLate = lateMs > LATE_MS;
    if (isOverloaded && nowMs - this.#warnedMs >= WARNING_INTERVAL_MS) {
      this.#warnedMs = nowMs;
      this.gateway.log.warn(
        { lateMs: Math.round(lateMs) },
        'gateway overloaded: the waiting rooms slow down',
      );
    }
    return isOverloaded;
  }
}
