/**
 * The audit log of a node. Administrative actions go to `audit/audit.log`. Routine order commands that are sent on a buyer's
 * behalf go to `audit/orders.log`. The two files rotate separately, because each paid order writes four records. In a single
 * file, a day of sales would rotate every administrative record out of the log.
 */
import { join } from 'node:path';
import { type AuditLine, isOrderLine } from '../../edge/identity/audit.js';
import type { Env } from '../../env/env.js';
import { RotatingFile } from './rotating-file.js';

const BYTES_MAX = 16 * 2 ** 20;
/**
 * `orders.log` is synced at most five times a second, so that it does not compete with the Raft log for the disk. A crash can
 * lose the last records, but the Raft log also stores the caller and seller of every command.
 */
const ORDERS_GATHER_MS = 200;
/** A backup makes these calls several times a second, so each is recorded once a minute for each caller and result. */
const POLLED_ACTS: ReadonlySet<string> = new Set(['Admin/Mark', 'Admin/ReadLog']);
const POLLED_PERIOD_MS = 60_000;

export class AuditLog {
  readonly #administration: RotatingFile;
  readonly #orders: RotatingFile;
  #polled = { sinceMs: Number.NEGATIVE_INFINITY, recorded: new Set<string>() };

  /** @param directory The node's data directory. */
  constructor(
    private readonly env: Env,
    directory: string,
    private readonly node: string,
    bytesMax = BYTES_MAX,
  ) {
    const file = (name: string, gatherMs: number): RotatingFile =>
      new RotatingFile(env, { path: join(directory, 'audit', name), bytesMax, gatherMs });
    this.#administration = file('audit.log', 0);
    this.#orders = file('orders.log', ORDERS_GATHER_MS);
  }

  /** Checks that both files are writable, so that a node fails at startup and not at its first command. @throws StoreError UNUSABLE */
  async requireWritable(): Promise<void> {
    await this.#administration.requireWritable();
    await this.#orders.requireWritable();
  }

  record(line: AuditLine): void {
    if (POLLED_ACTS.has(line.act) && this.#isRepeated(line)) return;
    const time = new Date(this.env.clock.wallMs()).toISOString();
    const file = isOrderLine(line) ? this.#orders : this.#administration;
    file.append(JSON.stringify({ time, node: this.node, ...line }));
  }

  #isRepeated({ act, caller, result }: AuditLine): boolean {
    const nowMs = this.env.clock.monotonicMs();
    if (nowMs - this.#polled.sinceMs >= POLLED_PERIOD_MS)
      this.#polled = { sinceMs: nowMs, recorded: new Set() };
    const key = `${act} ${result} ${caller}`;
    if (this.#polled.recorded.has(key)) return true;
    this.#polled.recorded.add(key);
    return false;
  }

  /** Resolves once every recorded line is on disk. */
  async close(): Promise<void> {
    await Promise.all([this.#administration.close(), this.#orders.close()]);
  }
}
