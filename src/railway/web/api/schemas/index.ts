/**
 * The schemas of the API's requests and responses. They validate requests, type the handlers, and are the source of the OpenAPI document.
 * A request may have no unknown field, so that a misspelling is an error. A response may gain fields in later versions.
 */

export * from './bookings.js';
export * from './contact.js';
export * from './itineraries.js';
export * from './keys.js';
export * from './offers.js';
export * from './orders.js';
export * from './passengers.js';
export * from './problem.js';
export * from './rooms.js';
export { EXAMPLE_OFFER_ID, EXAMPLE_ORDER_ID, EXAMPLE_ROOM_ID } from './shared-fields.js';
