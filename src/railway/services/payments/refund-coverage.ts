/**
 * Matches a provider's refunds to an order's refund records by their amounts, without side effects.
 *
 * A refund normally has the idempotency key of its record, and the same amount. That is not certain, because the store may know less
 * than the provider: a restored order uses a record number again, and staff can refund in the provider's dashboard. A refund
 * therefore counts first for the record that its key names, and any rest counts for the other records. As a result, railkv never
 * makes the total that a payment has returned exceed the total of its refund records.
 *
 * Linked orders share their payment, so the records of the whole booking are matched together. A refund that railkv made counts only
 * within its own leg, because the tickets of a leg whose refund was lost must end, whatever the other legs are owed.
 */
import type { RefundRecord } from '../../../client/index.js';
import type { LinkedOrders, Member } from '../../sales/booking/money.js';
import { ownerOf } from './booking.js';
import type { ProviderPayment, ProviderRefund } from './provider.js';
import { failedRecords, keyOfRecord, recordKeyOf, triesOf } from './refund-keys.js';

export const totalOf = (items: readonly { readonly amount: number }[]): number =>
  items.reduce((sum, { amount }) => sum + amount, 0);

/** The refunds that are made or pending. Money that the provider reports only in a total becomes one refund without id and key. */
function effectiveRefunds({ refunds, refunded = 0 }: ProviderPayment): readonly ProviderRefund[] {
  const effective = refunds.filter(({ state }) => state !== 'failed');
  const amount = refunded - totalOf(effective);
  return amount > 0 ? [...effective, { id: '', key: '', amount, state: 'made' }] : effective;
}

/** The amount that the provider has returned to the payer, or is returning. */
export const returnedBy = (payment: ProviderPayment): number => totalOf(effectiveRefunds(payment));

export interface Cover extends Member {
  readonly debt: RefundRecord;
  /** The idempotency key of the record's first attempt. */
  readonly key: string;
  /** The part of the record's amount that no refund covers. */
  missing: number;
  readonly refunds: ProviderRefund[];
}

export interface Rest {
  readonly refund: ProviderRefund;
  /** The order for which railkv made the refund, if the key names one. */
  readonly owner: Member | undefined;
  /** The part of the refund that no record accounts for. */
  amount: number;
}

export interface Coverage {
  /** One for each refund record of the payment. */
  readonly covers: readonly Cover[];
  readonly rests: readonly Rest[];
  /** The failed refunds whose records the orders lack. */
  readonly lostFailures: readonly Rest[];
  /**
   * False if a refund is not accounted for by the record that its key names. The result can then be trusted only if the order was
   * read after the payment, because an older order may lack the record of a refund that another process has just issued.
   */
  readonly isByKeys: boolean;
}

export function coverageOf(booking: LinkedOrders, payment: ProviderPayment): Coverage {
  const covers = booking.members.flatMap(({ order, leg }) =>
    (order.money?.debts ?? [])
      .filter((debt) => debt.payment === payment.id)
      .map(
        (debt): Cover => ({
          order,
          leg,
          debt,
          key: keyOfRecord(payment.id, order, debt.number),
          missing: debt.amount,
          refunds: [],
        }),
      ),
  );
  const restOf = (refund: ProviderRefund): Rest[] => {
    const key = recordKeyOf(payment, refund);
    const owner = key && ownerOf(booking, key);
    return owner === 'absent' ? [] : [{ refund, owner, amount: refund.amount }];
  };
  const rests = effectiveRefunds(payment).flatMap(restOf);
  for (const cover of covers) {
    const tries = triesOf(payment, cover.key);
    for (const rest of rests) if (tries.includes(rest.refund)) assign(rest, cover);
  }
  const isByKeys = rests.every(({ amount }) => amount === 0);
  // Records that count as paid come first, so that a refund stays with the record for which it was counted earlier.
  for (const state of ['back', 'owed', 'failed'])
    for (const cover of covers.filter(({ debt }) => debt.state === state))
      for (const rest of rests) if ((rest.owner ?? cover).leg === cover.leg) assign(rest, cover);
  const failures = new Map(failedRecords(payment));
  for (const { key } of covers) failures.delete(key);
  const lostFailures = [...failures.values()].flatMap(restOf);
  return { covers, rests: rests.filter(({ amount }) => amount > 0), lostFailures, isByKeys };
}

function assign(rest: Rest, cover: Cover): void {
  const amount = Math.min(rest.amount, cover.missing);
  if (amount === 0) return;
  rest.amount -= amount;
  cover.missing -= amount;
  cover.refunds.push(rest.refund);
}

/**
 * Returns the refund that decides the state of a record: a pending or the last one if the whole amount is covered, and otherwise
 * the last attempt if it failed. Returns undefined if money remains to be paid out.
 */
export function outcomeOf(
  { key, missing, refunds }: Cover,
  payment: ProviderPayment,
): ProviderRefund | undefined {
  if (missing === 0) return refunds.find(({ state }) => state === 'pending') ?? refunds.at(-1);
  const last = triesOf(payment, key).at(-1);
  return last?.state === 'failed' ? last : undefined;
}
