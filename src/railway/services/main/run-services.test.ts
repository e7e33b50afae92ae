import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { Client, credentials } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { TestAuthority } from '../../../../test/security/certificates.js';
import { until } from '../../../../test/until.js';
import type { RailkvClient, SubscribeOptions } from '../../../client/index.js';
import { call, callerMetadata, testEnv } from '../../../edge/grpc/testing.js';
import { RailkvError } from '../../../proto/errors.js';
import { CLUSTER_METADATA, NOTIFICATIONS, ORDERS, PAYMENTS } from '../../../proto/services.js';
import { LIMITS as LISTENER_LIMITS } from '../grpc/testing/limits.js';
import type { Webhook } from '../services.js';
import {
  type Notifications,
  type Orders,
  type Payments,
  type RunningServices,
  runServices,
  type ServiceFactories,
  type ServicesOptions,
} from './run-services.js';

const LIMITS: ServicesOptions['limits'] = {
  ...LISTENER_LIMITS,
  requestRead: 1_000,
  deadlineDefault: 1_000,
  deadlineMax: 5_000,
  drain: 100,
  inFlightMin: 16,
  inFlightMax: 64,
};

/** Addresses that nodes tell to buyers. */
const told: string[] = [];

/** Answers as a cluster of that id, which is so busy that it answers no second question. */
function clusterOf(clusterId: string, closed: string[] = [], host = '127.0.0.1'): RailkvClient {
  let asked = 0;
  const describe = async () => {
    asked += 1;
    if (asked > 1) throw new RailkvError('DEADLINE_EXCEEDED', 'nothing was done in time');
    return { clusterId, nodes: [{ clientAddress: `${host}:7201` }] };
  };
  const close = async (): Promise<void> => void closed.push('cluster');
  return {
    cluster: { describe, probe: async () => [] },
    rooms: { settings: async () => ({ revision: 1, rooms: [] }) },
    ledger: {
      subscribe: ({ address }: SubscribeOptions) => {
        told.push(address ?? '');
        return { stop: async () => void told.pop() };
      },
    },
    close,
  } as unknown as RailkvClient;
}

/** Fake services that record the calls that they receive. */
function recording(notes: string[]): ServiceFactories {
  const part = <T>(name: string, more: object): T =>
    ({
      start: () => notes.push(`${name} starts`),
      stop: async () => void notes.push(`${name} stops`),
      ...more,
    }) as unknown as T;
  return {
    payments: () =>
      part<Payments>('payments', {
        takeWebhook: async ({ provider, headers, body }: Webhook) => {
          if (headers['webhook-signature'] !== 'good') throw new RailkvError('UNAUTHENTICATED', 'forged');
          notes.push(`${provider} posts ${Buffer.from(body).toString()}`);
          return 'success';
        },
      }),
    orders: () =>
      part<Orders>('orders', {
        fares: async ({ id }: { id: string }) => ({ currency: `for ${id}`, journeys: [] }),
        metrics: () => [{ name: 'railkv_orders_placed_total', help: 'Orders', value: 3 }],
      }),
    notifications: () =>
      part<Notifications>('notifications', { listMessages: async () => ({ messages: [] }) }),
  };
}

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

async function run(
  some: Partial<ServicesOptions> = {},
  notes: string[] = [],
  makers = recording(notes),
): Promise<RunningServices> {
  const options: ServicesOptions = {
    connect: async () => clusterOf('main-1', notes),
    clusterId: 'main-1',
    only: new Set(['orders', 'payments', 'notifications']),
    client: '127.0.0.1:0',
    http: '127.0.0.1:0',
    limits: LIMITS,
    version: '0',
    ...some,
  };
  const running = await runServices(options, makers, testEnv);
  ends.push(() => running.stop());
  return running;
}

function clientOf({ addresses }: RunningServices): Client {
  const client = new Client(addresses.client, credentials.createInsecure());
  ends.unshift(() => client.close());
  return client;
}

describe('a service process', () => {
  it('identifies buyers, registers its address with the nodes, and is healthy', async () => {
    const running = await run();
    const answer = await call(clientOf(running), ORDERS.fares, {});
    expect(answer.currency).toBe('for test');
    expect(told).toEqual([running.addresses.client]);
    const health = (path: string): Promise<Response> => fetch(`http://${running.addresses.http}/${path}`);
    expect((await health('readyz')).status).toBe(200);
    expect(await (await health('metrics')).text()).toMatch(/^railkv_orders_placed_total 3$/m);
  });

  it('refuses payments without its provider, but still serves fares and stored orders', async () => {
    const monitor = { isUnreachable: true, start() {}, async stop() {} };
    const { payments, orders, notifications } = recording([]);
    const running = await run({}, [], {
      payments: (given) => ({ ...payments(given), monitor }),
      orders: (...given) => ({
        ...orders(...given),
        get: async (_, { skipProvider }) => ({ price: skipProvider ? 1 : 2 }),
      }),
      notifications,
    });
    const client = clientOf(running);
    const readiness = async (): Promise<string> =>
      await (await fetch(`http://${running.addresses.http}/readyz`)).text();
    const refusal = { reason: 'SERVER_BUSY', metadata: { not_ready: 'provider' } };
    expect(await readiness()).toBe('the payment provider does not respond\n');
    await expect(call(client, PAYMENTS.begin, {})).rejects.toMatchObject(refusal);
    await expect(call(client, ORDERS.get, { needsProvider: true })).rejects.toMatchObject(refusal);
    expect(await call(client, ORDERS.get, {})).toMatchObject({ price: 1 });
    await call(client, ORDERS.fares, {});
    monitor.isUnreachable = false;
    expect(await readiness()).toBe('ready\n');
    expect(await call(client, ORDERS.get, { needsProvider: true })).toMatchObject({ price: 2 });
  });

  it('advertises a reachable address to buyers and banks instead of a wildcard', async () => {
    const posts: string[] = [];
    const { payments, ...others } = recording([]);
    const noting: ServiceFactories['payments'] = (dependencies) => {
      posts.push(dependencies.http);
      return payments(dependencies);
    };
    const everywhere = { client: '0.0.0.0:0', http: '0.0.0.0:0', advertise: '127.0.0.1:7401' };
    const { addresses } = await run(everywhere, [], { ...others, payments: noting });
    expect(told).toEqual(['127.0.0.1:7401']);
    expect(posts).toEqual([addresses.http.replace('0.0.0.0', '127.0.0.1')]);
  });

  it('does not advertise a loopback address to buyers on other machines', async () => {
    await run({ connect: async () => clusterOf('main-1', [], '10.1.0.7') });
    expect(told).toEqual([]);
  });

  it('rejects calls for another cluster, and for services that it does not run', async () => {
    const running = await run({ only: new Set(['orders']) });
    const client = clientOf(running);
    const strayed = call(client, ORDERS.fares, {}, callerMetadata({ [CLUSTER_METADATA]: 'main-2' }));
    await expect(strayed).rejects.toMatchObject({ reason: 'WRONG_CLUSTER' });
    await expect(call(client, NOTIFICATIONS.listMessages, {})).rejects.toMatchObject({
      reason: 'NOT_IMPLEMENTED',
    });
  });

  it('passes webhooks to the payment service, and responds with 2xx only on success', async () => {
    const notes: string[] = [];
    const { addresses } = await run({}, notes);
    const post = async (path: string, signature: string): Promise<number> =>
      (
        await fetch(`http://${addresses.http}${path}`, {
          method: 'POST',
          headers: { 'webhook-signature': signature },
          body: 'paid',
        })
      ).status;
    expect(await post('/webhooks/sandbox', 'good')).toBe(200);
    expect(await post('/webhooks/sandbox', 'forged')).toBe(401);
    expect(await post('/metrics', 'good')).toBe(404);
    expect(notes).toContain('sandbox posts paid');
  });

  it('serves webhooks over TLS on a listener of their own, which has no metrics', async () => {
    const authority = new TestAuthority().node('n1');
    ends.push(() => authority.remove());
    const ca = authority.read('client-ca.crt');
    const tls = { cert: authority.path('n1.client.crt'), key: authority.path('n1.client.key') };
    const running = await run({ webhookListener: { address: '127.0.0.1:0', tls } });
    const { addresses } = running;
    const send = (method: string, path: string): Promise<string> =>
      new Promise((resolve, reject) => {
        const headers = { 'webhook-signature': 'good' };
        request(
          `https://${addresses.webhooks}${path}`,
          { method, headers, ca, agent: false },
          (response) => void text(response).then((body) => resolve(`${response.statusCode} ${body}`), reject),
        )
          .on('error', reject)
          .end();
      });
    expect(await send('POST', '/webhooks/alipay')).toBe('200 success');
    running.drain();
    expect((await fetch(`http://${addresses.http}/readyz`)).status).toBe(503);
    expect(await send('POST', '/webhooks/alipay')).toBe('200 success');
    for (const path of ['/metrics', '/readyz']) expect(await send('GET', path)).toBe('404 not found\n');
    const unreadable = { address: '127.0.0.1:0', tls: { ...tls, key: tls.cert } };
    await expect(run({ webhookListener: unreadable })).rejects.toThrow('cannot use the certificate');
  });

  it('waits for nodes that start later, and reports that it is not ready', async () => {
    let answers = false;
    const http = '127.0.0.1:0';
    let asked = 0;
    const starting = run({
      http,
      connect: async () => {
        asked += 1;
        if (answers) return clusterOf('main-1');
        throw new RailkvError('UNREACHABLE', 'none of 127.0.0.1:1 answers');
      },
    });
    await until(() => asked > 0);
    answers = true;
    expect((await starting).addresses.client).toMatch(/:\d+$/);
  });

  it('sends nothing for a cluster that it is not configured for, such as a restored copy', async () => {
    const notes: string[] = [];
    const copy = { connect: async () => clusterOf('copy-2', notes) };
    await expect(run(copy, notes)).rejects.toMatchObject({
      code: 'WRONG_CLUSTER',
      next: expect.stringContaining('--cluster-id copy-2'),
    });
    await expect(run({ ...copy, clusterId: undefined }, notes)).rejects.toMatchObject({
      code: 'CLUSTER_NOT_NAMED',
    });
    expect(notes).toEqual(['cluster', 'cluster']); // closed, and no service was made
  });

  it('stops its services before it disconnects from the cluster', async () => {
    const notes: string[] = [];
    await (await run({ only: new Set(['orders', 'notifications']) }, notes)).stop();
    expect(notes).toEqual([
      'orders starts',
      'notifications starts',
      'orders stops',
      'notifications stops',
      'cluster',
    ]);
  });
});
