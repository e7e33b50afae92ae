/** Loads a system from separate processes, and measures the resources that the system and those processes use. */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import type { Load, LoadResult } from './load-process.js';
import { cpuUsOf } from './process-usage.js';

export interface Driven {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The total number of answered requests, including those before and after the measured interval. */
  readonly answered: number;
  readonly failures: Readonly<Record<string, number>>;
  readonly shed: number;
  /** In a closed loop, the fewest and the most requests that one sender completed in the measured interval. */
  readonly doneBySender?: { readonly fewest: number; readonly most: number };
  /** The requests answered in each window, if the load has windows. */
  readonly doneByWindow?: readonly number[];
  /** CPU time per request in the measured interval: `serverUs` for each server, and `clientUs` for each load generator process. */
  readonly serverUs: readonly number[];
  readonly clientUs: readonly number[];
}

export type Loop = Omit<Load, 'caller'>;

/** Counts the loads, to give each one new caller names. A name must not be reused, because request ids are scoped by caller. */
let loadCount = 0;

/**
 * Load generator processes are reused from one load to the next, like the servers, because a new process takes several times the
 * CPU per call until its code is JIT-compiled.
 */
const kept = new Map<string, LoadChild>();

function childFor(name: string): LoadChild {
  const child = kept.get(name) ?? new LoadChild(() => kept.delete(name));
  kept.set(name, child);
  return child;
}

/** Stops the load generator processes of these servers. Call it when the servers will get no more load. */
export function dismissLoadOf(servers: readonly number[]): void {
  for (const [name, child] of kept) if (name.startsWith(`${servers}:`)) child.end();
}

/**
 * Runs one load and measures it.
 * @param processes The number of generator processes that share the load.
 * @param servers The process ids of the servers.
 * @param prepared Called when the generators have finished their preparations. The load starts once it has returned.
 */
export async function drive(
  load: Loop,
  processes: number,
  servers: readonly number[],
  prepared?: () => Promise<void> | void,
): Promise<Driven> {
  loadCount += 1;
  const children = Array.from({ length: processes }, (_, i) => childFor(`${servers}: ${load.module} ${i}`));
  await Promise.all(
    children.map((child, i) =>
      child.prepare({
        ...load,
        caller: `buyers-${loadCount}-${i + 1}`,
        rate: load.rate / processes,
        atOnce: Math.ceil(load.atOnce / processes),
      }),
    ),
  );
  await prepared?.();
  const serversUs = cpuWithin(servers, load);
  const results = await Promise.all(children.map((child) => child.run()));
  const done = results.reduce((sum, result) => sum + result.done, 0);
  const failures: Record<string, number> = {};
  for (const result of results)
    for (const [reason, times] of Object.entries(result.failures))
      failures[reason] = (failures[reason] ?? 0) + times;
  const senders = results.flatMap(({ doneBySender }) => doneBySender);
  return {
    ...(senders.length > 0 && { doneBySender: { fewest: Math.min(...senders), most: Math.max(...senders) } }),
    ...(load.windows !== undefined && {
      doneByWindow: Array.from({ length: load.windows }, (_, at) =>
        results.reduce((sum, { doneByWindow }) => sum + doneByWindow[at]!, 0),
      ),
    }),
    perSecond: done / (load.measureMs / 1_000),
    ...percentiles(results.flatMap(({ latenciesMs }) => latenciesMs)),
    answered: results.reduce((sum, { answered }) => sum + answered, 0),
    failures,
    shed: results.reduce((sum, { shed }) => sum + shed, 0),
    serverUs: (await serversUs).map((us) => us / done),
    clientUs: results.map(({ cpuUs }) => cpuUs / done),
  };
}

/** Returns a `prepared` callback for several calls of `drive`, which starts their loads together and calls `started` at that moment. */
export function startTogether(loads: number, started: () => void): () => Promise<void> {
  const waiting: (() => void)[] = [];
  return () =>
    new Promise((resolve) => {
      if (waiting.push(resolve) < loads) return;
      started();
      for (const start of waiting) start();
    });
}

/** Returns the CPU time that each process uses in the measured interval, which begins after the warm-up. */
export async function cpuWithin(
  pids: readonly number[],
  { warmupMs, measureMs }: Pick<Load, 'warmupMs' | 'measureMs'>,
): Promise<number[]> {
  const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  await pause(warmupMs);
  const before = cpuUsOf(pids);
  await pause(measureMs);
  return cpuUsOf(pids).map((us, i) => us - (before[i] ?? 0));
}

export function percentiles(latenciesMs: readonly number[]): Pick<Driven, 'p50Ms' | 'p99Ms'> {
  const sorted = [...latenciesMs].sort((a, b) => a - b);
  const at = (share: number): number => sorted[Math.floor(sorted.length * share)] ?? Number.NaN;
  return { p50Ms: at(0.5), p99Ms: at(0.99) };
}

/** A load generator process. It exits when this process does, and keeps this process alive only while it runs a load. */
class LoadChild {
  private readonly process: ChildProcess = fork(join(import.meta.dirname, 'load-process.js'));

  constructor(ended: () => void) {
    this.process.once('exit', ended);
  }

  end(): void {
    this.process.kill();
  }

  async prepare(load: Load): Promise<void> {
    this.process.ref();
    this.process.send(load);
    await this.next();
  }

  async run(): Promise<LoadResult> {
    this.process.send('go');
    const result = (await this.next()) as LoadResult;
    this.process.unref();
    this.process.channel?.unref();
    return result;
  }

  private next(): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const ended = (code: number | null): void => reject(new Error(`a process of load ended with ${code}`));
      this.process.once('exit', ended);
      this.process.once('message', (message) => {
        this.process.off('exit', ended);
        resolve(message);
      });
    });
  }
}
