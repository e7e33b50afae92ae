import { expect, it } from 'vitest';
import { LIST_SWAPS_ENTRY_FORMAT } from '../../../proto/versions.js';
import { plain, T0 } from '../testing/commands.js';
import { encodeEntry, Replica } from '../testing/replica.js';

const LIST = 'railkv/orders/ann/0';

function group(format = LIST_SWAPS_ENTRY_FORMAT) {
  const replica = new Replica();
  const swap = (requestId: string, key: string, expected: string | undefined, value: string) => {
    const kvCompareAndSet = {
      key,
      expectAbsent: expected === undefined,
      expected: Buffer.from(expected ?? ''),
      value: Buffer.from(value),
    };
    const command = plain({ kvCompareAndSet }, { requestId });
    return replica.apply(encodeEntry(T0, [{ command }], { format }))[0]!;
  };
  const { keys } = replica.machine.state;
  const read = (key: string) => Buffer.from(keys.read(key)?.value ?? []).toString();
  return { swap, read, hasRecords: () => keys.nextSweepMs !== undefined };
}

it("a write of a buyer's list leaves no request record, and its retry succeeds without a second write", () => {
  const { swap, read, hasRecords } = group();
  const first = swap('a', LIST, undefined, 'A');
  const retry = swap('a', LIST, undefined, 'A');
  expect([first.refusal, retry.refusal, retry.kv?.revision]).toEqual([undefined, undefined, undefined]);
  expect([read(LIST), hasRecords()]).toEqual(['A', false]);
});

it("a late retry of a write of a buyer's list does not undo a later write", () => {
  const { swap, read } = group();
  swap('a', LIST, undefined, 'A');
  swap('b', LIST, 'A', 'AB');
  swap('c', LIST, 'AB', 'ABC');
  expect(swap('a', LIST, undefined, 'A').refusal?.reason).toBe('CAS_MISMATCH');
  expect(swap('b', LIST, 'A', 'AB').refusal?.reason).toBe('CAS_MISMATCH');
  expect(read(LIST)).toBe('ABC');
});

it.each([
  ['any other key', 'railkv/contact/ann', LIST_SWAPS_ENTRY_FORMAT],
  ['a list in an entry of release 0.8', LIST, 21],
])(
  'a compare-and-set of %s is recorded, and another request for the same value mismatches',
  (_, key, format) => {
    const { swap, hasRecords } = group(format);
    swap('a', key, undefined, 'A');
    expect([swap('a', key, undefined, 'A').repeated, hasRecords()]).toEqual([true, true]);
    expect(swap('b', key, undefined, 'A').refusal?.reason).toBe('CAS_MISMATCH');
  },
);
