/**
 * Applies the snapshots of a GTFS-Realtime feed to the cluster. Delays are applied immediately, because they can be corrected. A
 * skipped stop refunds passengers, so it is applied only after a waiting time, and a cancellation has two stages (cancellations.ts).
 * Both are subject to the limit on cancelled runs per day that applies to timetable imports (amend/cancellation-limit.ts).
 */

import type { RunKey, RunSummary } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { inParallel } from '../../../env/in-parallel.js';
import { RailkvError } from '../../../proto/errors.js';
import { progressAt } from '../../../rules/trains/expected-times.js';
import { runPath } from '../../../rules/trains/run-path.js';
import { formatElapsed } from '../../../text/format.js';
import { countLosses, type DayLosses, exceedsLimit } from '../amend/cancellation-limit.js';
import { TimetableError } from '../finding.js';
import { cancellation, isSuspendedByPerson, PendingCancellations } from './cancellations.js';
import { DisruptionAges, type DueDisruptions, disruptionsOf } from './disruption-ages.js';
import type { RunState, TripIndex } from './run-states.js';
import { droppingStops, type RunChange, type Tickets, updateDelays } from './run-updates.js';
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
  /** The number of stop updates that identify no single stop of their trip, or that contradict another update. */
  readonly ignoredStops: number;
  /** The number of runs whose delays changed. */
  delays: number;
  /** The number of runs with a cancellation or a skipped stop whose waiting time is not over. */
  waiting: number;
  readonly applied: { readonly run: RunKey; readonly change: RunChange['change'] | 'resumed' }[];
  /** The dates on which nothing is cancelled or dropped, because a person has to decide, with the runs that are affected. */
  readonly heldDays: (DayLosses & { readonly runs: readonly RunKey[] })[];
  /** The runs that would be cancelled or lose stops. It is present from a restore until `railkv timetable release`. */
  readonly heldByRestore?: RunKey[];
  /** The suspended runs that should have arrived, and that the feed was not seen to cancel at that time. A person has to decide. */
  readonly undecided: RunKey[];
  /** The runs that could not be updated. They are tried again with the next snapshot. */
  readonly failed: { readonly run: RunKey; readonly message: string }[];
}

export class RealtimeFollower {
  readonly #ages = new DisruptionAges();
  /**
   * The delays that were last sent to the cluster, by run. They are sent again only when the feed reports different delays, so
   * that an unchanged feed does not overwrite a correction by staff.
   */
  #sent = new Map<string, { readonly delays: string; readonly stopsReached: number }>();
  readonly #pending = new PendingCancellations();
  #latestMs = 0;

  /**
   * @param amends whether to suspend and cancel runs and drop stops. Otherwise such changes are only reported.
   * @param cancelsEarly whether a cancellation has the waiting time of a skipped stop, instead of suspending the run
   */
  constructor(
    private readonly clock: Pick<Clock, 'wallMs' | 'monotonicMs'>,
    private readonly amends: boolean,
    private readonly cancelsEarly = false,
  ) {}

  /**
   * @param isHeld whether a restore forbids the changes that refund passengers
   * @throws TimetableError if the snapshot is stale, or RailkvError if the cluster is not usable
   */
  async apply(
    snapshot: FeedSnapshot,
    index: TripIndex,
    tickets: Tickets,
    isHeld = false,
  ): Promise<RealtimeRound> {
    const { atMs, trips } = snapshot;
    const nowMs = this.clock.wallMs();
    this.#checkAge(atMs, nowMs);
    const states = index.statesOf(trips, nowMs);
    const due = this.#ages.observe(states, { feedMs: atMs, monotonicMs: this.clock.monotonicMs() });
    const round: RealtimeRound = {
      updates: trips.length,
      unmatched: [...states.values()].reduce((left, { updates = 1 }) => left - updates, trips.length),
      ignoredStops: [...states.values()].reduce((sum, { ignoredStops }) => sum + ignoredStops, 0),
      delays: 0,
      waiting: 0,
      applied: [],
      heldDays: [],
      ...(isHeld && { heldByRestore: [] }),
      undecided: [],
      failed: [],
    };
    await this.#sendDelays(states, atMs, tickets, round);
    if (this.amends) await this.#pending.refresh(tickets, index.lines, this.clock.monotonicMs());
    this.#pending.observe(states.values(), atMs);
    // A feed drops each trip once it is over, which does not take back the cancellation of a whole through train.
    for (const [name, { planned, mayBeCancelled }] of states)
      if (mayBeCancelled && this.#pending.has(planned.run)) states.delete(name);
    const running = [...states.values()].filter(
      ({ cancelled, planned }) => !cancelled && this.#pending.has(planned.run),
    );
    await inParallel(running, CONCURRENCY, (state) => {
      const { run } = state.planned;
      return this.#onRun(run, round, async () => {
        if (await this.#pending.takeBack(tickets, state)) round.applied.push({ run, change: 'resumed' });
      });
    });
    // A run that could not be resumed is left out, because the feed's last word on it is not CANCELED.
    const awaited = this.#pending.runs.filter((run) => states.get(runPath(run))?.cancelled !== false);
    const listed = [...states.values()].filter((state) => disruptionsOf(state).length > 0 || state.gap);
    const disrupted = new Map(
      [...awaited, ...listed.map(({ planned }) => planned.run)].map((run) => [runPath(run), run]),
    );
    for (const date of new Set([...disrupted.values()].map((run) => run.date))) {
      const runs = [...disrupted.values()].filter((run) => run.date === date);
      await this.#changeDay({ date, runs, states, due, index, nowMs }, tickets, round);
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
      const { planned, delaysS } = state;
      if (delaysS.every((each) => each === undefined)) return;
      const stops = planned.stops.map((_, at) => ({
        arrivalS: delaysS[2 * at] ?? 0,
        departureS: delaysS[2 * at + 1] ?? 0,
      }));
      const { stopsReached } = progressAt({ ...planned, delays: { stops } }, atMs);
      const [sent, delays] = [this.#sent.get(name), delaysS.join()];
      const hasNewDelays = sent?.delays !== delays;
      if (!hasNewDelays && (!this.amends || sent.stopsReached === stopsReached)) return;
      await this.#onRun(planned.run, round, async () => {
        if (await updateDelays(tickets, state, atMs, { hasNewDelays, recordsProgress: this.amends }))
          round.delays += 1;
        this.#sent.set(name, { delays, stopsReached });
      });
    });
  }

  async #onRun(run: RunKey, round: RealtimeRound, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof RailkvError && RUN_REASONS.has(error.reason))) throw error;
      if (error.reason === 'RUN_NOT_FOUND' || error.reason === 'RUN_RETIRED') this.#pending.forget(run);
      round.failed.push({ run, message: error.message });
    }
  }

  /** Makes the changes of one date that are due. Makes none of them if the date exceeds the limit on cancelled runs. */
  async #changeDay(day: Day, tickets: Tickets, round: RealtimeRound): Promise<void> {
    const changes: (RunChange & { readonly run: RunKey })[] = [];
    await inParallel(day.runs, CONCURRENCY, (run) =>
      this.#onRun(run, round, async () => {
        const change = await this.#prepare(run, day, tickets, round);
        if (change && change.change !== 'suspended' && round.heldByRestore) round.heldByRestore.push(run);
        else if (change) changes.push({ ...change, run });
      }),
    );
    if (changes.length === 0) return;
    const counts = await countRuns(day, tickets);
    if (!this.amends || exceedsLimit(counts)) {
      round.heldDays.push({ ...counts, runs: changes.map(({ run }) => run) });
      return;
    }
    await inParallel(changes, CONCURRENCY, (prepared) =>
      this.#onRun(prepared.run, round, async () => {
        await prepared.send();
        round.applied.push({ run: prepared.run, change: prepared.change });
      }),
    );
  }

  /** Returns the change of a run that is due, and counts the run as waiting if a later change is still to come. */
  async #prepare(
    key: RunKey,
    day: Day,
    tickets: Tickets,
    round: RealtimeRound,
  ): Promise<RunChange | undefined> {
    const [state, due] = [day.states.get(runPath(key)), day.due.get(runPath(key))];
    const suspends = this.amends && !this.cancelsEarly && state?.cancelled === true;
    if (
      due === undefined &&
      !suspends &&
      !state?.gap &&
      (state?.cancelled === false || !this.#pending.has(key))
    ) {
      round.waiting += 1;
      return undefined;
    }
    const run = await tickets.run(key, { read: 'linearizable' });
    if (state?.cancelled === false) {
      if (run.cancelled) return undefined;
      const dropping = due && droppingStops(tickets, run, state, due);
      return dropping ?? this.#pending.suspendingForGap(tickets, run, state);
    }
    if (isSuspendedByPerson(run)) {
      this.#pending.forget(key);
      return undefined;
    }
    const next = this.amends ? this.#pending.nextStage(tickets, run, suspends, day.nowMs) : undefined;
    if (run.cancelled || run.suspensionLifted) return undefined;
    if (due !== undefined && !suspends) return cancellation(tickets, run);
    if (next === 'undecided') {
      round.undecided.push(key);
      return undefined;
    }
    if (next?.change !== 'cancelled') round.waiting += 1;
    return next;
  }
}

interface Day {
  readonly date: string;
  /** The runs of this date that are suspended, or that the snapshot cancels or shortens, including those that are not due yet. */
  readonly runs: readonly RunKey[];
  readonly states: ReadonlyMap<string, RunState>;
  readonly due: ReadonlyMap<string, DueDisruptions>;
  readonly index: TripIndex;
  readonly nowMs: number;
}

/**
 * Counts the date's runs that are cancelled or lose a stop. Runs whose waiting time is not over are included, so that the limit
 * also blocks the first few runs of a mass cancellation.
 */
async function countRuns({ date, runs, index }: Day, tickets: Tickets): Promise<DayLosses> {
  const published: RunSummary[] = [];
  await inParallel(index.timetable.lines, CONCURRENCY, async ({ line }) => {
    for await (const summary of tickets.runs(line, { date, read: 'linearizable' })) published.push(summary);
  });
  return await countLosses(tickets, date, published, runs);
}
