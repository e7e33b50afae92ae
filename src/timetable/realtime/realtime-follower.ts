/**
 * Applies the snapshots of a GTFS-Realtime feed to the cluster. Delays are applied immediately, because they can be corrected. A
 * cancellation or a skipped stop refunds passengers, so it is applied only after a waiting time. It is also subject to the limit
 * on cancelled runs per day that applies to timetable imports (amend/cancellation-limit.ts).
 */
import type { RunKey, RunSummary } from '../../client/index.js';
import type { Clock } from '../../env/env.js';
import { inParallel } from '../../env/in-parallel.js';
import { RailkvError } from '../../proto/errors.js';
import { formatElapsed } from '../../text/format.js';
import { countLosses, type DayLosses, exceedsLimit } from '../amend/cancellation-limit.js';
import { TimetableError } from '../finding.js';
import { DisruptionAges, type DueDisruptions, disruptionsOf } from './disruption-ages.js';
import { nameOf, type RunState, type TripIndex } from './run-states.js';
import { prepareChange, type Tickets, updateDelays } from './run-updates.js';
import type { FeedSnapshot } from './trip-updates.js';

const AGE_MS_MAX = 5 * 60_000;
const AHEAD_MS_MAX = 60_000;
const CONCURRENCY = 8;

/** The refusals that concern one run. Any other error ends the round, because the remaining runs would fail too. */
const RUN_REASONS: ReadonlySet<string> = new Set([
  'RUN_NOT_FOUND',
  'RUN_RETIRED',
  'RUN_CANCELLED',
  'RUN_CHANGING',
  'PLAN_CHANGED',
  'INVALID_AMENDMENT',
  'INVALID_REQUEST',
]);

export interface RealtimeRound {
  /** The number of trip updates in the snapshot, and how many of them match no run of the static feed. */
  readonly updates: number;
  readonly unmatched: number;
  /** The number of runs whose delays changed. */
  delays: number;
  /** The number of runs with a cancellation or a skipped stop whose waiting time is not over. */
  readonly waiting: number;
  readonly applied: { readonly run: RunKey; readonly change: 'cancelled' | 'stops dropped' }[];
  /** The dates on which nothing is cancelled or dropped, because a person has to decide, with the runs that are affected. */
  readonly heldDays: (DayLosses & { readonly runs: readonly RunKey[] })[];
  /** The runs that could not be updated. They are tried again with the next snapshot. */
  readonly failed: { readonly run: RunKey; readonly message: string }[];
}

export class RealtimeFollower {
  readonly #ages = new DisruptionAges();
  /**
   * The delays that were last sent to the cluster, by run. They are sent again only when the feed reports different delays, so
   * that an unchanged feed does not overwrite a correction by staff.
   */
  #sent = new Map<string, string>();
  #latestMs = 0;

  /** @param amends whether to cancel runs and drop stops. Otherwise such changes are only reported. */
  constructor(
    private readonly clock: Pick<Clock, 'wallMs' | 'monotonicMs'>,
    private readonly amends: boolean,
  ) {}

  /** @throws TimetableError if the snapshot is stale, or RailkvError if the cluster is not usable */
  async apply(snapshot: FeedSnapshot, index: TripIndex, tickets: Tickets): Promise<RealtimeRound> {
    const { atMs, trips } = snapshot;
    const nowMs = this.clock.wallMs();
    this.#checkAge(atMs, nowMs);
    const states = index.statesOf(trips, nowMs);
    const due = this.#ages.observe(states, { feedMs: atMs, monotonicMs: this.clock.monotonicMs() });
    const disrupted = [...states.values()].filter((state) => disruptionsOf(state).length > 0);
    const round: RealtimeRound = {
      updates: trips.length,
      unmatched: trips.length - states.size,
      delays: 0,
      waiting: disrupted.length - due.size,
      applied: [],
      heldDays: [],
      failed: [],
    };
    await this.#sendDelays(states, atMs, tickets, round);
    for (const date of new Set(disrupted.map(({ planned }) => planned.run.date))) {
      const ofDate = disrupted.filter(({ planned }) => planned.run.date === date);
      await changeDay({ date, disrupted: ofDate, due, index, amends: this.amends }, tickets, round);
    }
    return round;
  }

  #checkAge(atMs: number, nowMs: number): void {
    const ignored = (why: string): TimetableError =>
      new TimetableError(`the realtime feed is ignored, because its timestamp is ${why}`);
    if (atMs < nowMs - AGE_MS_MAX) throw ignored(`${formatElapsed(nowMs - atMs)} old`);
    if (atMs > nowMs + AHEAD_MS_MAX) throw ignored(`${formatElapsed(atMs - nowMs)} in the future`);
    // Ignore a snapshot that is older than the previous one. The exception is a previous timestamp far in the future, which can
    // only mean that this machine's clock was set back.
    if (atMs < this.#latestMs && this.#latestMs <= nowMs + AHEAD_MS_MAX)
      throw ignored('older than the previous one');
    this.#latestMs = atMs;
  }

  async #sendDelays(
    states: ReadonlyMap<string, RunState>,
    atMs: number,
    tickets: Tickets,
    round: RealtimeRound,
  ): Promise<void> {
    this.#sent = new Map([...this.#sent].filter(([name]) => states.has(name)));
    await inParallel(states, CONCURRENCY, async ([name, state]) => {
      const delays = state.delaysS.join();
      if (this.#sent.get(name) === delays || state.delaysS.every((each) => each === undefined)) return;
      await onRun(state, round, async () => {
        if (await updateDelays(tickets, state, atMs)) round.delays += 1;
        this.#sent.set(name, delays);
      });
    });
  }
}

async function onRun({ planned }: RunState, round: RealtimeRound, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof RailkvError && RUN_REASONS.has(error.reason))) throw error;
    round.failed.push({ run: planned.run, message: error.message });
  }
}

interface Day {
  readonly date: string;
  /** The runs of this date that the snapshot cancels or shortens, including those whose waiting time is not over. */
  readonly disrupted: readonly RunState[];
  readonly due: ReadonlyMap<string, DueDisruptions>;
  readonly index: TripIndex;
  readonly amends: boolean;
}

/**
 * Applies the cancellations and skipped stops of one date whose waiting time is over. Applies none of them if the date exceeds
 * the limit on cancelled runs.
 */
async function changeDay(day: Day, tickets: Tickets, round: RealtimeRound): Promise<void> {
  const changes: { state: RunState; make: () => Promise<unknown> }[] = [];
  await inParallel(day.disrupted, CONCURRENCY, (state) =>
    onRun(state, round, async () => {
      const due = day.due.get(nameOf(state.planned.run));
      const make = due && (await prepareChange(tickets, state, due));
      if (make) changes.push({ state, make });
    }),
  );
  if (changes.length === 0) return;
  const counts = await countRuns(day, tickets);
  if (!day.amends || exceedsLimit(counts)) {
    round.heldDays.push({ ...counts, runs: changes.map(({ state }) => state.planned.run) });
    return;
  }
  await inParallel(changes, CONCURRENCY, ({ state, make }) =>
    onRun(state, round, async () => {
      await make();
      round.applied.push({ run: state.planned.run, change: state.cancelled ? 'cancelled' : 'stops dropped' });
    }),
  );
}

/**
 * Counts the date's runs that are cancelled or lose a stop. Runs whose waiting time is not over are included, so that the limit
 * also blocks the first few runs of a mass cancellation.
 */
async function countRuns({ date, disrupted, index }: Day, tickets: Tickets): Promise<DayLosses> {
  const published: RunSummary[] = [];
  await inParallel(index.timetable.lines, CONCURRENCY, async ({ line }) => {
    for await (const summary of tickets.runs(line, { date, read: 'linearizable' })) published.push(summary);
  });
  return await countLosses(
    tickets,
    date,
    published,
    disrupted.map(({ planned }) => planned.run),
  );
}
