/**
 * The people of the rush. Each does through the HTTP API what the shop's waiting page does: it joins once, reads its place at the page's
 * intervals, and submits the prepared order at its turn. One early person in 40 cancels the order instead of paying.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { RENEW_MS } from '../../../../src/railway/services/rooms/waitlist.js';
import { POLL_MS_MAX } from '../../../../src/rules/orders/room-pass.js';
import { DISTANT_POLL } from './connections.js';
import { type Buyer, CLASS, type Crowd, ROOM } from './crowd.js';
import { type Gateways, payAtBank, Refusal } from './gateways.js';

/** The interval at which the order's page reloads while the bank is deciding. */
const BANK_POLL_MS = 3_000;

interface Standing {
  readonly pass: string;
  readonly state: 'early' | 'waiting' | 'admitted';
  readonly place?: number;
  readonly waitSeconds?: number;
  readonly pollSeconds?: number;
}

interface HttpOrder {
  readonly id: string;
  readonly reference: string;
  readonly state: string;
  readonly tickets: readonly { readonly seat: string }[];
}

export class People {
  /** How long each admitted person waited for the response that announced the turn. Scripts overtake a person during that time. */
  readonly turnDelaysMs: number[] = [];

  constructor(
    private readonly crowd: Crowd,
    private readonly gateways: Gateways,
    private readonly offer: { readonly id: string; readonly price: number },
  ) {}

  async run(buyer: Buyer, arrivesInMs: number): Promise<void> {
    await sleep(arrivesInMs);
    if (this.crowd.isOver) return;
    const join = { what: 'join', path: `/rooms/${ROOM}/passes`, body: {} };
    const standing = await this.gateways.call<Standing>(buyer, join);
    this.crowd.counts.joined += 1;
    await this.#wait(buyer, standing);
    const order = await this.#order(buyer, standing.pass);
    if (order === undefined) return;
    this.crowd.counts.ordered += 1;
    buyer.sees(`seat ${order.tickets[0]?.seat} is held`);
    if (buyer.number % 50 === 1) await this.#cancel(buyer, order);
    else await this.#pay(buyer, order);
  }

  /** Reads the number of free seats, which the waiting page shows too. */
  async lookAtSeats(buyer: Buyer): Promise<void> {
    const call = { what: 'offer', path: `/offers/${this.offer.id}` };
    const { classes } = await this.gateways.call<{ classes: { seatsLeft: number }[] }>(buyer, call);
    buyer.sees(`${classes[0]?.seatsLeft} seats are left`);
  }

  async #wait(buyer: Buyer, first: Standing): Promise<void> {
    const path = `/rooms/${ROOM}/standing?pass=${first.pass}`;
    buyer.isEarly = first.state === 'early';
    buyer.sees(`joined ${buyer.isEarly ? 'before' : 'after'} the opening`);
    let askedMs = Date.now();
    for (let standing = first; ;) {
      const { state, place, waitSeconds, pollSeconds = 1 } = standing;
      if (state === 'waiting' && buyer.place === undefined)
        buyer.sees(`place ${place}, about ${waitSeconds} s to wait`);
      buyer.place = place;
      if (state === 'admitted') {
        this.turnDelaysMs.push(Date.now() - askedMs);
        buyer.sees(`it is the turn of place ${place}`);
        return;
      }
      await sleep(1_000 * pollSeconds);
      if (this.crowd.isOver) return;
      askedMs = Date.now();
      const what = state === 'early' || 1_000 * pollSeconds >= POLL_MS_MAX ? DISTANT_POLL : 'poll';
      standing = await this.gateways.call(buyer, { what, path });
    }
  }

  /** Stays on the waitlist while the train is sold out. Returns undefined if the rush ends first. */
  async #order(buyer: Buyer, pass: string): Promise<HttpOrder | undefined> {
    const { id: offer, price } = this.offer;
    const passengers = [{ document: `E${String(buyer.number).padStart(8, '0')}` }];
    const body = { offer, class: CLASS, price, passengers, pass };
    for (let attempt = 1; !this.crowd.isOver; attempt += 1)
      try {
        const key = `${buyer.name}-${attempt}`;
        return await this.gateways.call<HttpOrder>(buyer, { what: 'order', path: '/orders', body, key });
      } catch (error) {
        if (!(error instanceof Refusal) || !['SOLD_OUT', 'ABANDONED'].includes(error.problem.reason))
          throw error;
        buyer.sees('sold out; on the waitlist');
        await sleep(RENEW_MS);
      }
    return undefined;
  }

  async #cancel(buyer: Buyer, { id }: HttpOrder): Promise<void> {
    await this.gateways.call(buyer, { what: 'cancel', path: `/orders/${id}/cancel`, body: {} });
    this.crowd.counts.cancelled += 1;
  }

  async #pay(buyer: Buyer, { id, reference }: HttpOrder): Promise<void> {
    const { gateways } = this;
    const payment = { what: 'payment', path: `/orders/${id}/payment`, body: {} };
    await payAtBank((await gateways.call<{ url: string }>(buyer, payment)).url);
    const page = { what: 'order page', path: `/orders/${id}` };
    while ((await gateways.call<HttpOrder>(buyer, page)).state !== 'sold') await sleep(BANK_POLL_MS);
    buyer.sees('paid; the ticket is shown');
    this.crowd.won(buyer, reference);
  }
}
