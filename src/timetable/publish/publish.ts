/**
 * Publishes a timetable to the cluster. It registers the lines first, in batches, because runs are routed through the line
 * catalogue. It then publishes many runs concurrently.
 *
 * The import is idempotent and may be interrupted. It skips runs that are already published, and it derives each request id from
 * the run's plan, so a retry after a lost response does not publish twice. It retries through leader failures.
 */
import { createHash } from 'node:crypto';
import {
  type LineRegistration,
  planHash,
  type RailkvClient,
  RailkvError,
  type RunPlan,
  type RunSummary,
  type SaleTimes,
} from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { compareText } from '../../env/sorted.js';
import { ALTERNATIVE_NAMES_MAX } from '../../proto/station-names.js';
import type { PlannedRun, TimetablePlan } from '../timetable-plan.js';
import { compareRun, type Verdict } from './plan-difference.js';
import { hasSameSchedule, nameOf, PublishedRuns } from './published-runs.js';
import type { FormerNames } from './same-railway.js';
import { countRefused, newTally, type Tally } from './tally.js';

/** The maximum number of lines that the placement driver accepts in one request. */
export const LINES_PER_BATCH = 256;
/** The number of concurrent publish requests. It is high enough to fill batches, and low enough to keep queueing short. */
const RUNS_IN_FLIGHT = 1_024;
const LISTS_IN_FLIGHT = 32;
const RETRY_AFTER_MS = 500;
/** The maximum number of request ids that the import tries for one run. After that, it counts the run as rejected. */
const ATTEMPTS_MAX = 5;
/** The import gives up after this long without any response. */
const GIVE_UP_AFTER_MS = 60_000;
/** A period without responses is reported once it lasts this long. Shorter ones are normal during leader elections. */
const STALL_REPORT_MS = 3_000;

export interface PublishOptions {
  readonly client: RailkvClient;
  readonly lines: readonly LineRegistration[];
  /** Returns the runs to publish. It is called more than once and must yield the same runs each time. */
  readonly runs: () => Iterable<PlannedRun>;
  /**
   * Present if the timetable lists every train of its lines and dates. A train that is on sale on those lines and dates but is
   * missing from the timetable is then reported as cancelled. If absent, the timetable only adds trains.
   */
  readonly whole?: Pick<TimetablePlan, 'dates' | 'idleLines' | 'leavesOut'>;
  /** Runs before anything is changed, and throws if the lines must not be registered. */
  readonly check?: () => Promise<FormerNames>;
  /** Returns the sale times of a run that is about to be published. */
  readonly saleOf?: ((plan: RunPlan) => SaleTimes) | undefined;
  /** Compares only. The runs that would be published are counted as published. */
  readonly isDryRun?: boolean | undefined;
  readonly nowMs: () => number;
  readonly wait: (ms: number) => Promise<void>;
  readonly onProgress: (done: number, note: string) => void;
  /**
   * Calls `tick` about once a second until the returned function is called. The import needs a timer to report a stall, because
   * nothing else triggers a progress update while the cluster does not respond.
   */
  readonly everySecond?: (tick: () => void) => () => void;
  readonly giveUpAfterMs?: number;
}

/** @throws RailkvError when the lines cannot be registered */
export async function publishTimetable(options: PublishOptions): Promise<Tally> {
  return await new Publication(options).run();
}

class Publication {
  readonly #options: PublishOptions;
  readonly #tally = newTally();
  readonly #giveUpAfterMs: number;
  #answeredMs: number;
  #done = 0;
  #waiting = 0;
  /** The message of the most recent transient error. */
  #lastFailure = '';

  constructor(options: PublishOptions) {
    this.#options = options;
    this.#giveUpAfterMs = options.giveUpAfterMs ?? GIVE_UP_AFTER_MS;
    this.#answeredMs = options.nowMs();
  }

  async run(): Promise<Tally> {
    const started = this.#options.nowMs();
    const stopTimer = this.#options.everySecond?.(() => this.#reportStall());
    try {
      const former = await this.#withRetries(async () => this.#options.check?.());
      if (this.#options.isDryRun !== true) await this.#registerLines(former?.names);
      const own = await this.#ownLines();
      const present = await this.#listPresent(new Set([...own, ...(former?.lines ?? [])]));
      for (const summary of present.on(own)) this.#runsOn(summary.run.date).push(summary);
      await this.#compareRuns(await this.#publishRuns(present));
      await this.#findCancelled(present, own);
    } finally {
      stopTimer?.();
    }
    this.#tally.otherPlan.sort(compareText);
    this.#tally.overridden.sort(compareText);
    this.#tally.elapsedMs = this.#options.nowMs() - started;
    return this.#tally;
  }

  #reportStall(): void {
    const silentMs = this.#options.nowMs() - this.#answeredMs;
    if (silentMs < STALL_REPORT_MS) return;
    const left = Math.max(0, Math.ceil((this.#giveUpAfterMs - silentMs) / 1_000));
    const why = this.#lastFailure === '' ? '' : `: ${this.#lastFailure}`;
    this.#options.onProgress(this.#done, `no response; giving up in ${left} s${why}`);
  }

  #hasTimedOut(): boolean {
    return this.#options.nowMs() - this.#answeredMs > this.#giveUpAfterMs;
  }

  async #registerLines(formerNames: FormerNames['names'] = new Map()): Promise<void> {
    const { client } = this.#options;
    const lines = this.#options.lines.map((line) => ({
      ...line,
      stations: line.stations.map((station) => {
        const former = formerNames.get(station.code);
        return former === undefined
          ? station
          : { ...station, also: [former, ...(station.also ?? [])].slice(0, ALTERNATIVE_NAMES_MAX) };
      }),
    }));
    for (let at = 0; at < lines.length; at += LINES_PER_BATCH) {
      const batch = lines.slice(at, at + LINES_PER_BATCH);
      this.#options.onProgress(0, `registering lines ${at + 1} to ${at + batch.length}`);
      const { created } = await this.#withRetries(() => client.tickets.registerLines(batch));
      this.#tally.lines += batch.length;
      this.#tally.created += created;
    }
  }

  /** Fetches the summaries of the runs that are already published on these lines, on the dates of the timetable. */
  async #listPresent(lines: ReadonlySet<string>): Promise<PublishedRuns> {
    const { client, whole } = this.#options;
    const dates = new Set(whole?.dates.map(({ date }) => date));
    if (whole === undefined) for (const { run } of this.#options.runs()) dates.add(run.date);
    const present = new PublishedRuns();
    const list = async (line: string, date: string): Promise<RunSummary[]> => {
      const runs: RunSummary[] = [];
      for await (const run of client.tickets.runs(line, { date, read: 'linearizable' })) runs.push(run);
      return runs;
    };
    this.#options.onProgress(0, 'listing the published runs');
    const lists = [...dates].flatMap((date) => [...lines].map((line) => ({ line, date })));
    await inParallel(lists, LISTS_IN_FLIGHT, async ({ line, date }) => {
      for (const summary of await this.#withRetries(() => list(line, date))) present.add(summary);
    });
    if (whole !== undefined && !present.isEmpty) present.compare(this.#options.runs());
    return present;
  }

  /** Returns the lines of the timetable that the cluster has. */
  async #ownLines(): Promise<readonly string[]> {
    const { client, whole, isDryRun = false } = this.#options;
    const planned = this.#options.lines.map(({ line }) => line);
    const uncertain = [...(isDryRun ? planned : []), ...(whole?.idleLines ?? [])];
    if (uncertain.length === 0) return planned;
    const known = new Set((await this.#withRetries(() => client.tickets.lines())).map(({ line }) => line));
    return [...(isDryRun ? [] : planned), ...uncertain.filter((line) => known.has(line))];
  }

  #runsOn(date: string): RunSummary[] {
    const day = this.#tally.days.get(date) ?? [];
    this.#tally.days.set(date, day);
    return day;
  }

  /** Records the trains that are on sale but missing from the timetable, which means that the railway has since cancelled them. */
  async #findCancelled(present: PublishedRuns, lines: readonly string[]): Promise<void> {
    const { client, whole, nowMs } = this.#options;
    if (whole === undefined || this.#tally.left > 0) return;
    const isLeftOut = (each: RunSummary): boolean =>
      present.linesOf(each).some((line) => whole.leavesOut({ ...each.run, line }));
    const missing = present.rest(lines).filter((each) => !isLeftOut(each));
    const running = missing.filter(({ cancelled, departureMs }) => !cancelled && departureMs > nowMs());
    await inParallel(running, LISTS_IN_FLIGHT, async ({ run }) => {
      const { open, inventory } = await this.#withRetries(() =>
        client.tickets.run(run, { read: 'linearizable' }),
      );
      if (open || inventory.some(({ held, sold }) => [...held, ...sold].some((seats) => seats > 0)))
        this.#tally.cancelled.push(run);
    });
    this.#tally.cancelled.sort((a, b) => compareText(nameOf(a), nameOf(b)));
  }

  /** Publishes the new runs. @returns the published runs whose summaries do not show whether they match the timetable */
  async #publishRuns(present: PublishedRuns): Promise<readonly Match[]> {
    const { saleOf } = this.#options;
    const unclear: Match[] = [];
    this.#answeredMs = this.#options.nowMs();
    await inParallel(this.#options.runs(), RUNS_IN_FLIGHT, async (plan) => {
      const there = present.find(plan);
      if (there === undefined) await this.#publish(saleOf ? { ...plan, sale: saleOf(plan) } : plan);
      else {
        // A through train can be in the feeds of two railways. If the other railway has already published it, leave it unchanged.
        const isOwn = present.linesOf(there).includes(plan.run.line);
        const verdict = isOwn ? compareSummary(there, plan) : 'same';
        if (verdict === undefined) unclear.push({ there, plan });
        else this.#count({ there, plan }, verdict);
      }
      if (this.#tally.left > 0) return;
      this.#done += 1;
      const note = this.#waiting === 0 ? '' : `${this.#waiting} waiting for the cluster`;
      this.#options.onProgress(this.#done, note);
    });
    return unclear;
  }

  async #compareRuns(matches: readonly Match[]): Promise<void> {
    if (this.#tally.left > 0 || matches.length === 0) return;
    const { tickets } = this.#options.client;
    this.#options.onProgress(this.#done, `comparing ${matches.length} published runs`);
    await inParallel(matches, LISTS_IN_FLIGHT, async (match) => {
      const run = await this.#withRetries(() => tickets.run(match.there.run, { read: 'linearizable' }));
      this.#count(match, compareRun(match.there, run, match.plan));
    });
  }

  #count({ there: { run }, plan }: Match, verdict: Verdict): void {
    if (verdict === 'same') this.#tally.alreadyThere += 1;
    else if (verdict === 'overridden') this.#tally.overridden.push(nameOf(run));
    else {
      this.#tally.otherPlan.push(nameOf(run));
      this.#tally.differing.push({ run, plan });
    }
  }

  async #publish(plan: RunPlan, attempt = 1): Promise<void> {
    // Another run has already timed out, so the cluster is unavailable. Count this run as remaining without trying it.
    if (this.#tally.left > 0) {
      this.#tally.left += 1;
      return;
    }
    const requestId = publicationId(plan, attempt);
    try {
      if (this.#options.isDryRun !== true)
        await this.#withRetries(() => this.#options.client.tickets.publish(plan, { requestId }));
      this.#tally.published += 1;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      // REQUEST_EXPIRED means that the request arrived too late, and ABANDONED that a GetOutcome query for its id was applied
      // first. In both cases the run was not published and the request id can never be used again, so retry with a new id.
      const spent = error.reason === 'ABANDONED' || error.reason === 'REQUEST_EXPIRED';
      if (spent && attempt < ATTEMPTS_MAX) await this.#publish(plan, attempt + 1);
      else if (error.reason === 'RUN_EXISTS') this.#tally.otherPlan.push(nameOf(plan.run));
      else if (error.reason === 'RUN_RETIRED') this.#tally.retired += 1;
      else if (isTransient(error)) {
        this.#tally.left += 1;
        this.#tally.leftBecause = error.message;
      } else countRefused(this.#tally, error.reason, error.message, nameOf(plan.run));
    }
  }

  /** Retries `work` after transient errors. It gives up once no request of the import has had a response for `#giveUpAfterMs`. */
  async #withRetries<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        const result = await work();
        this.#answeredMs = this.#options.nowMs();
        return result;
      } catch (error) {
        if (!(error instanceof RailkvError) || !isTransient(error)) {
          this.#answeredMs = this.#options.nowMs();
          throw error;
        }
        this.#lastFailure = error.message;
        if (this.#hasTimedOut()) throw error;
        this.#waiting += 1;
        await this.#options.wait(Math.max(error.retryAfterMs, RETRY_AFTER_MS));
        this.#waiting -= 1;
      }
    }
  }
}

/** A published run, and the plan that the timetable has for it. */
interface Match {
  readonly there: RunSummary;
  readonly plan: RunPlan;
}

/** Compares without reading the run, which is enough for nearly all runs. @returns undefined if the run has to be read */
function compareSummary(there: RunSummary, plan: RunPlan): Verdict | undefined {
  if (there.cancelled) return 'overridden';
  if (there.planVersion === undefined && !hasSameSchedule(there, plan)) return 'differs';
  return there.planHash === planHash(plan) ? 'same' : undefined;
}

/** True if the same request may succeed when it is retried. */
function isTransient(error: RailkvError): boolean {
  return error.retry !== 'never' || error.reason === 'DEADLINE_EXCEEDED';
}

/**
 * Derives the request id from the plan's content. The same plan always gets the same id, and a changed plan gets a different one.
 * @param attempt Starts at 1, and increases each time an id of this plan turns out to be unusable.
 */
export function publicationId(plan: RunPlan, attempt = 1): string {
  const { run, stops, coaches, dayStartMs, timezone, sale } = plan;
  const content = JSON.stringify([
    run.line,
    run.train,
    run.date,
    stops,
    coaches,
    dayStartMs,
    timezone,
    ...(sale ? [sale] : []),
  ]);
  const id = `publish-${createHash('sha256').update(content).digest('hex').slice(0, 40)}`;
  return attempt === 1 ? id : `${id}-${attempt}`;
}
