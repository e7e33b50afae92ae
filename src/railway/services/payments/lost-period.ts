/** Decides which payments may belong to orders that a restore or a recovery has lost, and which of those may be archived. */
import type { RecoveredGroup } from '../../../client/admin/possible-losses.js';
import type { Restore } from '../../../client/kv/restore-records.js';
import { inRange, PLACEMENT_GROUP, runKey } from '../../../proto/keys.js';
import { parseOrderReference } from '../../../rules/orders/order-reference.js';
import { SEAL_AFTER_MS } from '../../../rules/trains/run-limits.js';
import type { ProviderPayment } from './provider.js';

/**
 * Payments count as made after a snapshot from this long before it was complete, because its groups were saved one after another and
 * clocks differ. That is safe, because the snapshot has every order that was paid within a day before its group was saved.
 */
const SAVE_MS_MAX = 12 * 3_600_000;
/** The same margin for a recovery, which only has to allow for the provider's clock. */
const SKEW_MS_MAX = 3_600_000;

export interface Restored {
  readonly restore: Restore;
  /** The unreconciled restores through which the snapshot's own cluster came into being. */
  readonly earlier: readonly Restore[];
  readonly formerly: readonly string[];
}

export interface RecoveredRange extends RecoveredGroup {
  /** When the group began to sell again. Infinite while it does not, and 0 if the time is unknown. */
  readonly untilMs: number;
}

export class LostPeriod {
  constructor(
    private readonly restored: Restored | undefined,
    readonly recovered: readonly RecoveredRange[],
    private readonly nowMs: number,
  ) {}

  get restore(): Restore | undefined {
    return this.restored?.restore;
  }

  get #restores(): readonly Restore[] {
    return this.restored === undefined ? [] : [this.restored.restore, ...this.restored.earlier];
  }

  /** True if every snapshot was consistent across groups, and so has no order without the one that paid for it. */
  get isExact(): boolean {
    return this.#restores.every(({ exact }) => exact);
  }

  /** Infinite if the cluster was not restored. */
  get restoreSinceMs(): number {
    return Math.min(...this.#restores.map(({ savedMs }) => savedMs - SAVE_MS_MAX));
  }

  /** Infinite if no group has a possible loss. */
  get recoverySinceMs(): number {
    return Math.min(...this.recovered.map(({ sinceMs }) => sinceMs - SKEW_MS_MAX));
  }

  get sinceMs(): number {
    return Math.min(this.restoreSinceMs, this.recoverySinceMs);
  }

  includes(payment: ProviderPayment): boolean {
    return this.#isAfterSnapshot(payment) || this.isLostByRecovery(payment);
  }

  /** Whether the payment is included, and no complete pass has compared it yet. */
  isUnreconciled(payment: ProviderPayment): boolean {
    return (
      this.isLostByRecovery(payment) ||
      (this.#isAfterSnapshot(payment) && this.restore?.reconciledMs === undefined)
    );
  }

  /** Whether the payment was made while the recovered group of its order may have lost sales. */
  isLostByRecovery(payment: ProviderPayment): boolean {
    const { paid } = payment;
    const range = paid && this.rangeOf(payment);
    return (
      paid !== undefined &&
      range !== undefined &&
      paid.atMs >= range.sinceMs - SKEW_MS_MAX &&
      paid.atMs < range.untilMs
    );
  }

  /** Returns the recovered range that has the payment's order. Group 0 has no orders. */
  rangeOf({ order }: ProviderPayment): RecoveredRange | undefined {
    const run = this.recovered.length > 0 ? parseOrderReference(order.reference) : undefined;
    if (run === undefined) return undefined;
    const key = runKey(run.line, run.train, run.date);
    return this.recovered.find(
      ({ group, range }) => group !== PLACEMENT_GROUP && inRange(key, range.start, range.end),
    );
  }

  /** Whether the former cluster or the lost replicas may have lived long enough to archive an order of the payment. */
  mayBeArchived(payment: ProviderPayment): boolean {
    const earliestMs = archivableFromMs(payment);
    return (
      (this.#isAfterSnapshot(payment) && earliestMs <= (this.restore?.goneMs ?? this.nowMs)) ||
      (this.isLostByRecovery(payment) && earliestMs <= this.nowMs)
    );
  }

  /** Whether the payment was made to a former cluster after the last snapshot of that cluster. */
  #isAfterSnapshot({ order: { cluster }, paid }: ProviderPayment): boolean {
    if (this.restored === undefined) return false;
    const { restore, earlier, formerly } = this.restored;
    const { savedMs } = earlier.find(({ from }) => from === cluster) ?? restore;
    return formerly.includes(cluster) && paid !== undefined && paid.atMs >= savedMs - SAVE_MS_MAX;
  }
}

/** The time of the payment counts as well as the date of its run, because its tickets may have been changed to an earlier train. */
export function archivableFromMs({ order, paid }: ProviderPayment): number {
  const dateMs = Date.parse(parseOrderReference(order.reference)?.date ?? '');
  return Math.min(dateMs, paid?.atMs ?? dateMs) + SEAL_AFTER_MS;
}
