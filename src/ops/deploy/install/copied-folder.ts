/** Reads the copy of a machine's folder, and verifies that it is complete. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import { sha256OfFile } from '../folder-files.js';
import { type ListedFile, MANIFEST_FILE, type MachineManifest, manifestSchema } from '../machine-manifest.js';

/** @throws UsageError if the folder has no valid manifest, and CommandFailed DAMAGED if a file does not match it */
export function readMachineFolder(folder: string): MachineManifest {
  const path = join(folder, MANIFEST_FILE);
  let manifest: MachineManifest;
  try {
    manifest = manifestSchema.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    throw new UsageError(
      `${path} is missing or corrupt, or was written by a newer railkv`,
      'copy one folder of site/machines, which railkv deploy writes, and run its install.sh',
    );
  }
  verifyFiles(folder, manifest.files);
  return manifest;
}

/** @throws CommandFailed DAMAGED */
export function verifyFiles(folder: string, files: readonly ListedFile[]): void {
  for (const { path, sha256 } of files) {
    const file = join(folder, path);
    if (existsSync(file) && sha256OfFile(file) === sha256) continue;
    throw new CommandFailed(
      'DAMAGED',
      `${file} is missing or is not the file that railkv deploy wrote, and nothing was installed`,
      {
        next: 'copy the whole folder again; to change a file, change its source and run railkv deploy again',
      },
    );
  }
}
