/** Adds the SDK's order to the error class, which the protocol layer defines without knowing that type. */
import type { Order } from './ticket-types.js';

declare module '../../proto/errors.js' {
  interface RailkvError {
    /** The order as it is now, if the error is due to the state of that order or its run. */
    readonly order?: Order;
  }
}
