/**
 * The payment service. It serves payment RPCs, processes the provider's webhooks, and runs two background jobs: the outbox
 * consumer that closes payments and issues refunds, and periodic reconciliation.
 */
import type { Following, FollowOptions, LedgerApi, OwedOrder } from '../../client/index.js';
import { actingFor } from '../../edge/identity/acting-for.js';
import { describe } from '../../env/describe.js';
import type { Env } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import { placedOrder } from '../order-message.js';
import type {
  ChecksPrices,
  Fault,
  HasFaults,
  HasMetrics,
  MetricSample,
  PaymentsService,
  TakesWebhooks,
  Webhook,
  Worker,
} from '../services.js';
import {
  noSuchPayment,
  type OrderLists,
  type PaymentClusters,
  type PaymentStore,
  Payments,
} from './payments.js';
import { PeriodicReconciliation } from './periodic-reconciliation.js';
import { PollLimiter } from './poll-limiter.js';
import type { PaymentProvider, ProviderPayment } from './provider.js';
import { ProviderMonitor } from './provider-monitor.js';
import { Reconciliation } from './reconciliation.js';
import { ReconciliationShares, type SharesStore } from './reconciliation-shares.js';
import { checkReturnUrl } from './return-url.js';

/** The number of orders whose payment tasks are processed concurrently. */
const CONCURRENCY = 16;

export interface PaymentParts {
  readonly store: PaymentStore & { readonly ledger: Pick<LedgerApi, 'follow'>; readonly kv: SharesStore };
  /** The provider that takes new payments. */
  readonly provider: PaymentProvider;
  /** Providers that only close and refund the payments that they took earlier. */
  readonly others?: readonly PaymentProvider[];
  readonly clusters: PaymentClusters;
  /** Absent if the orders are held without the order service, so that their buyers have no lists. */
  readonly lists?: OrderLists;
  readonly env: Pick<Env, 'clock' | 'random' | 'log'>;
}

type Counted = 'settled' | 'failed' | 'webhooks' | 'differences';

const FIGURES: Readonly<Record<Counted, readonly [name: string, help: string]>> = {
  settled: [
    'railkv_payments_settled_total',
    'Orders whose pending payment closures and refunds were completed',
  ],
  failed: [
    'railkv_payments_failed_total',
    'Failed attempts to close a payment or issue a refund, which are retried',
  ],
  webhooks: ['railkv_payment_webhooks_total', 'Webhooks accepted from the payment provider'],
  differences: [
    'railkv_payment_differences_total',
    'Differences between the provider and the orders found by periodic reconciliation',
  ],
};

export class ProviderPayments
  implements PaymentsService, TakesWebhooks, ChecksPrices, Worker, HasMetrics, HasFaults
{
  readonly payments: Payments;
  /**
   * Probes the providers. It is started apart from this service, because a process that serves only orders calls the providers
   * too.
   */
  readonly monitor: ProviderMonitor;
  readonly #polls: PollLimiter;
  /** Each provider is reconciled on its own, so that an outage of one does not hold back the others. */
  readonly #reconciliations: Reconciliation[] = [];
  readonly #periodic: PeriodicReconciliation[] = [];
  readonly #counts = { settled: 0, failed: 0, webhooks: 0 };
  #following: Following | undefined;

  constructor(private readonly parts: PaymentParts) {
    const { store, provider, others, clusters, env } = parts;
    this.payments = new Payments(store, provider, clusters, others, parts.lists);
    this.monitor = new ProviderMonitor(this.payments.providers, env);
    this.#polls = new PollLimiter(env.clock);
    for (const each of this.payments.providers) {
      const reconciliation = new Reconciliation(this.payments, each, env.clock);
      const shares = new ReconciliationShares(store.kv, each.name, clusters, env);
      this.#reconciliations.push(reconciliation);
      this.#periodic.push(new PeriodicReconciliation(reconciliation, shares, env));
    }
  }

  priceProblem(currency: string, amount?: number, fares?: readonly number[]): string | undefined {
    return this.parts.provider.priceProblem(currency, amount, fares);
  }

  async begin(
    caller: Caller,
    { reference, buyer, returnUrl, onPhone }: pb.GetPlacedRequest.$Properties,
  ): Promise<pb.PaymentWay.$Properties> {
    const owner = actingFor(caller, buyer).caller;
    const page = { returnUrl: checkReturnUrl(caller, returnUrl), onPhone: onPhone === true };
    const begun = this.payments.begin(reference ?? '', owner, this.parts.env.clock.wallMs(), page);
    return wayOf(await this.monitor.watch(begun));
  }

  async look(
    caller: Caller,
    { reference, buyer }: pb.GetPlacedRequest.$Properties,
  ): Promise<pb.PlacedOrder.$Properties> {
    const mayFetch = (payment: string): boolean =>
      this.#polls.admits(this.payments.providerOf(payment), payment);
    return placedOrder(await this.payments.look(reference ?? '', actingFor(caller, buyer).caller, mayFetch));
  }

  async payBackAgain(
    caller: Caller,
    { reference, buyer }: pb.GetPlacedRequest.$Properties,
  ): Promise<pb.PlacedOrder.$Properties> {
    return placedOrder(await this.payments.payBackAgain(reference ?? '', actingFor(caller, buyer).caller));
  }

  async *reconcile(
    _caller: Caller,
    { sinceMs, onlyLook }: pb.ReconcileRequest.$Properties,
  ): AsyncGenerator<pb.ReconcileProgress.$Properties> {
    let compared = 0;
    const options = { sinceMs: sinceMs ?? 0, repairScope: onlyLook === true ? 'nothing' : 'all' } as const;
    for (const reconciliation of this.#reconciliations)
      for await (const { payments, differences } of reconciliation.run(options)) {
        compared += payments;
        yield { compared, differences: differences.map((each) => ({ ...each })), done: false };
      }
    yield { compared, differences: [], done: true };
  }

  /**
   * A webhook only triggers a fetch of the payment, and its contents are not trusted. A webhook for another cluster's payment, or
   * one that changes nothing, is acknowledged too, because retrying it would be useless.
   */
  async takeWebhook({ provider: name, headers, body }: Webhook, admit?: () => void): Promise<string> {
    const { providers } = this.payments;
    const provider = providers.find((each) => each.name === name);
    if (provider === undefined)
      throw new RailkvError(
        'INVALID_REQUEST',
        `unknown payment provider ${name}: this service uses ${providers.map((each) => each.name).join(', ')}`,
      );
    const id = provider.verify({ headers, body });
    if (id !== undefined) {
      admit?.();
      const payment = await (provider.getNotified?.(id, { headers, body }) ?? existing(provider, id));
      if (payment !== undefined && this.payments.isOurs(payment)) await this.payments.changed(payment);
    }
    this.#counts.webhooks += 1;
    return provider.webhookReply;
  }

  start(): void {
    const { store, env } = this.parts;
    const options: FollowOptions = {
      kinds: ['money'],
      atOnce: CONCURRENCY,
      trouble: (peer, { reason, message }) =>
        env.log.warn({ peer, reason, message }, 'subscription to pending payment tasks failed'),
    };
    this.#following = store.ledger.follow(options, (owed) => this.#settle(owed));
    for (const periodic of this.#periodic) periodic.start();
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#periodic.map((periodic) => periodic.stop()), this.#following?.stop()]);
  }

  faults(): readonly Fault[] {
    return this.monitor.faults();
  }

  figures(): readonly MetricSample[] {
    const differences = this.#periodic.reduce((sum, periodic) => sum + periodic.differences, 0);
    const counts = { ...this.#counts, differences };
    return (Object.keys(FIGURES) as Counted[]).map((counted) => {
      const [name, help] = FIGURES[counted];
      return { name, help, value: counts[counted] };
    });
  }

  /** Processes one order from the outbox. It throws if the task is unfinished, and the nodes then redeliver the order. */
  async #settle(owed: OwedOrder): Promise<void> {
    try {
      await this.monitor.watch(this.payments.settle(owed));
      this.#counts.settled += 1;
    } catch (error) {
      this.#counts.failed += 1;
      const { log } = this.parts.env;
      const facts = { reference: owed.order.reference, error: describe(error) };
      if (error instanceof RailkvError && error.retry === 'never')
        log.warn(facts, 'payment task failed and needs an operator');
      else log.info(facts, 'payment task failed, will retry');
      throw error;
    }
  }
}

async function existing(provider: PaymentProvider, id: string): Promise<ProviderPayment> {
  const payment = await provider.get(id);
  if (payment === undefined) throw noSuchPayment(id);
  return payment;
}

const wayOf = ({ id, url, amount, currency, state }: ProviderPayment): pb.PaymentWay.$Properties => ({
  payment: id,
  url,
  amount,
  currency,
  state,
});
