import { expect, it } from 'vitest';
import { smallBytes } from './small-bytes.js';

it('returns zeroed buffers of any length that never overlap', () => {
  const given = Array.from({ length: 100 }, (_, at) => {
    const bytes = smallBytes(at * at);
    expect([bytes.length, bytes.some((byte) => byte !== 0)]).toEqual([at * at, false]);
    return bytes.fill(at);
  });
  expect(given.every((bytes, at) => bytes.every((byte) => byte === at))).toBe(true);
});
