/** Measures the CPU that one piece of work costs the servers and their client, less what the servers use while they are idle. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe } from '../../src/env/describe.js';
import { inParallel } from '../../src/env/in-parallel.js';
import { cpuUsOf, quiet } from '../load/process-usage.js';

export type Via = 'SDK' | 'gRPC' | 'HTTP' | 'CLI' | 'page' | 'etcd';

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
    if (this.only.test(feature)) this.costs.push(error === undefined ? cost : { ...cost, error });
  }

  /** The client's CPU is that of this process and of its children other than the servers, which are the commands. */
  #used(): Record<'serversMs' | 'clientMs', number> {
    const [clientUs = 0, ...serversUs] = cpuUsOf([process.pid, ...this.#pids]);
    return { serversMs: serversUs.reduce((sum, us) => sum + us, 0) / 1_000, clientMs: clientUs / 1_000 };
  }
}
