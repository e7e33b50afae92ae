/** The gateway's limits on new orders. They are tighter than the order service's, because a refusal costs least here. */
import { Gate } from '../../../edge/admission/gate.js';
import type { Clock } from '../../../env/env.js';
import { tripOfOfferId } from '../../sales/ids.js';
import { hasReason } from '../../sales/public-error.js';
import type { Catalogue } from './catalogue.js';
import type { Ride } from './types.js';

export type OrderClass = 'order' | 'sold-out';

/** A purchase takes about five requests, each of which an overloaded gateway delays as much as the order, so the target is short. */
const ORDERS = { floor: 16, targetMs: 100, waitingMax: 512, waitMsMax: 2_000, congestedMs: 1_500 } as const;
const SOLD_OUT = { floor: 32, targetMs: 25, waitingMax: 32, waitMsMax: 1_000 } as const;

export class OrderGates {
  readonly #gates: Record<OrderClass, Gate>;

  constructor(
    clock: Clock,
    private readonly catalogue: Catalogue,
    onRefused: (name: OrderClass) => void,
  ) {
    const order = new Gate({ ...ORDERS, onRefused: () => onRefused('order') }, clock);
    const soldOut = new Gate(
      {
        ...SOLD_OUT,
        yieldsTo: order,
        isResult: (error) => hasReason(error, 'SOLD_OUT'),
        onRefused: () => onRefused('sold-out'),
      },
      clock,
    );
    this.#gates = { order, 'sold-out': soldOut };
  }

  /** True if new orders are being refused, so that `refusesEarly` is worth asking. */
  get isFlooded(): boolean {
    return this.#gates.order.isFlooded || this.#gates['sold-out'].isFlooded;
  }

  /** Counts and reports the refusal of an order that has no chance of admission. @throws RailkvError RUN_NOT_FOUND */
  refusesEarly(ride: Ride, passengers: number): boolean {
    return this.#gates[this.classOf([ride], passengers)].refusesEarly(tripOfOfferId(ride.offer).run.line);
  }

  /** The view only chooses the class, because a refund may have freed a seat, and a repeated request may own the last one. */
  classOf(rides: readonly Ride[], passengers: number): OrderClass {
    const looksSoldOut = rides.some((ride) =>
      this.catalogue.looksSoldOut(ride.offer, ride.class, passengers),
    );
    return looksSoldOut ? 'sold-out' : 'order';
  }

  /** @throws RailkvError SERVER_BUSY if the order is not admitted */
  run<T>(name: OrderClass, line: string, place: () => Promise<T>): Promise<T> {
    return this.#gates[name].run(line, place);
  }
}
