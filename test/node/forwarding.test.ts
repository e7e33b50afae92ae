/** Tests the calls of clients that are cut off from a leader and reach it through another node. */

import { describe, expect, it, vi } from 'vitest';
import type { RailkvClient } from '../../src/client/api.js';
import { WorkScheduler } from '../../src/edge/admission/work-scheduler.js';
import type { AuditLine } from '../../src/edge/identity/audit.js';
import { FORWARDED_BYTES_MAX } from '../../src/proto/forwarding.js';
import { pb } from '../../src/proto/index.js';
import type { Caller } from '../../src/proto/principal.js';
import { CALLS_MAX } from '../../src/server/forwarding/forwarder.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import type { Cluster, ClusterOptions } from '../sim/cluster.js';
import { CALM, CLIENTS } from '../sim/network.js';
import { notAfter, publish, RUN } from '../sim/sample-commands.js';
import type { SimNode } from '../sim/sim-node.js';
import { connect, onSale, runOf, soldOf } from '../sim/split-world.js';

const OFFER = { run: runOf('G1'), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
const RAILWAY: Caller = { id: 'timetables', role: 'railway' };
const FROM = '192.0.2.7:40000';

let cluster: Cluster;
let group: number;
let leader: SimNode;
let follower: SimNode;

async function start(options: Partial<ClusterOptions> = {}): Promise<RailkvClient> {
  ({ cluster, group } = await onSale(options));
  await cluster.run(5_000);
  leader = await cluster.waitForLeader(group);
  follower = cluster.nodes.filter((node) => node !== leader)[0]!;
  return await connect(cluster, 'alice');
}

const buy = (client: RailkvClient, passenger: string, timeoutMs = 5_000) =>
  cluster.finish(client.tickets.buy({ offer: OFFER, class: 'second', passengers: [passenger], timeoutMs }));

function forward(caller: Caller, asked: pb.ForwardRequest.$Properties) {
  const request = new pb.ForwardRequest({ nodeId: leader.id, ...asked });
  return follower.services.forwarding.forward(caller, FROM, request, follower.clock.wallMs() + 3_000);
}

const execute = (command: pb.Command.$Properties): pb.ForwardRequest.$Properties => ({
  method: 'Tickets/Execute',
  request: pb.ExecuteRequest.encode({
    routed: { group },
    command: pb.Command.encode(command).finish(),
  }).finish(),
});

const closeSale = () =>
  execute({
    requestId: 'close',
    notAfterMs: notAfter(cluster.time.nowMs),
    setSale: { run: RUN, open: false },
  });

describe('a client that is cut off from the leader only', () => {
  it('buys under its own name, waits for the leader only once, and returns to it after the healing', async () => {
    const client = await start();
    const forwards = cluster.nodes.map(({ services }) => vi.spyOn(services.forwarding, 'forward'));
    const forwarded = (): number => forwards.reduce((sum, { mock }) => sum + mock.calls.length, 0);
    await buy(client, 'p0');
    expect(forwarded()).toBe(0);
    cluster.network.cut(CLIENTS, leader.id);
    const { reference } = await buy(client, 'p1');
    const read = client.tickets.order(reference, { read: 'linearizable', timeoutMs: 500 });
    expect(await cluster.finish(read)).toMatchObject({ state: 'sold' });
    for (let at = 2; at < 10; at += 1) {
      await cluster.run(5_000);
      await buy(client, `p${at}`, 500);
    }
    expect(forwarded()).toBe(9);
    cluster.network.heal();
    await cluster.run(5_000);
    await buy(client, 'p10');
    await cluster.run(100);
    await buy(client, 'p11');
    expect(forwarded()).toBe(10);
    expect(await soldOf(cluster, client, OFFER.run)).toBe(12);
  });

  it('settles a request id, and reaches a group that has no other replica', async () => {
    const client = await start({ replicas: 1, ackQuorum: 1 });
    const { reference } = await buy(client, 'p0');
    cluster.network.cut(CLIENTS, leader.id);
    expect(await cluster.finish(client.tickets.settle(reference))).toMatchObject({ order: { reference } });
  });

  it('administers the cluster with the default timeout', async () => {
    const client = await start();
    await cluster.finish(client.operations.setSettings({}));
    cluster.network.cut(CLIENTS, (await cluster.waitForLeader(0)).id);
    await expect(cluster.finish(client.operations.setSettings({}))).resolves.toBeDefined();
  });
});

describe('the leader', () => {
  it("authorises and audits a forwarded command under the caller's name", async () => {
    await start();
    const lines: AuditLine[] = [];
    leader.audit = (line) => lines.push(line);
    const denied = forward({ id: 'bob', role: 'buyer' }, closeSale());
    await expect(cluster.finish(denied)).rejects.toMatchObject({ reason: 'PERMISSION_DENIED' });
    await cluster.finish(forward(RAILWAY, closeSale()));
    await cluster.finish(forward(RAILWAY, execute(publish(cluster.time.nowMs, RUN, 1))));
    const from = `${FROM} through node ${follower.id}`;
    expect(lines).toMatchObject([
      { caller: 'bob', role: 'buyer', from, act: 'setSale', result: 'PERMISSION_DENIED' },
      { caller: 'timetables', role: 'railway', from, act: 'setSale', result: 'DONE' },
      { caller: 'timetables', act: 'publish', result: 'RUN_EXISTS' },
    ]);
  });

  it('checks the permission for a method itself, whatever the other node checked', async () => {
    await start();
    const lines: AuditLine[] = [];
    leader.audit = (line) => lines.push(line);
    const call = {
      id: 1,
      asked: { method: 'Placement/SetMaintenance' },
      caller: 'bob',
      role: 'buyer',
      timeoutMs: 1_000,
    };
    follower.running.core.transport.send(leader.id, { forwardedCalls: [call] });
    await cluster.run(100);
    expect(lines).toMatchObject([
      { caller: 'bob', act: 'Placement/SetMaintenance', result: 'PERMISSION_DENIED' },
    ]);
  });

  it('does not run a call that was meant for an earlier process', async () => {
    await start();
    const sent = vi.spyOn(follower.running.core.transport, 'send');
    await cluster.finish(forward(RAILWAY, closeSale()));
    const [, frame] = sent.mock.calls.find(([, { forwardedCalls }]) => forwardedCalls)!;
    leader.kill();
    await cluster.finish(leader.start());
    await cluster.run(3_000);
    const executed = vi.spyOn(leader.services.tickets, 'execute');
    expect(follower.running.core.transport.send(leader.id, frame)).toBe(true);
    await cluster.run(1_000);
    expect(executed).not.toHaveBeenCalled();
  });

  it('runs a call once although its frame arrives twice', async () => {
    await start();
    const executed = vi.spyOn(leader.services.tickets, 'execute');
    cluster.network.weather = { ...CALM, duplicateChance: 1 };
    await cluster.finish(forward(RAILWAY, closeSale()));
    await cluster.run(3_000);
    expect(executed).toHaveBeenCalledTimes(1);
  });
});

describe('the node that forwards', () => {
  it('takes one hop: a node that does not lead names the leader, and Forward cannot be forwarded', async () => {
    await start();
    const third = cluster.nodes.find((node) => node !== leader && node !== follower)!;
    await expect(
      cluster.finish(forward(RAILWAY, { ...closeSale(), nodeId: third.id })),
    ).rejects.toMatchObject({
      reason: 'NOT_LEADER',
      metadata: { leader_node: leader.id },
    });
    await expect(forward(RAILWAY, { method: 'Forwarding/Forward' })).rejects.toMatchObject({
      reason: 'INVALID_REQUEST',
    });
  });

  it('reports UNKNOWN if the result is lost, and a refusal only if it sent nothing', async () => {
    const client = await start();
    cluster.network.cutOneWay(leader.id, follower.id);
    await expect(cluster.finish(forward(RAILWAY, closeSale()))).rejects.toMatchObject({ reason: 'UNKNOWN' });
    await expect(buy(client, 'p0')).rejects.toMatchObject({ reason: 'SALE_CLOSED' });
    await expect(forward(RAILWAY, closeSale())).rejects.toMatchObject({ reason: 'NO_LEADER' });
  });

  it('refuses a request that is too large, and calls beyond its limit', async () => {
    await start();
    const large = { method: 'Tickets/Execute', request: new Uint8Array(FORWARDED_BYTES_MAX + 1) };
    await expect(forward(RAILWAY, large)).rejects.toThrow(`the limit is ${FORWARDED_BYTES_MAX}`);
    const calls = Array.from({ length: CALLS_MAX }, () => forward(RAILWAY, closeSale()));
    await expect(forward(RAILWAY, closeSale())).rejects.toMatchObject({ reason: 'SERVER_BUSY' });
    await cluster.finish(Promise.all(calls));
    await cluster.finish(forward(RAILWAY, closeSale()));
  });
});

describe('a caller that is limited to key prefixes', () => {
  it('keeps that limit when its command is forwarded', async () => {
    await start();
    group = PLAIN_GROUP;
    leader = await cluster.waitForLeader(group);
    follower = cluster.nodes.find((node) => node !== leader)!;
    const put = (key: string) =>
      cluster.finish(
        forward(
          { id: 'basket', role: 'keys', prefixes: ['basket/'] },
          execute({ requestId: key, notAfterMs: notAfter(cluster.time.nowMs), kvPut: { key } }),
        ),
      );
    await expect(put('stock/1')).rejects.toMatchObject({ reason: 'PERMISSION_DENIED' });
    expect(pb.Outcome.decode((await put('basket/1')).response).answer?.kv?.found).toBe(true);
  });
});

it('queues a forwarded read under the name of its caller', async () => {
  await start({ queuesCalls: true });
  const queued = vi.spyOn(WorkScheduler.prototype, 'run');
  const request = pb.KvScanRequest.encode({ routed: { group: PLAIN_GROUP }, from: 'a' }).finish();
  await cluster.finish(forward({ id: 'admin', role: 'operator' }, { method: 'Kv/Scan', request }));
  expect(queued.mock.calls.map(([job]) => job)).toMatchObject([{ work: 'query', caller: 'admin' }]);
});
