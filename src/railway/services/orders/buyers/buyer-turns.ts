/**
 * Runs the orders of one buyer one after another within this process. A buyer's limits are enforced only after the seats are
 * held. Concurrent orders could therefore hold many seats for a moment, and their writes to the buyer's order list would
 * conflict.
 *
 * This is only an optimisation. Between processes, the compare-and-set on the order list decides which order is accepted.
 */
import type { CallOptions } from '../../../../client/index.js';
import type { Clock } from '../../../../env/env.js';
import { RailkvError } from '../../../../proto/errors.js';

/** After this time the next order starts anyway, because one unavailable line must not block a buyer's orders on other lines. */
export const TURN_MS_MAX = 2_000;
/** The maximum number of orders of one buyer that wait for their turn. */
export const WAITING_MAX = 256;

export class BuyerTurns {
  /** The waiting orders of each buyer who has an order in progress. Calling an element starts that order. */
  readonly #waiting = new Map<string, (() => void)[]>();

  constructor(private readonly clock: Clock) {}

  /**
   * Runs `work` after the buyer's earlier orders, and passes it the time that the call has left.
   * @throws RailkvError SERVER_BUSY if too many orders are waiting, or if the call's time ran out while it waited.
   */
  async take<T>(buyer: string, call: CallOptions, work: (call: CallOptions) => Promise<T>): Promise<T> {
    const askedMs = this.clock.monotonicMs();
    const waiting = this.#waiting.get(buyer);
    if (waiting === undefined) this.#waiting.set(buyer, []);
    else if (waiting.length < WAITING_MAX) await new Promise<void>((resolve) => waiting.push(resolve));
    else throw busy(buyer);
    let hasEnded = false;
    const end = (): void => {
      if (hasEnded) return;
      hasEnded = true;
      const next = this.#waiting.get(buyer)?.shift();
      if (next === undefined) this.#waiting.delete(buyer);
      else next();
    };
    const timer = this.clock.after(TURN_MS_MAX, end);
    try {
      if (waiting === undefined || call.timeoutMs === undefined) return await work(call);
      const timeoutMs = call.timeoutMs - (this.clock.monotonicMs() - askedMs);
      if (timeoutMs < 1) throw busy(buyer);
      return await work({ ...call, timeoutMs });
    } finally {
      timer.cancel();
      end();
    }
  }
}

const busy = (buyer: string): RailkvError =>
  new RailkvError('SERVER_BUSY', `buyer ${buyer} has too many concurrent order requests: try again`);
