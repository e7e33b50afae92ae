/** Brings a timetable into the cluster: lines first, in batches, since a run is only found through the catalogue; then the
 *  runs, many in flight. Safe to repeat and to interrupt: what is there already is left out, and a run's request id follows
 *  from its plan, so that a publication whose answer was lost is not done twice. Goes on through the death of a leader. */
import { createHash } from 'node:crypto';
import {
  type LineRegistration,
  type RailkvClient,
  RailkvError,
  type RunPlan,
  type RunSummary,
} from '../../../client/index.js';
import { compareText } from '../../../env/sorted.js';
import { ALSO_MAX } from '../../../proto/station-names.js';
import { inParallel } from '../../in-parallel.js';
import type { PlannedRun, TimetablePlan } from '../timetable-plan.js';
import { isAsClosed, looksLike, nameOf, PresentRuns } from './present-runs.js';
import type { Former } from './same-railway.js';
import { countRefused, newTally, type Tally } from './tally.js';

/** The most that placement takes at once. */
export const LINES_PER_BATCH = 256;
/** Publications under way at a time: enough to fill batches, few enough to wait little for each. */
const RUNS_IN_FLIGHT = 1_024;
const LISTS_IN_FLIGHT = 32;
const RETRY_AFTER_MS = 500;
/** How many request ids of one run are tried before the import counts it as refused. */
const ATTEMPTS_MAX = 5;
/** Without any answer for so long, the import gives up. */
const PATIENCE_MS = 60_000;
/** A silence of so long is said: shorter ones are elections. */
const SILENCE_SAID_MS = 3_000;

export interface PublishOptions {
  readonly client: RailkvClient;
  readonly lines: readonly LineRegistration[];
  /** The same each time. */
  readonly runs: () => Iterable<PlannedRun>;
  /** Where the timetable has all trains of its lines on its dates, so that others on sale are cancelled ones; absent: it adds
   *  some. */
  readonly whole?: Pick<TimetablePlan, 'dates' | 'idleLines' | 'leavesOut'>;
  /** Before anything is changed: throws where the lines may not be registered. */
  readonly check?: () => Promise<Former>;
  readonly nowMs: () => number;
  readonly wait: (ms: number) => Promise<void>;
  readonly onProgress: (done: number, note: string) => void;
  /** Calls `look` every second or so until what it returns is called: while nobody answers, nothing else happens that could be
   *  told. */
  readonly everySecond?: (look: () => void) => () => void;
  readonly patienceMs?: number;
}

/** @throws RailkvError when the lines cannot be registered */
export async function publishTimetable(options: PublishOptions): Promise<Tally> {
  return await new Publication(options).run();
}

class Publication {
  readonly #options: PublishOptions;
  readonly #tally = newTally();
  readonly #patienceMs: number;
  #answeredMs: number;
  #done = 0;
  #waiting = 0;
  /** Why the last call that may fare better later did not. */
  #lastFailure = '';

  constructor(options: PublishOptions) {
    this.#options = options;
    this.#patienceMs = options.patienceMs ?? PATIENCE_MS;
    this.#answeredMs = options.nowMs();
  }

  async run(): Promise<Tally> {
    const started = this.#options.nowMs();
    const stopLooking = this.#options.everySecond?.(() => this.#saySilence());
    try {
      const former = await this.#persist(async () => this.#options.check?.());
      await this.#registerLines(former?.names);
      const own = [...this.#options.lines.map(({ line }) => line), ...(await this.#knownIdleLines())];
      const present = await this.#listPresent(new Set([...own, ...(former?.lines ?? [])]));
      await this.#publishRuns(present);
      await this.#findCancelled(present, own);
    } finally {
      stopLooking?.();
    }
    this.#tally.elapsedMs = this.#options.nowMs() - started;
    return this.#tally;
  }

  #saySilence(): void {
    const silentMs = this.#options.nowMs() - this.#answeredMs;
    if (silentMs < SILENCE_SAID_MS) return;
    const left = Math.max(0, Math.ceil((this.#patienceMs - silentMs) / 1_000));
    const why = this.#lastFailure === '' ? '' : `: ${this.#lastFailure}`;
    this.#options.onProgress(this.#done, `no answer; gives up in ${left} s${why}`);
  }

  #outOfPatience(): boolean {
    return this.#options.nowMs() - this.#answeredMs > this.#patienceMs;
  }

  async #registerLines(formerNames: Former['names'] = new Map()): Promise<void> {
    const { client } = this.#options;
    const lines = this.#options.lines.map((line) => ({
      ...line,
      stations: line.stations.map((station) => {
        const former = formerNames.get(station.code);
        return former === undefined
          ? station
          : { ...station, also: [former, ...(station.also ?? [])].slice(0, ALSO_MAX) };
      }),
    }));
    for (let at = 0; at < lines.length; at += LINES_PER_BATCH) {
      const batch = lines.slice(at, at + LINES_PER_BATCH);
      this.#options.onProgress(0, `registering lines ${at + 1} to ${at + batch.length}`);
      const { created } = await this.#persist(() => client.tickets.registerLines(batch));
      this.#tally.lines += batch.length;
      this.#tally.created += created;
    }
  }

  /** The runs that are published already, as far as a list shows them. */
  async #listPresent(lines: Iterable<string>): Promise<PresentRuns> {
    const { client } = this.#options;
    const present = new PresentRuns();
    const list = async (line: string): Promise<void> => {
      for await (const summary of client.tickets.runs(line, { read: 'linearizable' })) present.add(summary);
    };
    this.#options.onProgress(0, 'looking at what is there already');
    await inParallel(lines, LISTS_IN_FLIGHT, (line) => this.#persist(() => list(line)));
    if (this.#options.whole !== undefined && !present.isEmpty) present.compare(this.#options.runs());
    return present;
  }

  async #knownIdleLines(): Promise<readonly string[]> {
    const { client, whole } = this.#options;
    if (whole === undefined || whole.idleLines.length === 0) return [];
    const known = new Set((await this.#persist(() => client.tickets.lines())).map(({ line }) => line));
    return whole.idleLines.filter((line) => known.has(line));
  }

  /** Lists trains that are on sale and not in the timetable: it has cancelled them since they were published. */
  async #findCancelled(present: PresentRuns, lines: readonly string[]): Promise<void> {
    const { client, whole, nowMs } = this.#options;
    if (whole === undefined || this.#tally.left > 0) return;
    const dates = new Set(whole.dates.map(({ date }) => date));
    const isLeftOut = (each: RunSummary): boolean =>
      present.linesOf(each).some((line) => whole.leavesOut({ ...each.run, line }));
    const others = present
      .rest(lines)
      .filter((each) => dates.has(each.run.date) && each.departureMs > nowMs() && !isLeftOut(each));
    await inParallel(others, LISTS_IN_FLIGHT, async ({ run }) => {
      const { open } = await this.#persist(() => client.tickets.run(run, { read: 'linearizable' }));
      if (open) this.#tally.cancelled.push(run);
    });
    this.#tally.cancelled.sort((a, b) => compareText(nameOf(a), nameOf(b)));
  }

  async #publishRuns(present: PresentRuns): Promise<void> {
    this.#answeredMs = this.#options.nowMs();
    await inParallel(this.#options.runs(), RUNS_IN_FLIGHT, async (plan) => {
      const there = present.find(plan);
      if (there === undefined) await this.#publish(plan);
      else if (looksLike(there, plan) && isAsClosed(there, plan)) this.#tally.alreadyThere += 1;
      else this.#tally.otherPlan.push(nameOf(there.run));
      if (this.#tally.left > 0) return;
      this.#done += 1;
      const note = this.#waiting === 0 ? '' : `${this.#waiting} waiting for the cluster`;
      this.#options.onProgress(this.#done, note);
    });
  }

  async #publish(plan: RunPlan, attempt = 1): Promise<void> {
    // Another run has found that nobody answers, so this one is not tried.
    if (this.#tally.left > 0) {
      this.#tally.left += 1;
      return;
    }
    const requestId = publicationId(plan, attempt);
    try {
      await this.#persist(() => this.#options.client.tickets.publish(plan, { requestId }));
      this.#tally.published += 1;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      // The publication came too late, or a question for its outcome came before it: the id cannot be used any more, and the
      // run is not published.
      const spent = error.reason === 'ABANDONED' || error.reason === 'REQUEST_EXPIRED';
      if (spent && attempt < ATTEMPTS_MAX) await this.#publish(plan, attempt + 1);
      else if (error.reason === 'RUN_EXISTS') this.#tally.otherPlan.push(nameOf(plan.run));
      else if (isPassing(error)) {
        this.#tally.left += 1;
        this.#tally.leftBecause = error.message;
      } else countRefused(this.#tally, error.reason, error.message, nameOf(plan.run));
    }
  }

  /** Tries until it is answered for good, or until nothing has been for as long as the patience lasts. */
  async #persist<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        const result = await work();
        this.#answeredMs = this.#options.nowMs();
        return result;
      } catch (error) {
        if (!(error instanceof RailkvError) || !isPassing(error)) {
          this.#answeredMs = this.#options.nowMs();
          throw error;
        }
        this.#lastFailure = error.message;
        if (this.#outOfPatience()) throw error;
        this.#waiting += 1;
        await this.#options.wait(Math.max(error.retryAfterMs, RETRY_AFTER_MS));
        this.#waiting -= 1;
      }
    }
  }
}

/** Whether the same request may fare better a little later. */
function isPassing(error: RailkvError): boolean {
  return error.retry !== 'never' || error.reason === 'DEADLINE_EXCEEDED';
}

/** The same plan always gets the same id, another plan of the run another one.
 *  @param attempt counts ids of the plan that turned out to be spent */
export function publicationId(plan: RunPlan, attempt = 1): string {
  const { run, stops, coaches, dayStartMs, timezone } = plan;
  const content = JSON.stringify([run.line, run.train, run.date, stops, coaches, dayStartMs, timezone]);
  const id = `publish-${createHash('sha256').update(content).digest('hex').slice(0, 40)}`;
  return attempt === 1 ? id : `${id}-${attempt}`;
}
