/** The package's sample fares are invented for the sample timetable, so they must not price a railway's own trains. */
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { fail } from '../../env/invariant.js';
import { readTable } from '../../text/table.js';
import { trainName } from './fare-table.js';

/**
 * Returns the order rules of a trial that names none. Only invented fares get the sample's reductions.
 * @param examples The package's folder of examples.
 */
export const trialRules = (examples: string, hasInventedFares: boolean): string =>
  join(examples, hasInventedFares ? 'sample-rules.yaml' : 'high-limits.yaml');

/** Returns the trains of the sample timetable. @param fares The folder of the sample fares. */
export async function sampleTrains(fares: string): Promise<ReadonlySet<string>> {
  const path = join(fares, '..', 'sample-feed', 'trips.txt');
  const trains = new Set<string>();
  for await (const row of readTable(
    { path, read: () => createReadStream(path) },
    {
      required: ['route_id', 'trip_short_name'],
      onOverlong: () => fail('the sample timetable has a row with too many fields'),
    },
  ))
    trains.add(trainName({ line: row.get('route_id'), train: row.get('trip_short_name') }));
  return trains;
}
