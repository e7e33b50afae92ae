/**
 * The fares and rules currently in force. Reloading them does not affect existing orders, whose rows store their price and
 * deadline.
 */
import type { Fares } from './fares.js';
import type { Rules } from './rules.js';

export interface Tariff {
  readonly fares: Fares;
  readonly rules: Rules;
}
