import { expect, it } from 'vitest';
import { writeBufferBytes } from './space-budget.js';

const MIB = 2 ** 20;

it.each([
  [100_000, 4_096, 32],
  [100_000, 512, 8],
  [100_000, 64, 4],
  [256, 4_096, 2],
])('a disk of %i MiB and %i MiB of memory get write buffers of %i MiB', (disk, memory, buffer) => {
  expect(writeBufferBytes(disk * MIB, memory * MIB)).toBe(buffer * MIB);
});
