/** The load of paid orders. A seed decides what each buyer orders, which card it uses, and what it then does with the order. */
import { seededRandom } from '../../../src/env/seeded-random.js';
import type { CardName } from '../../../src/railway/services/payments/sandbox/cards.js';
import type { Stage } from '../stage.js';
import type { Journey, LoadPlan, PaidOrder } from './plan.js';

/** A load that runs on repeats its wishes, which must not fill a few trains. */
const WISHES_MIN = 300;

/** The number of passengers in a hundred who use each sequence of unusual cards. The others pay with a good card. */
const ODD_CARDS: readonly (readonly [number, readonly CardName[]])[] = [
  [6, ['declined', 'good']],
  [4, ['lost']],
  [4, ['twice']],
  [2, ['slow']],
];
/** Cards that pay the wrong amount or currency. The passenger gets no ticket, and a full refund once the time to pay is over. */
const WRONG_MONEY: readonly (readonly [number, readonly CardName[]])[] = [
  [2, ['short']],
  [2, ['foreign']],
];
const ENDINGS: readonly (readonly [number, PaidOrder['ending']])[] = [
  [10, 'refund'],
  [4, 'refund one'],
  [4, 'cancel'],
];

/**
 * The outcomes that orders may have. With `plain`, every order is paid and none is refunded. `quick` leaves out the outcomes that
 * take a minute or more, such as the expiry of an unpaid order.
 */
export type Fates = 'plain' | 'quick' | 'all';

export interface PaidOrders extends Partial<Omit<LoadPlan, 'wishes'>> {
  readonly fates: Fates;
  /** Absent: every train of the cluster, from its first stop to its last. */
  readonly journeys?: readonly Journey[];
  /** Changes what each buyer does. */
  readonly vary?: (wish: PaidOrder, at: number) => PaidOrder;
}

/** The default concurrency is high, because a buyer spends most of the time waiting for a slow or unresponsive bank. */
export async function paidOrders(
  { cluster, options }: Stage,
  { fates, journeys: given, vary = (wish) => wish, ...plan }: PaidOrders,
): Promise<LoadPlan> {
  const journeys = given ?? (await cluster.journeys());
  const buyersMin = plan.buyersMin ?? options.orders ?? 300;
  const webhook = {
    webhook: `http://127.0.0.1:${cluster.receiving.webhookPort}/`,
    secret: cluster.receiving.secret,
  };
  const random = seededRandom(12_306);
  const below = (end: number): number => Math.floor(random.next() * end);
  const dealt = <T>(rows: readonly (readonly [number, T])[], otherwise: T): T => {
    let left = below(100);
    for (const [share, what] of rows) {
      if (left < share) return what;
      left -= share;
    }
    return otherwise;
  };
  const cards = { plain: [], quick: ODD_CARDS, all: [...ODD_CARDS, ...WRONG_MONEY] }[fates];
  const endings = { plain: [], quick: ENDINGS, all: [...ENDINGS, [3, 'forget'] as const] }[fates];
  const wishOf = (): PaidOrder => ({
    kind: 'order',
    journey: journeys[below(journeys.length)]!,
    passengers: 1 + below(3),
    contact: fates !== 'plain' && below(4) === 0 ? 'e-mail' : webhook,
    cards: dealt(cards, ['good']),
    ending: dealt<PaidOrder['ending']>(endings, 'travel'),
  });
  return {
    name: 'passenger',
    wishes: Array.from({ length: Math.max(buyersMin, WISHES_MIN) }, (_, at) => vary(wishOf(), at)),
    buyersMin,
    atOnce: options.atOnce ?? Math.max(32, Math.ceil(buyersMin / 100)),
    patienceMs: 120_000,
    access: { seeds: cluster.nodes.seeds, caller: 'counter' },
    dist: cluster.options.dist,
    ...plan,
  };
}
