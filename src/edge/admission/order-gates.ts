/** The gates at which new orders wait in a gateway or an order service. Orders that look sold out give way to the others. */
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import { Gate, type GatePolicy } from './gate.js';

type Limits = Omit<GatePolicy, 'onRefused'>;

/** The limit of an order service. */
export const SERVICE_ORDERS = { floor: 128, targetMs: 200, targetMsMax: 800 } as const;

const isRefusal = (error: unknown): boolean =>
  error instanceof RailkvError && (error.reason === 'SOLD_OUT' || error.reason === 'LIMIT_REACHED');

export class OrderGates {
  readonly sale: Gate;
  /** The gate for buyers whom a waiting room has admitted. It is `sale`, unless it has limits of its own. */
  readonly admitted: Gate;
  readonly soldOut: Gate;

  constructor(
    limits: { readonly sale: Limits; readonly admitted?: Limits; readonly soldOut: Limits },
    clock: Clock,
    onRefused: (work: 'sale' | 'sold-out') => void,
  ) {
    const gate = (own: Limits): Gate =>
      new Gate({ ...own, isRefusal, onRefused: () => onRefused('sale') }, clock);
    this.sale = gate(limits.sale);
    this.admitted = limits.admitted ? gate(limits.admitted) : this.sale;
    const policy = { ...limits.soldOut, yieldsTo: [this.sale, this.admitted], isResult: isRefusal };
    this.soldOut = new Gate({ ...policy, onRefused: () => onRefused('sold-out') }, clock);
  }

  /** True if new orders are being refused, so that `Gate.refusesEarly` is worth asking. */
  get isFlooded(): boolean {
    return this.sale.isFlooded || this.admitted.isFlooded || this.soldOut.isFlooded;
  }
}
