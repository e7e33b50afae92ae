/** Resolves the stops of a run that a user names on the command line, and formats their times. */
import {
  type CallOptions,
  type RailkvClient,
  RailkvError,
  type RunPlan,
  type Station,
} from '../../../client/index.js';
import { Catalogue } from '../../../rules/stations/station-catalogue.js';
import { UsageError } from '../../../text/usage-error.js';
import { timeOfDay } from '../../output/order.js';

/** The most stations that one lookup takes. */
const LOOKUP_MAX = 64;

/** A plan with a catalogue of its own stations, so that a stop is found by the same names as in a search. */
export interface NamedPlan extends RunPlan {
  readonly catalogue: Catalogue;
}

/** If the stations cannot be read, the stops are still found by their codes and the names in the plan. */
export async function withStationNames<Plan extends RunPlan>(
  { tickets }: RailkvClient,
  plan: Plan,
  call: CallOptions,
): Promise<Plan & NamedPlan> {
  const codes = [...new Set(plan.stops.map(({ station }) => station))];
  const known = new Map<string, Station>();
  try {
    for (let at = 0; at < codes.length; at += LOOKUP_MAX)
      for (const { station } of await tickets.stations(codes.slice(at, at + LOOKUP_MAX), call))
        if (station !== undefined) known.set(station.code, station);
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
  }
  const catalogue = new Catalogue();
  for (const { station: code, name } of plan.stops) {
    const station = known.get(code) ?? { code, name };
    catalogue.enterStation({ ...station, also: [name, ...(station.also ?? [])] }, []);
  }
  return { ...plan, catalogue };
}

/**
 * @param text A station's code or name, or a stop's index as `@3`. A code wins over another station's name.
 * @returns The indexes of the matching stops.
 * @throws UsageError if there are none.
 */
export function findStops({ run, stops, catalogue }: NamedPlan, text: string): [number, ...number[]] {
  const typed = text.trim();
  const isExact = (station: string, at: number): boolean => station === typed || `@${at}` === typed;
  const hasExact = typed.startsWith('@') || stops.some(({ station }, at) => isExact(station, at));
  const codes = hasExact ? [] : catalogue.find(typed).map(({ station }) => station.code);
  const [first, ...others] = stops.flatMap(({ station }, at) =>
    isExact(station, at) || codes.includes(station) ? [at] : [],
  );
  if (first !== undefined) return [first, ...others];
  throw new UsageError(
    `train ${run.train} does not call at '${text}'`,
    `name one of its stops: ${stops.map(({ station, name }) => `${name} (${station})`).join(', ')}`,
  );
}

/** @throws UsageError unless `findStops` finds exactly one stop. */
export function findStop(plan: NamedPlan, text: string): number {
  const indexes = findStops(plan, text);
  if (indexes.length === 1) return indexes[0];
  const choices = indexes.map((at) => {
    const { station, departureS } = plan.stops[at]!;
    return `@${at} (${station}, ${clockAt(plan, at, departureS)})`;
  });
  throw new UsageError(
    `'${text}' matches ${indexes.length} stops of train ${plan.run.train}`,
    `name the stop by its index: ${choices.join(' or ')}`,
  );
}

/** Splits `STATION=VALUE`. The stop is undefined if the text has only a value. */
export function splitStop(plan: NamedPlan, text: string): { stop: number | undefined; value: string } {
  const at = text.lastIndexOf('=');
  return { stop: at < 0 ? undefined : findStop(plan, text.slice(0, at)), value: text.slice(at + 1) };
}

export const zoneAt = ({ stops, timezone }: RunPlan, stop: number): string =>
  stops[stop]?.timezone ?? timezone;

/** Formats a time of the timetable in the time zone of a stop, such as `00:25 +1`. */
export const clockAt = (plan: RunPlan, stop: number, timeS: number): string =>
  timeOfDay(zoneAt(plan, stop), plan.run.date, plan.dayStartMs + 1_000 * timeS);
