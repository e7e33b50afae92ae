/** Resolves the stops of a run that a user names on the command line, and formats their times. */
import type { RunPlan } from '../../../client/index.js';
import { UsageError } from '../../../text/usage-error.js';
import { timeOfDay } from '../../output/order.js';

/**
 * @param text A station's code or name, or a stop's index as `@3`.
 * @returns The index of the stop.
 * @throws UsageError if the train does not call at the station exactly once.
 */
export function findStop({ run, stops }: RunPlan, text: string): number {
  const wanted = text.trim().toLowerCase();
  const indexes = stops.flatMap(({ station, name }, at) =>
    [station, name, `@${at}`].some((each) => each.toLowerCase() === wanted) ? [at] : [],
  );
  const [first, second] = indexes;
  if (first === undefined)
    throw new UsageError(
      `train ${run.train} does not call at '${text}'`,
      `name one of its stops: ${stops.map(({ station, name }) => `${name} (${station})`).join(', ')}`,
    );
  if (second !== undefined)
    throw new UsageError(
      `'${text}' matches ${indexes.length} stops of train ${run.train}`,
      `name the stop by its index: ${indexes.map((at) => `@${at}`).join(' or ')}`,
    );
  return first;
}

/** Splits `STATION=VALUE`. The stop is undefined if the text has only a value. */
export function splitStop(plan: RunPlan, text: string): { stop: number | undefined; value: string } {
  const at = text.lastIndexOf('=');
  return { stop: at < 0 ? undefined : findStop(plan, text.slice(0, at)), value: text.slice(at + 1) };
}

export const zoneAt = ({ stops, timezone }: RunPlan, stop: number): string =>
  stops[stop]?.timezone ?? timezone;

/** Formats a time of the timetable in the time zone of a stop, such as `00:25 +1`. */
export const clockAt = (plan: RunPlan, stop: number, timeS: number): string =>
  timeOfDay(zoneAt(plan, stop), plan.run.date, plan.dayStartMs + 1_000 * timeS);
