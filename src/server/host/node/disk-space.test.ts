import { expect, it } from 'vitest';
import { spaceThresholds } from '../../../store/space-budget.js';
import { testEnv } from '../../../store/testing/world.js';
import { DiskSpace } from './disk-space.js';

const MIB = 1 << 20;

function diskOf(
  totalBytes: number,
  free: { bytes: number },
  replicas: unknown[] = [],
  counters = { state: { changedBytes: 0 }, staging: { receivedBytes: 0, uncopiedBytes: 0 } },
) {
  const node = {
    env: testEnv(),
    config: { limits: { lowDiskBytes: 0 } },
    host: { replicas: () => replicas },
  };
  return new DiskSpace(node as never, {
    freeBytes: async () => free.bytes,
    totalBytes: async () => totalBytes,
    spaceThresholds: (total) => spaceThresholds(total, 1),
    log: { submittedBytes: 0, writtenBytes: 0 },
    ...counters,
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

it('keeps space for the rows of entries that are logged but not applied', async () => {
  const log = { lastIndex: () => 40, bytesUpTo: (index: number) => index * MIB };
  const replica = { log, applied: { index: 40 }, state: { dirtyBytes: 0 }, logBytesSinceCheckpoint: 0 };
  const disk = diskOf(128 * MIB, { bytes: 60 * MIB }, [replica]);
  await disk.mayStep();
  expect(disk.exhausted).toBe(false);
  replica.applied.index = 10;
  await disk.mayStep();
  expect(disk.exhausted).toBe(true);
});

it.each([
  [4_484, 1_000 * MIB],
  [400, 32 * MIB],
  [100, 32 * MIB],
])('with %i MiB free, %d bytes of changed rows may wait for a checkpoint', async (mib, bytes) => {
  const disk = diskOf(8_192 * MIB, { bytes: mib * MIB });
  await disk.mayStep();
  expect(disk.dirtyBytesMax).toBe(bytes);
});

it.each([
  ['state', 'changedBytes', 30],
  ['staging', 'receivedBytes', 15],
] as const)('counts the %s.%s that follow a poll', async (part, counter, mib) => {
  const counters = { state: { changedBytes: 0 }, staging: { receivedBytes: 0, uncopiedBytes: 0 } };
  const disk = diskOf(128 * MIB, { bytes: 60 * MIB }, [], counters);
  await disk.poll();
  expect(disk.full).toBe(false);
  Object.assign(counters[part], { [counter]: mib * MIB });
  expect(disk.exhausted).toBe(true);
});

it('keeps space for the staged rows that an install has yet to copy', async () => {
  const counters = { state: { changedBytes: 0 }, staging: { receivedBytes: 0, uncopiedBytes: 30 * MIB } };
  const disk = diskOf(128 * MIB, { bytes: 60 * MIB }, [], counters);
  await disk.poll();
  expect(disk.exhausted).toBe(true);
});

it('is exhausted while a checkpoint does not fit, and names enough space for it', async () => {
  const log = { lastIndex: () => 0, bytesUpTo: () => 0 };
  const dirtyBytes = 60 * MIB;
  const replica = { log, applied: { index: 0 }, state: { dirtyBytes }, logBytesSinceCheckpoint: 0 };
  const free = { bytes: 150 * MIB };
  const disk = diskOf(512 * MIB, free, [replica]);
  await disk.poll();
  expect([disk.fits(dirtyBytes), disk.exhausted]).toEqual([false, true]);
  free.bytes = disk.neededBytes;
  await disk.poll();
  expect(disk.fits(dirtyBytes)).toBe(true);
});
