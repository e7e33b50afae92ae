/** The gateway's limits on new orders. They are tighter than the order service's, because a refusal costs least here. */
import { Gate } from '../../../edge/admission/gate.js';
import type { Clock } from '../../../env/env.js';
import { hasReason } from '../../sales/public-error.js';

export type OrderClass = 'order' | 'sold-out';

/** A purchase takes about five requests, each of which an overloaded gateway delays as much as the order, so the target is short. */
const ORDERS = { floor: 16, targetMs: 100, waitingMax: 512, waitMsMax: 2_000, congestedMs: 1_500 } as const;
const SOLD_OUT = { floor: 32, targetMs: 25, waitingMax: 32, waitMsMax: 1_000 } as const;

export function orderGates(clock: Clock, onRefused: (name: OrderClass) => void): Record<OrderClass, Gate> {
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
  return { order, 'sold-out': soldOut };
}
