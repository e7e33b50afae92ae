import { expect, it } from 'vitest';
import { copyEntryData, smallBytes } from './small-bytes.js';

it('returns zeroed buffers of any length that never overlap', () => {
  const given = Array.from({ length: 100 }, (_, at) => {
    const bytes = smallBytes(at * at);
    expect([bytes.length, bytes.some((byte) => byte !== 0)]).toEqual([at * at, false]);
    return bytes.fill(at);
  });
  expect(given.every((bytes, at) => bytes.every((byte) => byte === at))).toBe(true);
});

it('copies the data of an entry so that it keeps at most a small pool alive', () => {
  const frame = Uint8Array.from({ length: 100_000 }, (_, at) => at % 251);
  const views = Array.from({ length: 60 }, (_, at) => frame.subarray(at, at + at * at));
  const copies = views.map(copyEntryData);
  expect(copies).toEqual(views);
  expect(copies.filter(({ buffer, length }) => buffer.byteLength > Math.max(2_048, length))).toEqual([]);
});
