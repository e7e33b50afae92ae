/** A cluster's catalogue, runs and plain keys in memory, and feeds that are written from a list of trains. */
import { rmSync } from 'node:fs';
import { each, fakeClient } from '../../src/cli/testing/fakes.js';
import {
  type AmendmentPreview,
  planHash,
  type RailkvClient,
  RailkvError,
  type RunDetail,
  type RunKey,
  type RunPlan,
  type RunSummary,
} from '../../src/client/index.js';
import { partsOf, recordOf } from '../../src/railway/timetable/comparison.js';
import { isServed } from '../../src/railway/timetable/publish/plan-difference.js';
import { type PublishValues, publishPlan } from '../../src/railway/timetable/publish/publish-plan.js';
import { describeRunKey } from '../../src/railway/timetable/publish/published-runs.js';
import type { Tally } from '../../src/railway/timetable/publish/tally.js';
import { readTimetable } from '../../src/railway/timetable/read-timetable.js';
import { timeOf } from '../../src/railway/timetable/run-names.js';
import { DEFAULTS, type FeedFiles, stopTimes, writeFeed } from '../../src/railway/timetable/testing/feeds.js';
import type { TimetableOptions, TimetablePlan } from '../../src/railway/timetable/timetable-plan.js';
import { Catalogue } from '../../src/rules/stations/station-catalogue.js';
import { afterAmendment, type SourceRecord } from '../../src/rules/trains/source-record.js';

export interface Trip {
  readonly id: string;
  readonly route?: string;
  readonly number?: string;
  readonly block?: string;
  /** Stop ids with minutes since midnight, such as `A 480, B 500`. A stop without minutes has no time. */
  readonly calls: string;
}

export interface Feed {
  readonly trips: readonly Trip[];
  /** The names by stop id. By default a stop is called `Stop A`. */
  readonly stops?: Readonly<Record<string, string>>;
  /** The names by route id. By default a route has none. */
  readonly routes?: Readonly<Record<string, string>>;
  readonly files?: FeedFiles;
}

export function filesOf({ trips, stops = {}, routes = {}, files }: Feed): FeedFiles {
  const calls = trips.flatMap(({ id, calls: text }) =>
    text.split(', ').map((call, at) => ({
      id,
      at,
      stop: call.split(' ')[0]!,
      time: call.includes(' ') ? `${timeOf(60 * Number(call.split(' ')[1]))}:00` : '',
    })),
  );
  const table = (header: string, rows: readonly string[]): string =>
    `${[header, ...new Set(rows)].join('\n')}\n`;
  const stopIds = [...calls.map(({ stop }) => stop), ...Object.keys(stops)];
  return {
    'stops.txt': table(
      'stop_id,stop_name',
      stopIds.map((id) => `${id},${stops[id] ?? `Stop ${id}`}`),
    ),
    'routes.txt': table(
      'route_id,route_long_name',
      trips.map(({ route = 'main' }) => `${route},${routes[route] ?? ''}`),
    ),
    'trips.txt': table(
      'route_id,service_id,trip_id,trip_short_name,block_id',
      trips.map(
        ({ id, route = 'main', number = '', block = '' }) => `${route},daily,${id},${number},${block}`,
      ),
    ),
    'stop_times.txt': stopTimes(
      ...calls.map(({ id, at, stop, time }) => `${id},${time},${time},${stop},${at + 1}`),
    ),
    ...files,
  };
}

export async function planOf(feed: Feed, options: Partial<TimetableOptions> = {}): Promise<TimetablePlan> {
  const path = writeFeed(filesOf(feed));
  try {
    return await readTimetable(path, { ...DEFAULTS, days: 1, ...options });
  } finally {
    rmSync(path, { recursive: true });
  }
}

type StoredRun = RunPlan & {
  readonly cancelled?: true;
  readonly source?: string;
  readonly sourceRecord?: SourceRecord;
  readonly publishedHash?: string;
};

export class RailwayInMemory {
  readonly catalogue = new Catalogue();
  readonly runs = new Map<string, StoredRun>();
  readonly keys = new Map<string, string>();
  readonly client: RailkvClient = fakeClient({
    tickets: {
      lines: async () => this.catalogue.lines().map(({ line, name }) => ({ line, name, group: 2 })),
      stations: async (asked) =>
        asked.flatMap((text) =>
          this.catalogue.find(text).map((found) => ({ asked: text, ...found, near: [] })),
        ),
      registerLines: async (lines) => {
        for (const { line, name, stations } of lines) this.catalogue.enter(line, name, stations);
        return { lines: [], created: 0 };
      },
      publish: async (plan) => {
        if (this.runs.has(describeRunKey(plan.run))) throw new RailkvError('RUN_EXISTS', 'the run exists');
        this.runs.set(describeRunKey(plan.run), plan as RunPlan);
        return {};
      },
      run: async (run) =>
        ({ ...this.runs.get(describeRunKey(run)), open: true, inventory: [] }) as unknown as RunDetail,
      reportSource: async () => ({}),
      previewCancelRun: async () => ({ planVersion: 1 }) as AmendmentPreview,
      runs: (line, { date } = {}) =>
        each(
          [...this.runs.values()]
            .filter(({ run }) => run.line === line && run.date === (date ?? run.date))
            .map(summaryOf),
        ),
    },
    kv: {
      scan: ({ from = '', to = '\uffff' } = {}) =>
        each(
          [...this.keys]
            .filter(([key]) => key >= from && key < to)
            .map(([key, value]) => ({
              key,
              value: Buffer.from(value),
              text: value,
              revision: 1,
            })),
        ),
      put: async (key, value) => {
        this.keys.set(key, String(value));
        return undefined as never;
      },
      delete: async (key) => {
        this.keys.delete(key);
        return undefined as never;
      },
    },
  });

  async import(feed: Feed, options: Partial<TimetableOptions & PublishValues> = {}): Promise<Tally> {
    const env = {
      client: this.client,
      nowMs: () => DEFAULTS.nowMs,
      wait: async () => undefined,
      onProgress: () => undefined,
    };
    return await publishPlan(await planOf(feed, options), { isWhole: true, ...options }, env);
  }

  /** Gives each differing run its new plan. */
  amend({ differing }: Tally): void {
    for (const { run, plan } of differing)
      this.runs.set(describeRunKey(run), { ...this.runs.get(describeRunKey(run)), ...plan });
  }

  /** Changes a run as staff do, so that its record keeps the version of its source. */
  amendByHand(name: string, change: (plan: RunPlan) => Partial<RunPlan>): void {
    const before = this.runs.get(name)!;
    const after = { ...before, ...change(before) };
    const sourceRecord = afterAmendment(
      recordOf(before as RunDetail),
      partsOf(before),
      partsOf(after),
      'by hand',
    );
    this.runs.set(name, { publishedHash: planHash(before), ...after, sourceRecord });
  }

  cancel(runs: readonly RunKey[]): void {
    for (const name of runs.map(describeRunKey))
      this.runs.set(name, { ...this.runs.get(name)!, cancelled: true });
  }

  /** Describes the runs of a date, such as `main 101: A B`. A stop that is closed to passengers is left out. */
  on(date = DEFAULTS.from): string[] {
    return [...this.runs.values()]
      .filter(({ run }) => run.date === date)
      .map(
        ({ run, stops }) =>
          `${run.line} ${run.train}: ${stops
            .filter(isServed)
            .map(({ station }) => station)
            .join(' ')}`,
      );
  }
}

const summaryOf = (plan: StoredRun): RunSummary => ({
  run: plan.run,
  fromName: plan.stops[0]!.name,
  toName: plan.stops.at(-1)!.name,
  departureMs: plan.dayStartMs + 1_000 * plan.stops[0]!.departureS,
  arrivalMs: plan.dayStartMs + 1_000 * plan.stops.at(-1)!.arrivalS,
  stops: plan.stops.length,
  planHash: planHash(plan),
  ...(plan.publishedHash && { publishedHash: plan.publishedHash, planVersion: 2 }),
  ...(plan.stops.slice(1, -1).some((stop) => stop.boarding === 'none' || stop.alighting === 'none') && {
    closedStops: 1,
  }),
  ...(plan.source && { source: plan.source }),
  ...(plan.cancelled && { cancelled: true }),
});
