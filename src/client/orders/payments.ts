/** Implements `PaymentsApi` with calls to the payment service. */
import type { pb } from '../../proto/index.js';
import { PAYMENTS } from '../../proto/services.js';
import { invalidArgument } from '../arguments.js';
import type { BuyerOption, CallOptions } from '../call-options.js';
import { orderFrom } from '../tickets/ticket-results.js';
import type { Order } from '../types/ticket-types.js';
import type {
  OpenDifferences,
  PaymentDifference,
  PaymentsApi,
  ReconcileOptions,
  ReconcileProgress,
} from './payments-api.js';
import type { ServiceCalls } from './service-calls.js';

/** The timeout is long because reconciliation compares only a few hundred payments per second. */
const RECONCILE_TIMEOUT_MS = 3_600_000;

export class Payments implements PaymentsApi {
  constructor(private readonly services: ServiceCalls) {}

  async retryRefunds(
    reference: string,
    options: CallOptions & BuyerOption & { readonly notPaid?: boolean } = {},
  ): Promise<Order> {
    const { buyer = '', notPaid } = options;
    const request = { reference, buyer, ...(notPaid && { notPaid }) };
    const { order } = await this.services.ask(PAYMENTS.payBackAgain, request, options);
    return orderFrom(order);
  }

  async differences({
    limit = 0,
    ...call
  }: CallOptions & { readonly limit?: number } = {}): Promise<OpenDifferences> {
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

  async closeDifference(payment: string, note: string, options: CallOptions = {}): Promise<void> {
    await this.services.ask(PAYMENTS.closeDifference, { payment, note }, options);
  }

  async closeRefunds(
    reference: string,
    note: string,
    options: CallOptions & BuyerOption = {},
  ): Promise<Order> {
    const { buyer = '' } = options;
    const { order } = await this.services.ask(PAYMENTS.closeRefunds, { reference, buyer, note }, options);
    return orderFrom(order);
  }

  async resumeSales(reason: string, options: CallOptions = {}): Promise<boolean> {
    return (await this.services.ask(PAYMENTS.resumeSales, { reason }, options)).unreconciled;
  }

  async *reconcile(options: ReconcileOptions = {}): AsyncGenerator<ReconcileProgress, void, undefined> {
    const {
      sinceMs = 0,
      dryRun = false,
      formerGone = '',
      archivedRuns,
      archivedShares = [],
      ...call
    } = options;
    // To ignore a mistaken name of `dryRun` would issue refunds.
    const mistaken = Object.keys(call).find((name) => /dry|look/i.test(name));
    if (mistaken !== undefined)
      throw invalidArgument(mistaken, `payments.reconcile has no option ${mistaken}: pass dryRun`);
    const archive = archivedRuns && { archiveChecked: true, archivedRuns: [...archivedRuns] };
    const responses = this.services.stream(
      PAYMENTS.reconcile,
      { sinceMs, onlyLook: dryRun, formerGone, ...archive, archivedShares: [...archivedShares] },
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
