import { describe, expect, it } from 'vitest';
import { pb } from '../../../proto/index.js';
import { LONG_RUNS_ENTRY_FORMAT, SHARED_ROWS_ENTRY_FORMAT } from '../../../proto/versions.js';
import { ordersRow, requestRow, runBucket } from '../buckets.js';
import { getOrder, missingOrder } from '../reads/reads.js';
import { follow, MINUTE, publish, purchase, RUN, T0 } from '../testing/commands.js';
import { encodeEntry, Replica } from '../testing/replica.js';
import { sameHash } from '../testing/same-hash.js';

const BUCKET = runBucket(RUN.line, RUN.train, RUN.date);
const DAY = 24 * 60 * MINUTE;

/** What the rows of the run have of its orders: by row, the ids that it holds and how many it was ever given. */
function rowsOf(replica: Replica): { readonly given: number; readonly ids: readonly string[] }[] {
  replica.checkpoint();
  return [...replica.store.rowsOf(BUCKET)]
    .filter(([key]) => key.startsWith('o'))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, value]) => {
      const { given, orders } = pb.OrdersRow.decode(value);
      return { given, ids: orders.map((bytes) => pb.SharedOrder.decode(bytes).requestId) };
    });
}

const ownRows = (replica: Replica): number =>
  [...replica.store.rowsOf(BUCKET)].filter(
    ([key, value]) => key.startsWith('r') && pb.RequestRow.decode(value).order,
  ).length;

/** Orders that are refunded immediately, so that five seats are enough for any number of them. */
function sell(replica: Replica, from: number, to: number, timeMs = T0): void {
  const notAfterMs = timeMs + MINUTE;
  for (let n = from; n < to; n += 1)
    for (const command of [
      purchase({}, { requestId: `r${n}`, notAfterMs }),
      follow('refund', `r${n}`, { requestId: `back${n}`, notAfterMs }),
    ])
      expect(replica.one(timeMs, command).refusal).toBeUndefined();
}

function orderOf(replica: Replica, orderId: string, caller = 'ann'): pb.Order.$Properties | null | undefined {
  const request = { order: { run: RUN, orderId } };
  replica.load(() => missingOrder(replica.machine, request));
  return getOrder(replica.machine, caller, request).order;
}

function onSale(departsInDays = 0): Replica {
  const replica = new Replica();
  const day = { dayStartMs: T0 + departsInDays * DAY };
  expect(replica.one(T0, publish(day, { requestId: 'publish' })).refusal).toBeUndefined();
  return replica;
}

describe('orders of a run', () => {
  it.each([{ given: 17 }, { given: 0, orders: [new Uint8Array(0)] }])(
    'are damaged where a row has more than fit in: $given given',
    (row) => {
      const rows = new Map([[ordersRow(0), pb.OrdersRow.encode(row).finish()]]);
      expect(() => Array.from(new Replica().machine.adopt(BUCKET, rows))).toThrow(/too many orders/);
    },
  );

  it('share rows of sixteen, cut by the log and not by when they are written', () => {
    const steady = onSale();
    const restless = onSale();
    sell(steady, 0, 18);
    for (let n = 0; n < 18; n += 1) {
      sell(restless, n, n + 1);
      if (n % 3 === 0) restless.checkpoint();
      if (n % 4 === 0) restless.restart();
    }
    expect(rowsOf(steady).map(({ given, ids }) => [given, ids.length])).toEqual([
      [16, 16],
      [2, 2],
    ]);
    restless.checkpoint();
    expect(restless.store.dump()).toEqual(steady.store.dump());
  });

  it('are deleted a day after they end, but the last row stays because it numbers the next', () => {
    const replica = onSale(30);
    sell(replica, 0, 18);
    const later = T0 + 2 * DAY;
    const touch = (n: number): void => {
      const notAfterMs = later + MINUTE;
      replica.one(later, follow('refund', 'none', { requestId: `touch${n}`, notAfterMs }));
    };
    for (let n = 0; n < 20; n += 1) touch(n);
    expect(rowsOf(replica)).toEqual([{ given: 2, ids: [] }]);
    replica.restart();
    sell(replica, 100, 101, later);
    expect(rowsOf(replica)).toEqual([{ given: 3, ids: ['r100'] }]);
    sell(replica, 101, 115, later);
    expect(rowsOf(replica).map(({ given }) => given)).toEqual([16, 1]);
  });

  it('leave nothing of a refusal whose id came again after it was swept', () => {
    const replica = onSale();
    const notAfterMs = T0 + MINUTE;
    replica.one(T0, purchase({ class: 'none' }, { requestId: 'r', notAfterMs }));
    replica.checkpoint();
    const own = (): number =>
      [...replica.store.rowsOf(BUCKET).keys()].filter((key) => key.startsWith('rann')).length;
    expect(own()).toBe(2); // that of the publication too
    const later = T0 + 20 * MINUTE;
    const again = purchase({}, { requestId: 'r', notAfterMs: later + MINUTE });
    expect(replica.one(later, again).refusal).toBeUndefined();
    expect([rowsOf(replica).map(({ ids }) => ids), own()]).toEqual([[['r']], 0]);
    replica.restart();
    expect(orderOf(replica, 'r')?.state).toBe('sold');
  });

  it('have a row each while older replicas read the entry, and both formats coexist', () => {
    const replica = onSale();
    const buy = (id: string, format: number): void => {
      const command = purchase({ passengers: [`p-${id}`], holdMs: 5 * MINUTE }, { requestId: id });
      expect(replica.apply(encodeEntry(T0, [{ command }], { format }))[0]?.order?.state).toBe('held');
    };
    buy('old', LONG_RUNS_ENTRY_FORMAT);
    buy('new', SHARED_ROWS_ENTRY_FORMAT);
    replica.restart();
    for (const id of ['old', 'new']) {
      const other = replica.one(T0, purchase({ passengers: [`p-${id}`] }));
      expect(other.refusal?.reason).toBe('PASSENGER_HOLDS_TRAIN');
      expect(replica.one(T0, follow('confirm', id)).order?.state).toBe('sold');
    }
    expect([ownRows(replica), rowsOf(replica).map(({ ids }) => ids)]).toEqual([1, [['new']]]);
    replica.restart();
    for (const id of ['old', 'new']) expect(orderOf(replica, id)?.state).toBe('sold');
  });

  it('are told apart where their ids have the same hash', () => {
    const replica = onSale();
    const ids = sameHash((id) => requestRow('ann', id));
    for (const requestId of ids) {
      expect(() => orderOf(replica, requestId)).toThrow('no such order');
      expect(replica.one(T0, purchase({}, { requestId })).order?.ref?.orderId).toBe(requestId);
    }
    replica.restart();
    replica.one(T0, follow('refund', ids[1]));
    expect(ids.map((id) => orderOf(replica, id)?.state)).toEqual(['sold', 'refunded']);
  });

  it('give a ticket each to passengers with the same hash, together or apart', () => {
    const replica = onSale();
    const [one, other] = sameHash();
    const buy = (requestId: string, ...passengers: string[]): string =>
      replica.one(T0, purchase({ passengers }, { requestId })).refusal?.reason ?? 'sold';
    expect([buy('a', one, other), buy('b', other)]).toEqual(['sold', 'PASSENGER_HOLDS_TRAIN']);
    replica.restart();
    replica.one(T0, follow('refund', 'a'));
    expect([buy('c', one), buy('d', other)]).toEqual(['sold', 'sold']);
    replica.one(T0, follow('refund', 'c'));
    expect([buy('e', other), buy('f', one)]).toEqual(['PASSENGER_HOLDS_TRAIN', 'sold']);
  });

  it('are found behind others of their row that were swept', () => {
    const replica = onSale(30);
    sell(replica, 0, 3);
    replica.one(T0, purchase({}, { requestId: 'stays' }));
    replica.checkpoint();
    sell(replica, 3, 9, T0 + 2 * DAY);
    expect(rowsOf(replica)[0]?.ids.slice(0, 2)).toEqual(['stays', 'r3']);
    const states = ['stays', 'r8'].map((id) => orderOf(replica, id)?.state);
    expect(states).toEqual(['sold', 'refunded']);
    expect(() => orderOf(replica, 'r0')).toThrow('no such order');
  });

  it('keep names in any script', () => {
    const replica = onSale();
    const passengers = ['王小明', 'Łukasz Żółć'];
    replica.one(T0, purchase({ passengers }, { requestId: 'r' }), '售票处');
    replica.restart();
    expect(orderOf(replica, 'r', '售票处')?.tickets?.map(({ passengerId }) => passengerId)).toEqual(
      passengers,
    );
  });
});
