import { expect, it } from 'vitest';
import { spaceThresholds } from '../../../store/space-budget.js';
import { testEnv } from '../../../store/testing/world.js';
import { DiskSpace } from './disk-space.js';

const MIB = 1 << 20;

function diskOf(totalBytes: number, free: { bytes: number }) {
  const node = { env: testEnv(), config: { limits: { lowDiskBytes: 0 } }, host: { replicas: () => [] } };
  return new DiskSpace(node as never, {
    freeBytes: async () => free.bytes,
    totalBytes: async () => totalBytes,
    spaceThresholds: (total) => spaceThresholds(total, 1),
    log: { submittedBytes: 0, writtenBytes: 0 },
  });
}

it.each([128, 1_024, 1_000_000])(
  'a disk of %i MiB allows a step of a compaction only while the largest piece fits, without waiting for a tick',
  async (mib) => {
    const free = { bytes: mib * MIB };
    const disk = diskOf(mib * MIB, free);
    expect(await disk.mayStep()).toBe(true);
    free.bytes = 2 * disk.pieceBytes;
    expect(await disk.mayStep()).toBe(false);
  },
);
