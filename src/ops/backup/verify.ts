/** Checks every byte of a snapshot, and that its groups cover the key space without a gap or an overlap. */

import { isPlainSpace } from '../../proto/keys.js';
import { ALL_PAGES } from '../../railway/services/orders/buyers/list-page.js';
import { WITHDRAWAL_KEYS } from '../../rules/cluster/withdrawal-keys.js';
import { groupsOfRows, type RestoredPoint, takePlacementRows } from '../../server/recovery/restore.js';
import type { PlacedGroup } from '../../shard/descriptor.js';
import type { GroupMeta } from '../../store/state/group-meta.js';
import { decodeRowKey, KEY_TREE_BUCKET, TABLE_ROWS } from '../../store/state/physical-key.js';
import { KeyNode } from '../../store/tickets/keys/key-node.js';
import type { BackupJob } from './backup-job.js';
import { type Chunk, readGroup, verifyGroup } from './group-file.js';
import { corruptSnapshot, type Manifest, readManifest, type SavedGroup } from './manifest.js';
import { checkLevel } from './snapshot-level.js';

export interface VerifiedSnapshot {
  readonly manifest: Manifest;
  /** The manifest's entries by group id. A cluster may have 131,072 groups, which is too many to search for each one. */
  readonly savedGroups: ReadonlyMap<number, SavedGroup>;
  /** The metadata of each group, in manifest order. */
  readonly metas: readonly GroupMeta[];
  readonly placementRows: ReadonlyMap<string, Uint8Array>;
  /** Whether a buyer has an order list, which every order enters before its payment begins. */
  readonly hasOrderLists: boolean;
  /** The plain keys that replicate the list of withdrawn holders. */
  readonly withdrawalKeys: readonly string[];
}

export const chunksOf = (directory: string, { savedGroups }: VerifiedSnapshot, group: number) => {
  const saved = savedGroups.get(group);
  if (saved === undefined) throw corruptSnapshot(`the manifest lists no group ${group}`);
  return readGroup(directory, saved);
};

/** Verifies the manifest, every group file and the key ranges. @throws CommandFailed for the first problem found */
export async function verifyDirectory(job: BackupJob, directory: string): Promise<VerifiedSnapshot> {
  const manifest = readManifest(directory);
  const placementRows = new Map<string, Uint8Array>();
  const metas: GroupMeta[] = [];
  let hasOrderLists = false;
  const withdrawalKeys: string[] = [];
  const progress = job.progress('verifying groups', manifest.groups.length);
  try {
    for (const [done, saved] of manifest.groups.entries()) {
      progress.update(done, saved.file);
      const seen = (chunk: Chunk): void => {
        if (saved.group === 0) takePlacementRows(placementRows, chunk);
        else if (isPlainSpace(Buffer.from(saved.rangeStart, 'hex')))
          for (const key of plainKeysIn(chunk)) {
            hasOrderLists ||= key.startsWith(ALL_PAGES.from);
            if (key.startsWith(WITHDRAWAL_KEYS)) withdrawalKeys.push(key.replace(/\0\0$/, ''));
          }
      };
      metas.push(await verifyGroup(directory, saved, seen));
      if (saved.group === 0) checkLevel(placementRows);
    }
    progress.update(manifest.groups.length);
  } finally {
    progress.stop();
  }
  const savedGroups = new Map(manifest.groups.map((saved) => [saved.group, saved]));
  checkRanges(savedGroups, groupsOfRows(placementRows));
  return {
    manifest,
    savedGroups,
    metas,
    placementRows,
    hasOrderLists,
    withdrawalKeys,
  };
}

/** Returns the keys of the key tree's nodes, each with its two terminating zeros. They include request records and the bounds of branches. */
const plainKeysIn = ({ rows }: Chunk): string[] =>
  (rows ?? []).flatMap(({ key, value }) =>
    key?.[0] === TABLE_ROWS && value && decodeRowKey(key)?.bucket === KEY_TREE_BUCKET
      ? KeyNode.decode('', value).keys
      : [],
  );

export const restoredPoint = (
  { manifest, hasOrderLists }: VerifiedSnapshot,
  restoredMs: number,
): RestoredPoint => ({
  savedMs: Date.parse(manifest.savedAt),
  restoredMs,
  exact: manifest.exact ?? false,
  pendingErasures: manifest.pendingErasures ?? [],
  hasOrderLists,
});

/**
 * Checks that the snapshot has exactly the groups that the saved placement driver lists, each with its assigned key range. That
 * rules out gaps, and also overlaps, because the placement driver's ranges never overlap. It takes linear time.
 *
 * @throws CommandFailed SNAPSHOT_DAMAGED
 */
export function checkRanges(
  savedGroups: ReadonlyMap<number, Pick<SavedGroup, 'rangeStart' | 'rangeEnd'>>,
  placed: readonly Pick<PlacedGroup, 'group' | 'range'>[],
): void {
  const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
  for (const { group, range } of placed) {
    const saved = savedGroups.get(group);
    if (saved === undefined)
      throw corruptSnapshot(`group ${group} is missing, which leaves a gap in the key space`);
    if (group !== 0 && (saved.rangeStart !== hex(range.start) || saved.rangeEnd !== hex(range.end)))
      throw corruptSnapshot(
        `the key range of group ${group} differs from the one that the placement driver assigns to it`,
      );
  }
  const placedIds = new Set(placed.map(({ group }) => group));
  const extra = [...savedGroups.keys()].find((group) => !placedIds.has(group));
  if (extra !== undefined) throw corruptSnapshot(`group ${extra} is unknown to the placement driver`);
}
