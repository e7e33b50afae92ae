/** Compares the cluster's orders with the acknowledged sales, and with the money at the bank. */

import { type Order, type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { balanceOf } from '../../../src/railway/services/payments/sandbox/book.js';
import { DAY_MS } from '../../../src/rules/dates.js';
import { seatOf } from './buyers.js';
import type { Ledger, Sale } from './ledger.js';
import type { Site } from './site.js';
import { FARE } from './site.js';
import { attempt, type Story } from './story.js';
import { isOfLaterLine } from './timetable.js';

/** An interrupted task of the services is delivered again within two minutes. */
const SETTLED_WITHIN_MS = 150_000;

export class Audit {
  constructor(
    private readonly site: Site,
    private readonly client: RailkvClient,
    private readonly ledger: Ledger,
    private readonly story: Story,
  ) {}

  async #read(reference: string, buyer: string): Promise<Order | undefined> {
    const options = { buyer, read: 'linearizable', timeoutMs: 20_000 } as const;
    const order = await attempt(this.client.tickets.order(reference, options));
    if (!(order instanceof RailkvError)) return order;
    if (order.reason === 'ORDER_NOT_FOUND') return undefined;
    return this.story.fail('SalesAreKept', `${reference} cannot be read: ${order.reason}, ${order.message}`);
  }

  /** SalesAreKept and OneOwner. Returns the number of acknowledged sales that still have their seats. */
  async checkSales(): Promise<number> {
    const { ledger, story } = this;
    const sales = [...ledger.sales.values()];
    const orders = await this.site.driver.drive(
      Promise.all(sales.map(({ reference, buyer }) => this.#read(reference, buyer))),
    );
    const owners = new Map<string, string>();
    let hasLost = false;
    for (const [at, sale] of sales.entries()) {
      const order = orders[at];
      if (order?.state === 'refunded' && sale.fee !== undefined) continue;
      if (order?.state !== 'sold') {
        if (!sale.mayBeMissing) story.fail('SalesAreKept', this.#describeLoss(sale, order));
        hasLost = true;
        continue;
      }
      if (seatOf(order) !== sale.seat && !sale.mayBeMissing)
        story.fail('SalesAreKept', `${sale.reference} was sold ${sale.seat}, and has ${seatOf(order)}`);
      const seat = `${seatOf(order)} of ${sale.run.train}`;
      const other = owners.get(seat);
      if (other !== undefined) story.fail('OneOwner', `${other} and ${sale.reference} have the seat ${seat}`);
      owners.set(seat, sale.reference);
    }
    story.count(`outcome: ${hasLost ? 'sales were lost, as announced' : 'every sale was kept'}`);
    return owners.size;
  }

  #describeLoss({ reference, acknowledgedMs }: Sale, order: Order | undefined): string {
    const place = this.ledger.places.get(reference);
    const where = place && `group ${place.group} sold it at index ${place.index} of term ${place.term}`;
    const [survivor] = place?.survivors ?? [];
    const why = survivor === undefined ? 'no plan warned of it' : `${survivor} still had it`;
    return `${reference}, acknowledged at ${acknowledgedMs} ms, is ${order?.state ?? 'missing'}: ${where}, and ${why}`;
  }

  /** MoneyIsAccountedFor. */
  async checkMoney(): Promise<void> {
    const { site } = this;
    await site.eventually('MoneyIsAccountedFor', SETTLED_WITHIN_MS, async () => {
      const fault = await site.driver.drive(this.#unaccounted());
      if (fault !== undefined) await site.wait(5_000);
      return fault;
    });
  }

  async #unaccounted(): Promise<string | undefined> {
    const balances = new Map<string, { buyer: string; kept: number; paidMs: number }>();
    for (const account of await this.site.bank.bank.list(0)) {
      const { reference, buyer } = account.order;
      const kept = (balances.get(reference)?.kept ?? 0) + balanceOf(account);
      balances.set(reference, { buyer, kept, paidMs: account.paid?.atMs ?? Number.POSITIVE_INFINITY });
    }
    const { differences } = await this.client.payments.differences();
    const faults = await Promise.all(
      [...balances].map(async ([reference, { buyer, kept, paidMs }]) => {
        const order = await this.#read(reference, buyer);
        // The fee is refunded too if the order was lost or ended by the reconciliation.
        const due = order?.state === 'sold' ? [FARE] : [0, this.ledger.sales.get(reference)?.fee];
        if (due.includes(kept)) return undefined;
        const open = differences.find((each) => each.reference === reference);
        // The manual leaves a payment to an operator if it is over a day old, and group 0 has forgotten its line.
        const isOld = paidMs < this.site.clock.wallMs() - DAY_MS;
        if (open !== undefined && order === undefined && isOld && isOfLaterLine(reference)) return undefined;
        return `the bank keeps ${kept} for ${reference}, which is ${order?.state ?? 'missing'}; its open difference: ${JSON.stringify(open)}`;
      }),
    );
    return faults.find((fault) => fault !== undefined);
  }
}
