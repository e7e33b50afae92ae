/**
 * One load generator process for any system, started and controlled by `drive.ts`. A closed loop keeps a fixed number of requests
 * in flight. An open loop sends at a fixed rate however slow the responses are, and counts latency from when a request was due.
 */
import { pathToFileURL } from 'node:url';

/** Sends the requests of one load process to a system. A module provides it by exporting a function `open` of type `Open`. */
export interface Requests {
  /** Sends the nth request of this process. Resolves once the expected response has arrived. */
  send(n: number): Promise<unknown>;
  close(): Promise<void> | void;
}

/** Connects to the system. `caller` is a name that no other load process uses. */
export type Open<Options> = (options: Options, caller: string) => Promise<Requests>;

export interface Load {
  /** The path of a module that exports `open`. That function is called with `options` and `caller`. */
  readonly module: string;
  readonly options: object;
  readonly caller: string;
  /** In a closed loop, the number of requests in flight. In an open loop, the maximum: further requests are counted as shed. */
  readonly atOnce: number;
  /** Requests per second of an open loop. 0 selects a closed loop. */
  readonly rate: number;
  readonly warmupMs: number;
  readonly measureMs: number;
  /** The number of equal parts of the measured interval whose responses are counted separately. */
  readonly windows?: number;
}

export interface LoadResult {
  /** The number of requests answered in the measured interval. */
  readonly done: number;
  /** The share of `done` of each window. */
  readonly doneByWindow: readonly number[];
  /** In a closed loop, the share of `done` of each sender. A sender has one request in flight. */
  readonly doneBySender: readonly number[];
  readonly latenciesMs: readonly number[];
  /** The total number of answered requests, including those outside the measured interval. */
  readonly answered: number;
  readonly failures: Readonly<Record<string, number>>;
  readonly shed: number;
  /** The CPU time of this process in the measured interval. */
  readonly cpuUs: number;
}

class LoadRun {
  readonly latenciesMs: number[] = [];
  readonly failures: Record<string, number> = {};
  done = 0;
  answered = 0;
  shed = 0;
  private inFlight = 0;
  private next = 0;
  private readonly doneByWindow: number[];
  private readonly fromMs: number;
  private readonly toMs: number;

  constructor(
    private readonly requests: Requests,
    private readonly load: Load,
  ) {
    this.doneByWindow = Array.from({ length: load.windows ?? 1 }, () => 0);
    this.fromMs = performance.now() + load.warmupMs;
    this.toMs = this.fromMs + load.measureMs;
  }

  async run(): Promise<LoadResult> {
    const cpuUs = this.cpuWithin();
    let doneBySender: number[] = [];
    if (this.load.rate > 0) await this.open();
    else doneBySender = await Promise.all(Array.from({ length: this.load.atOnce }, () => this.closed()));
    const { done, doneByWindow, latenciesMs, answered, failures, shed } = this;
    return { done, doneByWindow, doneBySender, latenciesMs, answered, failures, shed, cpuUs: await cpuUs };
  }

  private async cpuWithin(): Promise<number> {
    await new Promise((resolve) => setTimeout(resolve, this.load.warmupMs));
    const before = process.cpuUsage();
    await new Promise((resolve) => setTimeout(resolve, this.load.measureMs));
    const { user, system } = process.cpuUsage(before);
    return user + system;
  }

  private async closed(): Promise<number> {
    let done = 0;
    for (let nowMs = performance.now(); nowMs < this.toMs; nowMs = performance.now())
      if (await this.one(nowMs)) done += 1;
    return done;
  }

  private async open(): Promise<void> {
    const gapMs = 1_000 / this.load.rate;
    const pending = new Set<Promise<unknown>>();
    for (let dueMs = performance.now(); dueMs < this.toMs;) {
      const nowMs = performance.now();
      for (; dueMs <= nowMs; dueMs += gapMs) {
        if (this.inFlight >= this.load.atOnce) {
          if (dueMs >= this.fromMs) this.shed += 1;
          continue;
        }
        const one = this.one(dueMs).finally(() => pending.delete(one));
        pending.add(one);
      }
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
    await Promise.all(pending);
  }

  /** @returns whether the request was answered in the measured interval */
  private async one(startMs: number): Promise<boolean> {
    const n = this.next;
    this.next += 1;
    this.inFlight += 1;
    try {
      await this.requests.send(n);
      const endMs = performance.now();
      this.answered += 1;
      if (startMs >= this.fromMs && startMs < this.toMs) this.latenciesMs.push(endMs - startMs);
      if (endMs < this.fromMs || endMs >= this.toMs) return false;
      this.done += 1;
      this.doneByWindow[
        Math.floor(((endMs - this.fromMs) / this.load.measureMs) * this.doneByWindow.length)
      ]! += 1;
      return true;
    } catch (error) {
      const reason = String((error as { reason?: unknown }).reason ?? error);
      this.failures[reason] = (this.failures[reason] ?? 0) + 1;
      return false;
    } finally {
      this.inFlight -= 1;
    }
  }
}

const told = (): Promise<unknown> => new Promise((resolve) => process.once('message', resolve));

/**
 * Runs one load after another. For each, the parent sends two messages: the first describes the load, and the second starts it
 * once all load processes are ready.
 */
async function serve(): Promise<void> {
  for (;;) {
    const load = (await told()) as Load;
    const { open } = (await import(pathToFileURL(load.module).href)) as { open: Open<object> };
    const requests = await open(load.options, load.caller);
    process.send?.('ready');
    await told();
    const result = await new LoadRun(requests, load).run();
    await requests.close();
    process.send?.(result);
  }
}

process.once('disconnect', () => process.exit(0));
void serve();
