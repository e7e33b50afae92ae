/** Decodes an order's payment, refund, link and notification fields, and validates the numbers that ledger commands send. */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { LINK_KINDS, LINK_ROLES } from '../../rules/orders/order-links.js';
import type { OrderLink } from '../types/link-types.js';
import type { FailedNotification, OrderChange, OrderMoney, RefundRecord } from '../types/money-types.js';
import type { Order } from '../types/ticket-types.js';
import { decodeRefundTerms } from './refund-terms.js';

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

type LedgerFields = Pick<
  Order,
  | 'money'
  | 'changes'
  | 'told'
  | 'untold'
  | 'links'
  | 'waiting'
  | 'waitUntilMs'
  | 'waivers'
  | 'reviewMs'
  | 'correctedBy'
  | 'soldBy'
>;

export function ledgerFieldsFrom({
  money,
  changes,
  told,
  untold,
  links,
  waiting,
  waitUntilMs,
  waivers,
  reviewMs,
  correctedBy,
  soldBy,
}: pb.Order): LedgerFields {
  // The fields are assigned, because V8 gives an object that begins with a spread a hidden class of its own.
  const fields: Writable<LedgerFields> = {};
  if (money) fields.money = moneyFrom(money);
  if (changes.length > 0) {
    fields.changes = changes.map(changeFrom);
    fields.told = told;
  }
  if (untold.length > 0) fields.untold = untold.map(failedNotificationFrom);
  if (links.length > 0) fields.links = links.map(linkFrom);
  if (waiting)
    fields.waiting = {
      untilMs: waiting.untilMs,
      ...(waiting.place && { place: waiting.place }),
      ...(waiting.unpaid && { unpaid: true }),
      ...(waiting.closed && { closed: true }),
    };
  if (waitUntilMs) fields.waitUntilMs = waitUntilMs;
  if (waivers.length > 0)
    fields.waivers = waivers.map(({ passengerId, brokenAt }) => ({ passengerId, brokenAt }));
  if (reviewMs) fields.reviewMs = reviewMs;
  if (correctedBy) fields.correctedBy = correctedBy;
  if (soldBy) fields.soldBy = soldBy;
  return fields;
}

const MONEY_STATES: readonly OrderMoney['state'][] = ['due', 'open', 'closing', 'paid', 'unpaid'];
const REFUND_STATES: readonly RefundRecord['state'][] = ['owed', 'back', 'failed'];

function moneyFrom(money: pb.Money): OrderMoney {
  return {
    currency: money.currency,
    fares: [...money.fares],
    ...(money.payment && { payment: money.payment }),
    state: known(MONEY_STATES, money.state, 'payment'),
    paid: money.paid,
    debts: money.debts.map((debt) => refundRecordFrom(debt, money.currency)),
    ...(money.refundTerms.length && { refundTerms: decodeRefundTerms(money.refundTerms) }),
  };
}

function refundRecordFrom(debt: pb.Debt, currency: string): RefundRecord {
  return {
    number: debt.number,
    payment: debt.payment,
    amount: debt.amount,
    ...(debt.currency && debt.currency !== currency && { currency: debt.currency }),
    state: known(REFUND_STATES, debt.state, 'refund'),
    ...(debt.refund && { refund: debt.refund }),
    ...(debt.failure && { failure: debt.failure }),
    ...(debt.note && { note: debt.note }),
    ...(debt.passengerIds.length > 0 && { passengers: [...debt.passengerIds], fee: debt.fee }),
    ...(debt.waiver && { waiver: debt.waiver }),
  };
}

function linkFrom(link: pb.OrderLink): OrderLink {
  const { reference, share, amount, passengerIds, refund, untilMs, departureMs, returning, lost } = link;
  return {
    reference,
    kind: known(LINK_KINDS, link.kind, 'link'),
    role: known(LINK_ROLES, link.role, 'link'),
    share,
    amount,
    pending: link.pendingMs > 0,
    ...(passengerIds.length > 0 && { passengers: [...passengerIds] }),
    ...(refund && { refund }),
    ...(untilMs && { untilMs }),
    ...(departureMs && { departureMs }),
    ...(link.transferTimes && {
      transferTimes: { beforeMs: link.transferTimes.beforeMs, afterMs: link.transferTimes.afterMs },
    }),
    ...(returning && { returning }),
    ...(link.booking && { booking: link.booking }),
    ...(link.keepsChange && { keepsChange: true }),
    ...(link.changeFees.length > 0 && { changeFees: [...link.changeFees] }),
    ...(lost && { lost }),
  };
}

function changeFrom({
  kind,
  atMs,
  amount,
  passengerIds,
  reason,
  delayS,
  staffNote,
}: pb.OrderChange): OrderChange {
  const change: Writable<OrderChange> = { kind, atMs };
  if (amount) change.amount = amount;
  if (passengerIds.length > 0) change.passengers = [...passengerIds];
  if (reason) change.reason = reason;
  if (delayS) change.delayS = delayS;
  if (staffNote) change.staffNote = staffNote;
  return change;
}

const failedNotificationFrom = ({ revision, failure }: pb.Untold): FailedNotification => ({
  revision,
  failure,
});

function known<T extends string>(states: readonly T[], state: string, subject: string): T {
  const found = states.find((each) => each === state);
  if (found !== undefined) return found;
  throw new RailkvError(
    'INTERNAL',
    `the node returned the unknown ${subject} state ${state}: upgrade this client`,
  );
}

/**
 * Validates an amount. The encoder would otherwise truncate a fraction and turn a negative amount into a large one.
 * @throws RailkvError INVALID_REQUEST.
 */
export function amountOf(amount: number, field: string): number {
  if (Number.isSafeInteger(amount) && amount >= 0) return amount;
  throw new RailkvError(
    'INVALID_REQUEST',
    `${field} is ${amount}: pass a non-negative integer in the currency's smallest unit, such as 55300 for CNY 553.00`,
    { metadata: { field } },
  );
}

/**
 * Validates the number of a refund record or revision, which starts at 1.
 * @throws RailkvError INVALID_REQUEST.
 */
export function numberOf(number: number, field: string): number {
  if (Number.isInteger(number) && number >= 1 && number < 2 ** 32) return number;
  throw new RailkvError(
    'INVALID_REQUEST',
    `${field} is ${number}: pass a whole number of at least 1, because the refund records and revisions of an order are numbered from 1`,
    {
      metadata: { field },
    },
  );
}
