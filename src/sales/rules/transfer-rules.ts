/**
 * The rules for changing trains. The connection search and the order service both decide with these functions, so that every
 * itinerary that is offered can be bought.
 */

import { z } from 'zod';
import type { FareTables } from '../../client/index.js';
import { expectedArrivalMs, expectedDepartureMs, type TimedJourney } from '../../proto/expected-times.js';
import type { pb } from '../../proto/index.js';
import { formatDuration } from '../../text/quantities.js';
import { duration, isOff } from './rule-values.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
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
  /** The time for a change within a station. */
  readonly minTransfer: number;
  /** The time for a change between two stations of one city. */
  readonly cityTransfer: number | null;
  /** The exceptions, by the code or name of the arrival station and then of the departure station. */
  readonly transfers: ReadonlyMap<string, ReadonlyMap<string, number | null>>;
  /** The longest time from the first departure to the last arrival. */
  readonly longestJourney: number;
}

export const transferRulesToWire = (rules: TransferRules): pb.TransferRules.$Properties => ({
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

/** The SDK's `Station` has this shape. */
export interface TransferStation {
  readonly code: string;
  readonly name: string;
  readonly also?: readonly string[];
  readonly city?: string;
}

/** The texts by which a row of `transfers` can name a station, in order of precedence. */
export const namesOf = ({ code, name, also = [] }: TransferStation): string[] => [code, name, ...also];

/**
 * Returns the time that a passenger needs between arriving at `from` and departing from `to`, in milliseconds, or undefined if the
 * rules do not allow the change. A row of `transfers` also applies to the opposite direction, unless that has its own row.
 */
export function transferMs(
  rules: TransferRules,
  from: TransferStation,
  to: TransferStation,
): number | undefined {
  const isWithin = from.code === to.code;
  for (const [one, other] of [
    [from, to],
    [to, from],
  ] as const)
    for (const first of namesOf(one))
      for (const second of namesOf(other)) {
        // The row of a single station must not connect two distant stations that share its name.
        if (first === second && !isWithin) continue;
        const listed = rules.transfers.get(first)?.get(second);
        if (listed !== undefined) return listed ?? undefined;
      }
  if (isWithin) return rules.minTransfer;
  return from.city !== undefined && from.city === to.city ? (rules.cityTransfer ?? undefined) : undefined;
}

export interface TimedLeg extends TimedJourney {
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
    const neededMs = transferMs(rules, previous.to, next.from);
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
