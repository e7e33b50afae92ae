/**
 * Repeats the erasures of buyers that a restore has undone. They wait for the reconciliation, and then for the buyer's refunds and
 * notifications, because those need the contact details. Every process may do this, because an erasure is idempotent.
 */

import { z } from 'zod';
import type { RailkvClient } from '../../../../client/index.js';
import { restoreRecords } from '../../../../client/kv/restore-records.js';
import { StoredRecords } from '../../../../client/kv/stored-records.js';
import { describe } from '../../../../env/describe.js';
import type { Env } from '../../../../env/env.js';
import { PeriodicTask } from '../../../../env/periodic-task.js';
import { pb } from '../../../../proto/index.js';
import { CALLER_SHAPE } from '../../../../proto/principal.js';
import { PENDING_ERASURE_KEYS } from '../../../../rules/cluster/restore-record.js';
import { findOrder } from '../../../sales/booking/read.js';
import type { PaymentClusters } from '../../payments/payments.js';
import { type ErasureParts, eraseBuyer } from './erasure.js';

const POLL_MS = 5_000;
/** A refund or notification that has not succeeded this long after the reconciliation no longer delays an erasure. */
const SETTLE_MS_MAX = 24 * 3_600_000;

export class PendingErasures {
  readonly #poller: PeriodicTask;

  constructor(
    private readonly railkv: Pick<RailkvClient, 'kv' | 'ledger' | 'tickets'>,
    private readonly clusters: PaymentClusters,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {
    this.#poller = new PeriodicTask(env.clock, POLL_MS, async () => {
      // Polling ends once no erasure is left, because only a restore adds any.
      if (await this.repeatDue()) this.stop();
    });
  }

  start(): void {
    this.#poller.start({ immediately: true });
  }

  stop(): void {
    this.#poller.stop();
  }

  /** Never throws. @returns true if no erasure is left */
  repeatDue(): Promise<boolean> {
    return this.#repeatDue().catch((error: unknown) => {
      this.env.log.info({ error: describe(error) }, 'pending erasures could not be processed, will retry');
      return false;
    });
  }

  async #repeatDue(): Promise<boolean> {
    const { railkv, clusters, env } = this;
    const pending = new StoredRecords(railkv.kv, PENDING_ERASURE_KEYS, z.object({}));
    const buyers = new Set((await pending.all()).keys());
    if (buyers.size === 0) return true;
    const restore = await restoreRecords(railkv.kv).get(clusters.own);
    const needsReconciliation =
      restore !== undefined && (restore.hadPayments || clusters.formerly.length > 0);
    if (needsReconciliation && restore.reconciledMs === undefined) return false;
    const isOverdue =
      env.clock.wallMs() >= (restore?.reconciledMs ?? restore?.restoredMs ?? 0) + SETTLE_MS_MAX;
    for (const buyer of buyers) {
      if (CALLER_SHAPE.test(buyer) && !(await this.#erase(buyer, isOverdue))) continue;
      await pending.delete(buyer);
      buyers.delete(buyer);
      env.log.info({ left: buyers.size }, 'erasure repeated after a restore');
    }
    return buyers.size === 0;
  }

  /** A future journey does not delay the erasure, because an operator has already decided on it. @returns false if it has to wait */
  async #erase(buyer: string, isOverdue: boolean): Promise<boolean> {
    const { railkv, env } = this;
    const find: ErasureParts['find'] = async (reference) => {
      const order = await findOrder(railkv, reference, buyer);
      return typeof order === 'string' ? undefined : order;
    };
    const parts = { railkv, find, clock: env.clock };
    const { unsettled } = await eraseBuyer(parts, new pb.EraseBuyerRequest({ buyer, dryRun: true }), {});
    if (!isOverdue && unsettled.some(({ cause }) => cause !== 'journey')) return false;
    await eraseBuyer(parts, new pb.EraseBuyerRequest({ buyer, force: true }), {});
    return true;
  }
}
