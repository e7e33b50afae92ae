/** Tests `History` with client responses that do and do not match the log. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { Operation, Outcome } from '../workload/operation.js';
import type { SimEvent } from '../world.js';
import { Books } from './books.js';
import { Canon } from './canon.js';
import { History, Places } from './history.js';
import { KvBooks } from './kv-books.js';
import { Lineage } from './lineage.js';
import { RunPast } from './run-past.js';
import {
  buy,
  confirm,
  cut,
  DAY_MS,
  entriesOf,
  type Given,
  inChild,
  LATER,
  publish,
  RUN,
  refund,
} from './sample-log.js';
import { applied, FakeWorld } from './testing.js';

let world: FakeWorld;

beforeEach(() => {
  const fail = (property: string, message: string): void => world.fail(property, message);
  const books = new Books(fail);
  const kv = new KvBooks(fail);
  const past = new RunPast(books);
  const places = new Places();
  const lineage = new Lineage(fail);
  const canon = new Canon([lineage, places, books, past, kv]);
  world = new FakeWorld(canon, new History(canon, lineage, places, books, kv, past));
});

const log = (...commands: readonly Given[]): string | undefined => world.see(...entriesOf(...commands));

describe('the responses to clients', () => {
  const buying: Operation = {
    type: 'buy',
    trip: { run: RUN, from: 0, to: 2 },
    class: 'second',
    passengers: ['p-o1'],
    holdMs: 0,
    requestId: 'o1',
    fresh: true,
  };
  const call = (id: number, operation: Operation, client = 'c1'): SimEvent => ({
    kind: 'call',
    client,
    call: id,
    what: '',
    detail: operation,
  });
  const returned = (id: number, outcome: string, detail: Outcome, client = 'c1'): SimEvent => ({
    kind: 'return',
    client,
    call: id,
    outcome,
    detail,
  });
  const order = (seat: string): Outcome =>
    ({
      requestId: 'o1',
      order: { tickets: [{ passengerId: 'p-o1', coach: 1, seat, state: 'sold' }] },
    }) as unknown as Outcome;

  it('D10: find a scan that skips, repeats, reorders or invents a key', () => {
    const put = (key: string): Given => ({
      command: { requestId: key, notAfterMs: LATER, kvPut: { key, value: Buffer.from('v') } },
      answer: { requestId: key, kv: { found: true } },
    });
    const putting: Operation = { type: 'put', key: 'c', value: 'v', requestId: 'c', fresh: true };
    const scan = (keys: string, level: 'stale' | 'linearizable' = 'linearizable', limit = 9) =>
      world.see(
        call(2, { type: 'scan', from: '', to: '', limit, level }),
        returned(2, 'ok', { pairs: [...keys].map((key) => [key, 'v']) }),
      );
    world.see(call(1, putting), applied(2, 0, [...'abc'].map(put)), returned(1, 'ok', {}));
    expect([scan('abc'), scan('', 'stale'), scan('ab', 'linearizable', 2)]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    for (const wrong of ['ac', 'ab', 'abbc', 'acb', 'abcd']) expect(scan(wrong)).toBe('D10Reads');
  });

  it('D3: find an acknowledgement that no log has', () => {
    expect(world.see(applied(2, 0, [publish]), call(1, buying), returned(1, 'ok', order('1A')))).toBe(
      'D3AcknowledgedIsKept',
    );
  });

  it('D3: allow that an order is gone a day after its end, and not while it is live', () => {
    const readBack = (id: string, read: number) => [
      call(read, { type: 'readBack', reference: `l/G1/2026-12-20/${id}`, bought: order('1A').order! }),
      returned(read, 'ORDER_NOT_FOUND', {}),
    ];
    expect(log(publish, buy('o1', '1A'), refund('r1', 'o1', '1A'), buy('o2', '1A'))).toBeUndefined();
    expect(world.see(...readBack('o1', 1))).toBe('D3AcknowledgedIsKept');
    expect(world.see(applied(9, DAY_MS + 9, []))).toBeUndefined();
    expect(world.see(...readBack('o1', 2))).toBeUndefined();
    expect(world.see(...readBack('o2', 3))).toBe('D3AcknowledgedIsKept');
  });

  it('D3: allow a read of an order’s state at the start of the read, and find an older state', () => {
    expect(log(publish, buy('o1', '1A', { holdMs: 1_000, nowMs: 1 }))).toBeUndefined();
    const as = (state: string) =>
      ({ order: { tickets: [{ passengerId: 'p-o1', coach: 1, seat: '1A', state }] } }) as unknown as Outcome;
    const read = {
      type: 'readBack',
      reference: 'l/G1/2026-12-20/o1',
      bought: as('held').order,
    } as unknown as Operation;
    world.see(call(1, read), call(2, read));
    expect(
      world.see(
        applied(4, 4, [confirm('c1', 'o1')]),
        returned(1, 'ok', as('held')),
        returned(2, 'ok', as('sold')),
      ),
    ).toBeUndefined();
    world.see(call(3, read));
    expect(world.see(returned(3, 'ok', as('held')))).toBe('D3AcknowledgedIsKept');
  });

  it('AnswersAreCanonical: find another seat than the log gave', () => {
    expect(log(publish)).toBeUndefined();
    expect(world.see(call(1, buying), applied(3, 1, [buy('o1', '1A')]), returned(1, 'ok', order('1B')))).toBe(
      'AnswersAreCanonical',
    );
  });

  it('OneOwnerOfAKey: find a read from a parent after the split, and allow one from before', () => {
    log(publish);
    world.see(cut(3));
    const read: Operation = { type: 'run', run: RUN, level: 'stale' };
    const from = (index: number) =>
      ({ asOf: { group: 2, index, nodeId: 'n1', ageMs: 0 } }) as unknown as Outcome;
    world.see(call(1, read));
    expect(world.see(returned(1, 'ok', from(3)))).toBe('OneOwnerOfAKey');
  });

  it('D10Reads: find a read from before a split by a client that has seen the child’s answer', () => {
    log(publish);
    world.see(cut(3));
    world.see(call(1, buying), inChild(applied(4, 4, [buy('o1', '1A')])), returned(1, 'ok', order('1A')));
    world.see(call(2, { type: 'run', run: RUN, level: 'session' }));
    const asOf = { group: 2, index: 2, nodeId: 'n1', ageMs: 0 };
    expect(world.see(returned(2, 'ok', { asOf }))).toBe('D10Reads');
  });

  it('RealTimeOrder: find a command that is logged before one that had finished when it began', () => {
    log(publish);
    world.see(call(1, buying), applied(5, 5, [buy('o1', '1A')]), returned(1, 'ok', order('1A')));
    const second: Operation = { ...buying, requestId: 'o2', passengers: ['p-o2'] };
    const placed = new Places();
    placed.entry({ group: 2, index: 4, format: 1, nowMs: 4, node: 'n1', commands: [] });
    world.see(call(2, second));
    // Record the command at a position below an acknowledged one, as if the log had been rewritten.
    const canon = world.checkers.find((checker): checker is Canon => checker instanceof Canon);
    const { listeners } = canon as unknown as { listeners: readonly object[] };
    const places = listeners.find((listener): listener is Places => listener instanceof Places);
    const { command, answer } = buy('o2', '1B');
    places?.entry({
      group: 2,
      index: 4,
      format: 1,
      nowMs: 4,
      node: 'n1',
      commands: [{ caller: 'c1', command, body: '', answer }],
    });
    const told = {
      requestId: 'o2',
      order: { tickets: [{ passengerId: 'p-o2', coach: 1, seat: '1B', state: 'sold' }] },
    } as unknown as Outcome;
    expect(world.see(returned(2, 'ok', told))).toBe('RealTimeOrder');
  });

  it('D10: find reads that are older than promised, or show a state that never existed', () => {
    const put: Given = {
      command: { requestId: 'a', notAfterMs: LATER, kvPut: { key: 'k', value: Buffer.from('5') } },
      answer: { requestId: 'a', kv: { found: true } },
    };
    const puts: Operation = { type: 'put', key: 'k', value: '5', requestId: 'a', fresh: true };
    world.see(call(1, puts), applied(7, 0, [put]), returned(1, 'ok', { requestId: 'a' }));
    const asOf = (index: number) => ({ group: 2, index, ageMs: 0, nodeId: 'n2' });
    const get = (level: 'stale' | 'session' | 'linearizable'): Operation => ({
      type: 'get',
      key: 'k',
      level,
    });
    const read = (
      id: number,
      level: 'stale' | 'session' | 'linearizable',
      index: number,
      value: string,
      client: string,
    ) =>
      world.see(
        call(id, get(level), client),
        returned(id, 'ok', { found: true, value, asOf: asOf(index) }, client),
      );
    expect(read(2, 'linearizable', 6, '5', 'c2')).toBe('D10Reads');
    expect(read(3, 'session', 6, '5', 'c1')).toBe('D10Reads');
    expect(read(4, 'stale', 7, '6', 'c2')).toBe('D10Reads');
    expect(read(5, 'linearizable', 7, '5', 'c2')).toBeUndefined();
  });

  it('AgeIsTrue: find a read that understates its age', () => {
    const put: Given = {
      command: { requestId: 'a', notAfterMs: LATER, kvPut: { key: 'k', value: Buffer.from('5') } },
      answer: { requestId: 'a', kv: { found: true } },
    };
    const puts: Operation = { type: 'put', key: 'k', value: '5', requestId: 'a', fresh: true };
    const get: Operation = { type: 'get', key: 'k', level: 'stale' };
    const old = (ageMs: number): Outcome => ({
      found: true,
      asOf: { group: 2, index: 6, ageMs, nodeId: 'n2' },
    });
    world.see(call(1, puts), applied(7, 0, [put]), returned(1, 'ok', { requestId: 'a' }));
    world.nowMs += 1_000;
    expect(world.see(call(2, get, 'c2'), returned(2, 'ok', old(1_000), 'c2'))).toBeUndefined();
    expect(world.see(call(3, get, 'c2'), returned(3, 'ok', old(500), 'c2'))).toBe('AgeIsTrue');
  });

  it('UnknownIsSettled: find the outcome "never" for a command that is in the log, or is logged later', () => {
    log(publish);
    const settle: Operation = { type: 'settle', scope: 'l/G1/2026-12-20', requestId: 'o1' };
    expect(world.see(call(1, settle), returned(1, 'ok', { settled: 'never' }))).toBeUndefined();
    expect(world.see(applied(5, 5, [buy('o1', '1A')]))).toBeUndefined();
    expect(world.finish()).toBe('UnknownIsSettled');
  });

  it('SoldOutIsTrue: find an unrecorded refusal while a seat was free all along', () => {
    log(publish, buy('x', '1A'));
    const unrecorded: Operation = { ...buying, requestId: undefined };
    expect(world.see(call(1, unrecorded), returned(1, 'SOLD_OUT', { requestId: 'made' }))).toBe(
      'SoldOutIsTrue',
    );
    const full = [
      call(2, unrecorded),
      applied(9, 9, [buy('y', '1B')]),
      returned(2, 'SOLD_OUT', { requestId: 'made2' }),
    ];
    expect(world.see(...full)).toBeUndefined();
  });
});
