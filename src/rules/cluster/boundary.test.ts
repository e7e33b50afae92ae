import { describe, expect, it } from 'vitest';
import { lineKey, plainKey, prefixEnd, runKey, SPACE_PLAIN, trainKey } from '../../proto/keys.js';
import { boundaryKey, boundaryOf, describeKey, describeRange, parseBoundary } from './boundary.js';

describe('a boundary', () => {
  it.each([
    { line: 'jinghu' },
    { line: 'jinghu', train: 'C2909/C2912' },
    { line: 'jinghu', train: 'G1', date: '2026-12-01' },
    { key: 'railkv/orders/m' },
    { key: 'a\0京' },
    { key: 'k'.repeat(256) },
  ])('is a line, a train, a date or a plain key: %j', (boundary) => {
    expect(boundaryOf(boundaryKey(boundary))).toEqual(boundary);
  });

  it('is not a partial component, longer than a run key, or an empty component', () => {
    const run = runKey('jinghu', 'G1', '2026-12-01');
    for (const key of [
      run.subarray(0, run.length - 1),
      new Uint8Array([...run, 0x61, 0, 0]),
      trainKey('jinghu', ''),
      new Uint8Array(0),
      new Uint8Array([0x10, 0xff, 0, 0]),
    ])
      expect(boundaryOf(key)).toBeUndefined();
  });

  it('is not a plain key that is empty, too long, or changed by decoding in the SDK', () => {
    for (const key of [
      Uint8Array.of(SPACE_PLAIN),
      plainKey(''),
      plainKey('k'.repeat(257)),
      plainKey('\uFEFFa'),
      new Uint8Array([...plainKey('a'), 0x62, 0, 0]),
    ])
      expect(boundaryOf(key)).toBeUndefined();
  });

  it('is written as in an order reference', () => {
    expect(parseBoundary('jinghu/C2909%2FC2912')).toEqual({ line: 'jinghu', train: 'C2909/C2912' });
    expect(parseBoundary('jinghu/G1/2026-12-01')).toEqual({
      line: 'jinghu',
      train: 'G1',
      date: '2026-12-01',
    });
    for (const text of ['', 'jinghu/', 'a/b/c/d', '%']) expect(parseBoundary(text)).toBeUndefined();
  });

  it('is described in words, and so is a range', () => {
    expect(describeKey(runKey('jinghu', 'G1', '2026-12-01'))).toBe('train G1 of jinghu on 2026-12-01');
    expect(describeKey(plainKey('a'))).toBe('plain key "a"');
    expect(describeKey(Uint8Array.of(0x20, 0x61))).toBe('key 0x2061');
    const end = prefixEnd(lineKey('jinghu'));
    expect(describeRange({ start: lineKey('jinghu'), end })).toBe('jinghu');
    expect(describeRange({ start: trainKey('jinghu', 'G5'), end })).toBe('jinghu from G5');
    expect(describeRange({ start: lineKey('jinghu'), end: runKey('jinghu', 'G5', '2026-12-01') })).toBe(
      'jinghu before G5 on 2026-12-01',
    );
    expect(describeRange({ start: lineKey('a'), end: prefixEnd(lineKey('b')) })).toBe('lines from a to b');
    expect(describeRange({ start: new Uint8Array(0), end })).toBeUndefined();
  });

  it('names the bounds of a range of plain keys', () => {
    const [start, end] = [Uint8Array.of(SPACE_PLAIN), Uint8Array.of(SPACE_PLAIN + 1)];
    expect(describeRange({ start, end })).toBe('plain keys');
    expect(describeRange({ start, end: plainKey('h') })).toBe('plain keys before "h"');
    expect(describeRange({ start: plainKey('h'), end: plainKey('p\n') })).toBe(
      'plain keys from "h" before "p\\n"',
    );
    expect(describeRange({ start: plainKey('p'), end })).toBe('plain keys from "p"');
  });
});
