/** Tests sellers and their customers on three whole nodes: who owns an order, who may change it, and who sold it. */

import { describe, expect, it } from 'vitest';
import type { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import type { CallerRole } from '../../src/proto/principal.js';
import type { Cluster } from '../sim/cluster.js';
import { notAfter, purchase, RUN } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';

let cluster: Cluster;
let group: number;

async function onSale(): Promise<void> {
  ({ cluster, group } = await trainOnSale());
}

type Who = { readonly caller: string; readonly role: CallerRole; readonly buyer?: string };
const SELLER: Who = { caller: 'kiosk-7', role: 'seller' };
const FOR_ALICE: Who = { ...SELLER, buyer: 'alice' };
const ALICE: Who = { caller: 'alice', role: 'buyer' };
const BOB: Who = { caller: 'bob', role: 'buyer' };

const hold = (id: string, who: Who): Promise<pb.Outcome.$Properties> =>
  cluster.execute(group, purchase(cluster.time.nowMs, id, { holdMs: 60_000 }), who);

function act(kind: 'confirm' | 'cancel' | 'refund', orderId: string, who: Who) {
  const requestId = `${kind}-${orderId}-${who.caller}-${who.buyer ?? ''}`;
  const command = {
    requestId,
    notAfterMs: notAfter(cluster.time.nowMs),
    [kind]: { order: { run: RUN, orderId } },
  };
  return cluster.execute(group, command, who);
}

const reasonOf = ({ answer, failure }: pb.Outcome.$Properties): string =>
  failure?.reason ?? answer?.refusal?.reason ?? 'done';

/** Reads an order from the leader as the given caller. Returns its state, or the reason of the rejection. */
async function look(orderId: string, { caller, role, buyer }: Who): Promise<string> {
  const { services } = await cluster.waitForLeader(group);
  const request = new pb.GetOrderRequest({
    routed: { group, buyer: buyer ?? '' },
    order: { run: RUN, orderId },
    read: { level: 2 },
  });
  try {
    const asked = services.tickets.getOrder({ id: caller, role }, request, Number.POSITIVE_INFINITY);
    return (await cluster.finish(asked)).order?.state ?? '';
  } catch (error) {
    return (error as RailkvError).reason;
  }
}

describe('a seller', () => {
  it('buys for a buyer, who then owns the order and is the only buyer who can find or end it', async () => {
    await onSale();
    expect(reasonOf(await hold('o-1', FOR_ALICE))).toBe('done');
    expect(await look('o-1', ALICE)).toBe('held');
    expect(await look('o-1', FOR_ALICE)).toBe('held');
    expect(await look('o-1', SELLER)).toBe('ORDER_NOT_FOUND');
    expect(await look('o-1', BOB)).toBe('ORDER_NOT_FOUND');
    expect(reasonOf(await act('cancel', 'o-1', SELLER))).toBe('ORDER_NOT_FOUND');
    expect(reasonOf(await act('cancel', 'o-1', ALICE))).toBe('done');
    expect(await look('o-1', FOR_ALICE)).toBe('cancelled');
  });

  it('confirms, refunds and cancels an order that the buyer placed directly', async () => {
    await onSale();
    await hold('o-1', ALICE);
    await hold('o-2', ALICE);
    expect(reasonOf(await act('confirm', 'o-1', FOR_ALICE))).toBe('done');
    expect(reasonOf(await act('refund', 'o-1', FOR_ALICE))).toBe('done');
    expect(reasonOf(await act('cancel', 'o-2', FOR_ALICE))).toBe('done');
  });

  it('gets the same answer for the same request id as the buyer does', async () => {
    await onSale();
    const command = purchase(cluster.time.nowMs, 'o-1');
    const first = await cluster.execute(group, command, FOR_ALICE);
    for (const who of [FOR_ALICE, ALICE]) {
      const again = await cluster.execute(group, command, { ...who, maybeDone: true });
      expect(again.answer?.repeated).toBe(true);
      expect(again.answer?.order).toEqual(first.answer?.order);
    }
  });

  it('can act for a buyer only in commands about orders', async () => {
    await onSale();
    const closing = {
      requestId: 'close',
      notAfterMs: notAfter(cluster.time.nowMs),
      setSale: { run: RUN, open: false },
    };
    const asOperator = { caller: 'olga', role: 'operator', buyer: 'alice' } as const;
    expect(reasonOf(await cluster.execute(group, closing, asOperator))).toBe('INVALID_REQUEST');
    expect(reasonOf(await hold('o-1', ALICE))).toBe('done');
  });

  it('sends orders of several buyers in one message, and each order goes to its own buyer', async () => {
    await onSale();
    const { services, clock } = await cluster.waitForLeader(group);
    const item = (sequence: number, buyer: string) => ({
      sequence,
      routed: { group, buyer },
      command: pb.Command.encode(purchase(cluster.time.nowMs, `o-${sequence}`)).finish(),
    });
    const outcomes: pb.Outcome.$Properties[] = [];
    services.tickets.executeBatch(
      { id: 'kiosk-7', role: 'seller' },
      new pb.CommandBatch({ commands: [item(1, 'alice'), item(2, 'bob'), item(3, ''), item(4, 'alice')] }),
      clock.wallMs() + 5_000,
      (part) => outcomes.push(...part),
    );
    await cluster.until(() => outcomes.length === 4, 'every order is answered');
    expect(new Set(outcomes.map(reasonOf))).toEqual(new Set(['done']));
    expect(await look('o-1', ALICE)).toBe('sold');
    expect(await look('o-2', BOB)).toBe('sold');
    expect(await look('o-3', SELLER)).toBe('sold');
    expect(await look('o-4', BOB)).toBe('ORDER_NOT_FOUND');
    expect(await look('o-4', ALICE)).toBe('sold');
  });
});

describe('an agency', () => {
  const of = (caller: string, buyer = '1001'): Who => ({ caller, role: 'agency', buyer });

  it("reaches its own customer's order, which no other agency, seller or buyer of that name does", async () => {
    await onSale();
    expect(reasonOf(await hold('o-1', of('north')))).toBe('done');
    expect(await look('o-1', of('north'))).toBe('held');
    for (const other of [of('south'), { ...SELLER, buyer: '1001' }, { ...BOB, caller: '1001' }]) {
      expect(await look('o-1', other)).toBe('ORDER_NOT_FOUND');
      expect(reasonOf(await act('cancel', 'o-1', other))).toBe('ORDER_NOT_FOUND');
    }
    const id = 'railkv:north:1001';
    for (const other of [of('south', id), { ...SELLER, buyer: id }, { ...BOB, caller: id }])
      expect(await look('o-1', other)).toBe('PERMISSION_DENIED');
    expect(await look('o-1', { caller: 'carl', role: 'clerk', buyer: id })).toBe('held');
    expect(reasonOf(await act('cancel', 'o-1', of('north')))).toBe('done');
  });

  const confine = async (): Promise<void> => {
    const { services } = await cluster.waitForLeader(0);
    const settings = { sales: pb.SalesMode.SALES_MODE_PAID, trustedAgencies: { names: ['south'] } };
    await cluster.finish(
      services.operations.setSettings(
        { id: 'olga', role: 'operator' },
        new pb.SetSettingsRequest({ settings }),
        Infinity,
      ),
    );
    await cluster.run(5_000);
  };
  const buy = (id: string, who: Who) => cluster.execute(group, purchase(cluster.time.nowMs, id), who);

  it('that is confined buys nothing, and returns its earlier tickets only until the train leaves', async () => {
    await onSale();
    for (const id of ['o-1', 'o-2']) await buy(id, of('north'));
    await hold('o-3', of('north'));
    const { answer } = await buy('o-4', of('south'));
    await confine();
    expect(reasonOf(await buy('o-5', of('north')))).toBe('PAYMENT_REQUIRED');
    expect(reasonOf(await act('confirm', 'o-3', of('north')))).toBe('PAYMENT_REQUIRED');
    expect(reasonOf(await buy('o-6', of('south')))).toBe('done');
    expect(reasonOf(await act('refund', 'o-1', of('north')))).toBe('done');

    cluster.time.skipTo(answer!.order!.departureMs! - EPOCH_MS);
    await cluster.run(10_000);
    expect(reasonOf(await act('refund', 'o-2', of('north')))).toBe('DEPARTED');
    const service = { caller: 'orders', role: 'service', buyer: 'railkv:north:1001' } as const;
    expect(reasonOf(await act('refund', 'o-2', service))).toBe('DEPARTED');
    expect(await look('o-2', of('north'))).toBe('sold');
    expect(reasonOf(await act('refund', 'o-2', { ...service, caller: 'olga', role: 'operator' }))).toBe(
      'done',
    );
    expect(reasonOf(await act('refund', 'o-4', of('south')))).toBe('done');
  });

  it('that was confined just before a crash buys nothing while group 0 has not replayed its log', async () => {
    await onSale();
    const { services } = await cluster.waitForLeader(0);
    const operator = { id: 'olga', role: 'operator' } as const;
    const set = (settings: pb.PlacementSettings.$Properties) =>
      cluster.finish(
        services.operations.setSettings(operator, new pb.SetSettingsRequest({ settings }), Infinity),
      );
    await set({ sales: pb.SalesMode.SALES_MODE_PAID });
    await cluster.run(120_000); // the checkpoint of group 0 has no list
    await set({ trustedAgencies: { names: ['south'] } });
    const nodes = cluster.live();
    for (const node of nodes) node.kill();
    await cluster.finish(Promise.all(nodes.map((node) => node.start())));
    await cluster.until(() => nodes.every((node) => node.replica(group) !== undefined), 'the replicas run');
    nodes[0]!.replica(group)!.campaign();
    expect(reasonOf(await buy('o-1', of('north')))).toBe('PAYMENT_REQUIRED');
    expect(reasonOf(await buy('o-2', of('south')))).toBe('done');
  });

  it('is named as the seller when an order that stores none is read', async () => {
    await onSale();
    await hold('o-1', { caller: 'orders', role: 'service', buyer: 'railkv:north:1001' });
    const { services } = await cluster.waitForLeader(group);
    const request = new pb.GetOrderRequest({
      routed: { group, buyer: '1001' },
      order: { run: RUN, orderId: 'o-1' },
    });
    const asked = services.tickets.getOrder({ id: 'north', role: 'agency' }, request, Infinity);
    expect((await cluster.finish(asked)).order?.soldBy).toBe('agency:north');
  });

  it('lists only the orders that it has sold, and its cursors name no other buyer', async () => {
    ({ cluster, group } = await trainOnSale({}, 70));
    for (let at = 0; at < 300; at += 1) await buy(`o-${at}`, at % 3 === 0 ? of('north') : FOR_ALICE);
    await buy('same-name', { caller: 'north', role: 'seller' });
    const { services } = await cluster.waitForLeader(group);
    const pages: pb.ListOrdersResponse.$Properties[] = [];
    do {
      const request = new pb.ListOrdersRequest({
        routed: { group },
        run: RUN,
        after: pages.at(-1)?.next ?? null,
      });
      pages.push(
        await cluster.finish(services.tickets.listOrders({ id: 'north', role: 'agency' }, request, Infinity)),
      );
    } while (pages.at(-1)?.next?.length);
    expect(pages).toHaveLength(2);
    expect(Buffer.from(pages[0]!.next!).toString()).toMatch(/^\d+ \d+$/);
    const sellers = pages.flatMap(({ orders }) => orders!.map(({ order }) => order?.soldBy));
    expect(sellers).toEqual(Array(100).fill('agency:north'));
  });

  it('never reaches the buyer who has its own name', async () => {
    await onSale();
    await hold('o-1', ALICE);
    expect(await look('o-1', of('alice', 'alice'))).toBe('ORDER_NOT_FOUND');
    expect(await look('o-1', of('alice', ''))).toBe('INVALID_REQUEST');
  });
});

describe('a command', () => {
  it('is refused if its first body is not the effective one, because admission and audit read the first', async () => {
    await onSale();
    const { services, clock } = await cluster.waitForLeader(group);
    const nowMs = cluster.time.nowMs;
    const closing = pb.Command.encode({
      requestId: 'close',
      notAfterMs: notAfter(nowMs),
      setSale: { run: RUN, open: false },
    }).finish();
    const disguised = [
      pb.Command.encode({ getOutcome: {} }).finish(), // another body, which the last one replaces
      Uint8Array.of(0x88, 0x01, 0x01), // field 17, which a command does not have
      Uint8Array.of(0x4b, 0x4c), // a protobuf group, a wire type that no command uses
    ].map((first) => Buffer.concat([first, closing]));
    for (const [at, command] of [...disguised, closing].entries()) {
      const asked = services.tickets.execute(
        { id: 'olga', role: 'operator' },
        new pb.ExecuteRequest({ routed: { group }, command }),
        clock.wallMs() + 5_000,
      );
      const expected = at < disguised.length ? 'INVALID_REQUEST' : 'done';
      expect(reasonOf(await cluster.finish(asked)), String(at)).toBe(expected);
    }
  });
});

describe('a buyer', () => {
  it('who names another buyer is refused for purchases, later commands and reads, and nothing changes', async () => {
    await onSale();
    await hold('o-1', ALICE);
    const posing = { ...BOB, buyer: 'alice' };
    for (const kind of ['confirm', 'cancel', 'refund'] as const)
      expect(reasonOf(await act(kind, 'o-1', posing)), kind).toBe('PERMISSION_DENIED');
    expect(reasonOf(await hold('o-2', posing))).toBe('PERMISSION_DENIED');
    expect(await look('o-1', posing)).toBe('PERMISSION_DENIED');
    expect(await look('o-1', ALICE)).toBe('held');
    expect(await look('o-2', ALICE)).toBe('ORDER_NOT_FOUND');
  });

  it('cannot confirm, cancel or refund another buyer’s order, which appears not to exist', async () => {
    await onSale();
    await hold('o-1', ALICE);
    for (const kind of ['confirm', 'cancel', 'refund'] as const)
      expect(reasonOf(await act(kind, 'o-1', BOB)), kind).toBe('ORDER_NOT_FOUND');
    expect(await look('o-1', ALICE)).toBe('held');
  });

  it('gets no free ticket after a crash that follows the change to the mode paid', async () => {
    await onSale();
    await cluster.run(120_000); // the checkpoint of group 0 has the mode open
    const { services } = await cluster.waitForLeader(0);
    await cluster.finish(
      services.operations.setSettings(
        { id: 'olga', role: 'operator' },
        new pb.SetSettingsRequest({ settings: { sales: pb.SalesMode.SALES_MODE_PAID } }),
        Infinity,
      ),
    );
    await cluster.run(200);
    const nodes = cluster.live();
    for (const node of nodes) node.kill();
    await cluster.finish(Promise.all(nodes.map((node) => node.start())));
    await cluster.until(() => nodes.every((node) => node.replica(group) !== undefined), 'the replicas run');
    nodes[0]!.replica(group)!.campaign();
    expect(reasonOf(await hold('o-1', ALICE))).toBe('PAYMENT_REQUIRED');
  });
});
