/**
 * Reconciliation: compares the provider's payments with their orders. It finds changes whose webhooks were lost, errors of the
 * provider, and payments for orders that the store lost in a disaster.
 */
import { type Order, RailkvError } from '../../client/index.js';
import { describe } from '../../env/describe.js';
import type { Clock } from '../../env/env.js';
import { discrepancies, type OrderUpdate, updatesFor, withdrawals } from './differences.js';
import { isOrderGone, isRetired, type Payments } from './payments.js';
import type { PaymentProvider, ProviderPayment } from './provider.js';

export interface Difference {
  /** The reference of the payment's order, which may not exist in the store. */
  readonly reference: string;
  readonly payment: string;
  /** A human-readable description. */
  readonly what: string;
  readonly mended: boolean;
  /** The repair that would be made if `repairScope` allowed it. Absent if the repair was made, or if an operator must investigate. */
  readonly remedy?: string;
}

export interface ReconcileOptions {
  readonly sinceMs: number;
  /** What to repair. `nothing` is a dry run, `orders` updates orders, and `all` also refunds payments that have no order. */
  readonly repairScope: 'nothing' | 'orders' | 'all';
  /** Selects the payments to compare by their id. If it is absent, all payments are compared. */
  readonly only?: (payment: string) => boolean;
}

export interface Compared {
  readonly payments: number;
  /** How many of the payments could not be compared because of an error that may be transient. */
  readonly unread: number;
  readonly differences: readonly Difference[];
}

/** The number of payments that are compared concurrently. */
const CONCURRENCY = 32;
/** A finished order stays in the store for at least this long, whether or not it was paid (docs/orders.md). */
const ENDED_KEPT_MS = 24 * 3_600_000;
/**
 * Errors for one payment that no retry can fix. They are reported, but do not hold back the checkpoint of periodic
 * reconciliation.
 */
const PERMANENT: ReadonlySet<string> = new Set(['TOO_MANY_DEBTS', 'INVALID_REQUEST', 'RUN_RETIRED']);

export class Reconciliation {
  constructor(
    private readonly payments: Payments,
    private readonly provider: PaymentProvider,
    private readonly clock: Clock,
  ) {}

  /** Compares the selected payments, and yields the results batch by batch. */
  async *run({ sinceMs, repairScope, only }: ReconcileOptions): AsyncGenerator<Compared> {
    let batch: ProviderPayment[] = [];
    for await (const payment of this.provider.list(sinceMs, only)) {
      if (!this.payments.isOurs(payment) || only?.(payment.id) === false) continue;
      batch.push(payment);
      if (batch.length < CONCURRENCY) continue;
      yield await this.#compareAll(batch, repairScope);
      batch = [];
    }
    yield await this.#compareAll(batch, repairScope);
  }

  /** An error for one payment is reported as a difference, so that it does not stop the comparison of the others. */
  async #compareAll(
    batch: readonly ProviderPayment[],
    repairScope: ReconcileOptions['repairScope'],
  ): Promise<Compared> {
    let unread = 0;
    const found = await Promise.all(
      batch.map((payment) =>
        this.compare(payment, repairScope).catch((error: unknown): readonly Difference[] => {
          if (isRetired(error) && payment.paid === undefined) return [];
          if (!(error instanceof RailkvError && PERMANENT.has(error.reason))) unread += 1;
          const { reference } = payment.order;
          const what = isRetired(error)
            ? 'the order is archived: compare the payment manually with railkv order --archive DIR'
            : `could not be compared: ${describe(error)}`;
          return [{ reference, payment: payment.id, what, mended: false }];
        }),
      ),
    );
    return { payments: batch.length, unread, differences: found.flat() };
  }

  async compare(
    payment: ProviderPayment,
    repairScope: ReconcileOptions['repairScope'],
  ): Promise<readonly Difference[]> {
    const { reference, buyer } = payment.order;
    const difference = (what: string, mended: boolean, remedy = ''): Difference => ({
      reference,
      payment: payment.id,
      what,
      mended,
      ...(remedy !== '' && { remedy }),
    });
    const order = await this.#find(reference, buyer);
    if (order === undefined) return await this.#withoutOrder(payment, repairScope === 'all', difference);
    const news = updatesFor(order, payment);
    const repairs = news.length > 0 && repairScope !== 'nothing';
    if (repairs) await this.payments.updateOrder(order, buyer, payment);
    const odd = discrepancies(order, payment).length === 0 ? [] : await this.#confirmedDiscrepancies(payment);
    return [
      ...news.map((each) => difference(describeUpdate(each), repairs, repairs ? '' : 'the order is updated')),
      ...[...odd, ...withdrawals(order, payment)].map((what) => difference(what, false)),
    ];
  }

  async #find(reference: string, buyer: string): Promise<Order | undefined> {
    try {
      return await this.payments.order(reference, buyer);
    } catch (error) {
      if (isOrderGone(error)) return undefined;
      throw error;
    }
  }

  /**
   * Confirms discrepancies by reading the order both before and after the payment, because the order and the payment cannot be
   * read atomically. A discrepancy that appears with only one of the two order reads comes from a refund in progress, and is
   * ignored.
   */
  async #confirmedDiscrepancies(payment: ProviderPayment): Promise<readonly string[]> {
    const before = await this.payments.order(payment.order.reference, payment.order.buyer);
    const now = await this.payments.get(payment.id, before, payment.order.buyer);
    const after = await this.payments.order(payment.order.reference, payment.order.buyer);
    const later = new Set(discrepancies(after, now));
    return discrepancies(before, now).filter((what) => later.has(what));
  }

  /**
   * Handles a payment that was received for an order that does not exist. The store keeps a finished order for at least a day. If
   * the payment is less than a day old, the store must therefore have lost the order or never had it, and a refund is safe. An
   * older payment is reported but not refunded, because its order may have been deleted normally.
   */
  async #withoutOrder(
    payment: ProviderPayment,
    repays: boolean,
    difference: (what: string, mended: boolean, remedy?: string) => Difference,
  ): Promise<readonly Difference[]> {
    const { id, paid, refunds, refunded = 0 } = payment;
    const isRefunded = refunded > 0 || refunds.some(({ state }) => state !== 'failed');
    if (paid === undefined || paid.amount === 0 || isRefunded) return [];
    const what = `${paid.amount} ${paid.currency} was received, but there is no such order`;
    if (this.clock.wallMs() - paid.atMs >= ENDED_KEPT_MS)
      return [
        difference(`${what} (any more): if the order was lost, refund the payment at the provider`, false),
      ];
    if (!repays) return [difference(what, false, 'the payment is refunded')];
    const refund = await this.provider.refund(id, paid.amount, `${id}#lost/${refunds.length}`);
    if (refund.state !== 'failed') return [difference(`${what}: the payment was refunded`, true)];
    return [difference(`${what}, and the refund failed: ${refund.failure}`, false)];
  }
}

function describeUpdate(news: OrderUpdate): string {
  switch (news.kind) {
    case 'paid':
      return `${news.money.amount} ${news.money.currency} was received, but the order had not recorded it`;
    case 'unpaid':
      return 'the payment is closed, but the order was still waiting for it';
    case 'money back': {
      const { debt, failure } = news.result;
      return failure === undefined
        ? `the refund was made, but the order had not recorded it (refund record ${debt})`
        : `the refund failed, but the order had not recorded that (refund record ${debt}): ${failure}`;
    }
  }
}
