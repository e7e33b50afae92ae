/** The clusters that the simulators of older releases have run and killed. `record.ts` makes them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { projectRoot } from '../planted/project-root.js';
import type { RecordedDisk } from '../recorded-disk.js';
import type { Sent } from './commands.js';

/** The commits by release. */
export const RELEASES = { '0.2': '1eea501', '0.4': '43056916', '0.8': '193552e1' } as const;

export interface Recording {
  /** What was happening when the nodes were killed. */
  readonly moment: string;
  readonly shape: { readonly nodes: number; readonly withoutPlacement: number };
  readonly isHeld: boolean;
  readonly nowMs: number;
  readonly sent: readonly Sent[];
  readonly disks: readonly RecordedDisk[];
}

export const recordingsPath = (commit: string): string =>
  join(projectRoot(), `test/cluster/written-by-${commit}/disks.json.br`);

export const recordingsOf = (commit: string): Recording[] =>
  JSON.parse(brotliDecompressSync(readFileSync(recordingsPath(commit))).toString()) as Recording[];
