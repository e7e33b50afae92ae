/** Converts an SDK `Order` to the protobuf messages that the services return. The client's `orderFrom` is the inverse. */
import type { OfferStop, Order } from '../client/index.js';
import { encodeRefundTerms } from '../client/tickets/refund-terms.js';
import { pb } from '../proto/index.js';

export function orderMessage(order: Order): pb.Order.$Properties {
  const { reference, run, orderId, from, to, money, changes = [], untold = [] } = order;
  return {
    ref: { run: { ...run }, orderId },
    reference,
    state: order.state,
    class: order.class,
    fromStop: from.stop,
    toStop: to.stop,
    fromStation: from.station,
    toStation: to.station,
    fromName: from.name,
    toName: to.name,
    fromTimezone: from.timezone ?? '',
    toTimezone: to.timezone ?? '',
    boarding: useOf(from),
    alighting: useOf(to),
    tickets: order.tickets.map((ticket) => ({ ...ticket })),
    deadlineMs: order.holdUntilMs ?? 0,
    createdMs: order.createdMs,
    departureMs: order.departureMs,
    arrivalMs: order.arrivalMs,
    ...(money && {
      money: {
        ...money,
        fares: [...money.fares],
        debts: money.debts.map((debt) => ({ ...debt })),
        refundTerms: money.refundTerms ? encodeRefundTerms(money.refundTerms) : null,
      },
    }),
    changes: changes.map(({ passengers = [], ...change }) => ({ ...change, passengerIds: [...passengers] })),
    told: order.told ?? 0,
    untold: untold.map((each) => ({ ...each })),
    planVersion: order.planVersion ?? 0,
    withdrawn: order.withdrawn ?? '',
    boughtDepartureMs: order.boughtTimes?.departureMs ?? 0,
    boughtArrivalMs: order.boughtTimes?.arrivalMs ?? 0,
    ...(order.delay && { delay: { ...order.delay } }),
    ...(order.suspension && { suspension: { ...order.suspension } }),
  };
}

function useOf({ onRequest }: OfferStop): pb.StopUse {
  if (onRequest === undefined) return pb.StopUse.STOP_USE_REGULAR;
  return onRequest === 'phone' ? pb.StopUse.STOP_USE_PHONE : pb.StopUse.STOP_USE_DRIVER;
}

/** The total price of an order's tickets, in the currency's smallest unit. */
export const priceOf = ({ money }: Pick<Order, 'money'>): number =>
  (money?.fares ?? []).reduce((sum, fare) => sum + fare, 0);

/** @param payment The payment link, if it is known. */
export function placedOrder(order: Order, payment?: pb.PaymentWay.$Properties): pb.PlacedOrder.$Properties {
  const isPayable = order.money?.state === 'due' || order.money?.state === 'open';
  return {
    order: orderMessage(order),
    price: priceOf(order),
    payByMs: isPayable ? (order.holdUntilMs ?? 0) : 0,
    ...(payment && { payment }),
  };
}
