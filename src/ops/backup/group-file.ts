/** Streams one group's file of a cluster snapshot to and from the disk. */

import { createHash } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { PRIVATE_FILE } from '../../env/private-files.js';
import type { pb } from '../../proto/index.js';
import {
  checkedChunks,
  decodeFrames,
  encodeFrame,
  SNAPSHOT_FILE_MARK,
} from '../../store/snapshot/snapshot-file.js';
import { formatDigest } from '../../store/state/digest.js';
import type { GroupMeta } from '../../store/state/group-meta.js';
import { StoreError } from '../../store/store-error.js';
import { corruptSnapshot, fileOf, type SavedGroup } from './manifest.js';

export type Chunk = pb.SnapshotChunk.$Properties;

/** Stores a group's chunks, and calls `seen` with each verified one. A second call for a group replaces the first. */
export type GroupWriter = (
  group: number,
  chunks: AsyncIterable<Chunk>,
  seen: (chunk: Chunk) => void,
) => Promise<SavedGroup>;

/**
 * Passes the bytes of a group's file to `put`, and verifies the chunks as they arrive.
 * @param seen Called with each verified chunk.
 * @throws StoreError DAMAGED if the sender's rows fail verification
 */
export async function encodeGroupFile(
  group: number,
  chunks: AsyncIterable<Chunk>,
  put: (bytes: Uint8Array) => Promise<void>,
  seen: (chunk: Chunk) => void,
): Promise<SavedGroup> {
  const hash = createHash('sha256');
  let bytes = 0;
  const append = (part: Uint8Array): Promise<void> => {
    hash.update(part);
    bytes += part.length;
    return put(part);
  };
  await append(SNAPSHOT_FILE_MARK);
  const checked = checkedChunks(group, chunks);
  for (;;) {
    const next = await checked.next();
    if (next.done === true) {
      const { meta, rows } = next.value;
      return { ...savedOf(meta, rows), file: fileOf(group), bytes, sha256: hash.digest('hex') };
    }
    await append(encodeFrame(next.value));
    seen(next.value);
  }
}

/** Writes group files into a folder, and syncs each one. */
export const groupFilesIn =
  (directory: string): GroupWriter =>
  async (group, chunks, seen) => {
    await using file = await open(join(directory, fileOf(group)), 'w', PRIVATE_FILE);
    // Unlike `write`, `appendFile` fails if a full disk takes only some of the bytes.
    const saved = await encodeGroupFile(group, chunks, (bytes) => file.appendFile(bytes), seen);
    await file.sync();
    return saved;
  };

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

const savedOf = (meta: GroupMeta, rows: number): Omit<SavedGroup, 'file' | 'bytes' | 'sha256'> => ({
  group: meta.group,
  index: meta.applied.index,
  term: meta.applied.term,
  rows,
  digest: formatDigest(meta.digest),
  rangeStart: hex(meta.range.start),
  rangeEnd: hex(meta.range.end),
  confVersion: meta.epoch.confVersion,
  rangeVersion: meta.epoch.rangeVersion,
  recoveryEpoch: meta.recoveryEpoch,
});

export function readGroup(directory: string, { file }: Pick<SavedGroup, 'file'>): AsyncIterable<Chunk> {
  const path = join(directory, file);
  return decodeFrames(path, createReadStream(path, { highWaterMark: 1 << 20 }));
}

/**
 * Reads a group's whole file and checks it against its manifest entry.
 * @throws CommandFailed SNAPSHOT_DAMAGED, which names the file and the offset of the first corrupt data
 */
export async function verifyGroup(
  directory: string,
  saved: SavedGroup,
  seen: (chunk: Chunk) => void,
): Promise<GroupMeta> {
  const path = join(directory, saved.file);
  try {
    const { size } = statSync(path);
    if (size < saved.bytes)
      throw corruptSnapshot(
        `${path} is truncated: it has ${size} of ${saved.bytes} bytes, so the first missing byte is byte ${size}`,
      );
    const checked = checkedChunks(saved.group, readGroup(directory, saved));
    for (;;) {
      const next = await checked.next();
      if (next.done !== true) {
        seen(next.value);
        continue;
      }
      const { meta, rows } = next.value;
      const found = savedOf(meta, rows);
      const differs = (Object.keys(found) as (keyof typeof found)[]).find((key) => found[key] !== saved[key]);
      if (differs !== undefined || size !== saved.bytes)
        throw corruptSnapshot(`${path} does not match the manifest: its ${differs ?? 'length'} differs`);
      return meta;
    }
  } catch (error) {
    if (error instanceof StoreError && error.code === 'DAMAGED') throw corruptSnapshot(error.message);
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT')
      throw corruptSnapshot(`${path} is missing`);
    throw error;
  }
}
