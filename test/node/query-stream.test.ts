/** Tests the SDK's queries to a client listener. They are unary calls until the node announces that it has a query stream. */
import { afterEach, expect, it } from 'vitest';
import { connect, type RailkvClient, type RailkvError } from '../../src/client/index.js';
import { callerMetadata } from '../../src/edge/grpc/testing.js';
import { pb } from '../../src/proto/index.js';
import { TICKETS } from '../../src/proto/services.js';
import type { Limits } from '../../src/server/config/limits.js';
import { TestServer } from '../../src/server/grpc/testing.js';
import { until } from '../until.js';

const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-02' };
const opened: { readonly client: RailkvClient; readonly server: TestServer }[] = [];
afterEach(async () => {
  for (const { client, server } of opened.splice(0)) {
    await client.close();
    await server.stop();
  }
});

interface Node {
  readonly limits?: Partial<Limits>;
  readonly release?: Promise<void>;
}

/**
 * Starts a fake node that numbers its `getRun` calls and returns the number as `planVersion`. Odd-numbered calls wait for
 * `release`.
 */
async function open({ limits, release = Promise.resolve() }: Node = {}) {
  let asked = 0;
  const range = { start: new Uint8Array(0), end: new Uint8Array(0) };
  const [epoch, replicas] = [{ confVersion: 1, rangeVersion: 1 }, [{ replicaId: 1, nodeId: 'n1' }]];
  const server = await TestServer.start(
    {
      tickets: {
        getRun: async (_, { run }: pb.GetRunRequest.$Properties) => {
          asked += 1;
          const planVersion = asked;
          if (planVersion % 2 === 1) await release;
          const asOf = { position: { group: 2, index: 7 }, nodeId: 'n1' };
          return TICKETS.getRun.responseSerialize({ run: run ?? null, planVersion, asOf });
        },
      },
      kv: {
        get: (_, { key }: pb.KvGetRequest.$Properties) =>
          Promise.resolve({ found: true, value: Buffer.from(`value of ${key}`) }),
      },
      placement: {
        getCluster: () =>
          Promise.resolve({
            clusterId: 'c-1',
            revision: 1,
            nodes: [{ nodeId: 'n1', clientAddress: server.address, placement: true }],
          }),
        getRoutes: () =>
          Promise.resolve({
            revision: 1,
            routes: [{ group: 2, range, epoch, replicas, leaderReplicaId: 1 }],
          }),
      },
    },
    limits,
  );
  const client = await connect({ seeds: [server.address], caller: 'alice' });
  opened.push({ client, server });
  const runs = (count: number) =>
    Promise.all(Array.from({ length: count }, () => client.tickets.run(RUN, { read: 'stale' })));
  return { client, server, runs };
}

const streams = ({ server }: { readonly server: TestServer }): number => server.server.stats().queryStreams;

it('queries of any kind share a stream once the node has announced support for it', async () => {
  const node = await open();
  await node.runs(1);
  expect(streams(node)).toBe(0);
  const found = await node.runs(50);
  expect(streams(node)).toBe(1);
  expect(new Set(found.map(({ planVersion }) => planVersion)).size).toBe(50);
  expect(found.every(({ run }) => run.train === 'G1')).toBe(true);
  const value = await node.client.kv.get('票价', { read: 'stale' });
  expect(Buffer.from(value?.value ?? []).toString()).toBe('value of 票价');
  expect(node.server.ended.filter((ended) => ended === 'GetRun OK')).toHaveLength(51);
});

it('queries are refused individually', async () => {
  const node = await open({ limits: { queriesPerSecond: 1, queriesBurst: 8 } });
  await node.runs(1);
  const asked = Array.from({ length: 10 }, () =>
    node.client.tickets.run(RUN, { read: 'stale', timeoutMs: 300 }).then(
      () => 'answered',
      (error: RailkvError) => error.reason,
    ),
  );
  const outcomes = await Promise.all(asked);
  expect(new Set(outcomes)).toEqual(new Set(['answered', 'RATE_LIMITED']));
});

it('slow queries block no others, end at their own deadline, and are forgotten when cancelled', async () => {
  let release = (): void => {};
  const node = await open({
    release: new Promise((resolve) => {
      release = resolve;
    }),
  });
  const first = node.runs(1);
  await until(() => node.server.admission.stats().inFlight === 1);
  await node.runs(1);
  const [slow, quick] = [node.client.tickets.run(RUN, { timeoutMs: 200 }), node.runs(1)];
  expect((await quick)[0]?.planVersion).toBe(4);
  await expect(slow).rejects.toMatchObject({
    reason: expect.stringMatching(/DEADLINE|UNREACHABLE/) as string,
  });
  const controller = new AbortController();
  const aborted = node.client.tickets.run(RUN, { signal: controller.signal });
  const reason = new Error('the user left');
  setTimeout(() => controller.abort(reason), 20);
  await expect(aborted).rejects.toBe(reason);
  release();
  await first;
});

it('queries fail if they name a method that is not allowed on a stream', async () => {
  const { server } = await open();
  const method = TICKETS.queryStream;
  const stream = server
    .client()
    .makeBidiStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      callerMetadata(),
    );
  const replies: pb.QueryReply.$Properties[] = [];
  stream.on('data', (batch: pb.ReplyBatch) => replies.push(...batch.replies));
  stream.write({
    queries: ['Kv/Scan', 'Admin/Recover', '', 'Kv/Get'].map((name, at) => ({
      sequence: at + 1,
      method: name,
      request: pb.KvGetRequest.encode({ key: 'k' }).finish(),
    })),
  });
  stream.write({ queries: [{ sequence: 5, method: 'Kv/Get', request: Buffer.from([0x0a, 9]) }] });
  stream.end();
  await until(() => replies.length === 5);
  const said = replies.map(({ sequence, failure }) => [sequence, failure?.reason]);
  expect(said.sort()).toEqual([
    [1, 'NOT_IMPLEMENTED'],
    [2, 'NOT_IMPLEMENTED'],
    [3, 'NOT_IMPLEMENTED'],
    [4, undefined],
    [5, 'INVALID_REQUEST'],
  ]);
});

it('queries that are answered immediately are not refused, even in a burst above the node’s limit', async () => {
  const node = await open({ limits: { inFlightMin: 2_048, inFlightMax: 2_048 } });
  await node.runs(1);
  await Promise.all(
    Array.from({ length: 4_000 }, (_, i) =>
      node.client.kv.get(`${i}`, { read: 'stale', timeoutMs: 120_000 }),
    ),
  );
  expect(node.server.admission.stats().refused.query).toBe(0);
});
