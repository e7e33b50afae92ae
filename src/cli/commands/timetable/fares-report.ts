/** Reports whether a GTFS feed has fares of its own, how many journeys they price, and what is left out. */

import type { FareCoverage } from '../../../railway/fares/gtfs/fare-coverage.js';
import { describeUnknownIds } from '../../../railway/fares/gtfs/feed-fares.js';
import { plural } from '../../../text/format.js';
import type { Json } from '../../output/json.js';

export function describeFares(coverage: FareCoverage): string[] {
  if (coverage.kind === 'none') return ['the feed has no fares'];
  if (coverage.kind === 'unusable') return [`the fares of the feed cannot be used: ${coverage.why}`];
  const { fares, journeys, priced, examples } = coverage;
  return [
    `the feed has fares in ${fares.currency} (GTFS-Fares v${fares.version}) for ${priced} of ${plural(journeys, 'journey')}, the same in every class`,
    ...examples.map((example) => `  no fare for ${example}`),
    ...(fares.version === 2 && examples.some((example) => example.includes('two fares apply'))
      ? ['  to choose between fares, name the ones that you sell with --fare-product ID or --fare-medium ID']
      : []),
    ...describeUnknownIds(fares).map((line) => `  ${line}`),
    ...fares.leftOut.map((part) => `  not used: ${part}`),
  ];
}

export function faresJson(coverage: FareCoverage): Json {
  if (coverage.kind === 'none') return null;
  if (coverage.kind === 'unusable') return { usable: false, why: coverage.why };
  const { fares, journeys, priced, examples } = coverage;
  const { version, currency, leftOut } = fares;
  return {
    usable: true,
    version,
    currency,
    journeys,
    priced,
    examples: [...examples],
    leftOut: [...leftOut],
    unmatchedRows: fares.unmatchedRows.map((row) => ({ ...row })),
  };
}
