/**
 * Tracks how a restored cluster takes over the payments of the cluster that it replaces.
 *
 * A restored cluster and its original have the same orders, and the original may still be selling, as in a restore drill. Listing
 * the original under `services.formerly` is therefore not enough to move its money. The takeover has two steps, which
 * `railkv payments reconcile` performs and which are stored in the restore record:
 *
 * 1. The former cluster is found to be gone. Until then, none of its payments is closed or refunded.
 * 2. All its payments since the snapshot have been compared. Until then no order is taken, unless an operator resumes the sale.
 *
 * A cluster without a restore record of its own, or without `services.formerly`, has no takeover. Its lost period comes from recoveries alone.
 */
import { type Restore, restoreRecords } from '../../../client/kv/restore-records.js';
import type { RecordStore, StoredRecords } from '../../../client/kv/stored-records.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import { restoreKey, salesStopped } from '../../../rules/cluster/restore-record.js';
import { SEAL_AFTER_MS } from '../../../rules/trains/run-limits.js';
import { archivableFromMs, LostPeriod, type RecoveredRange, type Restored } from './lost-period.js';
import type { PaymentClusters } from './payments.js';
import { hasUnknownOrder, type PaymentProvider, type ProviderPayment } from './provider.js';
import type { Recoveries } from './recoveries.js';

/**
 * Checks the address of a former node. `gone` means that nothing listens there, or that a node of this cluster does. A timeout is
 * `unknown`, because a firewall and a lost machine look the same.
 */
export type ProbeNode = (address: string) => Promise<'gone' | 'listening' | 'unknown'>;

/** A cluster that has created a payment this recently is running, whatever an operator says. */
const SELLING_MS = 10 * 60_000;

export class Takeover {
  readonly #records: StoredRecords<Restore>;
  /** The record as it was last read, or null if there is none. Its steps are never undone, so a step that it shows needs no new read. */
  #known: Restore | null | undefined;
  #mayBeUnlisted: boolean;

  constructor(
    kv: RecordStore,
    private readonly clusters: PaymentClusters,
    private readonly clock: Clock,
    private readonly probeNode: ProbeNode = async () => 'unknown',
    private readonly recoveries?: Recoveries,
  ) {
    this.#records = restoreRecords(kv);
    this.#mayBeUnlisted = clusters.formerly.length === 0;
    if (this.#mayBeUnlisted) this.#known = null;
  }

  /** Returns the record of an unreconciled restore that cannot be taken over, because `services.formerly` is not set. */
  async unlisted(): Promise<(Restore & { readonly key: string }) | undefined> {
    const { own } = this.clusters;
    const restore = this.#mayBeUnlisted ? await this.#records.get(own) : undefined;
    if (restore !== undefined && restore.reconciledMs === undefined)
      return { ...restore, key: restoreKey(own) };
    this.#mayBeUnlisted = false;
    return undefined;
  }

  /** Returns the restore record, unless there is none or it satisfies `isDone`. */
  async #unless(isDone: (restore: Restore) => boolean): Promise<Restore | undefined> {
    if (this.#known === null || (this.#known !== undefined && isDone(this.#known))) return undefined;
    const restore = await this.#records.get(this.clusters.own);
    this.#known = restore ?? null;
    return restore === undefined || isDone(restore) ? undefined : restore;
  }

  /** Returns the restore record if reconciliation has yet to run. */
  unreconciled(): Promise<Restore | undefined> {
    return this.#unless(({ reconciledMs }) => reconciledMs !== undefined);
  }

  /** @throws RailkvError SALE_CLOSED until reconciliation has run or an operator has resumed the sale */
  async checkSalesOpen(): Promise<void> {
    if (await this.#unless(({ reconciledMs, resumedMs }) => (reconciledMs ?? resumedMs) !== undefined))
      throw salesStopped();
  }

  /** @throws RailkvError SERVER_BUSY if the payment belongs to a former cluster that may still be running */
  async checkMayChange({ id, order: { cluster } }: ProviderPayment): Promise<void> {
    if (cluster !== this.clusters.own && (await this.#unless(({ goneMs }) => goneMs !== undefined)))
      throw new RailkvError(
        'SERVER_BUSY',
        `payment ${id} belongs to cluster ${cluster}, which may still be running, so no money was moved: run railkv payments reconcile`,
      );
  }

  /** Returns when the last restore or recovery was reconciled. It is infinite while one is not, and -Infinity if there was none. */
  async lostUntilMs(): Promise<number> {
    const restore = await this.#records.get(this.clusters.own);
    return Math.max(
      restore === undefined ? -Infinity : (restore.reconciledMs ?? Infinity),
      (await this.recoveries?.lostUntilMs()) ?? -Infinity,
    );
  }

  /** @throws RailkvError INVALID_REQUEST if the former cluster may have archived a sale that it made after the snapshot */
  checkNothingArchived({ from, savedMs, goneMs = this.clock.wallMs() }: Restore): void {
    if (savedMs + SEAL_AFTER_MS <= goneMs)
      throw new RailkvError(
        'INVALID_REQUEST',
        `nothing was reconciled, because the snapshot is over two days old, so a ticket may have been changed to a train that cluster ${from} has archived: add --archive DIR with that cluster's archive, or --no-archive if it has none`,
        { metadata: { cluster: from, cause: 'restore' } },
      );
  }

  get hasLosses(): boolean {
    return this.recoveries?.hasLosses === true;
  }

  async mayBeArchived(payment: ProviderPayment): Promise<boolean> {
    // An ordinary late payment is too young, so it needs no survey of the nodes.
    if (!(archivableFromMs(payment) <= this.clock.wallMs())) return false;
    return (await this.lostPeriod())?.mayBeArchived(payment) === true;
  }

  /** @param surveyed The recovered ranges, if the caller has read them. */
  async lostPeriod(surveyed?: readonly RecoveredRange[]): Promise<LostPeriod | undefined> {
    const recovered = surveyed ?? (await this.recoveries?.survey())?.losses ?? [];
    const restored = await this.#restored();
    return restored || recovered.length > 0
      ? new LostPeriod(restored, recovered, this.clock.wallMs())
      : undefined;
  }

  async #restored(): Promise<Restored | undefined> {
    if (this.#known === null) return undefined;
    const { own, formerly } = this.clusters;
    const records = await this.#records.all();
    const restore = records.get(own);
    const earlier = [...records.values()].filter(
      (each) => each !== restore && each.reconciledMs === undefined,
    );
    return restore && { restore, earlier, formerly };
  }

  /**
   * Records that the former cluster is gone, unless that is known already. The evidence is that nothing listens at the addresses of
   * its nodes, that it has created no payment since the restore, and that no unlisted cluster has taken one since the snapshot.
   * @param confirmed The id of the cluster that an operator declares to be gone. It settles every doubt except a current sale.
   * @throws RailkvError INVALID_REQUEST if the former cluster may be running
   */
  async confirmGone(providers: readonly PaymentProvider[], confirmed: string): Promise<void> {
    const restore = await this.#unless(({ goneMs }) => goneMs !== undefined);
    if (restore === undefined) return;
    const { from, addresses } = restore;
    const refusal = (why: string): RailkvError =>
      new RailkvError('INVALID_REQUEST', `nothing was reconciled, because ${why}`, {
        metadata: { cluster: from, cause: 'restore' },
      });
    if (!this.clusters.formerly.includes(from))
      throw refusal(
        `this cluster was restored from cluster ${from}, which services.formerly does not list: if this cluster replaces it, add that id and restart the services`,
      );
    if (confirmed !== '' && confirmed !== from)
      throw refusal(`this cluster was restored from cluster ${from}, not from ${confirmed}: check the id`);
    const latest = await this.#latestSale(providers, restore);
    const sale =
      latest &&
      `cluster ${latest.cluster} created payment ${latest.id} at ${new Date(latest.atMs).toISOString()}, after the restore`;
    if (latest && Math.abs(this.clock.wallMs() - latest.atMs) < SELLING_MS)
      throw refusal(
        `${sale}, so it is still selling: in a drill, do not reconcile; otherwise stop its services and wait 10 minutes`,
      );
    const other = confirmed === '' ? await this.#unlistedSale(providers, restore) : undefined;
    if (other !== undefined)
      throw refusal(
        `cluster ${other.order.cluster} has taken payment ${other.id} since the snapshot, and services.formerly does not list it: if it is the live cluster, do not reconcile; if this cluster replaces it, add that id and restart the services; if it sells other trains, add --former-gone ${from}`,
      );
    const doubt = confirmed === '' ? (sale ?? (await this.#doubtAbout(addresses))) : undefined;
    if (doubt !== undefined)
      throw refusal(
        `cluster ${from} may still be running (${doubt}): in a drill, do not reconcile; if it will never run again, add --former-gone ${from}`,
      );
    await this.#note('goneMs');
  }

  async #doubtAbout(addresses: readonly string[]): Promise<string | undefined> {
    const states = await Promise.all(addresses.map((address) => this.probeNode(address)));
    const [listening, unknown] = [
      addresses[states.indexOf('listening')],
      addresses[states.indexOf('unknown')],
    ];
    if (listening !== undefined) return `its node address ${listening} accepts connections`;
    return unknown && `its node address ${unknown} neither accepts nor refuses connections`;
  }

  /** Returns the newest payment that a former cluster created after the restore. */
  async #latestSale(
    providers: readonly PaymentProvider[],
    { restoredMs }: Restore,
  ): Promise<{ readonly id: string; readonly cluster: string; readonly atMs: number } | undefined> {
    let latest: { id: string; cluster: string; atMs: number } | undefined;
    for (const provider of providers)
      for await (const { id, order, createdMs, paid } of provider.list(restoredMs)) {
        const atMs = createdMs ?? paid?.atMs ?? 0;
        if (this.clusters.formerly.includes(order.cluster) && atMs > (latest?.atMs ?? restoredMs))
          latest = { id, cluster: order.cluster, atMs };
      }
    return latest;
  }

  /** Returns a payment that another cluster took after the snapshot. That cluster may be an earlier restore of the same orders. */
  async #unlistedSale(
    providers: readonly PaymentProvider[],
    { savedMs }: Restore,
  ): Promise<ProviderPayment | undefined> {
    const listed = [this.clusters.own, ...this.clusters.formerly];
    for (const provider of providers)
      for await (const payment of provider.list(savedMs)) {
        const isOther = !listed.includes(payment.order.cluster) && !hasUnknownOrder(payment);
        if (isOther && (payment.paid?.atMs ?? 0) > savedMs) return payment;
      }
    return undefined;
  }

  noteReconciled(): Promise<void> {
    return this.#note('reconciledMs');
  }

  /** Lets the order service take orders before reconciliation has run. @returns false if no restore is waiting for reconciliation */
  async resumeSales(): Promise<boolean> {
    if ((await this.unreconciled()) === undefined) return false;
    await this.#note('resumedMs');
    return true;
  }

  async #note(step: 'goneMs' | 'reconciledMs' | 'resumedMs'): Promise<void> {
    await this.#records.update(this.clusters.own, (restore) =>
      restore[step] === undefined ? { ...restore, [step]: this.clock.wallMs() } : undefined,
    );
  }
}
