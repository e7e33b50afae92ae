/** Warns of secret files that every user of the machine can read. A group may read them, because that is a deliberate grant. */
import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Logger } from '../../env/env.js';
import type { ClusterConfig } from '../../ops/config/cluster-config.js';
import { namedFilesOf } from '../../ops/config/named-files.js';
import { shellWord } from '../../text/shell-word.js';

const OTHERS_MAY_READ = 0o004;

/** A missing file is skipped, because the code that reads the secret reports it. */
export function warnOfReadableSecrets(log: Logger, paths: readonly (string | undefined)[]): void {
  for (const file of new Set(paths)) {
    const mode = file === undefined ? 0 : modeOf(file);
    if (file === undefined || (mode & OTHERS_MAY_READ) === 0) continue;
    log.warn(
      { file, mode: (mode & 0o777).toString(8), next: `chmod 600 ${shellWord(file)}` },
      'every user of this machine can read a secret',
    );
  }
}

/** Returns the paths of the secret files that one section of a cluster file names. */
export function secretFilesOf(config: ClusterConfig | undefined, section: 'services' | 'web'): string[] {
  if (config === undefined) return [];
  return namedFilesOf(config, section)
    .filter(({ isSecret, variable }) => isSecret && variable === undefined)
    .map(({ source }) => resolve(dirname(config.file), source));
}

function modeOf(path: string): number {
  try {
    return statSync(path).mode;
  } catch {
    return 0;
  }
}
