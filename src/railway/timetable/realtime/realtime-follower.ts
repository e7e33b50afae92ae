/**
 * Applies the snapshots of a GTFS-Realtime feed to the cluster. Every change that can be taken back is applied immediately: a delay, the
 * suspension of a cancelled run (cancellations.ts), and the stop of the sale at a skipped stop. Dropping that stop and cancelling the run
 * cannot, so they have a waiting time. If they refund passengers, they also need `--amend`, and are subject to the limit on cancelled
 * runs per day that applies to timetable imports (amend/cancellation-limit.ts).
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
import { cancellation, isForGap, isSuspendedByPerson, PendingCancellations } from './cancellations.js';
import { DisruptionAges, type DueDisruptions, disruptionsOf } from './disruption-ages.js';
import type { RunState, TripIndex } from './run-states.js';
import { droppingStops, type RunChange, type Tickets, updateDelays, updateSkips } from './run-updates.js';
import type { FeedSnapshot } from './trip-updates.js';

const AGE_MS_MAX = 5 * 60_000;
const AHEAD_MS_MAX = 60_000;
const CONCURRENCY = 8;
/** How often the cluster is asked for the suspensions and skipped stops that another follower or an earlier process has reported. */
const LIST_EVERY_MS = 5 * 60_000;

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
  readonly applied: {
    readonly run: RunKey;
    readonly change: RunChange['change'] | 'resumed' | 'stops off sale' | 'stops on sale';
  }[];
  /** The dates on which no passenger is refunded, because a person has to decide, with the runs that are affected. */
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
  /** The runs for which the cluster has skipped stops. */
  #skipping = new Set<string>();
  #listedMs = Number.NEGATIVE_INFINITY;
  #latestMs = 0;

  /**
   * @param amends whether to make the changes that refund passengers. Otherwise such changes are only reported.
   * @param cancelsEarly whether a cancellation has the waiting time of a skipped stop, instead of waiting for the run's arrival
   */
  constructor(
    private readonly clock: Pick<Clock, 'wallMs' | 'monotonicMs'>,
    private readonly amends: boolean,
    private readonly cancelsEarly = false,
  ) {}

  /**
   * @param isHeld whether a restore forbids the changes that cannot be taken back. Orders that it has lost may yet be entered again.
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
    await this.#refresh(tickets, index.lines);
    await this.#sendSkips(states, tickets, round);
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

  async #refresh(tickets: Tickets, lines: Iterable<string>): Promise<void> {
    const monotonicMs = this.clock.monotonicMs();
    if (monotonicMs - this.#listedMs < LIST_EVERY_MS) return;
    const skipping = new Set<string>();
    await inParallel(lines, CONCURRENCY, async (line) => {
      try {
        for await (const listed of tickets.runs(line, { outdated: true, read: 'linearizable' })) {
          this.#pending.adopt(listed);
          if (listed.skippedStops ?? listed.liftedStops) skipping.add(runPath(listed.run));
        }
      } catch (error) {
        if (!(error instanceof RailkvError && error.reason === 'LINE_NOT_FOUND')) throw error;
      }
    });
    this.#skipping = skipping;
    this.#listedMs = monotonicMs;
  }

  /** A trip that is cancelled or missing keeps its skipped stops, because the feed has not shown that the train calls there. */
  async #sendSkips(
    states: ReadonlyMap<string, RunState>,
    tickets: Tickets,
    round: RealtimeRound,
  ): Promise<void> {
    await inParallel(states, CONCURRENCY, async ([name, state]) => {
      const { planned, cancelled, skipped } = state;
      if (cancelled || (skipped.length === 0 && !this.#skipping.has(name))) return;
      await this.#onRun(planned.run, round, async () => {
        // The run is noted first, because a command may take effect although it fails.
        this.#skipping.add(name);
        const { hasSkips, change } = await updateSkips(tickets, state);
        if (!hasSkips) this.#skipping.delete(name);
        if (change) round.applied.push({ run: planned.run, change });
      });
    });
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
      if (!hasNewDelays && sent.stopsReached === stopsReached) return;
      await this.#onRun(planned.run, round, async () => {
        if (await updateDelays(tickets, state, atMs, hasNewDelays)) round.delays += 1;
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

  /** Makes the changes of one date that are due. Makes none that refunds passengers if the date exceeds the limit on cancelled runs. */
  async #changeDay(day: Day, tickets: Tickets, round: RealtimeRound): Promise<void> {
    const send = async (run: RunKey, prepared: RunChange): Promise<void> => {
      await prepared.send();
      round.applied.push({ run, change: prepared.change });
    };
    const changes: (RunChange & { readonly run: RunKey })[] = [];
    await inParallel(day.runs, CONCURRENCY, (run) =>
      this.#onRun(run, round, async () => {
        const change = await this.#prepare(run, day, tickets, round);
        if (change === undefined) return;
        if (change.change !== 'suspended' && round.heldByRestore) round.heldByRestore.push(run);
        else if (change.refunds) changes.push({ ...change, run });
        else await send(run, change);
      }),
    );
    if (changes.length === 0) return;
    const counts = await countRuns(day, tickets);
    if (!this.amends || exceedsLimit(counts)) {
      round.heldDays.push({ ...counts, runs: changes.map(({ run }) => run) });
      return;
    }
    await inParallel(changes, CONCURRENCY, (prepared) =>
      this.#onRun(prepared.run, round, () => send(prepared.run, prepared)),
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
    const suspends = state?.cancelled === true;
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
      return (
        this.#pending.suspendingForGap(tickets, run, state) ??
        (due && (await droppingStops(tickets, run, state, due)))
      );
    }
    if (isSuspendedByPerson(run)) {
      this.#pending.forget(key);
      return undefined;
    }
    const next = this.#pending.nextStage(tickets, run, suspends, day.nowMs);
    if (run.cancelled || run.suspensionLifted) return undefined;
    if (due !== undefined && this.cancelsEarly && run.suspension && !isForGap(run))
      return cancellation(tickets, run);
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
