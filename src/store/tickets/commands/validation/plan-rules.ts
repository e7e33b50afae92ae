/** Validates the plan of a run: its sizes, that its times never go backwards, and that no seat is listed twice. */

import { pb } from '../../../../proto/index.js';
import { STOP_LABELS } from '../../../../rules/trains/stop-labels.js';
import {
  CLASSES_MAX,
  COACHES_MAX,
  LETTERS_MAX,
  ROWS_MAX,
  RUN_SEATS_MAX,
  STOP_TIME_S_MAX,
  STOPS_MAX,
} from '../../limits.js';
import { parseSeat } from '../../seats/seat-layout.js';
import { isName, type Problem } from './field-rules.js';

const LETTERS = /^[A-Z]+$/;

const distinct = (text: string): boolean => new Set(text).size === text.length;
const within = (letters: string, all: string): boolean =>
  [...letters].every((letter) => all.includes(letter));

const isStopUse = (use: pb.StopUse | null | undefined): boolean =>
  (use ?? 0) >= pb.StopUse.STOP_USE_REGULAR && (use ?? 0) <= pb.StopUse.STOP_USE_DRIVER;

export function stopsProblem(stops: readonly pb.StopTime[]): Problem | undefined {
  if (stops.length < 2 || stops.length > STOPS_MAX)
    return { field: 'stops', message: `must be 2 to ${STOPS_MAX}, and are ${stops.length}` };
  let earliest = 0;
  for (const [at, stop] of stops.entries()) {
    const field = `stops[${at}]`;
    if (!isName(stop.station)) return { field: `${field}.station`, message: 'must be a station code' };
    if (stop.name !== '' && !isName(stop.name))
      return { field: `${field}.name`, message: 'must be at most 64 printable characters' };
    if (!isStopUse(stop.boarding)) return { field: `${field}.boarding`, message: 'must be a StopUse' };
    if (!isStopUse(stop.alighting)) return { field: `${field}.alighting`, message: 'must be a StopUse' };
    if (stop.timezone !== '' && !isName(stop.timezone))
      return { field: `${field}.timezone`, message: 'must be at most 64 printable characters' };
    if (stop.trainName && !isName(stop.trainName))
      return { field: `${field}.train_name`, message: 'must be at most 64 printable characters' };
    if (STOP_LABELS.some((label) => stop[label] && !isName(stop[label])))
      return {
        field,
        message: 'must have a line name, headsign and platform of at most 64 printable characters',
      };
    const { arrivalS: arrival, departureS: departure } = stop;
    if (departure > STOP_TIME_S_MAX)
      return { field: `${field}.departure_s`, message: `is more than ${STOP_TIME_S_MAX / 86_400} days away` };
    if (arrival < earliest)
      return { field: `${field}.arrival_s`, message: 'is earlier than the departure from the stop before' };
    if (departure < arrival) return { field: `${field}.departure_s`, message: 'is earlier than the arrival' };
    earliest = departure;
  }
  return undefined;
}

function coachProblem(field: string, coach: pb.Coach): Problem | undefined {
  const { letters, rows, windows, aisles, missing } = coach;
  if (!coach.number || coach.number > 999) return { field: `${field}.number`, message: 'must be 1 to 999' };
  if (!isName(coach.class)) return { field: `${field}.class`, message: 'must name a class' };
  if (!rows || rows > ROWS_MAX) return { field: `${field}.rows`, message: `must be 1 to ${ROWS_MAX}` };
  if (!letters || !LETTERS.test(letters) || letters.length > LETTERS_MAX || !distinct(letters))
    return { field: `${field}.letters`, message: `must be 1 to ${LETTERS_MAX} different letters A to Z` };
  if (!within(windows, letters) || !distinct(windows))
    return { field: `${field}.windows`, message: 'must be letters of the coach' };
  if (!within(aisles, letters) || !distinct(aisles))
    return { field: `${field}.aisles`, message: 'must be letters of the coach' };
  const gone = missing;
  if (
    gone.some((label) => parseSeat(label, rows, letters) === undefined) ||
    new Set(gone).size !== gone.length
  )
    return {
      field: `${field}.missing`,
      message: 'must be seats of the coach, such as 1A, without duplicates',
    };
  if (gone.length >= rows * letters.length) return { field: `${field}.missing`, message: 'leaves no seat' };
  return undefined;
}

export function coachesProblem(coaches: readonly pb.Coach[], field = 'coaches'): Problem | undefined {
  if (coaches.length < 1 || coaches.length > COACHES_MAX)
    return { field, message: `must be 1 to ${COACHES_MAX}` };
  let seats = 0;
  for (const [at, coach] of coaches.entries()) {
    const problem = coachProblem(`${field}[${at}]`, coach);
    if (problem !== undefined) return problem;
    seats += coach.rows * coach.letters.length;
  }
  if (seats > RUN_SEATS_MAX) return { field, message: `have more than ${RUN_SEATS_MAX} seats` };
  if (new Set(coaches.map((coach) => coach.number)).size !== coaches.length)
    return { field, message: 'must have different numbers' };
  if (new Set(coaches.map((coach) => coach.class)).size > CLASSES_MAX)
    return { field, message: `must be of at most ${CLASSES_MAX} classes` };
  return undefined;
}

export function planProblem(plan: pb.Publish): Problem | undefined {
  const dayStart = plan.dayStartMs;
  if (!Number.isSafeInteger(dayStart) || dayStart <= 0)
    return { field: 'day_start_ms', message: 'must be an instant in ms since the epoch' };
  if (plan.timezone.length > 64) return { field: 'timezone', message: 'must be at most 64 characters' };
  if (plan.source && !isName(plan.source))
    return { field: 'source', message: 'must be at most 64 printable characters' };
  return stopsProblem(plan.stops) ?? coachesProblem(plan.coaches);
}
