/** Formats an order's history: its changes, payments and notifications, with their times. */

import { formatAmount, type OrderMessage } from '../../client/index.js';
import type { OrderView } from '../../railway/sales/order-view.js';
import { escapeControls } from '../../text/escape.js';
import { isoIn } from '../../text/time-zones.js';
import type { Colours } from './colour.js';
import type { Json } from './json.js';

/**
 * @param messages The delivery state of the order's notifications. It is empty if the notification service is unavailable.
 */
export function renderHistory(
  { changes, fromZone }: OrderView,
  messages: readonly OrderMessage[],
  colours: Colours,
): string {
  return changes
    .map(({ revision, kind, atMs, amount, currency, passengers, reason, delayS, staffNote }) => {
      const why = [reason, staffNote]
        .map((text) => (text === undefined ? '' : `  (${escapeControls(text)})`))
        .join('');
      const delay = delayS === undefined ? '' : `  ${Math.floor(delayS / 60)} min late`;
      const money = amount === undefined ? '' : `  ${formatAmount(amount, currency)}`;
      const whose = passengers === undefined ? '' : `  of ${passengers.join(', ')}`;
      const message = messages.find((each) => each.revision === revision);
      const delivery = message === undefined ? '' : `  ${colours.dim(deliveryText(message))}`;
      return `  ${timeOf(fromZone, atMs)}  ${kind}${money}${delay}${whose}${why}${delivery}\n`;
    })
    .join('');
}

const timeOf = (timezone: string, ms: number): string => isoIn(timezone, ms).slice(0, 19).replace('T', ' ');

/** Maps the SDK's notification states to the labels in text output. JSON output uses the SDK's values unchanged. */
export const DELIVERY_STATES: Readonly<Record<OrderMessage['state'], string>> = {
  waiting: 'waiting',
  told: 'notified',
  'given up': 'given up',
  'nobody to tell': 'no contact',
};

function deliveryText({ state, failure }: OrderMessage): string {
  if (state === 'waiting') return 'not notified yet';
  return state === 'given up'
    ? `not notified: ${escapeControls(failure ?? 'given up')}`
    : DELIVERY_STATES[state];
}

/** Returns the JSON fields `money` and `changes`, for orders that have a price or a change history. */
export function historyJson({ order, refunds, changes, fromZone }: OrderView): {
  readonly [name: string]: Json;
} {
  const { money } = order;
  return {
    ...(money && {
      money: {
        currency: money.currency,
        fares: money.fares,
        state: money.state,
        paid: money.paid,
        debts: refunds.map(({ amount, currency, state, failure, note, passengers, fee, waiver }) => ({
          amount,
          currency,
          state,
          failure: failure ?? null,
          ...(note && { note }),
          ...(passengers && { passengers, fee: fee ?? 0, waiver: waiver ?? null }),
        })),
      },
    }),
    ...(order.changes && {
      changes: changes.map(
        ({ revision, kind, atMs, amount, currency, passengers, reason, delayS, staffNote }) => ({
          revision,
          kind,
          at: isoIn(fromZone, atMs),
          amount: amount ?? null,
          ...(amount !== undefined && { currency }),
          passengers: passengers ?? null,
          ...(reason !== undefined && { reason }),
          ...(delayS !== undefined && { delayS }),
          ...(staffNote !== undefined && { staffNote }),
        }),
      ),
    }),
  };
}
