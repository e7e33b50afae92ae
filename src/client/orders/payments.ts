/** Implements `PaymentsApi` with calls to the payment service. */
import { PAYMENTS } from '../../proto/services.js';
import type { BuyerOption, CallOptions } from '../call-options.js';
import { orderFrom } from '../tickets/ticket-results.js';
import type { Order } from '../types/ticket-types.js';
import type { PaymentsApi, ReconcileOptions, ReconcileProgress } from './payments-api.js';
import type { ServiceCalls } from './service-calls.js';

/** The timeout is long because reconciliation compares only a few hundred payments per second. */
const RECONCILE_TIMEOUT_MS = 3_600_000;

export class Payments implements PaymentsApi {
  constructor(private readonly services: ServiceCalls) {}

  async retryRefunds(reference: string, options: CallOptions & BuyerOption = {}): Promise<Order> {
    const { buyer = '' } = options;
    const { order } = await this.services.ask(PAYMENTS.payBackAgain, { reference, buyer }, options);
    return orderFrom(order);
  }

  payBackAgain(reference: string, options?: CallOptions & BuyerOption): Promise<Order> {
    return this.retryRefunds(reference, options);
  }

  async *reconcile(options: ReconcileOptions = {}): AsyncGenerator<ReconcileProgress, void, undefined> {
    const { sinceMs = 0, dryRun = false, onlyLook = false, ...call } = options;
    const callOptions = { timeoutMs: RECONCILE_TIMEOUT_MS, ...call };
    const responses = this.services.stream(
      PAYMENTS.reconcile,
      { sinceMs, onlyLook: dryRun || onlyLook },
      callOptions,
    );
    for await (const { compared, differences } of responses)
      yield {
        compared,
        differences: differences.map(({ reference, payment, what, mended, remedy }) => ({
          reference: reference ?? '',
          payment: payment ?? '',
          what: what ?? '',
          mended: mended ?? false,
          ...(remedy && { remedy }),
        })),
      };
  }
}
