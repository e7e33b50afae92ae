/** Indexes one version of the timetable for searches: the meaning of typed names, and the schedules and dates of each line. */
import { LRUCache } from 'lru-cache';
import type { Station, StationLines, TrainSchedule } from '../../../client/index.js';
import { type KnownStation, matchStations } from '../../../client/tickets/search.js';
import { stationLinesFrom } from '../../../client/tickets/ticket-results.js';
import { daysAround } from '../../../rules/dates.js';
import { Catalogue } from '../../../rules/stations/station-catalogue.js';
import type { CachedTimetable } from '../../sales/planner/timetable-cache.js';
import { datesOfRuns, type LineDates } from '../../sales/search/no-trains.js';
import { type Place, placeOf } from '../../sales/search/places.js';

const PLACES_BYTES_MAX = 16 * 1_024 * 1_024;
const STATION_BYTES = 1_024;
const LINE_BYTES = 64;
const SUGGESTIONS = 10;
const SUGGESTED_TEXTS_MAX = 4_096;

export interface NamedPlace {
  readonly place: Place;
  readonly matched: readonly StationLines[];
  /** The stations that a search uses, each with its lines as a set. It is empty if the name matches none. */
  readonly known: readonly (KnownStation & { readonly served: ReadonlySet<string> })[];
}

export class TimetableIndex {
  /** The dates of origin on which a train runs, in order. */
  readonly dates: readonly string[];
  /** The possible distances in days from a date of travel to the dates of origin of its trains. */
  readonly offsets: readonly number[];
  readonly #catalogue = new Catalogue();
  readonly #schedules = new Map<string, TrainSchedule[]>();
  readonly #lineDates = new Map<string, LineDates>();
  readonly #places = new LRUCache<string, NamedPlace>({
    maxSize: PLACES_BYTES_MAX,
    sizeCalculation: ({ matched }) =>
      matched.reduce(
        (bytes, { lines, station }) =>
          bytes + STATION_BYTES + LINE_BYTES * (lines.length + (station?.translations?.length ?? 0)),
        0,
      ),
    memoMethod: (text) => this.#lookUp(text),
  });
  readonly #suggestions = new LRUCache<string, readonly Station[]>({
    max: SUGGESTED_TEXTS_MAX,
    memoMethod: (text) => this.#catalogue.suggest(text, SUGGESTIONS),
  });

  constructor({ timetable, idle, registered }: Pick<CachedTimetable, 'timetable' | 'idle' | 'registered'>) {
    const [dates, offsets] = [new Set<string>(), new Set([-1, 0])];
    for (const { stops } of [...timetable.schedules, ...idle])
      for (const stop of stops) for (const days of daysAround(stop)) offsets.add(-days);
    for (const schedule of timetable.schedules) {
      for (const date of schedule.dates) dates.add(date);
      this.#schedules.getOrInsert(schedule.line, []).push(schedule);
    }
    this.dates = [...dates].sort();
    this.offsets = [...offsets];
    for (const { station, lines } of registered) this.#catalogue.enterStation(station, lines);
  }

  station(code: string): Station | undefined {
    return this.#catalogue.station(code);
  }

  place(text: string): NamedPlace {
    return this.#places.memo(text);
  }

  suggest(text: string): readonly Station[] {
    return this.#suggestions.memo(text);
  }

  schedulesOf(line: string): readonly TrainSchedule[] {
    return this.#schedules.get(line) ?? [];
  }

  datesOf(line: string): LineDates {
    return this.#lineDates.getOrInsertComputed(line, () => datesOf(this.schedulesOf(line)));
  }

  #lookUp(text: string): NamedPlace {
    const matched = this.#catalogue.findAll([text], true).map(stationLinesFrom);
    const place = placeOf(matched, text);
    const known = place.stations.length === 0 ? [] : matchStations(matched, text).known;
    return { place, matched, known: known.map((each) => ({ served: new Set(each.lines), ...each })) };
  }
}

function datesOf(schedules: readonly TrainSchedule[]): LineDates {
  const timezone = schedules[0]?.stops[0]?.timezone ?? schedules[0]?.timezone;
  const runs = schedules.flatMap(({ dates, dayStartsMs, stops }) =>
    dates.map((date, at) => ({ date, arrivalMs: dayStartsMs[at]! + 1_000 * stops.at(-1)!.arrivalS })),
  );
  return datesOfRuns(runs, timezone);
}
