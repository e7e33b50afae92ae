import { expect, it } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { PLACEMENT } from '../../proto/services.js';
import type { ClientTransport, StreamEvents } from '../client-transport.js';
import { VirtualClock } from '../testing/virtual-clock.js';
import { RECHECK_MS, TranslatingTransport } from './translating-transport.js';

const NODES = ['n1', 'n2'].map((nodeId) => ({ nodeId, clientAddress: `${nodeId}:7201` }));
const attempt = { metadata: { caller: 'alice' }, timeoutMs: 1_000 };

/** @param network The process that responds at each reachable address. */
async function connected(network: Record<string, string>, seeds: string[], addressMap = {}) {
  const clock = new VirtualClock();
  const dialled: string[] = [];
  const unreachable = (address: string) => new RailkvError('UNREACHABLE', `${address} cannot be reached`);
  const inner = {
    async unary(address: string) {
      dialled.push(address);
      if (network[address] === undefined) throw unreachable(address);
      return { clusterId: 'main', answeredBy: network[address], nodes: NODES };
    },
    stream: (address: string, _: unknown, events: StreamEvents<unknown>) =>
      events.closed(unreachable(address)),
    close: async () => {},
  } as unknown as ClientTransport;
  const transport = new TranslatingTransport(inner, clock, { seeds, addressMap });
  const responderAt = async (address: string) =>
    (await transport.unary(address, PLACEMENT.getCluster, {}, attempt)).answeredBy;
  await responderAt(seeds[0] ?? '');
  /** Lets a check become due, starts it with a call, and waits for its end. */
  const recheck = async () => {
    await clock.run(new Promise<void>((resolve) => clock.after(RECHECK_MS, resolve)));
    await responderAt(seeds[0] ?? '').catch(() => {});
    await clock.run(new Promise<void>((resolve) => clock.after(1, resolve)));
  };
  return { transport, responderAt, recheck, dialled };
}

it('makes no further call if the seed is an announced address', async () => {
  const { dialled, recheck } = await connected({ 'n1:7201': 'n1' }, ['n1:7201', 'n2:7201']);
  await recheck();
  expect(dialled).toEqual(['n1:7201', 'n1:7201']);
});

it('does not put a name for all nodes in the place of one that has died', async () => {
  const network: Record<string, string> = { 'all:7201': 'n1', 'n1:7201': 'n1' };
  const { responderAt, recheck } = await connected(network, ['all:7201']);
  delete network['n1:7201'];
  network['all:7201'] = 'n2';
  await recheck();
  await expect(responderAt('n1:7201')).rejects.toThrow(/^n1:7201 cannot be reached$/);
});

it('reaches each node through its published port, also one that was down at first', async () => {
  const network: Record<string, string> = { 'localhost:1': 'n1' };
  const { responderAt, recheck } = await connected(network, ['localhost:1', 'localhost:2']);
  expect(await responderAt('n1:7201')).toBe('n1');
  network['localhost:2'] = 'n2';
  delete network['localhost:1'];
  await recheck();
  network['localhost:1'] = 'n1';
  expect([await responderAt('n1:7201'), await responderAt('n2:7201')]).toEqual(['n1', 'n2']);
});

it('follows a load balancer to another node, and returns to the announced addresses when they work', async () => {
  const network: Record<string, string> = { 'balancer:1': 'n1' };
  const { responderAt, recheck, dialled } = await connected(network, ['balancer:1']);
  network['balancer:1'] = 'n2';
  await recheck();
  expect(await responderAt('n2:7201')).toBe('n2');
  await expect(responderAt('n1:7201')).rejects.toThrow('a further seed');
  network['n2:7201'] = 'n2';
  await recheck();
  await responderAt('n2:7201');
  expect(dialled.at(-1)).toBe('n2:7201');
});

it('names the entry that a service process needs, and uses it', async () => {
  const network = { 'localhost:1': 'n1', 'localhost:4': 'the services' };
  const { transport } = await connected(network, ['localhost:1']);
  let message = '';
  const events = { closed: (error: Error) => (message = error.message) } as unknown as StreamEvents<unknown>;
  transport.stream('services:7401', PLACEMENT.getCluster, events, attempt.metadata);
  expect(message).toMatch(/addressMap .*RAILKV_ADDRESS_MAP=services:7401=HOST:PORT/);
  const mapped = await connected(network, ['localhost:1'], { 'services:7401': 'localhost:4' });
  expect(await mapped.responderAt('services:7401')).toBe('the services');
});

it('refuses an entry without a port', async () => {
  await expect(connected({}, ['localhost:1'], { services: 'localhost:4' })).rejects.toThrow(
    'services in addressMap is not host:port',
  );
});
