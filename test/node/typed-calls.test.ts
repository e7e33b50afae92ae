/** Tests the typed calls at nodes that have to route and forward them. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WorkScheduler } from '../../src/edge/admission/work-scheduler.js';
import type { AuditLine } from '../../src/edge/identity/audit.js';
import type { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import { plainKey } from '../../src/proto/keys.js';
import type { Caller } from '../../src/proto/principal.js';
import { KEYS, KV, queryName, type Rpc, SALES_CALLS } from '../../src/proto/services.js';
import { WATCH_READS_MAX } from '../../src/rules/cluster/changes.js';
import { WATCHES_MAX } from '../../src/server/typed/typed-service.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import { changeGroup } from '../sim/change-group.js';
import type { Cluster, ClusterOptions } from '../sim/cluster.js';
import type { SimNode } from '../sim/sim-node.js';
import { at, connect, onSale, runOf, soldOf } from '../sim/split-world.js';
import { FROM, OPERATOR, typedCaller } from './typed-caller.js';

const ALICE: Caller = { id: 'alice', role: 'buyer' };
const JOURNEY = { train: 'G5', date: runOf('G5').date, fromStation: 'VNP', toStation: 'AOH' };
const PURCHASE = { ...JOURNEY, seatClass: 'second', passengers: [{ passengerId: 'p' }] };

let cluster: Cluster;
let group: number;

async function start(options: Partial<ClusterOptions> = {}): Promise<void> {
  ({ cluster, group } = await onSale(options));
  await cluster.run(5_000);
}

/** Returns a node that does not lead the group. */
async function other(of = PLAIN_GROUP): Promise<SimNode> {
  const leader = await cluster.waitForLeader(of);
  return cluster.nodes.find((node) => node !== leader && node.up)!;
}

const call = typedCaller(() => cluster);

function watch(node: SimNode, request: pb.WatchKeysRequest.$Properties, caller = OPERATOR) {
  const stop = new AbortController();
  const decoded = KEYS.watch.requestDeserialize(KEYS.watch.requestSerialize(request));
  const responses = node.services.typed.watch(caller, decoded, stop.signal)[Symbol.asyncIterator]();
  const keys: string[] = [];
  /** Reads until `count` keys have arrived in all, and returns the last cursor. */
  const until = async (count: number): Promise<string> => {
    for (;;) {
      const response: pb.WatchKeysResponse.$Properties = (await cluster.finish(responses.next())).value;
      keys.push(...(response.changes ?? []).map(({ key }) => key ?? ''));
      if (keys.length >= count && response.caughtUp) return response.cursor ?? '';
    }
  };
  return { keys, until, responses, stop };
}

const splitKeys = (key: string) => changeGroup(cluster, PLAIN_GROUP, { splitGroup: { key: plainKey(key) } });
function isolate(node: SimNode): void {
  for (const each of cluster.nodes) if (each !== node) cluster.network.cut(node.id, each.id);
}

/** Begins a call without advancing the time. `ended` resolves to OK or the reason of the failure. */
function begin(node: SimNode, method: Rpc, request: object, timeoutMs = 60_000, from = FROM) {
  const stop = new AbortController();
  const decoded = method.requestDeserialize(method.requestSerialize(request));
  const ended = node.services.typed
    .call(method.path, OPERATOR, from, decoded, node.clock.wallMs() + timeoutMs, stop.signal)
    .then(
      () => 'OK',
      ({ reason }: RailkvError) => reason,
    );
  return { stop, ended };
}

const denied = { reason: 'PERMISSION_DENIED' };

describe('keys', () => {
  it('are written, read, scanned and deleted at a node that hosts no replica of their groups', async () => {
    await start({ replicas: 1, ackQuorum: 1 });
    const node = await other();
    const keys = Array.from({ length: 40 }, (_, number) => `k/${String(number).padStart(2, '0')}`);
    for (const key of keys) await call(node, KEYS.put, { key, value: Buffer.alloc(60_000, key) });
    await splitKeys('k/30');
    const scanned: string[] = [];
    for (let start: string | undefined = ''; start !== undefined;) {
      const page: pb.ScanKeysResponse = await call(node, KEYS.scan, { prefix: 'k/', start });
      expect(page.pairs.length).toBeLessThan(20);
      scanned.push(...page.pairs.map(({ key }) => key));
      start = page.nextStart || undefined;
    }
    expect(scanned).toEqual(keys);
    const { revision } = await call(node, KEYS.put, { key: 'z', text: '票', ttlMs: 60_000 });
    const read = await call(node, KEYS.get, { key: 'z' });
    expect([Buffer.from(read.value).toString(), read.revision, read.expiresMs > 0]).toEqual([
      '票',
      revision,
      true,
    ]);
    const txn = await call(node, KEYS.txn, {
      conditions: [{ key: 'z', revision: 0 }],
      success: [{ key: 'z', put: {} }],
      failure: [{ key: 'z', get: {} }],
    });
    expect(txn).toMatchObject({ succeeded: false, results: [{ found: true, revision }] });
    expect((await call(node, KEYS.delete, { key: 'z' })).found).toBe(true);
    expect((await call(node, KEYS.get, { key: 'z' })).found).toBe(false);
  });

  it("are read at a follower's own replica, which has the latest write", async () => {
    await start();
    const [leader, node] = [await cluster.waitForLeader(PLAIN_GROUP), await other()];
    await call(leader, KEYS.put, { key: 'k', text: 'latest' });
    const sent = vi.spyOn(node.running.core.transport, 'send');
    expect(String((await call(node, KEYS.get, { key: 'k' })).value)).toBe('latest');
    const forwarded = sent.mock.calls.flatMap(([, frame]) => frame.forwardedCalls ?? []);
    expect(forwarded.map(({ asked }) => asked?.method)).not.toContain(queryName(KV.get));
  });

  it('are not read without a quorum', async () => {
    await start();
    const node = await other();
    await call(node, KEYS.put, { key: 'k', text: '1' });
    isolate(node);
    await expect(call(node, KEYS.get, { key: 'k' })).rejects.toMatchObject({ name: 'RailkvError' });
    await expect(call(node, KEYS.scan, {})).rejects.toMatchObject({ name: 'RailkvError' });
  });
});

describe('a purchase that names a train which no search offers', () => {
  it('is replayed, or fails with the real cause, at a node without a replica of its line', async () => {
    await start({ replicas: 1, ackQuorum: 1 });
    const node = await other(group);
    const purchase = { ...PURCHASE, requestId: 'buy' };
    await call(node, SALES_CALLS.buy, purchase);
    const { tickets } = await connect(cluster, 'app');
    await cluster.finish(tickets.cancelRun({ run: runOf('G5'), reason: 'Landslide' }));
    await cluster.run(5_000);
    expect(await call(node, SALES_CALLS.buy, purchase)).toMatchObject({ state: 'refunded', replayed: true });
    await expect(call(node, SALES_CALLS.buy, PURCHASE)).rejects.toMatchObject({ reason: 'RUN_CANCELLED' });
    await expect(call(node, SALES_CALLS.buy, { ...PURCHASE, train: 'X9' })).rejects.toMatchObject({
      reason: 'RUN_NOT_FOUND',
    });
  });
});

describe('a request id', () => {
  it('returns the first result at every node, 13 minutes later and after a split', async () => {
    await start();
    const addition = { success: [{ key: 'n', add: { by: 1 } }], requestId: 'add' };
    const purchase = { ...PURCHASE, requestId: 'buy' };
    const sum = await call(await other(), KEYS.txn, addition);
    const order = await call(await other(group), SALES_CALLS.buy, purchase);
    await splitKeys('m');
    await changeGroup(cluster, group, { splitGroup: { key: at('G3') } });
    await cluster.run(13 * 60_000);
    await call(await other(), KEYS.put, { key: 'o' }); // A command sweeps the expired results.
    for (const node of cluster.nodes) {
      expect(await call(node, KEYS.txn, addition)).toEqual({ ...sum, replayed: true });
      expect(await call(node, SALES_CALLS.buy, purchase)).toEqual({ ...order, replayed: true });
    }
    expect(await soldOf(cluster, await connect(cluster, 'app'), runOf('G5'))).toBe(1);
  });

  it.each(['given', ''])('"%s" resolves an unknown outcome at another node', async (requestId) => {
    await start();
    const [leader, node] = [await cluster.waitForLeader(PLAIN_GROUP), await other()];
    const success = [{ key: 'n', add: { by: 1 } }];
    const { revision } = await call(node, KEYS.txn, { success, requestId: 'first' });
    const conditions = [{ key: 'n', revision }];
    cluster.network.cutOneWay(leader.id, node.id);
    const error = await call(node, KEYS.txn, { conditions, success, requestId }, OPERATOR, 500).then(
      () => undefined,
      (thrown: RailkvError) => thrown,
    );
    expect(error?.reason).toBe('UNKNOWN');
    const { results } = await call(leader, KEYS.txn, {
      conditions,
      success,
      requestId: error?.metadata['requestId'] ?? '',
    });
    expect(Buffer.from(results[0]!.value).toString()).toBe('2');
  });
});

describe('tickets', () => {
  it('are searched, bought, looked up and refunded by their owner only', async () => {
    await start({ replicas: 1, ackQuorum: 1 });
    const node = await other(group);
    const [offer] = (await call(node, SALES_CALLS.search, JOURNEY, ALICE)).offers;
    expect(offer).toMatchObject({ open: true, origin: { station: 'VNP' }, classes: [{ seatsLeft: 200 }] });
    const purchase = { offer: offer!, seatClass: 'second', passengers: [{ passengerId: 'p', seat: '1-2A' }] };
    const { reference, tickets } = await call(node, SALES_CALLS.buy, purchase, ALICE);
    expect(tickets).toMatchObject([{ passengerId: 'p', coach: 1, seat: '2A', state: 'sold' }]);
    const bob: Caller = { id: 'bob', role: 'buyer' };
    for (const ask of [
      (buyer: string) => call(node, SALES_CALLS.getOrder, { reference, buyer }, bob),
      (buyer: string) => call(node, SALES_CALLS.refund, { reference, buyer, allPassengers: true }, bob),
    ]) {
      await expect(ask('')).rejects.toMatchObject({ reason: 'ORDER_NOT_FOUND' });
      await expect(ask('alice')).rejects.toMatchObject(denied);
    }
    for (const selection of [{}, { allPassengers: true, passengerIds: ['p'] }])
      await expect(call(node, SALES_CALLS.refund, { reference, ...selection }, ALICE)).rejects.toMatchObject({
        metadata: { field: 'passenger_ids' },
      });
    await call(node, SALES_CALLS.refund, { reference, allPassengers: true }, ALICE);
    expect((await call(node, SALES_CALLS.getOrder, { reference }, ALICE)).state).toBe('refunded');
  });

  it('are not sold past a waiting room', async () => {
    await start();
    const node = await other(group);
    const operator = await connect(cluster, 'app');
    await cluster.finish(operator.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID }));
    const opensMs = Math.floor(node.clock.wallMs());
    const room = { id: 'spring', date: JOURNEY.date, opensMs, endsMs: opensMs + 600_000 };
    await cluster.finish(operator.rooms.create(room));
    await cluster.run(3_000);
    await expect(call(node, SALES_CALLS.buy, { ...PURCHASE, noPrice: true })).rejects.toThrow('spring');
    expect(await soldOf(cluster, operator, runOf('G5'))).toBe(0);
  });

  it('obey the sales mode, and a sale without a price is audited once', async () => {
    await start();
    await cluster.finish(
      (await connect(cluster, 'app')).operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID }),
    );
    await cluster.run(3_000);
    const [leader, node] = [await cluster.waitForLeader(group), await other(group)];
    const lines: AuditLine[] = [];
    await expect(call(node, SALES_CALLS.buy, PURCHASE, ALICE)).rejects.toMatchObject({
      reason: 'PAYMENT_REQUIRED',
    });
    await expect(call(node, SALES_CALLS.buy, { ...PURCHASE, noPrice: true }, ALICE)).rejects.toMatchObject(
      denied,
    );
    leader.audit = (line) => lines.push(line);
    for (const each of [node, leader]) {
      const purchase = { ...PURCHASE, passengers: [{ passengerId: each.id }], noPrice: true, buyer: 'alice' };
      await call(each, SALES_CALLS.buy, purchase, { id: 'counter', role: 'seller' });
    }
    const line = { caller: 'counter', act: 'purchase', buyer: 'alice', noPrice: true };
    expect(lines.filter(({ result }) => result === 'DONE')).toMatchObject([
      { ...line, from: `${FROM} through node ${node.id}` },
      { ...line, from: FROM },
    ]);
  });

  it("map an agency's customer once, whether or not the call is forwarded", async () => {
    await start();
    const [leader, node] = [await cluster.waitForLeader(group), await other(group)];
    const north: Caller = { id: 'north', role: 'agency' };
    for (const each of [node, leader]) {
      const purchase = { ...PURCHASE, passengers: [{ passengerId: each.id }], buyer: '1001' };
      const { reference } = await call(each, SALES_CALLS.buy, purchase, north);
      const read = (buyer: string, caller: Caller) =>
        call(node, SALES_CALLS.getOrder, { reference, buyer }, caller);
      expect(await read('1001', north)).toMatchObject({ reference });
      expect(await read('railkv:north:1001', { id: 'carl', role: 'clerk' })).toMatchObject({ reference });
      await expect(read('1001', { ...north, id: 'south' })).rejects.toMatchObject({
        reason: 'ORDER_NOT_FOUND',
      });
    }
  });
});

it("a token's prefixes and the reserved prefix apply at every node", async () => {
  await start();
  const basket: Caller = { id: 'app', role: 'keys', prefixes: ['basket/'] };
  const unlimited: Caller = { id: 'app', role: 'keys' };
  await call(await other(), KEYS.put, { key: 'railkv/secret' });
  for (const node of cluster.nodes) {
    await call(node, KEYS.put, { key: 'basket/1' }, basket);
    for (const ask of [
      (key: string, caller: Caller) => call(node, KEYS.put, { key }, caller),
      (key: string, caller: Caller) => call(node, KEYS.get, { key }, caller),
      (key: string, caller: Caller) => call(node, KEYS.delete, { key }, caller),
    ]) {
      await expect(ask('stock/1', basket)).rejects.toMatchObject(denied);
      await expect(ask('railkv/secret', unlimited)).rejects.toMatchObject(denied);
    }
    await expect(call(node, KEYS.txn, { success: [{ key: 's', get: {} }] }, basket)).rejects.toMatchObject(
      denied,
    );
    await expect(call(node, KEYS.scan, {}, basket)).rejects.toMatchObject(denied);
    await expect(watch(node, {}, basket).until(1)).rejects.toMatchObject(denied);
    expect((await call(node, KEYS.scan, { prefix: 'basket/' }, basket)).pairs).toHaveLength(1);
    expect((await call(node, KEYS.scan, {}, unlimited)).pairs).toMatchObject([{ key: 'basket/1' }]);
  }
});

it('a malformed or oversized call names its field, and changes nothing', async () => {
  await start();
  const node = await other();
  const [key, long, large] = ['k', 'k'.repeat(257), Buffer.alloc(65_537)];
  const reference = 'line/G5/2026-12-02/id';
  const calls: [field: string, send: () => Promise<unknown>][] = [
    ['key', () => call(node, KEYS.put, {})],
    ['key', () => call(node, KEYS.get, { key: long })],
    ['key', () => call(node, KEYS.delete, {})],
    ['value', () => call(node, KEYS.put, { key, value: large })],
    ['text', () => call(node, KEYS.put, { key, text: large.toString() })],
    ['text', () => call(node, KEYS.put, { key, text: 'a', value: Buffer.of(1) })],
    ['ttl_ms', () => call(node, KEYS.put, { key, ttlMs: 2 ** 60 })],
    ['request_id', () => call(node, KEYS.put, { key, requestId: 'a b' })],
    ['limit', () => call(node, KEYS.scan, { limit: 5_001 })],
    ['start', () => call(node, KEYS.scan, { start: long })],
    ['transaction', () => call(node, KEYS.txn, {})],
    ['success[1].action', () => call(node, KEYS.txn, { success: [{ key, put: {} }, { key }] })],
    ['success[0].action', () => call(node, KEYS.txn, { success: [{ key, leave: { ticket: 't' } }] })],
    [
      'failure[0].action',
      () => call(node, KEYS.txn, { failure: [{ key, acquire: { ticket: 't', ttlMs: 5_000 } }] }),
    ],
    ['cursor', () => watch(node, { cursor: 'x' }).until(1)],
    ['end', () => watch(node, { start: 'b', end: 'a' }).until(1)],
    ['key', () => watch(node, { key, prefix: 'a' }).until(1)],
    ['date', () => call(node, SALES_CALLS.search, { ...JOURNEY, date: '2026-02-30' })],
    ['from_station', () => call(node, SALES_CALLS.search, {})],
    ['train', () => call(node, SALES_CALLS.buy, {})],
    ['offer', () => call(node, SALES_CALLS.buy, { ...PURCHASE, offer: {} })],
    ['offer.origin.station', () => call(node, SALES_CALLS.buy, { offer: { run: runOf('G5') } })],
    ['seat_class', () => call(node, SALES_CALLS.buy, JOURNEY)],
    ['passengers', () => call(node, SALES_CALLS.buy, { ...PURCHASE, passengers: [] })],
    ['buyer', () => call(node, SALES_CALLS.buy, { ...PURCHASE, buyer: 'a b' })],
    ['reference', () => call(node, SALES_CALLS.getOrder, { reference: 'x' })],
    ['passenger_ids[0]', () => call(node, SALES_CALLS.refund, { reference, passengerIds: [''] })],
  ];
  for (const [field, send] of calls)
    await expect(send(), field).rejects.toMatchObject({ reason: 'INVALID_REQUEST', metadata: { field } });
  expect((await call(node, KEYS.scan, {})).pairs).toEqual([]);
  expect(await soldOf(cluster, await connect(cluster, 'app'), runOf('G5'))).toBe(0);
});

describe('a cancelled call', () => {
  it('of any method ends without effect at a node that is cut off', async () => {
    await start();
    const node = await other();
    await call(node, KEYS.put, { key: 'kept' });
    const { reference } = await call(node, SALES_CALLS.buy, PURCHASE);
    isolate(node);
    await cluster.run(5_000);
    const calls = [
      begin(node, KEYS.put, { key: 'put', requestId: 'put' }),
      begin(node, KEYS.delete, { key: 'kept' }),
      begin(node, KEYS.txn, { success: [{ key: 'txn', put: {} }] }),
      begin(node, KEYS.get, { key: 'kept' }),
      begin(node, KEYS.scan, {}),
      begin(node, SALES_CALLS.buy, { ...PURCHASE, passengers: [{ passengerId: 'q' }, { passengerId: 'r' }] }),
      begin(node, SALES_CALLS.refund, { reference, allPassengers: true }),
      begin(node, SALES_CALLS.getOrder, { reference }),
    ];
    await cluster.run(1_000);
    for (const { stop } of calls) stop.abort();
    cluster.network.heal();
    await cluster.run(10_000);
    for (const { ended } of calls) expect(await ended).toBe('NO_LEADER');
    expect((await call(node, KEYS.scan, {})).pairs).toMatchObject([{ key: 'kept' }]);
    expect(await soldOf(cluster, await connect(cluster, 'app'), runOf('G5'))).toBe(1);
  });

  it("leaves the leader's queue, also if it was forwarded", async () => {
    await start();
    const [leader, node] = [await cluster.waitForLeader(PLAIN_GROUP), await other()];
    const queue = leader.running.core.registry.tickets(PLAIN_GROUP)!;
    const held = vi.spyOn(queue, 'offer').mockReturnValue();
    const calls = [leader, node].map((each) => begin(each, KEYS.put, { key: each.id }));
    await cluster.until(() => queue.size === 2, 'both commands are queued');
    for (const { stop } of calls) stop.abort();
    await cluster.run(50);
    held.mockRestore();
    await call(node, KEYS.put, { key: 'later' });
    expect((await call(node, KEYS.scan, {})).pairs).toMatchObject([{ key: 'later' }]);
  });

  it("takes none of its caller's other calls with it, and each keeps its address and its deadline", async () => {
    await start();
    const [leader, node] = [await cluster.waitForLeader(group), await other(group)];
    const lines: AuditLine[] = [];
    leader.audit = (line) => lines.push(line);
    const queue = leader.running.core.registry.tickets(group)!;
    const held = vi.spyOn(queue, 'offer').mockReturnValue();
    const buy = (id: string, timeoutMs = 60_000) =>
      begin(
        node,
        SALES_CALLS.buy,
        { ...PURCHASE, passengers: [{ passengerId: id }], buyer: id, requestId: id },
        timeoutMs,
        id,
      );
    const calls = [buy('cancelled'), buy('late', 500), buy('kept')];
    await cluster.until(() => queue.size === 3, 'all commands are queued');
    calls[0]!.stop.abort();
    await cluster.run(1_000);
    held.mockRestore();
    expect(await cluster.finish(Promise.all(calls.map(({ ended }) => ended)))).toEqual([
      'UNKNOWN',
      'UNKNOWN',
      'OK',
    ]);
    expect(lines.filter(({ result }) => result === 'DONE')).toMatchObject([
      { buyer: 'kept', from: `kept through node ${node.id}` },
    ]);
  });

  it('does not run if its frame arrives after a partition, without the cancellation', async () => {
    await start();
    const [leader, node] = [await cluster.waitForLeader(PLAIN_GROUP), await other()];
    await call(node, KEYS.put, { key: 'first' });
    const { transport } = node.running.core;
    const sent = vi.spyOn(transport, 'send');
    isolate(node);
    const { stop } = begin(node, KEYS.put, { key: 'late' });
    await cluster.run(100);
    stop.abort();
    await cluster.run(5_000);
    cluster.network.heal();
    transport.send(...sent.mock.calls.find(([to, frame]) => to === leader.id && frame.forwardedCalls)!);
    await cluster.run(1_000);
    expect((await call(leader, KEYS.get, { key: 'late' })).found).toBe(false);
  });
});

it('a write that a failover keeps from running is unavailable, and not rejected', async () => {
  await start();
  const [leader, node] = [await cluster.waitForLeader(PLAIN_GROUP), await other()];
  await call(node, KEYS.put, { key: 'first' });
  isolate(leader);
  const calls = Array.from(
    { length: 50 },
    (_, n) => begin(node, KEYS.put, { key: `k${n}` }, 1_000 + 50 * n).ended,
  );
  const reasons = await cluster.finish(Promise.all(calls));
  expect(new Set(reasons.filter((reason) => reason !== 'UNKNOWN'))).toEqual(new Set(['NO_LEADER', 'OK']));
  for (const { key } of (await call(node, KEYS.scan, { prefix: 'k' })).pairs)
    expect(reasons[Number(key.slice(1))]).not.toBe('NO_LEADER');
});

describe('a watch', () => {
  const waiting = (): number =>
    cluster.nodes.reduce((sum, { running }) => sum + running.stats().waitingReads, 0);

  it('does not begin with a value that was already replaced', async () => {
    await start();
    const [leader, node] = [await cluster.waitForLeader(PLAIN_GROUP), await other()];
    await call(node, KEYS.put, { key: 'k', text: 'old' });
    await cluster.run(500);
    isolate(node);
    await call(leader, KEYS.put, { key: 'k', text: 'new' });
    await expect(watch(node, { key: 'k' }).until(1)).rejects.toMatchObject({ reason: 'UNREACHABLE' });
  });

  it('sends small responses to a slow reader of several groups, and releases its reads', async () => {
    await start();
    const node = await other();
    for (const key of 'dcb') await splitKeys(key);
    for (const prefix of 'abcd')
      for (const n of '1234') await call(node, KEYS.put, { key: prefix + n, value: Buffer.alloc(60_000) });
    const { responses, stop } = watch(node, {});
    const counts: number[] = [];
    for (let caughtUp = false; !caughtUp; await cluster.run(1_000)) {
      const { value } = await cluster.finish(responses.next());
      counts.push(value.changes.length);
      caughtUp = value.caughtUp;
    }
    expect(counts).toEqual([4, 4, 4, 4]);
    const ended = responses.next();
    await cluster.run(200);
    expect(waiting()).toBe(4);
    stop.abort();
    await cluster.run(200);
    expect([(await ended).done, waiting()]).toEqual([true, 0]);
  });

  it('reads its first pass as bulk work at each node that handles a page, and later changes immediately', async () => {
    await start({ replicas: 1, ackQuorum: 1, queuesCalls: true });
    const [leader, node] = [await cluster.waitForLeader(PLAIN_GROUP), await other()];
    for (let n = 0; n < 15; n += 1) await call(node, KEYS.put, { key: `k${n}`, value: Buffer.alloc(60_000) });
    const queued = vi.spyOn(WorkScheduler.prototype, 'run');
    onTestFinished(() => queued.mockRestore());
    const bulkJobs = (): number => queued.mock.calls.filter(([{ work }]) => work === 'bulk').length;
    const local = watch(leader, {});
    await local.until(15);
    expect(bulkJobs()).toBe(3);
    const forwarded = watch(node, {});
    await forwarded.until(15);
    expect(bulkJobs()).toBe(3 + 2 * 3);
    await call(node, KEYS.put, { key: 'later' });
    for (const each of [local, forwarded]) await each.until(16);
    expect(bulkJobs()).toBe(3 + 2 * 3);
  });

  it('reads the backlog of only one group at a time while the node has many watches', async () => {
    await start({ queuesCalls: true });
    const node = await other();
    for (const key of 'dcb') await splitKeys(key);
    await cluster.run(2_000);
    for (let n = 0; n < 63; n += 1) await watch(node, { key: 'a' }).until(0);
    const reads = cluster.nodes.map(({ services }) => vi.spyOn(services.changes, 'keys'));
    await cluster.finish(watch(node, {}).responses.next());
    await cluster.run(1_000);
    const served = reads
      .flatMap(({ mock }) => mock.settledResults)
      .filter(({ type }) => type === 'fulfilled');
    expect(served).toHaveLength(1);
  });

  it('is counted by its groups, and waits in more forwarded reads than commands may use', async () => {
    await start({ replicas: 1, ackQuorum: 1 });
    const node = await other();
    const bounds = 'onmlkjihgfedcb';
    for (const key of bounds) await splitKeys(key);
    await cluster.run(2_000);
    const watches = Array.from({ length: WATCH_READS_MAX / (bounds.length + 1) }, (_, n) =>
      watch(node, {}, { ...OPERATOR, id: `caller${n}` }),
    );
    const seen = watches.map(async ({ responses }) => {
      for (;;) {
        const { done, value } = await responses.next();
        if (done || value.changes?.length) return value?.changes[0].key;
      }
    });
    const refused = watch(node, { key: 'a' }).responses.next();
    const kept = 70;
    for (const { stop } of watches.slice(kept)) stop.abort();
    await expect(refused).rejects.toThrow('watches times groups');
    await cluster.run(3_000);
    expect(waiting()).toBe(kept * (bounds.length + 1));
    await call(node, KEYS.put, { key: 'z' });
    expect(new Set(await cluster.finish(Promise.all(seen.slice(0, kept))))).toEqual(new Set(['z']));
  });

  it('follows a split, and resumes from its cursor at another node', async () => {
    await start({ replicas: 1, ackQuorum: 1 });
    const node = await other();
    const put = (key: string) => call(node, KEYS.put, { key });
    await put('w/a');
    const first = watch(node, { prefix: 'w/' });
    await first.until(1);
    await splitKeys('w/m');
    await put('w/z');
    const cursor = await first.until(2);
    expect(first.keys).toEqual(['w/a', 'w/z']);
    await put('w/b');
    await put('w/y');
    const second = watch(cluster.nodes.find((each) => each !== node)!, { prefix: 'w/', cursor });
    await second.until(2);
    expect(second.keys.sort()).toEqual(['w/b', 'w/y']);
  });

  it('ends at a node that is cut off from its peers', async () => {
    await start({ replicas: 1, ackQuorum: 1 });
    const node = await other();
    const watched = watch(node, {});
    await watched.until(0);
    isolate(node);
    await expect(watched.until(1)).rejects.toMatchObject({ reason: 'UNREACHABLE' });
  });

  it("shares its request and its response with the caller's other watches of the key, and outlives them", async () => {
    await start();
    const node = await other();
    const [first, second, third] = [1, 2, 3].map(() => watch(node, { key: 'a' }));
    const stranger = watch(node, { key: 'a' }, { ...OPERATOR, id: 'stranger' });
    const watches = [first!, second!, third!, stranger];
    for (const each of watches) await each.until(0);
    const responses = Promise.all(watches.map((each) => each.responses.next()));
    await cluster.run(100);
    expect(waiting()).toBe(2);
    first!.stop.abort();
    await call(node, KEYS.put, { key: 'a', text: '1' });
    const [left, ...served] = await cluster.finish(responses);
    expect(left?.done).toBe(true);
    expect(served.map(({ value }) => value.changes)).toMatchObject(Array(3).fill([{ key: 'a' }]));
    expect(served[0]?.value).toBe(served[1]?.value);
    const ends = Promise.all(watches.map((each) => each.responses.next()));
    await cluster.run(100);
    for (const { stop } of watches) stop.abort();
    await cluster.finish(ends);
    await cluster.run(200);
    expect(waiting()).toBe(0);
  });

  it('is refused beyond the limit, until another is cancelled', async () => {
    await start();
    const node = await other();
    const watches = Array.from({ length: WATCHES_MAX }, () => watch(node, {}));
    for (const each of watches) await each.until(0);
    await expect(watch(node, {}).until(0)).rejects.toMatchObject({ reason: 'SERVER_BUSY' });
    const ended = watches[0]!.responses.next();
    await cluster.run(100);
    watches[0]!.stop.abort();
    expect((await cluster.finish(ended)).done).toBe(true);
    await watch(node, {}).until(0);
  });
});
