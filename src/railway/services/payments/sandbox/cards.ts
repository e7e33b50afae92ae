/** The test cards of the sandbox bank and the behaviour that each triggers. An unknown card behaves like `good`. */
import { DAY_MS, MINUTE_MS } from '../../../../rules/dates.js';

export interface Card {
  /** A description for the payment page and the help text. It completes the phrase "a card that ...". */
  readonly does: string;
  readonly declined?: string;
  /** The payment stays pending for this long. Meanwhile it can be neither paid again nor closed. */
  readonly decidesMs?: number;
  /** The money arrives after this delay, even if the payment has been closed by then. */
  readonly lateMs?: number;
  /** The payment succeeds, but the payer gets no response and no webhook is sent. */
  readonly silent?: true;
  readonly chargedTwice?: true;
  /** `less` is subtracted from the amount received, and `currency` replaces its currency. */
  readonly less?: number;
  readonly currency?: string;
  /** The first refund of the payment fails after this delay. */
  readonly refundFailsMs?: number;
}

export const CARDS = {
  good: { does: 'pays' },
  declined: { does: 'is declined; another card can be tried', declined: 'the card was declined' },
  slow: { does: 'pays after being pending for ten seconds', decidesMs: 10_000 },
  lost: { does: 'pays, but the response and the webhook are lost', silent: true },
  twice: { does: 'is charged twice', chargedTwice: true },
  late: { does: 'pays an hour later, even if the payment is closed by then', lateMs: 60 * MINUTE_MS },
  short: { does: 'pays slightly less than the amount due', less: 1 },
  foreign: { does: 'pays the same amount in another currency', currency: 'XTS' },
  unreturnable: { does: 'pays; the first refund fails three days later', refundFailsMs: 3 * DAY_MS },
} as const satisfies Record<string, Card>;

export type CardName = keyof typeof CARDS;

export const cardOf = (name: string): Card => (isCard(name) ? CARDS[name] : CARDS.good);

function isCard(name: string): name is CardName {
  return Object.hasOwn(CARDS, name);
}
