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
  HasMetrics,
  MetricSample,
  PaymentsService,
  TakesWebhooks,
  Webhook,
  Worker,
} from '../services.js';
import { type PaymentClusters, type PaymentStore, Payments } from './payments.js';
import { PeriodicReconciliation } from './periodic-reconciliation.js';
import type { PaymentProvider, ProviderPayment } from './provider.js';
import { Reconciliation } from './reconciliation.js';
import { ReconciliationShares, type SharesStore } from './reconciliation-shares.js';

/** The number of orders whose payment tasks are processed concurrently. */
const CONCURRENCY = 16;

export interface PaymentParts {
  readonly store: PaymentStore & { readonly ledger: Pick<LedgerApi, 'follow'>; readonly kv: SharesStore };
  readonly provider: PaymentProvider;
  readonly clusters: PaymentClusters;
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

export class ProviderPayments implements PaymentsService, TakesWebhooks, Worker, HasMetrics {
  readonly payments: Payments;
  readonly #reconciliation: Reconciliation;
  readonly #periodic: PeriodicReconciliation;
  readonly #counts = { settled: 0, failed: 0, webhooks: 0 };
  #following: Following | undefined;

  constructor(private readonly parts: PaymentParts) {
    const { store, provider, clusters, env } = parts;
    this.payments = new Payments(store, provider, clusters);
    this.#reconciliation = new Reconciliation(this.payments, env.clock);
    const shares = new ReconciliationShares(store.kv, provider.name, clusters, env);
    this.#periodic = new PeriodicReconciliation(this.#reconciliation, shares, env);
  }

  async begin(
    caller: Caller,
    { reference, buyer }: pb.GetPlacedRequest.$Properties,
  ): Promise<pb.PaymentWay.$Properties> {
    return wayOf(await this.payments.begin(reference ?? '', actingFor(caller, buyer).caller));
  }

  async look(
    caller: Caller,
    { reference, buyer }: pb.GetPlacedRequest.$Properties,
  ): Promise<pb.PlacedOrder.$Properties> {
    return placedOrder(await this.payments.look(reference ?? '', actingFor(caller, buyer).caller));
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
    for await (const { payments, differences } of this.#reconciliation.run(options)) {
      compared += payments;
      yield { compared, differences: differences.map((each) => ({ ...each })), done: false };
    }
    yield { compared, differences: [], done: true };
  }

  /**
   * A webhook only triggers a fetch of the payment, and its contents are not trusted. A webhook for another cluster's payment, or
   * one that changes nothing, is acknowledged too, because retrying it would be useless.
   */
  async takeWebhook({ provider, headers, body }: Webhook): Promise<void> {
    const own = this.parts.provider;
    if (provider !== own.name)
      throw new RailkvError(
        'INVALID_REQUEST',
        `unknown payment provider ${provider}: this service uses ${own.name}`,
      );
    const id = own.verify({ headers, body });
    const payment = await own.get(id);
    if (payment === undefined)
      throw new RailkvError(
        'INVALID_REQUEST',
        `provider ${own.name} has no payment ${id}: check that the services use the right provider account`,
      );
    if (this.payments.isOurs(payment)) await this.payments.changed(payment);
    this.#counts.webhooks += 1;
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
    this.#periodic.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#periodic.stop(), this.#following?.stop()]);
  }

  figures(): readonly MetricSample[] {
    const counts = { ...this.#counts, differences: this.#periodic.differences };
    return (Object.keys(FIGURES) as Counted[]).map((counted) => {
      const [name, help] = FIGURES[counted];
      return { name, help, value: counts[counted] };
    });
  }

  /** Processes one order from the outbox. It throws if the task is unfinished, and the nodes then redeliver the order. */
  async #settle(owed: OwedOrder): Promise<void> {
    try {
      await this.payments.settle(owed);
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

const wayOf = ({ id, url, amount, currency, state }: ProviderPayment): pb.PaymentWay.$Properties => ({
  payment: id,
  url,
  amount,
  currency,
  state,
});
