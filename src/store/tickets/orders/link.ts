/**
 * One end of a link between two orders. The primary has the money, and a secondary is a hold that waits for it. As in Percolator
 * (OSDI 2010), one log entry in the primary's group decides. The link is then pending, which is an outbox task, until the payment
 * service has carried the decision to the secondary. links.proto describes the fields.
 */
import type { pb } from '../../../proto/index.js';

export interface Link {
  readonly reference: string;
  readonly kind: string;
  readonly role: string;
  readonly share: number;
  readonly untilMs: number;
  readonly departureMs: number;
  readonly arriveByMs: number;
  readonly transferTimes?: { readonly beforeMs: number; readonly afterMs: number };
  readonly returning: boolean;
  readonly booking?: string;
  lastDepartureMs?: number;
  keepsChange?: boolean;
  changeFees?: number[];
  refund: number;
  amount: number;
  pendingMs: number;
  /** Empty until a Transfer has succeeded. */
  passengerIds: string[];
  lost: number;
}

export const linkOf = (link: pb.OrderLink): Link => ({
  reference: link.reference,
  kind: link.kind,
  role: link.role,
  share: link.share,
  untilMs: link.untilMs,
  departureMs: link.departureMs,
  arriveByMs: link.arriveByMs,
  ...(link.transferTimes && {
    transferTimes: { beforeMs: link.transferTimes.beforeMs, afterMs: link.transferTimes.afterMs },
  }),
  returning: link.returning,
  ...(link.booking && { booking: link.booking }),
  ...(link.lastDepartureMs && { lastDepartureMs: link.lastDepartureMs }),
  ...(link.keepsChange && { keepsChange: true }),
  ...(link.changeFees.length > 0 && { changeFees: link.changeFees }),
  refund: link.refund,
  amount: link.amount,
  pendingMs: link.pendingMs,
  passengerIds: link.passengerIds,
  lost: link.lost,
});

export const isPending = ({ pendingMs }: Link): boolean => pendingMs > 0;

/** The reference of the order whose tickets a purchase or an order replaces, if there is one. */
export function replacedOrder({ links }: Pick<pb.Purchase.$Properties, 'links'>): string | undefined {
  const link = links?.[0];
  return link?.kind === 'change' && link.role === 'secondary' ? (link.reference ?? '') : undefined;
}

/**
 * Makes the links of an order pending when it stops being held. A primary has to pay or release its secondaries. A replacement that
 * the buyer has paid for has to end the old tickets.
 */
export function decideLinks(links: readonly Link[], isSold: boolean, nowMs: number): void {
  for (const link of links) {
    const isPrimary = link.role === 'primary';
    if (isPrimary && isSold) link.amount = link.share;
    if (isPrimary || (isSold && link.share === 0)) link.pendingMs = nowMs;
  }
}

/** The latest departure of the orders that got money through these links, or 0. */
export const lastPaidDepartureMs = (links: readonly Link[]): number =>
  Math.max(
    0,
    ...links.map(({ amount, departureMs, lastDepartureMs = 0 }) =>
      amount > 0 ? Math.max(departureMs, lastDepartureMs) : 0,
    ),
  );
