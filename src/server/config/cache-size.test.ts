import { describe, expect, it } from 'vitest';
import { cacheSizeOf, type Memory } from './cache-size.js';
import { AUTO, DEFAULT_LIMITS } from './limits.js';
import type { ConfiguredNode } from './store-config.js';

const MIB = 2 ** 20;
const GIB = 2 ** 30;

const nodeAt = (address: string, at: number, host?: string): ConfiguredNode => ({
  id: `n${at + 1}`,
  peer: `${address}:${7101 + at}`,
  client: `${address}:${7201 + at}`,
  http: `${address}:${7301 + at}`,
  labels: host === undefined ? {} : { host },
  placement: true,
});
const nodesAt = (...addresses: string[]) => addresses.map((address, at) => nodeAt(address, at));
const APART = nodesAt('10.0.0.1', '10.0.0.2', '10.0.0.3');

function sizeOf(memory: Partial<Memory>, cache = AUTO, nodes = APART) {
  const all = { heapBytes: 4_144 * MIB, machineBytes: 4 * GIB, containerBytes: undefined, ...memory };
  return cacheSizeOf({ limits: { ...DEFAULT_LIMITS, cache }, nodes }, 'n1', all);
}

describe('the automatic cache size', () => {
  it('follows the memory of the machine', () => {
    expect(sizeOf({})).toEqual({
      bytes: 456 * MIB,
      bound: 'machine',
      reason: "sized from the machine's memory of 4GiB",
    });
  });

  it('follows the limit of a container', () => {
    expect(sizeOf({ containerBytes: GIB })).toMatchObject({ bytes: 90 * MIB, bound: 'container' });
  });

  it('leaves room for a young generation that a flag enlarges', () => {
    expect(sizeOf({ semiSpaceBytes: 256 * MIB }).bytes).toBe(384 * MIB);
  });

  it.each([4 * GIB, 256 * GIB])('is the same with and without the automatic flag: %i', (machineBytes) => {
    const flagged = { machineBytes, semiSpaceBytes: 32 * MIB, heapBytes: 4_192 * MIB };
    expect(sizeOf(flagged).bytes).toBe(sizeOf({ machineBytes }).bytes);
  });

  it('follows the heap limit on a large machine', () => {
    expect(sizeOf({ machineBytes: 256 * GIB })).toMatchObject({ bytes: 1_004 * MIB, bound: 'heap' });
  });

  it.each([
    ['loopback addresses', nodesAt('127.0.0.1', 'localhost', '[::1]')],
    ['one address', nodesAt('10.0.0.1', '10.0.0.1', '10.0.0.1', '10.0.0.2')],
    ['one host label', ['a', 'a', 'a', 'b'].map((host, at) => nodeAt(`10.0.0.${at}`, at, host))],
  ])('is shared between nodes with %s', (_, nodes) => {
    expect(sizeOf({}, AUTO, nodes)).toMatchObject({
      bytes: 132 * MIB,
      reason: "sized from the machine's memory of 4GiB, shared by 3 nodes",
    });
  });

  it.each([{ containerBytes: 200 * MIB }, { heapBytes: 100 * MIB }])('has a minimum: %o', (memory) => {
    expect(sizeOf(memory)).toMatchObject({ bytes: 16 * MIB, bound: 'minimum' });
  });
});

describe('too little memory', () => {
  it.each([AUTO, MIB])('gives a warning whatever the cache is: %i', (cache) => {
    expect(sizeOf({ containerBytes: 512 * MIB }, cache).warning).toMatch(
      /at least 1GiB.*only the container's memory of 512MiB/,
    );
    expect(sizeOf({ containerBytes: GIB }, cache).warning).toBeUndefined();
  });

  it("is judged by the node's share of its machine", () => {
    const together = nodesAt('127.0.0.1', '127.0.0.1', '127.0.0.1');
    expect(sizeOf({ machineBytes: 2 * GIB }, AUTO, together).warning).toContain('shared by 3 nodes');
  });
});

describe('a cache size that is set', () => {
  it.each([MIB, GIB])('is used if it fits: %i', (bytes) => {
    expect(sizeOf({}, bytes)).toEqual({ bytes, bound: 'setting', reason: 'set by limits.cache' });
  });

  it('is lowered to fit the heap, and the warning names a heap size that is large enough', () => {
    const machineBytes = 64 * GIB;
    const { bytes, bound, warning = '' } = sizeOf({ machineBytes }, 8 * GIB);
    expect({ bytes, bound }).toEqual({ bytes: 2_008 * MIB, bound: 'heap' });
    const heapBytes = Number(/--max-old-space-size=(\d+)/.exec(warning)?.[1]) * MIB;
    expect(sizeOf({ machineBytes, heapBytes }, 8 * GIB)).toMatchObject({ bytes: 8 * GIB, bound: 'setting' });
  });

  it('is used with a warning if the container may be too small for it', () => {
    const { bytes, warning } = sizeOf({ containerBytes: GIB }, 512 * MIB);
    expect(bytes).toBe(512 * MIB);
    expect(warning).toMatch(/may take 1840MiB, but it has only the container's memory of 1GiB/);
  });
});
