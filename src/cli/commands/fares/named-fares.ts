/** Loads the fares that a command line or the cluster file names. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { loadFares } from '../../../fares/fare-folder.js';
import type { FareTable } from '../../../fares/fare-table.js';
import { readClusterFile } from '../../../local-cluster/cluster-file.js';
import { DEFAULT_CONFIG } from '../../../local-cluster/data-directory.js';
import { escapeControls } from '../../../text/escape.js';
import { FileError } from '../../../text/file-error.js';
import { UsageError } from '../../../text/usage-error.js';
import { rememberedFeed } from '../start/remembered-feed.js';

export const PATH_HELP =
  'a fare file, a GTFS feed or a folder of them (default: services.fares of the cluster file, or the fares that railkv start was given)';

/** @throws UsageError if no fare file was given, or if they are invalid */
export async function namedFares(path: string | undefined, config: string | undefined): Promise<FareTable> {
  const named = path ?? configuredFares(config);
  if (named === undefined)
    throw new UsageError(
      'no fare file was given',
      'pass a fare file or a folder, or set services.fares in the cluster file',
    );
  try {
    return await loadFares(named);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new UsageError(error.message, 'correct the file; docs/fares.md describes the formats');
  }
}

function configuredFares(option: string | undefined): string | undefined {
  if (option === undefined && !existsSync(DEFAULT_CONFIG)) return undefined;
  const { path, config, places } = readClusterFile(option);
  const fares = config.services?.fares;
  if (fares !== undefined) return resolve(dirname(path), fares);
  const remembered = rememberedFeed(places.data);
  return remembered.fares ?? remembered.feedWithFares;
}

export function renderNotes({ notes }: FareTable): string {
  return notes.map((note) => `note: ${escapeControls(note)}\n`).join('');
}
