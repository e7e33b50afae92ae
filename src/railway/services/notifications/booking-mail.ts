/**
 * Adapts the e-mail about an order to its booking. Webhooks are not adapted, because programs expect one event for each order.
 *
 * The first leg's confirmation has the tickets of the whole itinerary, and the other legs send none. The legs may be notified by
 * different processes, which agree without a shared record because both sides compare the stored times of the sales.
 */

import type { Order, TicketsApi } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import { ignoreRefusal } from '../../../proto/errors.js';
import { findOrder, ifPresent } from '../../sales/booking/read.js';
import { type AnyMessage, type Message, messagesOf } from './message.js';
import { withTrainNames } from './train-names.js';

/** A leg that is sold later than this after the first leg sends its own confirmation. */
const TOGETHER_MS = 10_000;
/** The pauses of the first leg's confirmation while another leg is held. Their sum exceeds `TOGETHER_MS`, because clocks differ. */
const PAUSES_MS = [250, 750, 2_000, 3_000, 3_000, 3_000];
const READ_MS = 2_000;

export class BookingMail {
  constructor(
    private readonly source: { readonly tickets: Pick<TicketsApi, 'order' | 'run'> },
    private readonly clock: Clock,
  ) {}

  /**
   * Returns undefined if another order's e-mail covers the message.
   * @throws RailkvError if another leg or choice of the booking cannot be read, so that the message is retried.
   */
  async adapt(message: AnyMessage): Promise<AnyMessage | undefined> {
    const adapted = message.kind === 'lost' ? message : await this.#withBooking(message);
    return adapted && (await withTrainNames(this.source.tickets, adapted));
  }

  async #withBooking(message: Message): Promise<Message | undefined> {
    const { kind, order } = message;
    const link = order.links?.[0];
    if (kind === 'withdrawn' && link?.kind === 'choice')
      return await this.#withChoices(message, (link.role === 'secondary' ? link : order).reference);
    // A leg that was stored without transfer times is confirmed by itself.
    if (kind !== 'sold' || link?.kind !== 'leg' || link.transferTimes === undefined) return message;
    if (link.role === 'primary') return await this.#withLegs(message);
    const isResent = message.revision <= (order.told ?? 0);
    if (isResent) return message;
    const first = saleOf(await this.#read(link.reference, message).catch(ignoreRefusal), message);
    return first && message.change.atMs - first.change.atMs <= TOGETHER_MS ? undefined : message;
  }

  async #withLegs(message: Message): Promise<Message> {
    const references = linked(message.order, 'leg');
    const isPending = (leg: Order | undefined): boolean => leg === undefined || leg.state === 'held';
    // A failed read fails the attempt, because the leg may have been sold, and may have left its tickets to this e-mail.
    const read = (): Promise<(Order | undefined)[]> =>
      Promise.all(references.map((each) => this.#read(each, message)));
    let legs = await read();
    for (const pauseMs of PAUSES_MS) {
      if (!legs.some(isPending)) break;
      await sleep(this.clock, pauseMs);
      legs = await read();
    }
    return {
      ...message,
      otherLegs: legs.flatMap((leg) => saleOf(leg, message) ?? []),
      missingLegs: references.filter((_, at) => isPending(legs[at])),
    };
  }

  async #withChoices(message: Message, payer: string): Promise<Message> {
    if (saleOf(message.order, message) !== undefined) return message;
    const first = await this.#read(payer, message);
    if (first === undefined || first.withdrawn !== undefined) return message;
    const others = await Promise.all(linked(first, 'choice').map((each) => this.#read(each, message)));
    const remaining = [first, ...others].flatMap((each) =>
      (each?.state === 'held' && !each.waiting?.closed) || each?.state === 'sold' ? each.reference : [],
    );
    return remaining.length > 0 ? { ...message, remainingChoices: remaining } : message;
  }

  async #read(reference: string, { buyer }: Message): Promise<Order | undefined> {
    return ifPresent(await findOrder(this.source, reference, buyer, { timeoutMs: READ_MS }));
  }
}

const linked = ({ links = [] }: Order, kind: 'leg' | 'choice'): string[] =>
  links.flatMap((link) => (link.kind === kind ? link.reference : []));

const saleOf = (order: Order | undefined, { buyer }: Message): Message | undefined =>
  order && messagesOf(order, buyer).find(({ kind }) => kind === 'sold');
