/** Compares the provider's payments with the orders they were for: finds what no webhook told, what a bank did by mistake, and what a
 *  disaster took from the store. */
import { type Order, RailkvError } from '../../client/index.js';
import { describe } from '../../env/describe.js';
import type { Clock } from '../../env/env.js';
import { type News, newsFor, oddities } from './differences.js';
import { isOrderGone, type Payments } from './payments.js';
import type { ProviderPayment } from './provider.js';

export interface Difference {
  /** Of the order; it may not be there. */
  readonly reference: string;
  readonly payment: string;
  /** For people. */
  readonly what: string;
  readonly mended: boolean;
  /** What is done about it when `mends` allows it; absent: it was done, or a person has to look. */
  readonly remedy?: string;
}

export interface ReconcileOptions {
  readonly sinceMs: number;
  /** `all`: also pays back what no order is known for. */
  readonly mends: 'nothing' | 'orders' | 'all';
  /** Selects payments by their id. Absent: all are compared. */
  readonly only?: (payment: string) => boolean;
}

export interface Compared {
  readonly payments: number;
  /** How many of them could not be compared, and may be at another time. */
  readonly unread: number;
  readonly differences: readonly Difference[];
}

/** Payments that are compared at a time. */
const AT_ONCE = 32;
/** An order that has ended can be looked up for as long, whatever came in for it: docs/orders.md. */
const ENDED_KEPT_MS = 24 * 3_600_000;
/** Refusals of one payment that no retry changes. They are reported, and do not hold back the checkpoint of periodic reconciliation. */
const PERMANENT: ReadonlySet<string> = new Set(['TOO_MANY_DEBTS', 'INVALID_REQUEST']);

export class Reconciliation {
  constructor(
    private readonly payments: Payments,
    private readonly clock: Clock,
  ) {}

  /** @returns what was found, batch by batch */
  async *run({ sinceMs, mends, only }: ReconcileOptions): AsyncGenerator<Compared> {
    let batch: ProviderPayment[] = [];
    for await (const payment of this.payments.provider.list(sinceMs)) {
      if (!this.payments.isOurs(payment) || only?.(payment.id) === false) continue;
      batch.push(payment);
      if (batch.length < AT_ONCE) continue;
      yield await this.#compareAll(batch, mends);
      batch = [];
    }
    yield await this.#compareAll(batch, mends);
  }

  /** One that cannot be compared holds up no other. */
  async #compareAll(batch: readonly ProviderPayment[], mends: ReconcileOptions['mends']): Promise<Compared> {
    let unread = 0;
    const found = await Promise.all(
      batch.map((payment) =>
        this.compare(payment, mends).catch((error: unknown): readonly Difference[] => {
          if (!(error instanceof RailkvError && PERMANENT.has(error.reason))) unread += 1;
          const { reference } = payment.order;
          const what = `could not be compared: ${describe(error)}`;
          return [{ reference, payment: payment.id, what, mended: false }];
        }),
      ),
    );
    return { payments: batch.length, unread, differences: found.flat() };
  }

  async compare(payment: ProviderPayment, mends: ReconcileOptions['mends']): Promise<readonly Difference[]> {
    const { reference, buyer } = payment.order;
    const difference = (what: string, mended: boolean, remedy = ''): Difference => ({
      reference,
      payment: payment.id,
      what,
      mended,
      ...(remedy !== '' && { remedy }),
    });
    const order = await this.#find(reference, buyer);
    if (order === undefined) return await this.#withoutOrder(payment, mends === 'all', difference);
    const news = newsFor(order, payment);
    const isToldNow = news.length > 0 && mends !== 'nothing';
    if (isToldNow) await this.payments.tell(order, buyer, payment);
    const odd = oddities(order, payment).length === 0 ? [] : await this.#stillOdd(payment);
    return [
      ...news.map((each) => difference(said(each), isToldNow, isToldNow ? '' : 'the order is told')),
      ...odd.map((what) => difference(what, false)),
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

  /** The two sides were not read at the same moment: what is odd now and was not before is only under way. */
  async #stillOdd(payment: ProviderPayment): Promise<readonly string[]> {
    const before = await this.payments.order(payment.order.reference, payment.order.buyer);
    const now = await this.payments.get(payment.id);
    const after = await this.payments.order(payment.order.reference, payment.order.buyer);
    const later = new Set(oddities(after, now));
    return oddities(before, now).filter((what) => later.has(what));
  }

  /** Money for which there is no ticket. An order that ended by itself has been swept a day later at the earliest: until then the store
   *  must have lost it, or never had it. */
  async #withoutOrder(
    payment: ProviderPayment,
    repays: boolean,
    difference: (what: string, mended: boolean, remedy?: string) => Difference,
  ): Promise<readonly Difference[]> {
    const { id, paid, refunds } = payment;
    if (paid === undefined || paid.amount === 0 || refunds.some(({ state }) => state === 'made')) return [];
    const what = `${paid.amount} ${paid.currency} came in, and there is no such order`;
    if (this.clock.wallMs() - paid.atMs >= ENDED_KEPT_MS)
      return [difference(`${what} (any more): if it was lost, give the money back at the provider`, false)];
    if (!repays) return [difference(what, false, 'the money goes back')];
    const refund = await this.payments.provider.refund(id, paid.amount, `${id}#lost/${refunds.length}`);
    if (refund.state === 'made') return [difference(`${what}: it went back`, true)];
    return [difference(`${what}, and it could not go back: ${refund.failure}`, false)];
  }
}

function said(news: News): string {
  switch (news.kind) {
    case 'paid':
      return `${news.money.amount} ${news.money.currency} came in, and the order did not know`;
    case 'unpaid':
      return 'the payment is closed, and the order waited for it';
    case 'money back': {
      const { debt, failure } = news.result;
      return failure === undefined
        ? `the money is back, and the order owed it still (debt ${debt})`
        : `the money did not arrive, and the order did not know (debt ${debt}): ${failure}`;
    }
  }
}
