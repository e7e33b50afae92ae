/** Finds the rows of the rule `transfers` that name an unknown station, and so may have been meant for any change. */

import type { CallOptions, TicketsApi } from '../../../client/index.js';
import { STATIONS_PER_QUERY_MAX } from '../../../rules/cluster/placement-limits.js';
import {
  isWithinStation,
  nameKey,
  namesOf,
  ruleMs,
  type TransferRules,
  type TransferStation,
} from '../../sales/rules/transfer-rules.js';

export interface TrainChange {
  readonly from: TransferStation;
  readonly to: TransferStation;
  readonly waitMs: number;
}

/** The names in each set of rules that have matched a station. They stay valid, because the catalogue removes no station. */
const matchedNames = new WeakMap<TransferRules['transfers'], Set<string>>();

const isCalled = (station: TransferStation, name: string): boolean =>
  namesOf(station).some((each) => each === name || each === nameKey(name));

/** Looks up the names that have not matched yet. @returns all names of the rules that are known to match */
async function matchedAmong(
  tickets: Pick<TicketsApi, 'stations'>,
  rules: TransferRules,
  names: readonly string[],
  call: CallOptions,
): Promise<ReadonlySet<string>> {
  const matched = matchedNames.getOrInsertComputed(rules.transfers, () => new Set<string>());
  const unmatched = [...new Set(names)].filter((name) => !matched.has(name));
  for (let at = 0; at < unmatched.length; at += STATIONS_PER_QUERY_MAX) {
    const found = await tickets.stations(unmatched.slice(at, at + STATIONS_PER_QUERY_MAX), call);
    for (const { asked, station } of found) if (station && isCalled(station, asked)) matched.add(asked);
  }
  return matched;
}

const stationsOf = ({ transfers }: TransferRules): Set<string> =>
  new Set([...transfers].flatMap(([from, onward]) => [from, ...onward.keys()]));

/** Returns the unknown stations that an edit of the rules has added. An earlier one must not block the correction of another rule. */
export async function addedStrays(
  tickets: Pick<TicketsApi, 'stations'>,
  rules: TransferRules,
  before: TransferRules,
): Promise<string[]> {
  const added = [...stationsOf(rules).difference(stationsOf(before))];
  const matched = await matchedAmong(tickets, rules, added, {});
  return added.filter((name) => !matched.has(name));
}

/** Returns the unknown station of a row that would forbid the change if it were spelt as one of the change's stations. */
export async function strayTransfer(
  tickets: Pick<TicketsApi, 'stations'>,
  rules: TransferRules,
  { from, to, waitMs }: TrainChange,
  call: CallOptions,
): Promise<string | undefined> {
  if (rules.transfers.size === 0 || ruleMs(rules, from, to) !== undefined) return undefined;
  const stricter = [...rules.transfers].flatMap(([first, onward]) =>
    [...onward]
      .filter(([second, ms]) => (ms ?? Infinity) > waitMs && (first !== second || isWithinStation(from, to)))
      .map(([second]) => [first, second] as const),
  );
  const matched = await matchedAmong(tickets, rules, stricter.flat(), call);
  const mayMean = (name: string, station: TransferStation): boolean =>
    !matched.has(name) || isCalled(station, name);
  return stricter
    .filter(([a, b]) => (mayMean(a, from) && mayMean(b, to)) || (mayMean(a, to) && mayMean(b, from)))
    .flat()
    .find((name) => !matched.has(name));
}
