/**
 * Sends the audit records of a service process to a node, because only nodes have a data directory. Delivery is at-least-once while the
 * process runs. A record that cannot be delivered is written to the process's own log instead.
 */
import type { AuditRecord, LedgerApi } from '../../client/index.js';
import { type Audit, isOrderLine } from '../../edge/identity/audit.js';
import { describe } from '../../env/describe.js';
import type { Env, Logger, Timer } from '../../env/env.js';

export const QUEUED_MAX = 10_000;
const BATCH_MAX = 200;
/** Records wait this long, so that one call carries those of many requests. */
const GATHER_MS = 50;
const RETRY_MS = 1_000;
const TIMEOUT_MS = 2_000;
/** After this many failures in a row, the queue is written to the log. Each attempt goes to another node. */
export const ATTEMPTS_MAX = 30;

export class AuditSender {
  readonly #queue: AuditRecord[] = [];
  /** It writes at every log level. */
  readonly #log: Logger;
  #timer: Timer | undefined;
  #sending: Promise<void> | undefined;
  #failures = 0;
  #isStopped = false;

  constructor(
    private readonly ledger: Pick<LedgerApi, 'recordAudit'>,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {
    this.#log = env.log.child({}, { level: 'info' });
  }

  readonly record: Audit = (line) => {
    // The request and the reason can name a buyer or a passenger, so only the audit log gets them.
    const { caller, role, from, act, result } = line;
    if (!isOrderLine(line)) this.#log.info({ caller, role, from, act, result }, 'administrative action');
    const record = { ...line, timeMs: this.env.clock.wallMs() };
    if (this.#isStopped || this.#queue.length >= QUEUED_MAX) return this.#giveUp([record]);
    this.#queue.push(record);
    this.#sendAfter(GATHER_MS);
  };

  /** Sends the queued records until one attempt fails. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await this.#sending;
    await this.#send();
    this.#giveUp(this.#queue.splice(0));
  }

  #sendAfter(delayMs: number): void {
    if (this.#isStopped || this.#timer !== undefined || this.#queue.length === 0) return;
    this.#timer = this.env.clock.after(delayMs, () => {
      this.#sending = this.#send().then(() => {
        this.#timer = undefined;
        this.#sendAfter(this.#failures > 0 ? RETRY_MS : GATHER_MS);
      });
    });
  }

  async #send(): Promise<void> {
    try {
      while (this.#queue.length > 0) {
        const batch = this.#queue.slice(0, BATCH_MAX);
        await this.ledger.recordAudit(batch, { timeoutMs: TIMEOUT_MS });
        this.#queue.splice(0, batch.length);
        this.#failures = 0;
      }
    } catch (error) {
      this.#failures += 1;
      if (this.#failures < ATTEMPTS_MAX) return;
      this.#log.warn(
        { error: describe(error) },
        'no node takes audit records: check the nodes with railkv status',
      );
      this.#failures = 0;
      this.#giveUp(this.#queue.splice(0));
    }
  }

  #giveUp(records: readonly AuditRecord[]): void {
    for (const record of records) this.#log.info({ ...record }, 'audit record not delivered to a node');
  }
}
