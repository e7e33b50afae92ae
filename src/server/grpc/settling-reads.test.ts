import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { WorkScheduler } from '../../edge/admission/work-scheduler.js';
import { call, callerMetadata, testEnv } from '../../edge/grpc/testing.js';
import { queryName, TICKETS } from '../../proto/services.js';
import { DEFAULT_LIMITS } from '../config/limits.js';
import type { ServedCall } from '../relay/relayed-calls.js';
import { scheduleCall } from '../relay/scheduling.js';
import { TestServer } from './testing.js';

const SETTLES = { read: { settles: true } };

async function fullNode(): Promise<TestServer> {
  const server = await TestServer.start({ tickets: { getOrder: async () => ({}) } });
  onTestFinished(() => server.stop());
  server.admission.begin('test', 65_536);
  return server;
}

it('a node that is full of sales serves the read of a settlement, and no other read', async () => {
  const server = await fullNode();
  const client = server.client();
  await Promise.allSettled([call(client, TICKETS.getOrder, SETTLES)]);
  await Promise.allSettled([call(client, TICKETS.getOrder, {})]);
  await Promise.allSettled([call(client, TICKETS.queryLine, SETTLES)]);
  expect(server.ended).toEqual(['GetOrder OK', 'GetOrder SERVER_BUSY', 'QueryLine SERVER_BUSY']);
  expect(server.admission.stats().inFlight).toBe(65_536);
});

it('the reserve also serves the query stream, is bounded, and is free again afterwards', async () => {
  const { path, requestSerialize, responseDeserialize } = TICKETS.queryStream;
  const server = await fullNode();
  const query = { method: queryName(TICKETS.getOrder), request: TICKETS.getOrder.requestSerialize(SETTLES) };
  for (const served of [512, 1_024]) {
    const stream = server
      .client()
      .makeBidiStreamRequest(path, requestSerialize, responseDeserialize, callerMetadata());
    stream.end({ queries: Array.from({ length: 600 }, (_, sequence) => ({ ...query, sequence })) });
    await once(stream.resume(), 'end');
    expect(server.ended.filter((each) => each === 'GetOrder OK')).toHaveLength(served);
  }
});

it.each(['buyer', 'seller', 'shop', 'clerk', 'keys'] as const)(
  'the role %s cannot claim the reserve',
  async (role) => {
    const { admission } = await fullNode();
    expect(() => admission.admitCall('read', { id: 'a', role }, () => SETTLES)).toThrow('too many requests');
  },
);

it.each([
  ['service', 0],
  ['buyer', 9],
] as const)("a %s's settling read begins after %i of its 9 earlier reads", async (role, position) => {
  const clock = { ...testEnv.clock, monotonicMs: () => 0 };
  const scheduler = new WorkScheduler(clock, DEFAULT_LIMITS);
  const served = { caller: { id: 'a', role }, deadlineMs: Infinity } as ServedCall;
  const begun: object[] = [];
  const read = (request: object): Promise<number> =>
    scheduleCall(scheduler, TICKETS.getOrder, served, request, async () => begun.push(request));
  await Promise.all([...Array(9).fill({}), SETTLES].map(read));
  expect(begun.indexOf(SETTLES)).toBe(position);
});
