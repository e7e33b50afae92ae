/** Turns `railkv run amend --add-stop` into stops, and places them by their times. */

import type { CallOptions, RailkvClient, RunPlan, StopTime } from '../../../client/index.js';
import { DAY_S } from '../../../rules/dates.js';
import { stopNameIn } from '../../../rules/stations/shared-names.js';
import { timeIn } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { parseTime } from '../../dates.js';
import { clockAt } from './named-stops.js';
import { alignUnusedTimes, checkTimes, isDropped, secondsOf } from './stop-changes.js';

const SHAPE = /^(.+)=([\d:]+)(?:-([\d:]+))?(?:\+(\d\d?))?$/;

/** @param text `STATION=ARRIVAL[-DEPARTURE][+DAYS]`, in the run's time zone. @throws UsageError */
export async function addedStop(
  { tickets }: RailkvClient,
  plan: RunPlan,
  text: string,
  call: CallOptions,
): Promise<StopTime> {
  const [, typed, arrival = '', departure = arrival, days] = SHAPE.exec(text) ?? [];
  if (typed === undefined)
    throw new UsageError(
      `--add-stop '${text}' is not a station with a time`,
      'write STATION=10:42, or STATION=10:42-10:45 with the departure',
    );
  const found = (await tickets.stations([typed], call)).flatMap(({ station, lines }) =>
    station !== undefined && lines.includes(plan.run.line) ? [station] : [],
  );
  const station = found.find(({ code }) => code === typed) ?? (found.length === 1 ? found[0] : undefined);
  if (station === undefined)
    throw new UsageError(
      `line ${plan.run.line} has ${found.length} stations called '${typed}'`,
      found.length > 0
        ? `give the code of one: ${found.map(({ name, code }) => `${name} (${code})`).join(', ')}`
        : 'give the code of one of its stations, or add a new station with railkv timetable import --amend',
    );
  const [clockS, leavesS] = [secondsOf(parseTime(arrival)), secondsOf(parseTime(departure))];
  const middleS = (plan.stops[0]!.departureS + plan.stops.at(-1)!.arrivalS) / 2;
  const nominalS = clockS + DAY_S * Number(days ?? Math.max(0, Math.round((middleS - clockS) / DAY_S)));
  // The two differ if the clocks change during the run.
  const offS = clockS - secondsOf(timeIn(plan.timezone, plan.dayStartMs + 1_000 * nominalS));
  const arrivalS = nominalS + offS - DAY_S * Math.round(offS / DAY_S);
  return {
    station: station.code,
    name: station.name,
    arrivalS,
    departureS: arrivalS + ((leavesS - clockS + DAY_S) % DAY_S),
  };
}

/** Inserts stops, each with the time zone and the labels of its neighbour. A stop that was dropped is served again. @throws UsageError */
export function withAddedStops(
  plan: RunPlan,
  present: readonly StopTime[],
  added: readonly StopTime[],
): { stops: StopTime[]; lines: string[] } {
  const stops = present
    .filter((stop) => !isDropped(stop) || !added.some(({ station }) => station === stop.station))
    .map((stop) => ({ ...stop }));
  const lines = added.map((stop) => {
    const at = stops.findLastIndex(({ arrivalS }) => arrivalS <= stop.arrivalS) + 1;
    if ([stops[at - 1]?.station, stops[at]?.station].includes(stop.station))
      throw new UsageError(
        `the train already calls at ${stopNameIn(stops, stop)}`,
        'change its times with --arrive and --depart',
      );
    const { timezone, lineName, headsign } = stops[Math.max(0, at - 1)]!;
    stops.splice(at, 0, {
      ...stop,
      ...(timezone && { timezone }),
      ...(lineName && { lineName }),
      ...(headsign && { headsign }),
    });
    const clock = (timeS: number): string => clockAt({ ...plan, stops }, at, timeS);
    return `${stopNameIn(stops, stop)}: added, arrives ${clock(stop.arrivalS)}, departs ${clock(stop.departureS)}`;
  });
  alignUnusedTimes(stops);
  checkTimes({ ...plan, stops }, stops);
  return { stops, lines };
}
