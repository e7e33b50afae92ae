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
  type RailkvClient,
  RailkvError,
  type RunPlan,
  type RunSummary,
} from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { compareText } from '../../env/sorted.js';
import { ALTERNATIVE_NAMES_MAX } from '../../proto/station-names.js';
import type { PlannedRun, TimetablePlan } from '../timetable-plan.js';
import { hasSameClosedStops, hasSameSchedule, nameOf, PublishedRuns } from './published-runs.js';
import type { FormerNames } from './same-railway.js';
import { countRefused, newTally, type Tally } from './tally.js';

/** The maximum number of lines that the placement driver accepts in one request. */
export const LINES_PER_BATCH = 256;
/** The number of concurrent publish requests. It is high enough to fill batches, and low enough to keep queueing short. */
const RUNS_IN_FLIGHT = 1_024;
const LISTS_IN_FLIGHT = 32;
const RETRY_AFTER_MS = 500;
/** How many request ids of one run are tried before the import counts it as refused. */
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
   * Present if the timetable is complete for its lines and dates. Other trains on sale there are then reported as cancelled. If
   * absent, the timetable only adds trains.
   */
  readonly whole?: Pick<TimetablePlan, 'dates' | 'idleLines' | 'leavesOut'>;
  /** Runs before anything is changed, and throws if the lines must not be registered. */
  readonly check?: () => Promise<FormerNames>;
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
      await this.#registerLines(former?.names);
      const own = [...this.#options.lines.map(({ line }) => line), ...(await this.#knownIdleLines())];
      const present = await this.#listPresent(new Set([...own, ...(former?.lines ?? [])]));
      await this.#publishRuns(present);
      await this.#findCancelled(present, own);
    } finally {
      stopTimer?.();
    }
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

  /** Fetches the summaries of the runs that are already published on these lines. */
  async #listPresent(lines: Iterable<string>): Promise<PublishedRuns> {
    const { client } = this.#options;
    const present = new PublishedRuns();
    const list = async (line: string): Promise<void> => {
      for await (const summary of client.tickets.runs(line, { read: 'linearizable' })) present.add(summary);
    };
    this.#options.onProgress(0, 'listing the published runs');
    await inParallel(lines, LISTS_IN_FLIGHT, (line) => this.#withRetries(() => list(line)));
    if (this.#options.whole !== undefined && !present.isEmpty) present.compare(this.#options.runs());
    return present;
  }

  async #knownIdleLines(): Promise<readonly string[]> {
    const { client, whole } = this.#options;
    if (whole === undefined || whole.idleLines.length === 0) return [];
    const known = new Set((await this.#withRetries(() => client.tickets.lines())).map(({ line }) => line));
    return whole.idleLines.filter((line) => known.has(line));
  }

  /** Records the trains that are on sale but missing from the timetable, which means that the railway has since cancelled them. */
  async #findCancelled(present: PublishedRuns, lines: readonly string[]): Promise<void> {
    const { client, whole, nowMs } = this.#options;
    if (whole === undefined || this.#tally.left > 0) return;
    const dates = new Set(whole.dates.map(({ date }) => date));
    const isLeftOut = (each: RunSummary): boolean =>
      present.linesOf(each).some((line) => whole.leavesOut({ ...each.run, line }));
    const others = present
      .rest(lines)
      .filter((each) => dates.has(each.run.date) && each.departureMs > nowMs() && !isLeftOut(each));
    await inParallel(others, LISTS_IN_FLIGHT, async ({ run }) => {
      const { open } = await this.#withRetries(() => client.tickets.run(run, { read: 'linearizable' }));
      if (open) this.#tally.cancelled.push(run);
    });
    this.#tally.cancelled.sort((a, b) => compareText(nameOf(a), nameOf(b)));
  }

  async #publishRuns(present: PublishedRuns): Promise<void> {
    this.#answeredMs = this.#options.nowMs();
    await inParallel(this.#options.runs(), RUNS_IN_FLIGHT, async (plan) => {
      const there = present.find(plan);
      if (there === undefined) await this.#publish(plan);
      else if (hasSameSchedule(there, plan) && hasSameClosedStops(there, plan)) this.#tally.alreadyThere += 1;
      else this.#tally.otherPlan.push(nameOf(there.run));
      if (this.#tally.left > 0) return;
      this.#done += 1;
      const note = this.#waiting === 0 ? '' : `${this.#waiting} waiting for the cluster`;
      this.#options.onProgress(this.#done, note);
    });
  }

  async #publish(plan: RunPlan, attempt = 1): Promise<void> {
    // Another run has already timed out, so the cluster is unavailable. Count this run as remaining without trying it.
    if (this.#tally.left > 0) {
      this.#tally.left += 1;
      return;
    }
    const requestId = publicationId(plan, attempt);
    try {
      await this.#withRetries(() => this.#options.client.tickets.publish(plan, { requestId }));
      this.#tally.published += 1;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      // The request arrived too late, or an outcome query overtook it. In both cases the run was not published and the request id
      // can never be used again, so retry with a new id.
      const spent = error.reason === 'ABANDONED' || error.reason === 'REQUEST_EXPIRED';
      if (spent && attempt < ATTEMPTS_MAX) await this.#publish(plan, attempt + 1);
      else if (error.reason === 'RUN_EXISTS') this.#tally.otherPlan.push(nameOf(plan.run));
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

/** True if the same request may succeed when it is retried. */
function isTransient(error: RailkvError): boolean {
  return error.retry !== 'never' || error.reason === 'DEADLINE_EXCEEDED';
}

/**
 * Derives the request id from the plan's content. The same plan always gets the same id, and a changed plan gets a different one.
 * @param attempt Starts at 1, and increases each time an id of this plan turns out to be unusable.
 */
export function publicationId(plan: RunPlan, attempt = 1): string {
  const { run, stops, coaches, dayStartMs, timezone } = plan;
  const content = JSON.stringify([run.line, run.train, run.date, stops, coaches, dayStartMs, timezone]);
  const id = `publish-${createHash('sha256').update(content).digest('hex').slice(0, 40)}`;
  return attempt === 1 ? id : `${id}-${attempt}`;
}
