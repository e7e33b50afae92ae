/** Tests what the listener does for the callers of Keys and Sales. */
import { afterEach, expect, it } from 'vitest';
import { until } from '../../../test/until.js';
import { call, callerMetadata } from '../../edge/grpc/testing.js';
import { FORWARDING, KEYS, TICKETS, TYPED_CALLS } from '../../proto/services.js';
import { TestServer } from './testing.js';

let server: TestServer;
afterEach(() => server.stop());

const same = (bytes: Buffer): Buffer => bytes;

it('passes a cancellation to the node, for typed calls, Forward and Execute', async () => {
  let open = 0;
  const untilCancelled = (...given: unknown[]): Promise<never> =>
    new Promise((resolve) => {
      open += 1;
      (given.at(-1) as AbortSignal).addEventListener('abort', () => resolve({} as never));
    });
  server = await TestServer.start({
    typed: { call: untilCancelled },
    forwarding: { forward: untilCancelled },
    tickets: { execute: untilCancelled },
  });
  const client = server.client();
  const calls = [...TYPED_CALLS, FORWARDING.forward, TICKETS.execute].map(({ path }) =>
    client.makeUnaryRequest(path, same, same, Buffer.alloc(0), callerMetadata(), () => {}),
  );
  await until(() => open === calls.length);
  expect(server.ended).toEqual([]);
  for (const each of calls) each.cancel();
  await until(() => server.ended.length === calls.length);
  expect(server.admission.stats().inFlight).toBe(0);
});

it('accepts a deadline that does not fit into 32 bits', async () => {
  server = await TestServer.start({ typed: { call: async () => ({ found: true }) } });
  const deadlineMs = Date.now() + 30 * 86_400_000;
  expect((await call(server.client(), KEYS.get, {}, undefined, deadlineMs)).found).toBe(true);
});

it('rejects an oversized request as invalid', async () => {
  server = await TestServer.start({});
  await expect(call(server.client(), KEYS.put, { value: Buffer.alloc(2 ** 20) })).rejects.toMatchObject({
    reason: 'INVALID_REQUEST',
    metadata: { field: 'request' },
  });
});

it('takes only Keys and Sales out of service while the node is cut off', async () => {
  server = await TestServer.start({});
  const client = server.client();
  const serves = (name: string): Promise<boolean> =>
    new Promise((resolve) => {
      const request = Buffer.from([10, name.length, ...Buffer.from(name)]);
      client.makeUnaryRequest('/grpc.health.v1.Health/Check', same, same, request, (_, response) =>
        resolve(response?.[1] === 1),
      );
    });
  const names = ['', 'railkv.v1.Tickets', 'railkv.v1.Keys', 'railkv.v1.Sales'];
  for (const isCutOff of [true, false]) {
    server.server.setServing(true, isCutOff);
    expect(await Promise.all(names.map(serves))).toEqual([true, true, !isCutOff, !isCutOff]);
  }
});
