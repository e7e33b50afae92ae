/** The itinerary or waitlist request of one passenger. The passengers of a leg can change to different trains, so each has their own. */
import type { Order } from '../../../client/index.js';

export interface Leg {
  /** The latest order of the leg. Undefined if it no longer exists, or cannot be read. */
  readonly order: Order | undefined;
  readonly returning: boolean;
}

export interface Legs {
  readonly kind: 'itinerary' | 'waitlist';
  /** The reference of the order that took the payment. */
  readonly reference: string;
  readonly legs: readonly Leg[];
}
