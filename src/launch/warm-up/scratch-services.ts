/**
 * The services of a rehearsal, with their own fares, sandbox bank and webhook receiver. They get none of the real settings, so they
 * cannot reach a real provider, mail server, queue or buyer.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { RailkvClient } from '../../client/index.js';
import { NO_FARES } from '../../fares/fare-table.js';
import { DEFAULT_RULES } from '../../sales/rules/rules.js';
import { clientSecurity } from '../../server/main/client-security.js';
import { httpSend } from '../../services/http/http-client.js';
import { factoriesOf } from '../../services/main/make-services.js';
import { runServices, SERVICE_NAMES } from '../../services/main/run-services.js';
import { readTemplates } from '../../services/main/template-files.js';
import type { Tariff } from '../../services/orders/tariff.js';
import { Book } from '../../services/payments/sandbox/book.js';
import { serveBank } from '../../services/payments/sandbox/main/run-bank.js';
import { packageRoot } from '../package-root.js';
import { ANY_PORT, LOOPBACK, SCRATCH_NAME, type Scratch } from './scratch.js';
import { type Connect, SCRATCH_LIMITS } from './scratch-cluster.js';
import { type ScratchPurchase, SEAT_CLASS, STATIONS } from './scratch-trains.js';

const TARIFF: Tariff = {
  fares: {
    ...NO_FARES,
    rates: [{ at: SCRATCH_NAME, class: SEAT_CLASS, bands: [{ fromKm: 0, perKm: 12.5 }], step: 10 }],
    positions: STATIONS.map((station, at) => ({ at: SCRATCH_NAME, line: '', station, km: 40 * at })),
  },
  rules: DEFAULT_RULES,
  isSample: false,
  rejected: [],
};

/** Places an order. @returns The URL at which it is paid. */
export type Checkout = (wanted: ScratchPurchase, buyer: string) => Promise<string>;

/** Half of the buyers order and pay in one call, and half in two. */
export const sdkCheckout =
  ({ orders }: RailkvClient): Checkout =>
  async (wanted, buyer) => {
    const { order, payment } = await orders[Math.random() < 0.5 ? 'checkout' : 'place']({ ...wanted, buyer });
    return (payment ?? (await orders.pay(order.reference, { buyer }))).url;
  };

/** Starts the services. @returns A contact whose notifications are received and dropped. */
export async function startScratchServices(
  scratch: Scratch,
  connect: Connect,
): Promise<{ readonly webhook: string; readonly secret: string }> {
  const { env, clusterId } = scratch;
  const secret = `whsec_${randomBytes(32).toString('base64')}`;
  const journal = { append() {}, synced: async () => {} };
  const bank = await serveBank(new Book(), journal, { host: LOOPBACK, port: 0, secret }, env);
  scratch.onClose(() => bank.stop());
  const receiver = createServer((request, response) => request.resume().on('end', () => response.end()));
  await once(receiver.listen(0, LOOPBACK), 'listening');
  scratch.onClose(() => receiver.close().closeAllConnections());
  const client = scratch.tlsOf({ kind: 'caller', cluster: SCRATCH_NAME, role: 'service', caller: 'service' });
  const railkv = await connect('service');
  await scratch.start(() =>
    runServices(
      {
        connect: async () => railkv,
        clusterId,
        only: new Set(SERVICE_NAMES),
        client: ANY_PORT,
        http: ANY_PORT,
        limits: SCRATCH_LIMITS,
        security: clientSecurity({ client, tokenKeys: () => [] }, SCRATCH_NAME, env),
        version: SCRATCH_NAME,
        isScratch: true,
      },
      factoriesOf({
        formerly: [],
        tariff: () => TARIFF,
        provider: 'sandbox',
        bank: { address: bank.address, secret, webhooks: undefined, returnUrl: undefined },
        providers: [],
        notifications: {
          webhookNetworks: [`${LOOPBACK}/32`],
          templates: readTemplates(join(packageRoot(import.meta.filename), 'examples', 'messages')),
        },
      }),
      env,
    ),
  );
  return { webhook: `http://${LOOPBACK}:${(receiver.address() as AddressInfo).port}/`, secret };
}

export async function payByCard(url: string): Promise<void> {
  const headers = { accept: 'application/json', 'content-type': 'application/x-www-form-urlencoded' };
  const { status } = await httpSend({ method: 'POST', url, headers, body: 'card=good' });
  if (status !== 200) throw new Error(`the scratch bank responded with status ${status}`);
}
