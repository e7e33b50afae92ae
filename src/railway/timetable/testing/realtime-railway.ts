/** A railway of 40 trains in memory, with a realtime follower on a virtual clock. */
import { Readable } from 'node:stream';
import bindings, { type transit_realtime as rt } from 'gtfs-realtime-bindings';
import type { Amended, AmendmentPreview, RunDetail, RunKey, RunSummary } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { runPath } from '../../../rules/trains/run-path.js';
import { RealtimeFollower, type RealtimeRound } from '../realtime/realtime-follower.js';
import { TripIndex } from '../realtime/run-states.js';
import type { Tickets } from '../realtime/run-updates.js';
import { decodeFeed } from '../realtime/trip-updates.js';
import { planOf, stopTimes } from './feeds.js';

const { FeedMessage } = bindings.transit_realtime;
export const MINUTE = 60_000;
/** 07:00 in the feed's time zone. Every train leaves Köln at 08:00. */
export const START_MS = Date.parse('2026-12-01T06:00Z');
const TRIPS = Array.from({ length: 39 }, (_, at) => at);
/** The trips of the last train, which is a through train with one trip between each two stops. */
export const PARTS = [50, 51, 52];

let index: TripIndex;

/** Reads the static feed. Call it before the first `Railway` is created. */
export async function indexFeed(): Promise<void> {
  const calls = (at: number) => [
    `t${at},8:00:00,8:00:00,K,1`,
    `t${at},8:20:00,8:22:00,D1,5`,
    `t${at},11:00:00,11:00:00,H,7`,
    `t${at},12:00:00,12:00:00,B,9`,
  ];
  const files = {
    'stops.txt':
      'stop_id,stop_name,location_type,parent_station\nK,Köln,,\nD,Düsseldorf,1,\nD1,Düsseldorf,0,D\nH,Hannover,,\nB,Berlin,,\n',
    'trips.txt': `route_id,service_id,trip_id,trip_short_name\n${TRIPS.map((at) => `west,daily,t${at},ICE${at}\n`).join('')}${PARTS.map((at) => `west,daily,t${at},IC1\n`).join('')}`,
    'stop_times.txt': stopTimes(
      ...TRIPS.flatMap(calls),
      ...PARTS.flatMap((id, at) =>
        calls(id)
          .slice(at, at + 2)
          .map((row) => row.replace('8:22', '8:20')),
      ),
    ),
  };
  index = new TripIndex(await planOf(files, { days: 2 }));
}

export const trip = (
  at: number,
  more: Partial<rt.ITripUpdate> = {},
  descriptor: rt.ITripDescriptor = {},
): rt.ITripUpdate => ({
  trip: { tripId: `t${at}`, startDate: '20261201', ...descriptor },
  ...more,
});
export const cancelled = (at: number): rt.ITripUpdate => trip(at, {}, { scheduleRelationship: 3 });
export const stopping = (...stopTimeUpdate: rt.TripUpdate.IStopTimeUpdate[]): rt.ITripUpdate =>
  trip(0, { stopTimeUpdate });

export const changes = ({ applied }: RealtimeRound): string[] => applied.map(({ change }) => change);

export class Railway {
  nowMs = START_MS;
  writes = 0;
  /** When the latest amendment or cancellation took effect. */
  sinceMs: number | undefined;
  readonly runs = new Map(
    [...index.timetable.runs()].map((plan) => [runPath(plan.run), { ...plan, planVersion: 1 } as RunDetail]),
  );
  follower: RealtimeFollower;

  isHeld = false;
  /** The number of orders that dropping a stop ends. */
  orders = 1;
  isAtLevel33 = true;
  /** The condition of the latest amendment. */
  sourceRevision: number | undefined;

  constructor(private readonly cancelsEarly = false) {
    this.follower = this.start();
  }

  start(amends = true): RealtimeFollower {
    const clock = { wallMs: () => this.nowMs, monotonicMs: () => this.nowMs };
    return new RealtimeFollower(clock, amends, this.cancelsEarly);
  }

  #change(run: RunKey, change: Partial<Record<keyof RunDetail, unknown>>): Promise<Amended> {
    this.writes += 1;
    this.runs.set(runPath(run), { ...this.runs.get(runPath(run))!, ...change } as RunDetail);
    return Promise.resolve({ planVersion: 2 });
  }

  readonly tickets: Tickets = {
    run: (run) => {
      const found = this.runs.get(runPath(run));
      return found ? Promise.resolve(found) : Promise.reject(new RailkvError('RUN_NOT_FOUND', 'no such run'));
    },
    runs: (_, options) =>
      Readable.from(
        [...this.runs.values()]
          .filter(({ run, suspension, skippedStops }) =>
            options?.outdated ? (suspension ?? skippedStops) : run.date === options?.date,
          )
          .map((run) => ({
            ...run,
            planVersion: run.planVersion > 1 ? run.planVersion : undefined,
            suspended: run.suspension && true,
          })),
      ) as AsyncIterable<RunSummary>,
    setDelays: (run, report) => this.#change(run, { delays: { asOfMs: 0, ...report } }),
    cancelRun: ({ run, sinceMs }) => {
      this.sinceMs = sinceMs;
      return this.#change(run, { cancelled: true, suspension: undefined });
    },
    suspendRun: async ({ run, reason, sinceMs }) => {
      return await this.#change(run, { suspension: { reason, sinceMs, atMs: this.nowMs } });
    },
    resumeRun: (run) => this.#change(run, { suspension: undefined, suspensionLifted: undefined }),
    skipStops: async ({ run, stops }) => {
      if (!this.isAtLevel33) throw new RailkvError('VERSION_TOO_OLD', 'needs level 33');
      const sourceRecord = { revision: this.writes + 1 };
      return await this.#change(run, { skippedStops: stops.length > 0 ? stops : undefined, sourceRecord });
    },
    previewAmend: () =>
      Promise.resolve({ withdrawn: { orders: this.orders }, reseated: { orders: 0 } } as AmendmentPreview),
    amend: ({ run, stops = [], sinceMs, sourceRevision }) => {
      this.sinceMs = sinceMs;
      this.sourceRevision = sourceRevision;
      return this.#change(run, { stops, planVersion: 2, skippedStops: undefined });
    },
  };

  /** Applies a snapshot, and lets a minute pass. */
  async poll(updates: rt.ITripUpdate[], atMs = this.nowMs): Promise<RealtimeRound> {
    const header = { gtfsRealtimeVersion: '2.0', timestamp: atMs / 1000 };
    const entity = updates.map((tripUpdate, at) => ({ id: String(at), tripUpdate }));
    try {
      return await this.follower.apply(
        decodeFeed(FeedMessage.encode({ header, entity }).finish()),
        index,
        this.tickets,
        this.isHeld,
      );
    } finally {
      this.nowMs += MINUTE;
    }
  }

  /** @returns the last round, or the message of its error */
  async repeat(times: number, updates: rt.ITripUpdate[], atMs?: number): Promise<RealtimeRound | string> {
    let last: RealtimeRound | string = '';
    for (let at = 0; at < times; at += 1)
      last = await this.poll(updates, atMs).catch(({ message }: Error) => message);
    return last;
  }

  get cancelled(): number {
    return [...this.runs.values()].filter((run) => run.cancelled).length;
  }

  get first(): RunDetail {
    return [...this.runs.values()][0]!;
  }

  /** The arrival and departure delays of the first run, in minutes. */
  get delays(): string | undefined {
    return this.first.delays?.stops
      .map(({ arrivalS, departureS }) => `${arrivalS / 60}/${departureS / 60}`)
      .join(' ');
  }
}
