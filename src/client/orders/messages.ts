/** Implements `MessagesApi` with calls to the notification service. */

import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { NO_CONTACT } from '../../proto/order-reports.js';
import { NOTIFICATIONS } from '../../proto/services.js';
import type { BuyerOption, CallOptions } from '../call-options.js';
import type { Ledger } from '../ledger/ledger.js';
import type { OutboxTask } from '../ledger/ledger-api.js';
import type { ListMessagesOptions, OrderMessage } from './messages-api.js';
import type { ServiceCalls } from './service-calls.js';

/** The largest page of `ledger.listOutbox`. */
const PAGE_ORDERS = 1_000;
/** The number of orders whose notifications are resent concurrently. */
const RESEND_CONCURRENCY = 8;

export class Messages {
  /** @internal */
  constructor(
    private readonly services: Pick<ServiceCalls, 'ask'>,
    private readonly ledger: Pick<Ledger, 'listOutbox'>,
  ) {}

  /**
   * Lists the notifications of the order `options.reference`. Without a reference, it lists the notifications of all orders that need
   * an operator, because they were given up or because no mail server is configured. Only operators and services may omit the
   * reference.
   * @throws RailkvError ORDER_NOT_FOUND.
   */
  async list(options: ListMessagesOptions = {}): Promise<readonly OrderMessage[]> {
    const { reference = '', buyer = '', limit = 0 } = options;
    const request = { reference, buyer, limit };
    const { messages } = await this.services.ask(NOTIFICATIONS.listMessages, request, options);
    return messages.map(messageFrom);
  }

  /**
   * Resends a notification immediately on every channel that the buyer has. The result shows whether it was delivered. It is
   * meant for operators.
   * @param id The notification's id, or `REFERENCE#REVISION` together with the `buyer` option.
   * @throws RailkvError ORDER_NOT_FOUND or INVALID_REQUEST.
   */
  async resend(id: string, options: CallOptions & BuyerOption = {}): Promise<OrderMessage> {
    const { buyer = '' } = options;
    return messageFrom(await this.services.ask(NOTIFICATIONS.resend, { id, buyer }, options));
  }

  /**
   * Resends every notification whose delivery was given up, oldest order first, and yields the result of each. A notification is sent only
   * on the channels that failed. `timeoutMs` applies to each notification. After an error, call this method again to resend the rest.
   * @throws RailkvError UNREACHABLE after the last result, if a node did not list its notifications.
   */
  async *resendGivenUp(options: CallOptions = {}): AsyncIterable<OrderMessage> {
    for await (const page of this.#givenUp(options))
      for (let at = 0; at < page.length; at += RESEND_CONCURRENCY) {
        const tasks = page.slice(at, at + RESEND_CONCURRENCY);
        const results = await Promise.allSettled(tasks.map((task) => this.#resendOrder(task, options)));
        for (const result of results) if (result.status === 'fulfilled') yield* result.value;
        for (const result of results) if (result.status === 'rejected') throw result.reason;
      }
  }

  /**
   * Yields, page by page, the orders that have a notification whose delivery was given up. An order whose resend fails stays in
   * the outbox, so it can appear in a later page too. Each order is nevertheless yielded only once.
   */
  async *#givenUp(options: CallOptions): AsyncGenerator<readonly OutboxTask[], void, undefined> {
    const seen = new Set<string>();
    const taskKey = ({ buyer, order }: OutboxTask): string => `${buyer} ${order.reference}`;
    const asked = { ...options, kinds: ['messages'], givenUp: true, limit: PAGE_ORDERS } as const;
    for (let fromMs = 0; ;) {
      const { orders, unanswered } = await this.ledger.listOutbox({ ...asked, fromMs });
      const unseen = orders.filter((task) => !seen.has(taskKey(task)));
      for (const task of unseen) seen.add(taskKey(task));
      yield unseen;
      if (unanswered !== undefined && unseen.length === 0) throw notListed(unanswered);
      if (unseen.length === 0) return;
      // A node that was unavailable may have older orders, so the cursor moves only after a complete page.
      if (unanswered === undefined) fromMs = orders.at(-1)?.sinceMs ?? fromMs;
    }
  }

  async #resendOrder({ buyer, order }: OutboxTask, options: CallOptions): Promise<readonly OrderMessage[]> {
    const results: OrderMessage[] = [];
    for (const { revision, failure } of order.untold ?? []) {
      if (failure === NO_CONTACT) continue;
      const request = { id: `${order.reference}#${revision}`, buyer, onlyFailed: true };
      results.push(messageFrom(await this.services.ask(NOTIFICATIONS.resend, request, options)));
    }
    return results;
  }
}

const notListed = (nodes: readonly string[]): RailkvError =>
  new RailkvError(
    'UNREACHABLE',
    `some notifications may not have been resent, because ${nodes.join(', ')} did not respond: try again`,
  );

const STATES: readonly OrderMessage['state'][] = ['waiting', 'told', 'given up', 'nobody to tell'];

function messageFrom(message: pb.Message): OrderMessage {
  const state = STATES.find((each) => each === message.state);
  if (state === undefined)
    throw new RailkvError(
      'INTERNAL',
      `the service returned the unknown notification state ${message.state}: upgrade this client`,
    );
  return {
    id: message.id,
    reference: message.reference,
    buyer: message.buyer,
    revision: message.revision,
    kind: message.kind,
    state,
    ...(message.failure && { failure: message.failure }),
    atMs: message.atMs,
  };
}
