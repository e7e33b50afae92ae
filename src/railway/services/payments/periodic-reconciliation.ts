/** Reconciles this process's share of the payments every ten minutes, to find changes that no webhook reported. */
import { describe } from '../../../env/describe.js';
import type { Env, Timer } from '../../../env/env.js';
import type { Worker } from '../services.js';
import { isTransient } from './payment-store.js';
import type { Reconciliation } from './reconciliation.js';
import { type ReconciliationShares, type Share, sliceOf } from './reconciliation-shares.js';

const HEARTBEAT_MS = 30_000;
const PERIOD_MS = 600_000;

export class PeriodicReconciliation implements Worker {
  /** The number of differences found since the process started. */
  differences = 0;
  /** Undefined while stopped. */
  #timer: Timer | undefined;
  #pass: Promise<void> | undefined;
  /** No pass begins before this time on the monotonic clock. */
  #notBeforeMs = 0;
  /** True if the last pass failed. This process then leaves its share to other processes, which may be able to reach the provider. */
  #hasFailed = false;

  constructor(
    private readonly reconciliation: Reconciliation,
    private readonly shares: ReconciliationShares,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {}

  /**
   * Starts the heartbeats. The first heartbeat does not start a reconciliation pass, so that processes that start together see each
   * other's heartbeats before they divide the payments.
   */
  start(): void {
    this.#notBeforeMs = this.env.clock.monotonicMs() + 1.5 * HEARTBEAT_MS;
    this.#heartbeatLater();
  }

  async stop(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    await this.#pass;
  }

  #heartbeatLater(): void {
    this.#timer = this.env.clock.after(HEARTBEAT_MS, () => void this.#heartbeat());
  }

  async #heartbeat(): Promise<void> {
    const { clock, log } = this.env;
    const share = await this.shares.heartbeat(!this.#hasFailed).catch((error: unknown) => {
      log.info({ error: describe(error) }, 'reconciliation heartbeat failed, will retry');
    });
    if (this.#timer === undefined) return;
    this.#heartbeatLater();
    if (share === undefined || this.#pass !== undefined || clock.monotonicMs() < this.#notBeforeMs) return;
    if (clock.wallMs() - share.checkpointMs < PERIOD_MS) return;
    this.#pass = this.#run(share).then(() => {
      this.#pass = undefined;
    });
  }

  async #run(share: Share): Promise<void> {
    const { clock, log } = this.env;
    const begunMs = clock.wallMs();
    let isComplete = false;
    try {
      isComplete = await this.#compare(share);
      if (isComplete) await this.shares.advance(share, begunMs);
    } catch (error) {
      const failure = describe(error);
      log.warn({ error: failure }, 'reconciliation failed, will retry');
      // An outage is reported only once the checkpoints are late, because the next pass usually succeeds.
      if (!isTransient(error)) await this.shares.fail(failure).catch(() => undefined);
    }
    this.#hasFailed = !isComplete;
    if (!isComplete) this.#notBeforeMs = clock.monotonicMs() + PERIOD_MS;
  }

  /** @returns whether every payment of the share was compared */
  async #compare({ slices, sinceMs }: Share): Promise<boolean> {
    const only = (payment: string): boolean => slices.has(sliceOf(payment));
    let isComplete = true;
    for await (const { differences, unread } of this.reconciliation.run({
      sinceMs,
      repairScope: 'orders',
      only,
    })) {
      isComplete &&= unread === 0;
      this.differences += differences.length;
      for (const difference of differences)
        if (!difference.mended) this.env.log.warn({ ...difference }, 'payment discrepancy needs an operator');
      if (this.#timer === undefined) return false;
    }
    return isComplete;
  }
}
