/** The operations of the order service that take several writes. */
import type { CallOptions, Order } from '../../../src/client/index.js';
import { type BookingOffice, ride } from '../../node/booking-office.js';

export type Call = CallOptions & { readonly key: string };

export interface Prepared {
  /** Sends the request to the service of an office. */
  run(office: BookingOffice, call: Call): Promise<unknown>;
  /** Checks what this operation promises beyond the lists and limits. @returns the fault, if any */
  check?(orders: readonly Order[]): Promise<string | undefined> | string | undefined;
  /** Whether an order that has ended counts towards no limit. */
  readonly dropsNothing?: true;
}

export interface Operation {
  readonly name: string;
  /** The property that `check` judges. */
  readonly property?: string;
  prepare(office: BookingOffice): Promise<Prepared> | Prepared;
}

const legs = [ride('G1', 0, 1), ride('D1', 1, 2)];
const itinerary: Prepared['run'] = ({ orders }, call) =>
  orders.placeItinerary({ legs, passengers: [call.key], ...call });

const ticket = async (office: BookingOffice, passenger = 'ann'): Promise<string> =>
  (await office.paid(office.orders.place({ ...ride('G1', 0, 2), passengers: [passenger] }))).order.reference;

const inState = (orders: readonly Order[], state: Order['state']): Order[] =>
  orders.filter((order) => order.state === state);

const changeTo = (name: string, toStop: number): Operation => ({
  name,
  async prepare(office) {
    const [reference, train] = [await ticket(office), ride('D3', 0, toStop)];
    const quote = await office.orders.quoteChange(reference, train);
    return {
      run: ({ orders }, call) => orders.change(reference, quote, { ...train, ...call }),
      check: (orders) =>
        inState(orders, 'sold').length === 1 ? undefined : 'the passenger has not exactly one ticket',
    };
  },
});

export const OPERATIONS: readonly Operation[] = [
  {
    name: 'an erasure',
    async prepare(office) {
      await ticket(office);
      await office.orders.setContact({ email: 'alice@example.com' });
      return {
        run: ({ orders }, call) => orders.eraseBuyer('alice', { ...call, force: true }),
        async check() {
          const { hadContact, listedOrders } = await office.orders.eraseBuyer('alice', { dryRun: true });
          return hadContact || listedOrders > 0 ? 'the buyer is erased only in part' : undefined;
        },
      };
    },
  },
  {
    name: 'a checkout',
    prepare: () => ({
      run: ({ orders }, call) => orders.checkout({ ...ride('G1', 0, 3), passengers: [call.key], ...call }),
    }),
  },
  {
    name: 'a correction on a full train with a waiter',
    property: 'CorrectionKeepsSeats',
    async prepare(office) {
      const [train, others] = [ride('G1', 0, 3), [...'bcde']];
      const { order } = await office.orders.place({ ...train, passengers: ['a', ...others] });
      const { ledger } = office.operator;
      const price = { fares: [1], currency: 'CNY' };
      const waitUntilMs = office.services.clock.wallMs() + 7_200_000;
      const waiter = await ledger.hold({
        ...train,
        passengers: ['waiter'],
        holdMs: 3_600_000,
        waitUntilMs,
        ...price,
      });
      if (waiter.tickets.some(({ seat }) => seat)) throw new Error('the train is not full');
      return {
        run: ({ orders }, call) =>
          orders.place({ ...train, passengers: [call.key, ...others], replaces: order.reference, ...call }),
        check: (orders) =>
          inState(orders, 'held').length === 1 ? undefined : 'the buyer has lost the seats',
        dropsNothing: true,
      };
    },
  },
  {
    name: 'an itinerary',
    prepare: () => ({
      run: itinerary,
      check: (orders) => (inState(orders, 'held').length % 2 === 0 ? undefined : 'only one leg is held'),
    }),
  },
  {
    name: 'an itinerary with a sold-out leg',
    async prepare(office) {
      await office.fill('D1');
      return {
        run: itinerary,
        check: (orders) => (inState(orders, 'held').length === 0 ? undefined : 'the first leg is still held'),
        dropsNothing: true,
      };
    },
  },
  {
    name: 'a waitlist request',
    async prepare(office) {
      await Promise.all([office.fill('G1'), office.fill('D1')]);
      const choices = [ride('G1', 0, 2), ride('D1', 0, 2)];
      return { run: ({ orders }, call) => orders.placeWaiting({ choices, passengers: [call.key], ...call }) };
    },
  },
  changeTo('a dearer change', 3),
  changeTo('a cheaper change', 1),
  {
    name: 'a refund without a fee',
    async prepare(office) {
      const reference = await ticket(office);
      const quote = await office.orders.quoteRefund(reference);
      return {
        run: ({ orders }, call) => orders.refund(reference, quote, call),
        check: (orders) =>
          inState(orders, 'sold').length === 0 ? undefined : 'the free refund is used up, but was not made',
      };
    },
  },
  {
    name: 'the cancellation of an itinerary',
    async prepare(office) {
      const { order } = await office.orders.placeItinerary({ legs, passengers: ['ann'] });
      return {
        run: ({ orders }, call) => orders.cancel(order.reference, call),
        check: (orders) => (inState(orders, 'held').length === 0 ? undefined : 'a leg is still held'),
      };
    },
  },
];
