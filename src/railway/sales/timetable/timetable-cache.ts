/**
 * Keeps the timetables of all lines in memory. Only searches cause a refresh, so an idle service sends nothing. A line that does not
 * respond keeps its last timetable.
 */
import type {
  RailkvClient,
  Station,
  TimetablePage,
  TrainSchedule,
  UnansweredLine,
} from '../../../client/index.js';
import type { Env } from '../../../env/env.js';
import { inParallel } from '../../../env/in-parallel.js';
import { RailkvError } from '../../../proto/errors.js';
import type { Timetable } from './network.js';

/** The age up to which a timetable is used. It grows with the number of lines, because a refresh costs one read for each. */
const AGE_MS_PER_LINE = 100;
const AGE_MS_MIN = 1_000;
const AGE_MS_MAX = 30_000;
/** How long searches wait for a refresh before they use the outdated timetable. */
const WAIT_MS = 1_000;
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
  /** The lines that have never been read. */
  readonly unread: readonly UnansweredLine[];
}

export class TimetableCache {
  readonly #pages = new Map<string, readonly TimetablePage[]>();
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

  /** Like `current`, but never waits. Returns undefined until the first read has ended. */
  peek(): Timetable | undefined {
    if (this.#cached === undefined) this.#refreshing();
    else void this.#refreshIfOld(this.#cached);
    return this.#cached?.timetable;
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

  /** Reads one line immediately, for `schedule`. The timetable has the result after its next refresh. */
  async readLine(line: string): Promise<void> {
    const known = this.#pages.get(line) ?? [];
    this.#pages.set(line, await this.source.itineraries.timetable(line, { ...READ, known }));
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
    const done = this.#read();
    const waited = new Promise<void>((resolve) => {
      const timer = this.env.clock.after(WAIT_MS, resolve);
      void done
        .catch((error: unknown) =>
          this.env.log.warn({ error: String(error) }, 'reading the timetable failed'),
        )
        .finally(() => {
          this.#refresh = undefined;
          timer.cancel();
          resolve();
        });
    });
    this.#refresh = { done, waited };
    return this.#refresh;
  }

  async #read(): Promise<CachedTimetable> {
    const readMs = this.env.clock.monotonicMs();
    const lines = (await this.source.tickets.lines(READ)).map(({ line }) => line).sort();
    const unread: UnansweredLine[] = [];
    await inParallel(lines, CONCURRENCY, async (line) => {
      try {
        await this.readLine(line);
      } catch (error) {
        if (!(error instanceof RailkvError)) throw error;
        if (!this.#pages.has(line)) unread.push({ line, reason: error.reason, message: error.message });
      }
    });
    const pages = lines.flatMap((line) => this.#pages.get(line) ?? []);
    const schedules = pages.flatMap((page) => page.schedules);
    const stations = await this.#stationsOf(schedules);
    const fingerprint = JSON.stringify([pages.map(({ hash }) => hash), stations]);
    const timetable =
      this.#cached?.fingerprint === fingerprint ? this.#cached.timetable : { schedules, stations };
    this.#cached = { timetable, unread, fingerprint, readMs };
    return this.#cached;
  }

  /** The catalogue adds the cities, the transfers and the alternative names. */
  async #stationsOf(schedules: readonly TrainSchedule[]): Promise<Station[]> {
    const stations = new Map<string, Station>();
    for (const { stops } of schedules)
      for (const { station: code, name } of stops)
        if (!stations.has(code)) stations.set(code, { code, name });
    const codes = [...stations.keys()];
    for (let at = 0; at < codes.length; at += STATIONS_PER_REQUEST)
      for (const { asked, station } of await this.source.tickets.stations(
        codes.slice(at, at + STATIONS_PER_REQUEST),
        { ...READ, transfers: true },
      ))
        if (station?.code === asked) stations.set(asked, station);
    return [...stations.values()];
  }
}
