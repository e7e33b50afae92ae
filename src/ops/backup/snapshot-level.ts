/** A restored cluster has the level of the saved one, so that level decides which versions may restore a snapshot. */

import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { FIRST_LEVEL, manifestFormatOf, VERSIONS } from '../../proto/versions.js';
import { takePlacementRows } from '../../server/recovery/restore.js';
import { decodeHead, HEAD_ROW } from '../../shard/placement-rows.js';
import { CommandFailed } from '../../text/command-failed.js';
import { verifyGroup } from './group-file.js';
import { type Manifest, writeManifest } from './manifest.js';

function levelOf(placementRows: ReadonlyMap<string, Uint8Array>): number {
  const head = placementRows.get(HEAD_ROW);
  return head === undefined ? FIRST_LEVEL : decodeHead(head).level;
}

/** Writes the manifest beside the group files. It reads the level from them, because the level may rise during a save. */
export async function finishSnapshot(directory: string, manifest: Manifest): Promise<void> {
  const rows = new Map<string, Uint8Array>();
  const placement = manifest.groups.find(({ group }) => group === PLACEMENT_GROUP);
  if (placement !== undefined)
    await verifyGroup(directory, placement, (chunk) => takePlacementRows(rows, chunk));
  writeManifest(directory, manifest, manifestFormatOf(levelOf(rows)));
}

/** @throws CommandFailed NEWER_FORMAT */
export function checkLevel(placementRows: ReadonlyMap<string, Uint8Array>): void {
  const level = levelOf(placementRows);
  if (level > VERSIONS.level)
    throw new CommandFailed(
      'NEWER_FORMAT',
      `the saved cluster was at level ${level}, but this railkv supports only levels up to ${VERSIONS.level}`,
      { next: 'use the version of railkv that the nodes ran' },
    );
}
