/** Reads and writes the manifest of a cluster snapshot. It is written last, so a folder without one is an unfinished snapshot. */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from '../../env/describe.js';
import { MANIFEST_FORMAT } from '../../proto/versions.js';
import { CommandFailed } from '../../text/command-failed.js';
import { readDecoded } from '../../text/text-file.js';
import { replaceFile } from '../local-cluster/replace-file.js';

const FILE = 'manifest.json';

/** Only the owner may read a snapshot, because it contains orders and passenger data. */
export const FOLDER_MODE = 0o700;

/** The subfolder with the temporary data of a save in progress. */
export const SCRATCH_FOLDER = 'railkv-scratch';

export interface SavedGroup {
  readonly group: number;
  readonly file: string;
  readonly bytes: number;
  readonly sha256: string;
  /** The applied log index at which the group was saved. */
  readonly index: number;
  readonly term: number;
  readonly rows: number;
  readonly digest: string;
  /** The bounds of the key range, as hex of the encoded keys. An empty `rangeEnd` means that there is no upper bound. */
  readonly rangeStart: string;
  readonly rangeEnd: string;
  readonly confVersion: number;
  readonly rangeVersion: number;
  readonly recoveryEpoch: number;
}

export interface Manifest {
  readonly clusterId: string;
  readonly savedAt: string;
  readonly version: string;
  readonly replicas: number;
  readonly ackQuorum: number;
  readonly groups: readonly SavedGroup[];
  /** True if the groups' indexes are a consistent cut: the snapshot contains the cause of everything that it contains. */
  readonly exact?: boolean;
  /** Present if the saved cluster used TLS. Release 0.9 neither writes nor reads it. */
  readonly usesTls?: true;
  /** The buyers who were erased after this point, and whom a restored cluster must erase again. */
  readonly pendingErasures?: readonly string[];
}

interface ManifestFile {
  readonly railkvSnapshot: number;
  readonly manifest: Manifest;
  readonly sha256: string;
}

const checksum = (manifest: Manifest): string =>
  createHash('sha256').update(JSON.stringify(manifest)).digest('hex');

export const fileOf = (group: number): string => `group-${group}.snapshot`;

/** Whether a save writes a file of this name. */
export const isSnapshotFile = (name: string): boolean =>
  name.replace(/\.(new|\d+)$/, '') === FILE || /^group-\d+\.snapshot$/.test(name);

export function writeManifest(directory: string, manifest: Manifest, format = MANIFEST_FORMAT): void {
  const file: ManifestFile = { railkvSnapshot: format, manifest, sha256: checksum(manifest) };
  const path = join(directory, FILE);
  replaceFile(path, `${JSON.stringify(file, undefined, 2)}\n`);
}

export const corruptSnapshot = (what: string): CommandFailed =>
  new CommandFailed('SNAPSHOT_DAMAGED', what, {
    next: 'use another copy of this snapshot, or a different snapshot; nothing was changed',
  });

/** @throws CommandFailed SNAPSHOT_UNFINISHED, SNAPSHOT_DAMAGED, NEWER_FORMAT */
export function readManifest(directory: string): Manifest {
  const path = join(directory, FILE);
  if (!existsSync(path))
    throw new CommandFailed(
      'SNAPSHOT_UNFINISHED',
      `${directory} has no ${FILE}: it is not a snapshot, or the save did not finish`,
      {
        next: 'pass the folder that railkv snapshot save wrote, or save again',
      },
    );
  let read: Partial<ManifestFile>;
  try {
    read = (JSON.parse(readDecoded(path)) ?? {}) as Partial<ManifestFile>;
  } catch (error) {
    throw corruptSnapshot(`${path} cannot be read: ${describe(error)}`);
  }
  const { railkvSnapshot: format, manifest, sha256 } = read;
  if (typeof format !== 'number' || manifest === undefined)
    throw corruptSnapshot(`${path} is not a snapshot manifest`);
  if (format > MANIFEST_FORMAT)
    throw new CommandFailed(
      'NEWER_FORMAT',
      `${path} has format ${format}, but this railkv supports only formats up to ${MANIFEST_FORMAT}`,
      {
        next: 'use the newer railkv that saved it',
      },
    );
  if (sha256 !== checksum(manifest))
    throw corruptSnapshot(`${path} is corrupt or was edited: checksum mismatch`);
  return manifest;
}
