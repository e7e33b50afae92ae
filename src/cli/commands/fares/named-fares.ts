/** Loads the fares that a command line or the cluster file names. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { readClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import { DEFAULT_CONFIG } from '../../../ops/local-cluster/data-directory.js';
import { type FareOrigin, loadOrigin } from '../../../railway/fares/fare-origin.js';
import type { FareTable } from '../../../railway/fares/fare-table.js';
import { TRIAL_FARES_TEXT } from '../../../railway/fares/trial-fares.js';
import { escapeControls } from '../../../text/escape.js';
import { FileError } from '../../../text/file-error.js';
import { UsageError } from '../../../text/usage-error.js';
import type { soldFareOptions } from '../../fare-options.js';
import type { CommonFlags, OptionsOf } from '../../options.js';
import { rememberedFeed } from '../start/remembered-feed.js';
import { ownFares } from '../start/start-fares.js';

export const PATH_HELP =
  'a fare file, a GTFS feed or a folder of them (default: services.fares of the cluster file, or the fares that railkv start was given)';

type NamedFlags = OptionsOf<typeof soldFareOptions> & CommonFlags;

/** @throws UsageError if no fare file was given, or if they are invalid */
export async function namedFares(path: string | undefined, values: NamedFlags): Promise<FareTable> {
  const named: FareOrigin | undefined = path === undefined ? configuredFares(values.config) : { fares: path };
  if (named?.fares === undefined)
    throw new UsageError(
      'no fare file was given',
      'pass a fare file or a folder, or set services.fares in the cluster file',
    );
  try {
    const {
      fareProduct = named.fareProduct,
      fareMedium = named.fareMedium,
      faresEncoding = named.faresEncoding,
    } = values;
    return await loadOrigin({ ...named, fareProduct, fareMedium, faresEncoding });
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new UsageError(error.message, 'correct the file; docs/fares.md describes the formats');
  }
}

function configuredFares(option: string | undefined): FareOrigin | undefined {
  if (option === undefined && !existsSync(DEFAULT_CONFIG)) return undefined;
  const { path, config, places } = readClusterFile(option);
  const { fares, fareProducts, fareMedium } = config.services ?? {};
  const remembered = { fareProduct: fareProducts, fareMedium, ...rememberedFeed(places.data) };
  if (fares === undefined) return ownFares(remembered);
  return ownFares({ ...remembered, fares: resolve(dirname(path), fares), trialFares: undefined });
}

export function renderNotes({ notes, isTrial }: FareTable): string {
  const trial = isTrial === true ? [`these are trial fares, which are invented: ${TRIAL_FARES_TEXT}`] : [];
  return [...trial, ...notes].map((note) => `note: ${escapeControls(note)}\n`).join('');
}
