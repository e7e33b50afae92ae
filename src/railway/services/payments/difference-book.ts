/**
 * Stores the differences that reconciliation cannot repair by itself, so that they outlive the process that found them. A payment's
 * differences are open until a later comparison finds none, or until an operator closes them with a note. The note is kept, and
 * prevents reconciliation from reporting or repairing the same differences again.
 */

import { z } from 'zod';
import { type RecordStore, StoredRecords } from '../../../client/kv/stored-records.js';
import { serviceKey } from '../../../rules/cluster/service-records.js';

const openSchema = z.object({
  reference: z.string(),
  buyer: z.string(),
  /** One description for each difference. */
  what: z.array(z.string()),
  sinceMs: z.number(),
  /** The balance of a payment whose order is known to be lost. It stays refundable however old the payment becomes. */
  lostAmount: z.number().optional(),
});
export type OpenDifference = z.output<typeof openSchema>;

const closedSchema = z.object({
  what: z.array(z.string()),
  note: z.string(),
  by: z.string(),
  atMs: z.number(),
});
export type ClosedDifference = z.output<typeof closedSchema>;

const PREFIX = serviceKey('differences/');

export class DifferenceBook {
  /**
   * Both tables are keyed by the payment's id. A difference that no comparison of a payment decides has a key of its own, such as
   * `change-fee:TAG`, so that the next comparison does not remove it.
   */
  readonly open: StoredRecords<OpenDifference>;
  readonly closed: StoredRecords<ClosedDifference>;
  /** When a chargeback ended tickets of the payment. The order cannot show that, because it may be archived before the bank decides. */
  readonly chargedBack: StoredRecords<number>;

  constructor(kv: RecordStore) {
    this.open = new StoredRecords(kv, `${PREFIX}open/`, openSchema);
    this.closed = new StoredRecords(kv, `${PREFIX}closed/`, closedSchema);
    this.chargedBack = new StoredRecords(kv, `${PREFIX}charged-back/`, z.number());
  }

  /** Opens a difference under a key of its own. @returns false if an operator has closed it */
  async raise(
    key: string,
    { what, ...rest }: Omit<OpenDifference, 'what'> & { what: string },
  ): Promise<boolean> {
    if ((await this.closed.get(key))?.what.includes(what)) return false;
    const sinceMs = (await this.open.get(key))?.sinceMs ?? rest.sinceMs;
    await this.open.put(key, { ...rest, what: [what], sinceMs });
    return true;
  }

  /** Closes the given differences of a payment, in addition to those that were closed earlier. */
  async close(payment: string, closing: ClosedDifference): Promise<void> {
    const earlier = (await this.closed.get(payment))?.what ?? [];
    await this.closed.put(payment, { ...closing, what: [...new Set([...earlier, ...closing.what])] });
    await this.open.delete(payment);
  }
}
