/** Generates what each passenger of the demonstration orders and then does with the order. The result is deterministic. */
import type { Trip } from '../../../src/client/index.js';
import { seededRandom } from '../../../src/env/seeded-random.js';
import type { CardName } from '../../../src/railway/services/payments/sandbox/cards.js';

/** A journey that is for sale at a price. */
export interface SoldJourney {
  readonly trip: Trip;
  readonly class: string;
}

export interface Wish {
  readonly journey: SoldJourney;
  /** The further legs of an itinerary, and those of its return journey. */
  readonly onward?: readonly SoldJourney[];
  readonly back?: readonly SoldJourney[];
  /** The choices of a waitlist request, which replace `journey`. */
  readonly choices?: readonly SoldJourney[];
  /** The journey to which the first passenger changes after the payment. */
  readonly changeTo?: SoldJourney;
  readonly passengers: number;
  readonly by: 'webhook' | 'e-mail';
  /** Tried one after the other, until one is not declined. */
  readonly cards: readonly CardName[];
  /** What comes after the payment, or in its place. */
  readonly ending: 'travel' | 'refund' | 'refund one' | 'cancel' | 'forget';
}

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
const ENDINGS: readonly (readonly [number, Wish['ending']])[] = [
  [10, 'refund'],
  [4, 'refund one'],
  [4, 'cancel'],
];

/**
 * The outcomes that orders may have. With `plain`, every order is paid and none is refunded. `quick` leaves out the outcomes that
 * take a minute or more, such as the expiry of an unpaid order.
 */
export type Fates = 'plain' | 'quick' | 'all';

export function wishesOf(journeys: readonly SoldJourney[], count: number, fates: Fates): Wish[] {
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
  return Array.from({ length: count }, () => ({
    journey: journeys[below(journeys.length)]!,
    passengers: 1 + below(3),
    by: fates !== 'plain' && below(4) === 0 ? 'e-mail' : 'webhook',
    cards: dealt(cards, ['good']),
    ending: dealt<Wish['ending']>(endings, 'travel'),
  }));
}
