/** The order and payment services of a cluster that takes payments, and its sandbox bank. Neither is lost in a disaster. */

import type { RailkvClient } from '../../../src/client/index.js';
import { readRules } from '../../../src/railway/sales/rules/rules.js';
import { factoriesOf } from '../../../src/railway/services/main/make-services.js';
import type { Payments } from '../../../src/railway/services/main/run-services.js';
import { readTemplates } from '../../../src/railway/services/main/template-files.js';
import { PASSENGER_SECRET } from '../../../src/railway/services/orders/testing/passenger-secret.js';
import { BankInMemory } from '../../../src/railway/services/payments/testing/bank-in-memory.js';
import { Rooms } from '../../../src/railway/services/rooms/rooms.js';
import { flatFares } from '../order-services.js';
import { projectRoot } from '../planted/project-root.js';
import type { SimServices } from '../services-transport.js';
import { NodeClock } from '../virtual-clock.js';
import type { Site } from './site.js';

export const FARE = 55_300;

const TARIFF = { fares: flatFares(FARE), rules: readRules('{ timezone: UTC }', 'rules.yaml') };
const TEMPLATES = readTemplates(`${projectRoot()}/examples/messages`);

interface ServiceProcess extends SimServices {
  readonly clock: NodeClock;
  readonly railkv: RailkvClient;
  readonly payments: Payments;
}

export class Services {
  readonly bank: BankInMemory;
  #process: ServiceProcess | undefined;

  constructor(private readonly site: Site) {
    this.bank = new BankInMemory(site.clock, async ({ headers, body }) => {
      await this.#running.payments.takeWebhook({ provider: 'sandbox', headers, body: Buffer.from(body) });
      return { status: 200, headers: {}, body: '' };
    });
    site.services = () => this.#running;
  }

  get #running(): ServiceProcess {
    if (this.#process === undefined) throw new Error('the services are down');
    return this.#process;
  }

  /**
   * @param formerly The clusters that this one replaces. Pass `--former-gone` to the reconciliation then, because it would
   *   otherwise probe their addresses on the real network.
   */
  async start(formerly: readonly string[] = []): Promise<void> {
    const { site } = this;
    const clock = new NodeClock(site.cluster.time);
    const env = site.env(clock);
    const railkv = await site.connect('services', env);
    const factories = factoriesOf({
      formerly,
      tariff: () => TARIFF,
      provider: 'sandbox',
      bank: undefined,
      passengerSecret: PASSENGER_SECRET,
      providers: [this.bank.provider],
      notifications: { templates: TEMPLATES, show: () => {} },
    });
    const dependencies = { railkv, clusterId: site.clusterId, env, http: 'shop' };
    const payments = factories.payments(dependencies);
    const rooms = new Rooms(railkv, env);
    const orders = factories.orders(dependencies, payments, rooms);
    const notifications = await factories.notifications(dependencies);
    for (const worker of [orders, payments, notifications]) worker.start?.();
    this.#process = { clock, railkv, orders, payments, rooms };
  }

  async stop(): Promise<void> {
    const { clock, railkv } = this.#running;
    this.#process = undefined;
    clock.kill();
    await this.site.driver.drive(railkv.close());
  }
}
