/** Tests the error that a program gets when it calls gRPC directly and omits `routed.group`. */
import { beforeAll, expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { KV, type Method, TICKETS } from '../../src/proto/services.js';
import { SimClientTransport } from '../sim/client-transport.js';
import type { Cluster } from '../sim/cluster.js';
import { LINE, purchase, RUN } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const NAMES_THE_FIELD = {
  reason: 'GROUP_NOT_FOUND',
  message: expect.stringContaining('has no routed.group'),
  metadata: { field: 'routed.group' },
};

let cluster: Cluster;
beforeAll(async () => {
  ({ cluster } = await trainOnSale({ nodes: 1, replicas: 1, ackQuorum: 1 }));
});

function call<Q, DQ extends Q, R, DR extends R>(method: Method<Q, DQ, R, DR>, request: Q): Promise<DR> {
  const attempt = { metadata: { caller: 'python' }, timeoutMs: 5_000 };
  return cluster.finish(
    new SimClientTransport(cluster).unary(cluster.nodes[0]!.address, method, request, attempt),
  );
}

it.each([
  [
    'QueryLine',
    () => call(TICKETS.queryLine, { line: LINE, fromStation: 'VNP', toStation: 'AOH', date: '2026-12-02' }),
  ],
  ['GetRun', () => call(TICKETS.getRun, { run: RUN })],
  ['GetTimetable', () => call(TICKETS.getTimetable, { line: LINE })],
  ['ListRuns', () => call(TICKETS.listRuns, { line: LINE })],
  [
    'GetOrder',
    () => call(TICKETS.getOrder, { routed: { buyer: 'alice' }, order: { run: RUN, orderId: 'a' } }),
  ],
  ['ListOrders', () => call(TICKETS.listOrders, {})],
  ['PreviewAmend', () => call(TICKETS.previewAmend, {})],
  ['Get', () => call(KV.get, { key: 'a' })],
  ['Scan', () => call(KV.scan, {})],
])('%s names the field', async (_, read) => {
  await expect(read()).rejects.toMatchObject(NAMES_THE_FIELD);
});

it('Execute names the field', async () => {
  const command = pb.Command.encode(purchase(cluster.time.nowMs, 'a')).finish();
  expect((await call(TICKETS.execute, { command })).failure).toMatchObject(NAMES_THE_FIELD);
});

it('a group that is named but is not on the node is reported as such', async () => {
  await expect(call(TICKETS.getRun, { routed: { group: 99 }, run: RUN })).rejects.toThrow(
    'no replica of group 99',
  );
});
