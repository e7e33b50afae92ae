/** The prefixes of the services' plain keys. The erasure of a buyer follows this table, so a new prefix needs a row. */
import { SERVICE_KEYS } from '../../proto/keys.js';

/**
 * How the erasure finds a buyer's keys below a prefix.
 * - `name`: the key ends with the buyer's name.
 * - `name and id`: the name is followed by a space and an id.
 * - `pages`: the name is followed by a slash and a page number.
 * - `field`: the value is JSON with the field `buyer`.
 * - `kept`: the keys name a buyer until their own work ends. The manual lists them.
 * - `none`: the keys name no buyer.
 */
export type ErasureRule = 'name' | 'name and id' | 'pages' | 'field' | 'kept' | 'none';

/** The order list is erased last, because a repeated erasure finds the unsettled orders through it. */
export const SERVICE_RECORDS = {
  'contact/': 'name',
  'passengers/': 'name',
  'changes/': 'name and id',
  'notices/': 'field',
  'orders/': 'pages',
  'differences/': 'kept',
  'pending-erasures/': 'kept',
  'rooms/': 'kept',
  'withdrawals/': 'kept',
  'passenger-key': 'none',
  'payment-errors/': 'none',
  'reconciliation/': 'none',
  'recoveries/': 'none',
  'restore/': 'none',
  'sales-open': 'none',
} as const satisfies Record<string, ErasureRule>;

export const serviceKey = (prefix: keyof typeof SERVICE_RECORDS, rest = ''): string =>
  `${SERVICE_KEYS.from}${prefix}${rest}`;
