/** Warns of secret files that every user of the machine can read. A group may read them, because that is a deliberate grant. */
import { statSync } from 'node:fs';
import type { Logger } from '../../env/env.js';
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

function modeOf(path: string): number {
  try {
    return statSync(path).mode;
  } catch {
    return 0;
  }
}
