/** Assigns each request its admission class from the method and the path alone, so that a refusal needs no parsing. */
import { isSafeMethod } from './request-guard.js';

/** Highest first. `read` and `order` also include the other reads and changes, such as the steps of the checkout. */
export const REQUEST_CLASSES = ['settle', 'read', 'order', 'search'] as const;
export type RequestClass = (typeof REQUEST_CLASSES)[number];

/** The API's two searches, and the shop's list of trains in any language. */
const SEARCH = /^\/(?:v1\/(?:offers|itineraries)|[\w-]+\/trains)(?:\?|$)/;
const PAYMENT_LINK = /^\/[\w-]+\/orders\/[^/?]+\/pay(?:\?|$)/;
/** The shop posts a cancellation to the order's own address. */
const SETTLEMENT = /^\/[\w-]+\/orders\/[^/?]+(?:\/(?:payment|cancel|refund))?(?:\?|$)/;

export function classOf(method: string, url: string): RequestClass {
  if (!isSafeMethod(method)) return SETTLEMENT.test(url) ? 'settle' : 'order';
  if (SEARCH.test(url)) return 'search';
  return PAYMENT_LINK.test(url) ? 'settle' : 'read';
}
