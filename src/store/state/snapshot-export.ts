/** Reads and verifies a group's rows as of one checkpoint, either to send them as a snapshot or to scrub them. */
import { crc32c } from 'node:zlib';
import type { pb } from '../../proto/index.js';
import type { GroupId } from '../../raft/ids.js';
import type { SnapshotMetadata } from '../../raft/message.js';
import { verifyChecksum } from '../checksum.js';
import type { Engine, EngineSnapshot, Pair } from '../engine.js';
import type { StoreLimits } from '../limits.js';
import { scanAll } from '../scan-all.js';
import { StoreError } from '../store-error.js';
import { decodeGroupMeta, encodeConfiguration, encodeMembers, type GroupMeta } from './group-meta.js';
import { metaKey, ownedSpans, TABLE_DIGESTS, TABLE_ROWS, tableRange } from './physical-key.js';
import { StateVerifier } from './state-verifier.js';

/** A checkpoint that can be exported while the group keeps running. Release it once no receiver can ask for it any more. */
export interface PinnedSnapshot {
  readonly metadata: SnapshotMetadata;
  readonly meta: GroupMeta;
  /** Call it once. @throws StoreError DAMAGED if a row is corrupt. The replica then stops. */
  chunks(): AsyncGenerator<pb.SnapshotChunk.$Properties, void>;
  release(): Promise<void>;
}

export const metadataOf = (meta: GroupMeta): SnapshotMetadata => ({
  index: meta.applied.index,
  term: meta.applied.term,
  configuration: meta.configuration,
});

/**
 * Yields the digest rows and then the other rows, in key order. It verifies each bucket as it goes and the group's digest at the
 * end.
 */
export async function* verifiedRows(
  source: Pick<EngineSnapshot, 'scan'>,
  meta: GroupMeta,
  chunkBytes: number,
): AsyncGenerator<readonly Pair[], StateVerifier> {
  const spans = ownedSpans(meta.group, meta.range);
  const verifier = new StateVerifier(`group ${meta.group}`, spans);
  for (const table of [TABLE_DIGESTS, TABLE_ROWS]) {
    for (const span of spans) {
      for await (const pairs of scanAll(source, tableRange(table, span), chunkBytes)) {
        const rows = pairs.map(({ key, value }) => ({ key, value: verifier.verifiedValue(key, value) }));
        for (const { key, value } of rows) {
          if (table === TABLE_DIGESTS) verifier.takeDigest(key, value);
          else verifier.takeRow(key, value);
        }
        yield rows;
      }
    }
  }
  verifier.finish(meta.digest);
  return verifier;
}

async function readMeta(snapshot: EngineSnapshot, group: GroupId): Promise<GroupMeta> {
  const key = metaKey(group);
  const [pair] = await snapshot.scan({ gte: key, lt: new Uint8Array([...key, 0]) }, 1, 1);
  const bytes = pair === undefined ? undefined : verifyChecksum(key, pair.value);
  if (bytes === undefined)
    throw new StoreError('DAMAGED', `the meta row of group ${group} is missing or corrupt`);
  return decodeGroupMeta(bytes);
}

export async function pinSnapshot(
  engine: Engine,
  group: GroupId,
  limits: StoreLimits,
): Promise<PinnedSnapshot> {
  const snapshot = engine.snapshot({ provisional: true }); // before the first await, so that it is the state at the time of the call
  let closed: Promise<void> | undefined;
  const release = (): Promise<void> => (closed ??= snapshot.close());
  try {
    const meta = await readMeta(snapshot, group);
    return {
      meta,
      metadata: metadataOf(meta),
      chunks: () => chunksOf(snapshot, meta, limits, release),
      release,
    };
  } catch (error) {
    await release();
    throw error;
  }
}

async function* chunksOf(
  snapshot: EngineSnapshot,
  meta: GroupMeta,
  limits: StoreLimits,
  release: () => Promise<void>,
): AsyncGenerator<pb.SnapshotChunk.$Properties, void> {
  yield { header: headerOf(meta) };
  let bytes = 0;
  let count = 0;
  let checksum = 0;
  for await (const rows of verifiedRows(snapshot, meta, limits.chunkBytes)) {
    for (const { key, value } of rows) {
      bytes += key.length + value.length;
      checksum = crc32c(value, crc32c(key, checksum));
    }
    count += rows.length;
    yield { rows: [...rows] };
  }
  // Only closing the view reports a skipped table. That must precede the footer, because append-only rows have no digest.
  await release();
  yield {
    footer: {
      rows: count,
      bytes,
      digestHigh: meta.digest.high,
      digestLow: meta.digest.low,
      checksum,
    },
  };
}

const headerOf = (meta: GroupMeta): pb.SnapshotHeader => ({
  group: meta.group,
  metadata: {
    index: meta.applied.index,
    term: meta.applied.term,
    configuration: encodeConfiguration(meta.configuration),
  },
  range: { start: meta.range.start, end: meta.range.end },
  epoch: { confVersion: meta.epoch.confVersion, rangeVersion: meta.epoch.rangeVersion },
  format: meta.format,
  members: encodeMembers(meta.members),
  replicaCounter: meta.replicaCounter,
  recoveryEpoch: meta.recoveryEpoch,
  host: meta.host,
  chain: meta.chain,
});

export async function* exportChunks(
  pin: () => Promise<PinnedSnapshot>,
): AsyncGenerator<pb.SnapshotChunk.$Properties, void> {
  const pinned = await pin();
  try {
    yield* pinned.chunks();
  } finally {
    await pinned.release();
  }
}
