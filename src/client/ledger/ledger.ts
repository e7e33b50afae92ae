/** Implements `LedgerApi`: commands that record payments, refunds and notifications on an order, and access to the outbox. */

import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { AUDIT, OWED } from '../../proto/services.js';
import type { CallOptions, HoldOptions } from '../call-options.js';
import type { ClientContext } from '../context.js';
import { amountOf, numberOf } from '../tickets/money-results.js';
import type { OrderCommands, OrderOptions } from '../tickets/order-commands.js';
import { selectedPassengers } from '../tickets/refund-selection.js';
import { encodeRefundTerms } from '../tickets/refund-terms.js';
import type {
  LinkOptions,
  LinkRequest,
  LinkResult,
  ReviewResult,
  TransferRequest,
} from '../types/link-types.js';
import type { HoldRequest, Order } from '../types/ticket-types.js';
import type {
  AuditRecord,
  LedgerApi,
  ListOutboxOptions,
  NotificationResult,
  OutboxList,
  OutboxTask,
  Price,
  ReceivedPayment,
  RefundRequest,
  RefundResult,
  SubscribeOptions,
  Subscription,
} from './ledger-api.js';
import { OutboxConsumer } from './outbox-consumer.js';
import { mergeOutboxLists, OUTBOX_KINDS } from './outbox-results.js';

const DEFAULT_LIST_LIMIT = 100;

const linkToWire = (link: LinkRequest): pb.OrderLink.$Properties => ({
  ...link,
  share: amountOf(link.share ?? 0, 'share'),
  refund: amountOf(link.refund ?? 0, 'refund'),
});

export class Ledger implements LedgerApi {
  /** Selects the node that takes audit records. */
  #auditFailures = 0;

  constructor(
    private readonly context: ClientContext,
    private readonly orders: OrderCommands,
  ) {}

  async hold(request: HoldRequest & Price & LinkOptions & OrderOptions & HoldOptions): Promise<Order> {
    const { holdMs, fares, currency, refundTerms, links, waitUntilMs } = request;
    if (!(holdMs >= 1)) throw new RailkvError('INVALID_REQUEST', 'holdMs must be at least 1');
    if (fares.length !== request.passengers.length)
      throw new RailkvError(
        'INVALID_REQUEST',
        `${fares.length} fares for ${request.passengers.length} passengers: give one for each`,
        { metadata: { field: 'fares' } },
      );
    const price = {
      fares: fares.map((fare) => amountOf(fare, 'fares')),
      currency,
      refundTerms: refundTerms ? encodeRefundTerms(refundTerms) : null,
      links: links?.map(linkToWire) ?? null,
      waitUntilMs: waitUntilMs ?? 0,
    };
    return this.orders.purchase(request, holdMs, price);
  }

  openPayment(reference: string, payment: string, options: OrderOptions = {}): Promise<Order> {
    return this.orders.change(reference, (order) => ({ openPayment: { order, payment } }), options);
  }

  paid(
    reference: string,
    { payment, amount, currency }: ReceivedPayment,
    options: OrderOptions = {},
  ): Promise<Order> {
    return this.orders.change(
      reference,
      (order) => ({ paid: { order, payment, amount: amountOf(amount, 'amount'), currency } }),
      options,
    );
  }

  unpaid(reference: string, payment: string, options: OrderOptions = {}): Promise<Order> {
    return this.orders.change(reference, (order) => ({ unpaid: { order, payment } }), options);
  }

  async refund(reference: string, refund: RefundRequest, options: OrderOptions = {}): Promise<Order> {
    const audited = { ...options, auditReason: refund.reason ?? '' };
    return await this.orders.change(
      reference,
      (order) => ({
        refund: {
          order,
          passengerIds: selectedPassengers(refund),
          owed: amountOf(refund.owed, 'owed'),
          ...(refund.evenIfChecked && { evenIfChecked: true }),
          ...(refund.waiver && { waiver: refund.waiver }),
        },
      }),
      audited,
    );
  }

  transfer(
    reference: string,
    { to, passengers, amount, refund, untilMs = 0, departureMs }: TransferRequest,
    options: OrderOptions = {},
  ): Promise<Order> {
    return this.orders.change(
      reference,
      (order) => ({
        transfer: {
          order,
          to,
          passengerIds: [...passengers],
          amount: amountOf(amount, 'amount'),
          refund: amountOf(refund, 'refund'),
          untilMs,
          departureMs,
        },
      }),
      options,
    );
  }

  linked(
    reference: string,
    {
      reference: other,
      amount,
      missing = false,
      prepaid = false,
      lastDepartureMs = 0,
      keepsChange = false,
    }: LinkResult,
    options: OrderOptions = {},
  ): Promise<Order> {
    return this.orders.change(
      reference,
      (order) => ({
        linked: {
          order,
          reference: other,
          amount: amountOf(amount, 'amount'),
          missing,
          prepaid,
          lastDepartureMs,
          keepsChange,
        },
      }),
      options,
    );
  }

  async review(reference: string, result: ReviewResult, options: OrderOptions = {}): Promise<Order> {
    const changeFees = (result.changeFees ?? []).map((fee) => ({
      ...fee,
      amount: amountOf(fee.amount, 'amount'),
    }));
    return await this.orders.change(
      reference,
      (order) => ({ review: { order, ...result, changeFees } }),
      options,
    );
  }

  async recordRefund(
    reference: string,
    { debt, refund = '', failure = '', note }: RefundResult,
    options: OrderOptions = {},
  ): Promise<Order> {
    return await this.orders.change(
      reference,
      (order) => ({
        moneyBack: { order, debt: numberOf(debt, 'debt'), refund, failure, ...(note && { note }) },
      }),
      options,
    );
  }

  recordNotification(
    reference: string,
    { revision, failure = '' }: NotificationResult,
    options: OrderOptions = {},
  ): Promise<Order> {
    return this.orders.change(
      reference,
      (order) => ({ told: { order, revision: numberOf(revision, 'revision'), failure } }),
      options,
    );
  }

  subscribe(options: SubscribeOptions, handler: (task: OutboxTask) => Promise<void>): Subscription {
    return new OutboxConsumer(this.context, options, handler);
  }

  /** Queries every node, because each one knows only the outbox of the groups that it leads. */
  async listOutbox({
    kinds,
    givenUp = false,
    limit = DEFAULT_LIST_LIMIT,
    fromMs = 0,
    ...call
  }: ListOutboxOptions = {}): Promise<OutboxList> {
    if (kinds?.length === 0) return { orders: [], waiting: 0, givenUp: 0 };
    const { directory, transport } = this.context;
    const deadline = this.context.readDeadline(call);
    const [only, other] = new Set(kinds);
    const kind = only !== undefined && other === undefined ? OUTBOX_KINDS[only] : 0;
    const nodes = [...directory.nodes];
    const answers = await Promise.allSettled(
      nodes.map(([, address]) =>
        transport.unary(
          address,
          OWED.listOwed,
          { kind, givenUp, limit, ...(fromMs > 0 && { fromMs }) },
          deadline.attempt(this.context.metadata),
        ),
      ),
    );
    deadline.throwIfEnded();
    return mergeOutboxLists(
      nodes.map(([node]) => node),
      answers,
      limit,
    );
  }

  async recordAudit(records: readonly AuditRecord[], options: CallOptions = {}): Promise<void> {
    const { directory, transport, metadata } = this.context;
    const addresses = [...directory.nodes].map(([, address]) => address);
    const address = addresses[this.#auditFailures % addresses.length];
    if (address === undefined) throw new RailkvError('UNREACHABLE', 'no node is known yet: retry');
    try {
      const attempt = this.context.readDeadline(options).attempt(metadata);
      await transport.unary(address, AUDIT.record, { records: [...records] }, attempt);
    } catch (error) {
      this.#auditFailures += 1;
      throw error;
    }
  }
}
