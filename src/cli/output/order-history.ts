/** Formats an order's history: its changes, payments and notifications, with their times. */
import { currencyOfChange } from '../../client/currency.js';
import { formatAmount, type Order, type OrderMessage } from '../../client/index.js';
import { isoIn } from '../../text/time-zones.js';
import type { Colours } from './colour.js';
import type { Json } from './json.js';

/**
 * @param standard The time zone to use if the order has none.
 * @param messages The delivery state of the order's notifications. It is empty if the notification service is unavailable.
 */
export function renderHistory(
  order: Order,
  standard: string,
  messages: readonly OrderMessage[],
  colours: Colours,
): string {
  const timezone = order.from.timezone ?? standard;
  return (order.changes ?? [])
    .map((change, at) => {
      const { kind, atMs, amount, passengers, reason } = change;
      const money = amount === undefined ? '' : `  ${formatAmount(amount, currencyOfChange(change, order))}`;
      const whose = passengers === undefined ? '' : `  of ${passengers.join(', ')}`;
      const message = messages.find(({ revision }) => revision === at + 1);
      const delivery = message === undefined ? '' : `  ${colours.dim(deliveryText(message))}`;
      return `  ${timeOf(timezone, atMs)}  ${kind}${money}${whose}${reason === undefined ? '' : `  (${reason})`}${delivery}\n`;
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
  return state === 'given up' ? `not notified: ${failure ?? 'given up'}` : DELIVERY_STATES[state];
}

/** Returns the JSON fields `money` and `changes`, for orders that have a price or a change history. */
export function historyJson({ money, changes }: Order, timezone: string): { readonly [name: string]: Json } {
  return {
    ...(money && {
      money: {
        currency: money.currency,
        fares: money.fares,
        state: money.state,
        paid: money.paid,
        debts: money.debts.map(({ amount, state, failure, note }) => ({
          amount,
          state,
          failure: failure ?? null,
          ...(note && { note }),
        })),
      },
    }),
    ...(changes && {
      changes: changes.map(({ kind, atMs, amount, passengers, reason }, at) => ({
        revision: at + 1,
        kind,
        at: isoIn(timezone, atMs),
        amount: amount ?? null,
        passengers: passengers ?? null,
        ...(reason !== undefined && { reason }),
      })),
    }),
  };
}
