/** Tests `KvBooks` with valid and invalid logs of commands on plain keys. */
import { beforeEach, describe, expect, it } from 'vitest';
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
