/** The limits of bookings that the order service enforces. rules/orders/order-links.ts has those of the store. */
import { LEGS_MAX } from '../../../rules/orders/order-links.js';

export const LEGS_EACH_WAY_MAX = LEGS_MAX / 2;
/** The number of requests that one buyer can have on the waitlist. */
export const WAITING_REQUESTS_MAX = 2;
/** The longest time to pay for a waitlist request. It is short, because an unpaid request keeps its place. */
export const PREPAY_MS_MAX = 10 * 60_000;
/** How often a ticket can be changed if the railway is at fault. Each change adds a read to every later quote. */
export const CHANGES_MAX = 5;
