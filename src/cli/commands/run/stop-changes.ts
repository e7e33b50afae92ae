/** Turns the timetable flags of `railkv run amend` into the new list of stops, and describes how it differs from the present one. */

import type { Command } from '@commander-js/extra-typings';
import type { RunPlan, StopTime } from '../../../client/index.js';
import { DAY_S } from '../../../rules/dates.js';
import { stopNameIn } from '../../../rules/stations/shared-names.js';
import { timeIn } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { parseDurationFlag, parseTime } from '../../dates.js';
import { collect, type OptionsOf, optionGroup } from '../../options.js';
import { clockAt, findStop, type NamedPlan, splitStop, zoneAt } from './named-stops.js';

export const stopOptions = optionGroup((command: Command) =>
  command
    .option('--shift <[station=]duration>', 'move all times, or those from a station on: 30m, -5m', collect)
    .option('--arrive <station=time>', 'set the local time of one arrival', collect)
    .option('--depart <station=time>', 'set the local time of one departure', collect)
    .option('--add-stop <station=time>', 'also stop at this station of the line: TAK=10:42-10:45', collect)
    .option('--drop <station>', 'do not stop at this station', collect)
    .option('--start-at <station>', 'drop the stops before this station')
    .option('--end-at <station>', 'drop the stops after this station'),
);

type StopFlags = OptionsOf<typeof stopOptions>;

type Stop = { -readonly [Field in keyof StopTime]: StopTime[Field] };

export const isDropped = ({ boarding, alighting }: StopTime): boolean =>
  boarding === 'none' && alighting === 'none';

/**
 * @returns Every stop of the run, including the dropped ones, which forbid boarding and alighting.
 * @throws UsageError
 */
export function amendedStops(plan: NamedPlan, values: StopFlags): readonly StopTime[] {
  const stops: Stop[] = plan.stops.map((stop) => ({ ...stop }));
  for (const text of values.shift ?? []) shift(plan, stops, text);
  for (const text of values.arrive ?? []) setTime(plan, stops, 'arrivalS', text);
  for (const text of values.depart ?? []) setTime(plan, stops, 'departureS', text);
  for (const at of namedDrops(plan, values))
    Object.assign(stops[at]!, { boarding: 'none', alighting: 'none' });
  alignUnusedTimes(stops);
  checkTimes(plan, stops);
  return stops;
}

/** The indexes of the stops that --drop, --start-at and --end-at drop. */
export function namedDrops(plan: NamedPlan, values: StopFlags): number[] {
  const first = values.startAt === undefined ? 0 : findStop(plan, values.startAt);
  const last = values.endAt === undefined ? plan.stops.length - 1 : findStop(plan, values.endAt);
  const drops = (values.drop ?? []).map((text) => findStop(plan, text));
  return [...plan.stops.keys()].filter((at) => at < first || at > last || drops.includes(at));
}

/** Applies --shift: moves the arrival at the named stop (by default the first stop), and every later time of the run. */
function shift(plan: NamedPlan, stops: readonly Stop[], text: string): void {
  const { stop: from = 0, value } = splitStop(plan, text);
  // Other flags read a bare number as seconds, but staff who shift a train by "30" mean minutes.
  if (/^[+-]?\d+$/.test(value))
    throw new UsageError(`--shift '${value}' has no unit`, `write minutes as ${value}m`);
  const byS =
    (value.startsWith('-') ? -1 : 1) * Math.round(parseDurationFlag(value.replace(/^[+-]/, '')) / 1_000);
  for (const stop of stops.slice(from)) {
    stop.arrivalS += byS;
    stop.departureS += byS;
  }
}

/**
 * Sets an arrival or departure to a time of day. It picks the day that puts the new time closest to the old one, so changing
 * 23:50 to 00:10 moves the time to the next day.
 */
function setTime(
  plan: NamedPlan,
  stops: readonly Stop[],
  field: 'arrivalS' | 'departureS',
  text: string,
): void {
  const { stop: at, value } = splitStop(plan, text);
  if (at === undefined)
    throw new UsageError(
      `'${text}' does not name a station`,
      'write the station and its time as STATION=08:15',
    );
  const stop = stops[at]!;
  const presentS = stop[field] - (stop[field] % 60);
  const byS =
    secondsOf(parseTime(value)) - secondsOf(timeIn(zoneAt(plan, at), plan.dayStartMs + 1_000 * presentS));
  stop[field] = presentS + byS - DAY_S * Math.round(byS / DAY_S);
}

export const secondsOf = (time: string): number =>
  3_600 * Number(time.slice(0, 2)) + 60 * Number(time.slice(3));

/**
 * Adjusts the times that no passenger uses, because the store requires all times of a run to be in order. These are the times at
 * dropped stops, the arrival at the first stop and the departure from the last.
 */
export function alignUnusedTimes(stops: readonly Stop[]): void {
  const served = stops.filter((stop) => !isDropped(stop));
  const [origin, terminus] = [served[0], served.at(-1)];
  if (origin === undefined || terminus === undefined || origin === terminus)
    throw new UsageError(
      'the train would serve fewer than two stops',
      'cancel it instead: railkv run cancel --train TRAIN --date DATE --reason REASON',
    );
  origin.arrivalS = Math.max(0, Math.min(origin.arrivalS, origin.departureS));
  terminus.departureS = Math.max(terminus.arrivalS, terminus.departureS);
  for (const [at, stop] of stops.entries()) {
    if (!isDropped(stop)) continue;
    const earliestS = stops[at - 1]?.departureS ?? 0;
    const latestS = stops.slice(at).find((later) => !isDropped(later))?.arrivalS ?? Number.POSITIVE_INFINITY;
    stop.arrivalS = Math.min(latestS, Math.max(earliestS, stop.arrivalS));
    stop.departureS = Math.min(latestS, Math.max(earliestS, stop.departureS));
  }
}

export function checkTimes(plan: RunPlan, stops: readonly StopTime[]): void {
  const events = stops.flatMap((stop, at) => {
    const event = (verb: string, timeS: number) => ({
      timeS,
      text: `${verb} ${stopNameIn(stops, stop)} at ${clockAt(plan, at, timeS)}`,
    });
    return isDropped(stop) ? [] : [event('reach', stop.arrivalS), event('leave', stop.departureS)];
  });
  for (const [at, { timeS, text }] of events.entries()) {
    if (timeS < 0)
      throw new UsageError(
        `the train would ${text}, before its date ${plan.run.date} begins`,
        'cancel it, and publish a train on the earlier date',
      );
    const before = events[at - 1];
    if (before !== undefined && timeS < before.timeS)
      throw new UsageError(
        `the train would ${before.text}, and then ${text}`,
        'change that time too, or move all times from a station on with --shift STATION=30m',
      );
  }
}

/** Returns one line for each stop that is dropped or has other times. */
export function describeStops(plan: RunPlan, stops: readonly StopTime[]): readonly string[] {
  return stops.flatMap((stop, at) => {
    const present = plan.stops[at]!;
    if (isDropped(stop)) return isDropped(present) ? [] : [`${stopNameIn(stops, stop)}: dropped`];
    const moved = (verb: string, field: 'arrivalS' | 'departureS'): string[] =>
      stop[field] === present[field]
        ? []
        : [`${verb} ${clockAt(plan, at, stop[field])} instead of ${clockAt(plan, at, present[field])}`];
    const times = [
      ...(at > 0 ? moved('arrives', 'arrivalS') : []),
      ...(at < stops.length - 1 ? moved('departs', 'departureS') : []),
    ];
    return times.length === 0 ? [] : [`${stopNameIn(stops, stop)}: ${times.join(', ')}`];
  });
}
