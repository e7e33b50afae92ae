/**
 * The audit log of a node. Administrative actions go to `audit/audit.log`. Routine order commands that are sent on a buyer's
 * behalf go to `audit/orders.log`. The two files rotate separately, because each paid order writes four records. In a single
 * file, a day of sales would rotate every administrative record out of the log.
 */
import { join } from 'node:path';
import type { Audit } from '../../edge/identity/audit.js';
import type { Env } from '../../env/env.js';
import { type AppendAudit, auditTexts } from './audit-texts.js';
import { RotatingFile } from './rotating-file.js';

const BYTES_MAX = 16 * 2 ** 20;
/**
 * `orders.log` is synced at most five times a second, so that it does not compete with the Raft log for the disk. A crash can
 * lose the last records, but the Raft log also stores the caller and seller of every command.
 */
const ORDERS_GATHER_MS = 200;

export class AuditLog {
  readonly #administration: RotatingFile;
  readonly #orders: RotatingFile;
  readonly record: Audit;

  /** @param directory The node's data directory. */
  constructor(env: Env, directory: string, node: string, bytesMax = BYTES_MAX) {
    const file = (name: string, gatherMs: number): RotatingFile =>
      new RotatingFile(env, { path: join(directory, 'audit', name), bytesMax, gatherMs });
    this.#administration = file('audit.log', 0);
    this.#orders = file('orders.log', ORDERS_GATHER_MS);
    this.record = auditTexts(env.clock, node, this.append);
  }

  /** Checks that both files are writable, so that a node fails at startup and not at its first command. @throws StoreError UNUSABLE */
  async requireWritable(): Promise<void> {
    await this.#administration.requireWritable();
    await this.#orders.requireWritable();
  }

  readonly append: AppendAudit = (text, isOrder) =>
    (isOrder ? this.#orders : this.#administration).append(text);

  /** Resolves once every recorded line is on disk. */
  async close(): Promise<void> {
    await Promise.all([this.#administration.close(), this.#orders.close()]);
  }
}
