/** Reads the lines, stations and runs that the cluster holds, for the matcher. */
import type { Line, RailkvClient, RunDetail, RunSummary, Station } from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';

/** The maximum number of stations that the placement driver accepts in one lookup. */
const STATIONS_PER_REQUEST = 64;
const LOOKUPS_IN_FLIGHT = 8;
const READS_IN_FLIGHT = 32;
/** A week of dates shows all the trains that a line has at present. */
export const COMPARED_DATES = 7;
const READ = { read: 'linearizable' } as const;

export type Tickets = Pick<RailkvClient['tickets'], 'lines' | 'stations' | 'runs' | 'run'>;
/** Makes a request, and may repeat it after a transient error. */
export type Retry = <T>(request: () => Promise<T>) => Promise<T>;

export interface PublishedStation extends Station {
  readonly lines: readonly string[];
}

export class Published {
  readonly #stations = new Map<string, PublishedStation>();
  readonly #answers = new Map<string, PublishedStation[]>();

  constructor(
    private readonly tickets: Tickets,
    private readonly retry: Retry = (request) => request(),
  ) {}

  async lines(): Promise<ReadonlyMap<string, Line>> {
    return new Map((await this.retry(() => this.tickets.lines())).map((line) => [line.line, line]));
  }

  /** Looks up codes and names in the station catalogue, so that `found` and `station` can answer for them. */
  async lookUp(texts: Iterable<string>): Promise<void> {
    const asked = [...new Set(texts)].filter((text) => !this.#answers.has(text));
    const requests: string[][] = [];
    for (let at = 0; at < asked.length; at += STATIONS_PER_REQUEST)
      requests.push(asked.slice(at, at + STATIONS_PER_REQUEST));
    for (const text of asked) this.#answers.set(text, []);
    await inParallel(requests, LOOKUPS_IN_FLIGHT, async (request) => {
      for (const { asked: text, station, lines } of await this.retry(() =>
        this.tickets.stations(request, { ...READ, transfers: true }),
      )) {
        if (station === undefined) continue;
        const known = this.#stations.getOrInsertComputed(station.code, () => ({ ...station, lines }));
        this.#answers.get(text)?.push(known);
      }
    });
  }

  /** Returns the stations that a search for the text finds. */
  found(text: string): readonly PublishedStation[] {
    return this.#answers.get(text) ?? [];
  }

  station(code: string): PublishedStation | undefined {
    return this.#stations.get(code);
  }

  /** @param dates If undefined, at least the runs of each line's last `COMPARED_DATES` dates are listed. */
  async runs(lines: readonly string[], dates?: readonly string[]): Promise<RunSummary[]> {
    const lists = lines.flatMap((line) =>
      (dates ?? [undefined]).map((date) => ({ line, date, runs: [] as RunSummary[] })),
    );
    await inParallel(lists, READS_IN_FLIGHT, (list) =>
      this.retry(async () => {
        const { line, date } = list;
        list.runs = [];
        for await (const run of this.tickets.runs(line, {
          ...READ,
          ...(date ? { date } : { lastDates: COMPARED_DATES }),
        }))
          list.runs.push(run);
      }),
    );
    return lists.flatMap(({ runs }) => runs);
  }

  async details(runs: Iterable<RunSummary>): Promise<ReadonlyMap<RunSummary, RunDetail>> {
    const details = new Map<RunSummary, RunDetail>();
    await inParallel(runs, READS_IN_FLIGHT, async (summary) => {
      details.set(summary, await this.retry(() => this.tickets.run(summary.run, READ)));
    });
    return details;
  }
}
