/**
 * Keeps the timetables of all lines in memory. A service refreshes it through `current`, so that an idle one sends nothing, and a gateway
 * calls `read` in the background. A line that does not respond keeps its last timetable.
 */

import type {
  RailkvClient,
  RunAvailability,
  Station,
  StationLines,
  TimetablePage,
  TrainSchedule,
  UnansweredLine,
} from '../../../client/index.js';
import type { Env } from '../../../env/env.js';
import { inParallel } from '../../../env/in-parallel.js';
import { within } from '../../../env/within.js';
import { RailkvError } from '../../../proto/errors.js';
import type { Timetable } from './network.js';

/** The age up to which a timetable is used. It grows with the number of lines, because a refresh costs one read for each. */
const AGE_MS_PER_LINE = 100;
const AGE_MS_MIN = 1_000;
const AGE_MS_MAX = 30_000;
/** How long searches wait for a refresh before they use the outdated timetable. */
const WAIT_MS = 1_000;
/** A quiet line is read until this long after its last change, and then only rarely, both because the replica that responds may lag. */
const QUIET = { afterMs: 10_000, everyMs: 600_000 } as const;
const READ = { timeoutMs: 3_000 } as const;
const CONCURRENCY = 64;
/** The most stations that a node looks up in one request. */
const STATIONS_PER_REQUEST = 64;

export interface TimetableSource {
  readonly tickets: Pick<RailkvClient['tickets'], 'lines' | 'stations'>;
  readonly itineraries: Pick<RailkvClient['itineraries'], 'timetable'>;
}

export interface CachedTimetable {
  /** It stays the same object until a train or a station changes. */
  readonly timetable: Timetable;
  /** The schedules that only cancelled or suspended runs have. */
  readonly idle: readonly TrainSchedule[];
  readonly lines: readonly string[];
  /** The lines that the catalogue reports as withdrawn, and that have no train to come. */
  readonly withdrawn: ReadonlySet<string>;
  /** The catalogue's entry for each station at which a train calls, also if that train is cancelled. */
  readonly registered: readonly { readonly station: Station; readonly lines: readonly string[] }[];
  /** The lines that have never been read. */
  readonly unread: readonly UnansweredLine[];
}

export class TimetableCache {
  readonly #pages = new Map<string, readonly TimetablePage[]>();
  /** When the last successful read of each line was sent. */
  readonly #lineReadMs = new Map<string, number>();
  #cached: (CachedTimetable & { readonly fingerprint: string; readonly readMs: number }) | undefined;
  /** `waited` resolves when the refresh ends or WAIT_MS have passed. */
  #refresh: { readonly done: Promise<CachedTimetable>; readonly waited: Promise<void> } | undefined;

  constructor(
    private readonly source: TimetableSource,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {}

  /** @throws RailkvError if nothing is cached and the cluster does not respond */
  async current(): Promise<CachedTimetable> {
    if (this.#cached === undefined) return await this.#refreshing().done;
    await this.#refreshIfOld(this.#cached);
    return this.#cached;
  }

  /** Returns a cached schedule, which may be one that only cancelled or suspended runs have. */
  schedule(line: string, train: string, id: string): TrainSchedule | undefined {
    const isWanted = (each: TrainSchedule): boolean => each.id === id && each.train === train;
    for (const { schedules, idleSchedules } of this.#pages.get(line) ?? []) {
      const found = schedules.find(isWanted) ?? idleSchedules?.find(isWanted);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** True if the cached schedules list the run, or omit it because it is cancelled or suspended. */
  agreesWith({ run, schedule, cancelled, suspension }: RunAvailability): boolean {
    const isRunning = cancelled === undefined && suspension === undefined;
    return this.schedule(run.line, run.train, schedule)?.dates.includes(run.date) === isRunning;
  }

  /** Reads one line immediately, for `schedule`. The timetable has the result after its next refresh. */
  async readLine(line: string): Promise<void> {
    const [known, sentMs] = [this.#pages.get(line) ?? [], this.env.clock.monotonicMs()];
    this.#pages.set(line, await this.source.itineraries.timetable(line, { ...READ, known }));
    this.#lineReadMs.set(line, sentMs);
  }

  /** @returns A promise if the timetable is too old to be used without waiting. */
  #refreshIfOld({
    readMs,
    unread,
  }: CachedTimetable & { readonly readMs: number }): Promise<void> | undefined {
    const ageMs = this.env.clock.monotonicMs() - readMs;
    const lines = unread.length > 0 ? 0 : this.#pages.size;
    const ageMsMax = Math.min(AGE_MS_MAX, Math.max(AGE_MS_MIN, AGE_MS_PER_LINE * lines));
    if (ageMs > ageMsMax / 2) this.#refreshing();
    return ageMs > ageMsMax ? this.#refresh?.waited : undefined;
  }

  #refreshing(): { readonly done: Promise<CachedTimetable>; readonly waited: Promise<void> } {
    if (this.#refresh !== undefined) return this.#refresh;
    const done = this.read();
    const ended = done
      .catch((error: unknown) => this.env.log.warn({ error: String(error) }, 'reading the timetable failed'))
      .then(() => {
        this.#refresh = undefined;
      });
    const waited = within(this.env.clock, WAIT_MS, ended, () => undefined);
    this.#refresh = { done, waited };
    return this.#refresh;
  }

  /**
   * Reads the lines and their stations. Only the pages that have changed are transferred.
   * @param quietSinceMs Returns the monotonic time since which a line is known to be unchanged.
   */
  async read(quietSinceMs: (line: string) => number = () => Infinity): Promise<CachedTimetable> {
    const readMs = this.env.clock.monotonicMs();
    const listed = await this.source.tickets.lines(READ);
    const lines = listed.map(({ line }) => line).sort();
    const unread: UnansweredLine[] = [];
    await inParallel(lines, CONCURRENCY, async (line) => {
      const lastMs = this.#lineReadMs.get(line) ?? -Infinity;
      if (lastMs > Math.max(quietSinceMs(line) + QUIET.afterMs, readMs - QUIET.everyMs)) return;
      try {
        await this.readLine(line);
      } catch (error) {
        if (!(error instanceof RailkvError)) throw error;
        if (!this.#pages.has(line)) unread.push({ line, reason: error.reason, message: error.message });
      }
    });
    const pages = lines.flatMap((line) => this.#pages.get(line) ?? []);
    const schedules = pages.flatMap((page) => page.schedules);
    const idle = pages.flatMap((page) => page.idleSchedules ?? []);
    const nowMs = this.env.clock.wallMs();
    const coming = schedules.filter(({ dayStartsMs, stops }) =>
      dayStartsMs.some((startMs) => startMs + 1_000 * stops.at(-1)!.arrivalS > nowMs),
    );
    const withdrawn = new Set(listed.flatMap(({ line, withdrawn }) => (withdrawn ? line : [])));
    for (const { line } of coming) withdrawn.delete(line);
    const registered = reopened(await this.#registered([...schedules, ...idle]), coming);
    const fingerprint = JSON.stringify([pages.map(({ hash }) => hash), registered]);
    // The catalogue adds the cities, the transfers and the alternative names.
    const stations = stationsOf(schedules);
    for (const { station } of registered) if (stations.has(station.code)) stations.set(station.code, station);
    const timetable =
      this.#cached?.fingerprint === fingerprint
        ? this.#cached.timetable
        : { schedules, stations: [...stations.values()] };
    this.#cached = { timetable, idle, lines, withdrawn, registered, unread, fingerprint, readMs };
    return this.#cached;
  }

  async #registered(schedules: readonly TrainSchedule[]): Promise<CachedTimetable['registered']> {
    const codes = [...stationsOf(schedules).keys()];
    const found: StationLines[] = [];
    while (codes.length > 0)
      found.push(
        ...(await this.source.tickets.stations(codes.splice(0, STATIONS_PER_REQUEST), {
          ...READ,
          transfers: true,
        })),
      );
    return found.flatMap(({ asked, station, lines }) => (station?.code === asked ? { station, lines } : []));
  }
}

/** Corrects the catalogue by the trains that are to come, because a run can be published without a registration. */
function reopened(
  registered: CachedTimetable['registered'],
  coming: readonly TrainSchedule[],
): CachedTimetable['registered'] {
  if (registered.every(({ station }) => !station.formerLines?.length)) return registered;
  const byLine = new Map<string, Set<string>>();
  for (const { line, stops } of coming) {
    const codes = byLine.getOrInsertComputed(line, () => new Set<string>());
    for (const { station } of stops) codes.add(station);
  }
  return registered.map((entry) => {
    const { closed, formerLines = [], ...station } = entry.station;
    const left = formerLines.filter((line) => !byLine.get(line)?.has(station.code));
    return left.length === formerLines.length
      ? entry
      : { ...entry, station: { ...station, formerLines: left } };
  });
}

function stationsOf(schedules: readonly TrainSchedule[]): Map<string, Station> {
  const stations = new Map<string, Station>();
  for (const { stops } of schedules)
    for (const { station: code, name } of stops) if (!stations.has(code)) stations.set(code, { code, name });
  return stations;
}
