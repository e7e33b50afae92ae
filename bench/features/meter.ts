/** Measures the CPU that one piece of work costs the servers and their client, less what the servers use while they are idle. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe } from '../../src/env/describe.js';
import { inParallel } from '../../src/env/in-parallel.js';
import { cpuUsOf, quiet } from '../load/process-usage.js';

export type Via = 'SDK' | 'gRPC' | 'HTTP' | 'CLI' | 'page' | 'etcd';

/** The same call through several interfaces. It gets its number, and a name that no other call of the benchmark has. */
export type Calls = Partial<Record<Via, (n: number, name: string) => Promise<unknown>>>;

export interface Cost {
  readonly feature: string;
  readonly via: Via;
  readonly serversMs: number;
  readonly clientMs: number;
  readonly error?: string;
}

const IDLE_MS = 1_000;
const IDLE_SAMPLES = 5;
const CONCURRENCY = 32;
const ATTEMPTS_MAX = 20;
const RETRY_MS = 250;

/** Calls `work` with each number below `count`, 32 at a time. It repeats a call that an overloaded server has refused. */
export const times = (count: number, work: (n: number) => Promise<unknown>): Promise<void> =>
  inParallel([...Array(count).keys()], CONCURRENCY, async (n) => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        await work(n);
        return;
      } catch (error) {
        if (attempt === ATTEMPTS_MAX || !/busy/i.test(describe(error))) throw error;
      }
      await sleep(RETRY_MS);
    }
  });

export class Meter {
  readonly costs: Cost[] = [];
  #pids: readonly number[] = [];
  #idleCores = 0;
  #batches = 0;

  /** @param only Selects the features to measure. The others still run if later ones need their data. */
  constructor(private readonly only: RegExp) {}

  /** Names the servers, which must be children of this process, and measures their idle CPU. */
  async watch(pids: readonly number[]): Promise<void> {
    this.#pids = pids;
    this.#idleCores = Infinity;
    // The lowest sample counts, because a server that has just started is still compiling its code.
    for (let sample = 0; sample < IDLE_SAMPLES; sample += 1) {
      await quiet(pids);
      const { serversMs } = this.#used();
      await sleep(IDLE_MS);
      this.#idleCores = Math.min(this.#idleCores, (this.#used().serversMs - serversMs) / IDLE_MS);
    }
  }

  /** Returns false if the pattern begins with `^` and selects no feature of the group, so that the group needs no data. */
  wants(group: string): boolean {
    const { source } = this.only;
    return !source.startsWith('^') || source.startsWith(`^${group}`) || this.only.test(`${group}:`);
  }

  /** Runs a group if it is wanted. A failure between its rows ends only this group, and becomes a row. */
  async group(name: string, work: () => Promise<unknown>): Promise<void> {
    if (!this.wants(name)) return;
    await work().catch((error: unknown) =>
      this.always(`${name}: preparation`, 'SDK', () => Promise.reject(error)),
    );
  }

  /** Measures `count` calls through each interface. */
  async calls(feature: string, count: number, calls: Calls): Promise<void> {
    if (this.only.test(feature)) await this.alwaysCalls(feature, count, calls);
  }

  async alwaysCalls(feature: string, count: number, calls: Calls): Promise<void> {
    for (const [via, call] of Object.entries(calls)) {
      this.#batches += 1;
      await this.always(feature, via as Via, () => times(count, (n) => call(n, `b${this.#batches}-${n}`)));
    }
  }

  async measure(feature: string, via: Via, work: () => Promise<unknown>): Promise<void> {
    if (this.only.test(feature)) await this.always(feature, via, work);
  }

  async always(feature: string, via: Via, work: () => Promise<unknown>): Promise<void> {
    await quiet(this.#pids);
    const [before, startMs] = [this.#used(), performance.now()];
    const error = await work().then(() => undefined, describe);
    const after = this.#used();
    const idleMs = this.#idleCores * (performance.now() - startMs);
    const serversMs = Math.max(0, after.serversMs - before.serversMs - idleMs);
    const cost = { feature, via, serversMs, clientMs: after.clientMs - before.clientMs };
    process.stderr.write(
      `${feature} (${via}): ${error ?? `${Math.round(serversMs)} + ${Math.round(cost.clientMs)} ms`}\n`,
    );
    if (error !== undefined) this.costs.push({ ...cost, error });
    else if (this.only.test(feature)) this.costs.push(cost);
  }

  /** The client's CPU is that of this process and of its children other than the servers, which are the commands. */
  #used(): Record<'serversMs' | 'clientMs', number> {
    const [clientUs = 0, ...serversUs] = cpuUsOf([process.pid, ...this.#pids]);
    return { serversMs: serversUs.reduce((sum, us) => sum + us, 0) / 1_000, clientMs: clientUs / 1_000 };
  }
}
