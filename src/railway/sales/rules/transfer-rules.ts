/**
 * The rules for changing trains. The connection search and the order service both decide with these functions, so that every
 * itinerary that is offered can be bought.
 */

import { z } from 'zod';
import type { FareTables } from '../../../client/index.js';
import type { RunKey } from '../../../client/types/ticket-types.js';
import type { pb } from '../../../proto/index.js';
import { HOUR_MS, MINUTE_MS } from '../../../rules/dates.js';
import { foldName, searchKeys } from '../../../rules/stations/station-names.js';
import {
  dayNumber,
  type StationTransfer,
  type TransferTrains,
} from '../../../rules/stations/station-transfers.js';
import { distanceKm, ONE_STATION_KM, type Station } from '../../../rules/stations/stations.js';
import {
  expectedArrivalMs,
  expectedDepartureMs,
  type TimedJourney,
} from '../../../rules/trains/expected-times.js';
import { formatDuration } from '../../../text/quantities.js';
import { duration, isOff } from './rule-values.js';

const TRANSFERS_MAX = 5_000;

const transferTime = duration.refine(
  (ms) => ms >= MINUTE_MS && ms <= 12 * HOUR_MS,
  'must be between 1m and 12h',
);
/** A transfer time, or null for `off`. 0 does not mean `off`, because it could also be meant as "takes no time". */
const transferTimeOrOff = z.preprocess(
  (value) => (value !== 0 && isOff(value) ? null : (value ?? undefined)),
  transferTime.nullable(),
);

/** A number is not converted, because YAML has already dropped the leading zeros of a code such as 0071. */
const station = z
  .string({ error: 'must be the code or name of a station: put a code that has only digits in quotes' })
  .trim()
  .min(1, 'is empty: write the code or name of a station');

const transfers = z
  .array(z.strictObject({ from: station, to: station.optional(), time: transferTimeOrOff }), {
    error: 'must be a list of rows: write, for example, [{ from: NKH, time: 15m }]',
  })
  .max(TRANSFERS_MAX, `has more than ${TRANSFERS_MAX} rows, the maximum`)
  .transform((rows, context): TransferRules['transfers'] => {
    const times = new Map<string, Map<string, number | null>>();
    for (const [at, { from, to = from, time }] of rows.entries()) {
      const onward = times.get(from) ?? new Map<string, number | null>();
      if (onward.has(to))
        context.addIssue({
          code: 'custom',
          path: [at],
          message: `repeats the transfer from ${from} to ${to}: remove one of the rows`,
        });
      times.set(from, onward.set(to, time));
    }
    return times;
  });

/** The keys that the rules file has for `TransferRules`. */
export const transferRules = {
  minTransfer: transferTime.default(20 * MINUTE_MS),
  cityTransfer: transferTimeOrOff.default(90 * MINUTE_MS),
  transfers: transfers.prefault([]),
  longestJourney: duration
    .refine((ms) => ms >= HOUR_MS && ms <= 96 * HOUR_MS, 'must be between 1h and 4d')
    .default(36 * HOUR_MS),
};

/** All times are in milliseconds, and null forbids the change. */
export interface TransferRules {
  /** The time for a change within a station, or between stations within 400 m. */
  readonly minTransfer: number;
  /** The time for a change between two stations of one city. */
  readonly cityTransfer: number | null;
  /** The exceptions, by the code or name of the arrival station and then of the departure station. */
  readonly transfers: ReadonlyMap<string, ReadonlyMap<string, number | null>>;
  /** The longest time from the first departure to the last arrival. */
  readonly longestJourney: number;
}

export const transferRulesToWire = (rules: TransferRules): pb.TransferRules => ({
  withinStationMs: rules.minTransfer,
  withinCityMs: rules.cityTransfer ?? 0,
  longestJourneyMs: rules.longestJourney,
  exceptions: [...rules.transfers].flatMap(([from, onward]) =>
    [...onward].map(([to, ms]) => ({ from, to, ms: ms ?? 0 })),
  ),
});

export function transferRulesFrom(sent: NonNullable<FareTables['transfers']>): TransferRules {
  const times = new Map<string, Map<string, number | null>>();
  for (const { from, to, ms } of sent.exceptions)
    times.set(from, (times.get(from) ?? new Map<string, number | null>()).set(to, ms || null));
  return {
    minTransfer: sent.withinStationMs,
    cityTransfer: sent.withinCityMs || null,
    longestJourney: sent.longestJourneyMs,
    transfers: times,
  };
}

export type TransferStation = Station;

/** A change within a guessed city needs at least this base, and this time for each kilometre. */
const GUESSED_CITY = { baseMinutes: 30, minutesPerKm: 3 };

/** The texts by which a row of `transfers` can name a station, in order of precedence. See `nameKey` for the later ones. */
export const namesOf = ({ code, name, also = [] }: TransferStation): string[] => [
  ...new Set([
    code,
    name,
    ...also,
    ...[name, ...also]
      .filter((each) => each !== code)
      .flatMap(searchKeys)
      .map(nameKey),
  ]),
];

/** A name also matches in another case, and with other accents or spaces. The prefix keeps such a key from matching a code. */
export const nameKey = (name: string): string => `\n${foldName(name) || name}`;

const keyedRows = new WeakMap<TransferRules['transfers'], TransferRules['transfers']>();

/** Returns the rows of `transfers` under every key that `namesOf` can have for their stations. */
export function rowsOf({ transfers }: TransferRules): TransferRules['transfers'] {
  const known = keyedRows.get(transfers);
  if (known !== undefined) return known;
  const rows = new Map<string, Map<string, number | null>>();
  for (const [from, onward] of transfers)
    for (const first of [from, nameKey(from)]) {
      const times = rows.getOrInsert(first, new Map());
      // The row of a single station keeps equal keys, by which `ruleMs` recognises it.
      for (const [to, ms] of onward)
        for (const second of to === from ? [first] : [to, nameKey(to)]) times.set(second, ms);
    }
  keyedRows.set(transfers, rows);
  return rows;
}

/** A band of latitude that is wider than `ONE_STATION_KM`. */
const BAND_DEGREES = 0.004;

/** Stops within a short walk count as one station for a change, whatever their names. */
export const isWithinStation = (from: TransferStation, to: TransferStation): boolean =>
  from.code === to.code || distanceKm(from, to) <= ONE_STATION_KM;

/** Returns for each station the indexes of the stations within a short walk. */
export function withinWalk(stations: readonly TransferStation[]): number[][] {
  const bands = new Map<number, number[]>();
  const bandOf = stations.map(
    ({ coordinates }) => coordinates && Math.floor(coordinates.latitude / BAND_DEGREES),
  );
  for (const [at, band] of bandOf.entries()) if (band !== undefined) bands.getOrInsert(band, []).push(at);
  return bandOf.map((band, at) =>
    (band === undefined ? [] : [band - 1, band, band + 1])
      .flatMap((each) => bands.get(each) ?? [])
      .filter((other) => isWithinStation(stations[at]!, stations[other]!)),
  );
}

/** Finds the row of the rules file. A row also applies to the opposite direction, unless that has its own row. */
export function ruleMs(
  rules: TransferRules,
  from: TransferStation,
  to: TransferStation,
): number | null | undefined {
  if (rules.transfers.size === 0) return undefined;
  const [rows, arrival, departure] = [rowsOf(rules), namesOf(from), namesOf(to)];
  for (const [one, other] of [
    [arrival, departure],
    [departure, arrival],
  ] as const)
    for (const first of one)
      for (const second of other) {
        const listed = rows.get(first)?.get(second);
        // The row of a single station must not connect two distant stations that share its name.
        if (listed !== undefined && (first !== second || isWithinStation(from, to))) return listed;
      }
  return undefined;
}

function defaultMs(
  { minTransfer, cityTransfer }: TransferRules,
  from: TransferStation,
  to: TransferStation,
): number | undefined {
  if (isWithinStation(from, to)) return minTransfer;
  if (from.city === undefined || from.city !== to.city || cityTransfer === null) return undefined;
  const km = distanceKm(from, to);
  if ((from.cityListed && to.cityListed) || km === Infinity) return cityTransfer;
  return Math.max(
    cityTransfer,
    MINUTE_MS * Math.ceil(GUESSED_CITY.baseMinutes + GUESSED_CITY.minutesPerKm * km),
  );
}

/** The times of the changes from one station to another. */
export interface TransferTimes {
  /** The time for trains without an exception, or undefined if passengers may not change between them. */
  readonly usualMs: number | undefined;
  readonly exceptions: readonly StationTransfer[];
}

const msOf = ({ neededS }: StationTransfer): number | undefined =>
  neededS === undefined ? undefined : 1_000 * neededS;

/** A row of the rules file overrides the timetable's transfers, and those override the defaults. */
export function transferTimes(
  rules: TransferRules,
  from: TransferStation,
  to: TransferStation,
): TransferTimes {
  const ruled = ruleMs(rules, from, to);
  if (ruled !== undefined) return { usualMs: ruled ?? undefined, exceptions: [] };
  const stated = from.transfers?.filter((each) => each.to === to.code) ?? [];
  const general = stated.findIndex(
    ({ arriving, departing, days }) => arriving.length + departing.length + days.length === 0,
  );
  return general < 0
    ? { usualMs: defaultMs(rules, from, to), exceptions: stated }
    : { usualMs: msOf(stated[general]!), exceptions: stated.slice(0, general) };
}

const includes = (trains: readonly TransferTrains[], run: TransferTrains): boolean =>
  trains.length === 0 ||
  trains.some(({ line, train }) => (train === '' || train === run.train) && line === run.line);

/** Keeps the exceptions that apply to the passengers of one arriving run. */
export const timesAfter = ({ usualMs, exceptions }: TransferTimes, run: RunKey): TransferTimes => ({
  usualMs,
  exceptions: exceptions.filter(
    ({ arriving, days }) =>
      includes(arriving, run) && (days.length === 0 || days.includes(dayNumber(run.date))),
  ),
});

/** Returns the time needed to reach a train, given the result of `timesAfter`. */
export function msToReach({ usualMs, exceptions }: TransferTimes, train: TransferTrains): number | undefined {
  const exception = exceptions.find(({ departing }) => includes(departing, train));
  return exception === undefined ? usualMs : msOf(exception);
}

/** Returns the time that a passenger needs between two legs, in milliseconds, or undefined if the change is not allowed. */
export const transferMs = (
  rules: TransferRules,
  first: Pick<TimedLeg, 'run' | 'to'>,
  second: Pick<TimedLeg, 'run' | 'from'>,
): number | undefined =>
  msToReach(timesAfter(transferTimes(rules, first.to, second.from), first.run), second.run);

export interface TimedLeg extends TimedJourney {
  readonly run: RunKey;
  readonly from: TransferStation;
  readonly to: TransferStation;
}

export interface ConnectionFault {
  readonly kind: 'overlap' | 'no-transfer' | 'too-short' | 'too-long';
  /** The index of the leg that cannot be reached, or that arrives too late. */
  readonly leg: number;
  /** The fault and the next step, for an error message. */
  readonly message: string;
}

/**
 * Returns the first reason why a passenger cannot travel these legs in one direction, if there is one. Changes are judged by the expected
 * times. The length of the journey is judged by the timetable, because a late arrival does not break a connection.
 */
export function connectionFault(
  rules: TransferRules,
  legs: readonly TimedLeg[],
): ConnectionFault | undefined {
  for (const [leg, next] of legs.entries()) {
    const previous = legs[leg - 1];
    if (previous === undefined) continue;
    const fault = (kind: ConnectionFault['kind'], message: string): ConnectionFault => ({
      kind,
      leg,
      message,
    });
    const waitMs = expectedDepartureMs(next) - expectedArrivalMs(previous);
    const neededMs = transferMs(rules, previous, next);
    const where =
      previous.to.code === next.from.code
        ? `at ${next.from.name}`
        : `from ${previous.to.name} to ${next.from.name}`;
    if (waitMs < 0)
      return fault('overlap', `leg ${leg + 1} departs before leg ${leg} arrives: choose a later train`);
    if (neededMs === undefined)
      return fault('no-transfer', `the railway allows no change ${where}: change at another station`);
    if (waitMs < neededMs)
      return fault(
        'too-short',
        `the change ${where} needs ${formatDuration(neededMs)}, and these trains leave ${Math.floor(waitMs / MINUTE_MS)}m: choose a later train`,
      );
    if (next.arrivalMs - legs[0]!.departureMs > rules.longestJourney)
      return fault(
        'too-long',
        `the journey takes more than ${formatDuration(rules.longestJourney)}, the maximum: buy its legs separately`,
      );
  }
  return undefined;
}
