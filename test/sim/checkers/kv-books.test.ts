/** Tests `KvBooks` with valid and invalid logs of commands on plain keys. */
import { beforeEach, describe, expect, it } from 'vitest';
import { TTL_ENTRY_FORMAT } from '../../../src/proto/versions.js';
import { T0 } from '../../../src/store/tickets/testing/commands.js';
import { encodeEntry, Replica } from '../../../src/store/tickets/testing/replica.js';
import { SeededRandom } from '../seeded-random.js';
import { KvBooks } from './kv-books.js';
import { entriesOf, type Given, LATER, worldWith } from './sample-log.js';
import { applied, type FakeWorld } from './testing.js';

let world: FakeWorld;
let kv: KvBooks;

beforeEach(() => {
  world = worldWith((fail) => {
    kv = new KvBooks(fail);
    return [kv];
  });
});

const log = (...commands: readonly Given[]): string | undefined => world.see(...entriesOf(...commands));

describe('plain keys', () => {
  const put = (id: string, value: string): Given => ({
    command: { requestId: id, notAfterMs: LATER, kvPut: { key: 'k', value: Buffer.from(value) } },
    answer: { requestId: id, kv: { found: true } },
  });
  const decrement = (id: string, floor: number, value: string): Given => ({
    command: { requestId: id, notAfterMs: LATER, kvDecrement: { key: 'k', by: 1, floor } },
    answer: { requestId: id, kv: { found: true, value: Buffer.from(value) } },
  });

  it('KvSequential: find a counter that is wrong, or below its floor', () => {
    expect(log(put('a', '5'), decrement('b', 0, '4'), decrement('c', 0, '4'))).toBe('KvSequential');
    expect(world.see(applied(9, 9, [decrement('d', 3, '2')]))).toBe('KvSequential');
  });

  it('remember what a key held at each position', () => {
    expect(log(put('a', '5'), decrement('b', 0, '4'))).toBeUndefined();
    expect([1, 2, 3, 9].map((index) => kv.at('k', index))).toEqual([undefined, '5', '4', '4']);
  });
});

it("agrees with the store about the writes of a buyer's list, which leave no request record", () => {
  const replica = new Replica();
  const books = new KvBooks((property, message) => expect.fail(`${property}: ${message}`));
  const key = 'railkv/orders/ann/0';
  const swap = (expected: string, value: string): void => {
    const change = {
      expectAbsent: expected === '',
      expected: Buffer.from(expected),
      value: Buffer.from(value),
    };
    const command = { requestId: value, notAfterMs: T0 + 1_000, kvCompareAndSet: { key, ...change } };
    const commands = [{ caller: 'ann', command, body: value, answer: replica.one(T0, command) }];
    const { group, index, format } = replica;
    books.entry({ group, index, format, nowMs: T0, commands, node: 'n1' });
  };
  swap('', 'A');
  swap('', 'A');
  swap('A', 'AB');
  swap('', 'A');
  expect(books.at(key, replica.index)).toBe('AB');
});

it('agrees with the store about TTLs while the time jumps back and forth, before and after TTLs are stored', () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const random = new SeededRandom(seed);
    const replica = new Replica();
    const books = new KvBooks((property, message) => expect.fail(`seed ${seed}, ${property}: ${message}`));
    let timeMs = T0;
    for (let turn = 0; turn < 200; turn += 1) {
      timeMs += random.chance(0.1) ? random.pick([-30_000, 30_000]) : random.pick([0, 1_000, 3_000]);
      const [key, ticket] = [random.pick(['a', 'b']), random.pick(['x', 'y', 'z'])];
      const [value, ttlMs] = [Buffer.from('1'), random.pick([5_000, 20_000, 90_000])];
      const acquire = { acquire: { ticket, value, ttlMs, wait: true } };
      const others = [{ get: {} }, { put: { value, ttlMs } }, { renew: { ttlMs } }, { leave: { ticket } }];
      const operation = random.chance(0.5) ? acquire : random.pick(others);
      const body = random.chance(0.05)
        ? { kvPut: { key, value } }
        : { kvTxn: { success: [{ key, ...operation }] } };
      const command = { requestId: `r${turn}`, notAfterMs: timeMs + 1_000, ...body };
      const format = turn < 30 ? TTL_ENTRY_FORMAT - 1 : TTL_ENTRY_FORMAT;
      const [answer = {}] = replica.apply(encodeEntry(timeMs, [{ command }], { format, latestMs: timeMs }));
      const { group, index, machine } = replica;
      const commands = [{ caller: 'ann', command, body: '', answer }];
      books.entry({ group, index, format, nowMs: machine.timeMs, commands, node: 'n1' });
    }
  }
});
