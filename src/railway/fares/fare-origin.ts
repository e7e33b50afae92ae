/** Where the order service gets its fares from. */
import { loadFares } from './fare-folder.js';
import { type FareTable, NO_FARES, type SoldFares } from './fare-table.js';
import { loadTrialFares } from './trial-fares.js';

export interface FareOrigin extends SoldFares {
  /** A fare file, a GTFS feed or a folder of them. If undefined, no journey has a fare. */
  readonly fares: string | undefined;
  /** True if `fares` is a GTFS feed, whose journeys get trial fares. */
  readonly isTrial?: boolean;
}

/** @throws FileError */
export async function loadOrigin(origin: FareOrigin): Promise<FareTable> {
  if (origin.fares === undefined) return NO_FARES;
  return await (origin.isTrial === true
    ? loadTrialFares(origin.fares, origin.faresEncoding)
    : loadFares(origin.fares, origin));
}
