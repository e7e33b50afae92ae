/** Implements `PaymentsApi` with calls to the payment service. */
import type { pb } from '../../proto/index.js';
import { PAYMENTS } from '../../proto/services.js';
import { invalidArgument } from '../arguments/values.js';
import type { BuyerOption, CallOptions } from '../call-options.js';
import { orderFrom } from '../tickets/ticket-results.js';
import type { Order } from '../types/ticket-types.js';
import type {
  OpenDifferences,
  PaymentDifference,
  ReconcileOptions,
  ReconcileProgress,
} from './payments-api.js';
import type { ServiceCalls } from './service-calls.js';

/** The timeout is long because reconciliation compares only a few hundred payments per second. */
const RECONCILE_TIMEOUT_MS = 3_600_000;

export class Payments {
  /** @internal */
  constructor(private readonly services: ServiceCalls) {}

  /**
   * Retries the failed refunds of an order. The `money.debts` of the returned order show whether they succeeded.
   * @param options.notPaid States that the buyer was not paid another way. An order from before a restore or a recovery needs it,
   *   because the note that closed its refund may be lost.
   * @throws RailkvError ORDER_NOT_FOUND, or INVALID_REQUEST if the order has no failed refund or needs `notPaid`.
   */
  async retryRefunds(
    reference: string,
    options: CallOptions & BuyerOption & { readonly notPaid?: boolean } = {},
  ): Promise<Order> {
    const { buyer = '', notPaid } = options;
    const request = { reference, buyer, ...(notPaid && { notPaid }) };
    const { order } = await this.services.ask(PAYMENTS.payBackAgain, request, options);
    return orderFrom(order);
  }

  /** Lists the differences that need an operator, and the buyers of lost orders who have not been notified. */
  async differences(options: CallOptions & { readonly limit?: number } = {}): Promise<OpenDifferences> {
    const { limit = 0, ...call } = options;
    const { differences, unnotified, more } = await this.services.ask(
      PAYMENTS.listDifferences,
      { limit },
      call,
    );
    return {
      differences: differences.map((each) => ({
        ...namesOf(each),
        what: each.what,
        sinceMs: each.sinceMs,
        chargeback: each.chargeback,
      })),
      unnotified: unnotified.map((each) => ({
        ...namesOf(each),
        amount: each.amount,
        currency: each.currency,
        atMs: each.atMs,
        ...(each.failure && { failure: each.failure }),
      })),
      more,
    };
  }

  /**
   * Closes the open differences of a payment, such as a chargeback. Reconciliation neither reports nor repairs them afterwards.
   * @param note How they were settled, for the audit record: 1 to 200 characters.
   * @throws RailkvError INVALID_REQUEST if the payment has no open difference.
   */
  async closeDifference(payment: string, note: string, options: CallOptions = {}): Promise<void> {
    await this.services.ask(PAYMENTS.closeDifference, { payment, note }, options);
  }

  /**
   * Closes the failed refunds of an order. They keep the state `failed` and get the `note`, and can no longer be retried.
   * @param note How they were settled, such as "paid by bank transfer": 1 to 200 characters. The buyer can read it.
   * @throws RailkvError ORDER_NOT_FOUND, or INVALID_REQUEST if the order has no failed refund.
   */
  async closeRefunds(
    reference: string,
    note: string,
    options: CallOptions & BuyerOption = {},
  ): Promise<Order> {
    const { buyer = '' } = options;
    const { order } = await this.services.ask(PAYMENTS.closeRefunds, { reference, buyer, note }, options);
    return orderFrom(order);
  }

  /**
   * Lets the order service take orders although the payments have not been reconciled since a restore or a recovery.
   * @param reason Why the sale cannot wait, for the audit record: 1 to 200 characters.
   * @returns false if neither was waiting for reconciliation.
   * @throws RailkvError NO_LEADER if a recovered group has no leader, and so still refuses purchases, or ACK_QUORUM_INVALID if its ack
   *   quorum is still 1 and `singleCopy` is not set.
   */
  async resumeSales(
    reason: string,
    options: CallOptions & Pick<ReconcileOptions, 'singleCopy'> = {},
  ): Promise<boolean> {
    const { singleCopy = false, ...call } = options;
    return (await this.services.ask(PAYMENTS.resumeSales, { reason, singleCopy }, call)).unreconciled;
  }

  /**
   * Compares the provider's payments with the orders and fixes the differences. It is safe to stop and restart at any time. The
   * default timeout is one hour.
   * @throws RailkvError INVALID_REQUEST after a restore, if the former cluster may still be running. ACK_QUORUM_INVALID after a
   *   recovery, if the payments were compared, but the sale would resume with an ack quorum of 1.
   */
  async *reconcile(options: ReconcileOptions = {}): AsyncIterable<ReconcileProgress> {
    const {
      sinceMs = 0,
      dryRun = false,
      formerGone = '',
      archivedRuns,
      archivedShares = [],
      singleCopy = false,
      ...call
    } = options;
    // To ignore a mistaken name of `dryRun` would issue refunds.
    const mistaken = Object.keys(call).find((name) => /dry|look/i.test(name));
    if (mistaken !== undefined)
      throw invalidArgument(mistaken, `payments.reconcile has no option ${mistaken}: pass dryRun`);
    const archive = archivedRuns && { archiveChecked: true, archivedRuns: [...archivedRuns] };
    const responses = this.services.stream(
      PAYMENTS.reconcile,
      { sinceMs, onlyLook: dryRun, formerGone, singleCopy, ...archive, archivedShares: [...archivedShares] },
      { timeoutMs: RECONCILE_TIMEOUT_MS, ...call },
    );
    for await (const response of responses) {
      // A rest pattern would drop the fields that are false, because a decoded message inherits its defaults.
      const { restoredFrom, restoreReconciled, recoveredGroups, recoveryReconciled, lostSinceMs } = response;
      yield {
        compared: response.compared,
        differences: response.differences.map(differenceFrom),
        ...(restoredFrom && { restore: { from: restoredFrom, reconciled: restoreReconciled } }),
        ...(recoveredGroups.length > 0 && {
          recovery: { groups: recoveredGroups, reconciled: recoveryReconciled },
        }),
        ...(lostSinceMs && { lostSinceMs }),
      };
    }
  }
}

const namesOf = ({ payment, reference, buyer }: pb.OpenDifference | pb.UnnotifiedBuyer) => ({
  payment,
  reference,
  buyer,
});

function differenceFrom(difference: pb.Difference): PaymentDifference {
  const { reference, payment, what, mended, remedy, buyer, mayBeArchived, unreachable } = difference;
  return {
    reference,
    payment,
    what,
    mended,
    ...(remedy && { remedy }),
    ...(buyer && { buyer }),
    ...(mayBeArchived && { mayBeArchived }),
    ...(unreachable && { unreachable }),
  };
}
