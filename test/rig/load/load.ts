/** A running load. It starts the process of buyers, and collects their history. */
import { type ChildProcess, fork } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { projectRoot } from '../../cluster/project-root.js';
import type { Entry } from '../history.js';
import type { LoadPlan } from './plan.js';

export type Instruction = 'stop' | 'abort' | { readonly more: number };

export interface Report {
  readonly entries: readonly Entry[];
  readonly inFlight: number;
  readonly served: number;
}

/** This is longer than the patience of a buyer for all its calls. */
const STALL_MS = 10 * 60_000;

export class Load {
  readonly history: Entry[] = [];
  inFlight = 0;
  served = 0;
  readonly #child: ChildProcess;
  /** The exit code or signal of the process, once all its reports have arrived. */
  #code: number | string | undefined;
  #hasReported = false;

  private constructor(
    readonly plan: LoadPlan,
    path: string,
    record: (entries: readonly Entry[]) => void,
  ) {
    this.#child = fork(join(projectRoot, 'dist/test/rig/load/buyer-process.js'), [path]);
    this.#child.once('close', (code, signal) => {
      this.#code = code ?? signal ?? '';
    });
    this.#child.on('message', ({ entries, inFlight, served }: Report) => {
      for (const entry of entries) this.history.push(entry);
      record(entries);
      [this.inFlight, this.served, this.#hasReported] = [inFlight, served, true];
    });
  }

  /** @param record Receives the entries as they arrive. */
  static async start(
    plan: LoadPlan,
    directory: string,
    record: (entries: readonly Entry[]) => void,
  ): Promise<Load> {
    const path = join(directory, `load-${plan.name}.json`);
    writeFileSync(path, JSON.stringify(plan), { flag: 'wx' });
    const load = new Load(plan, path, record);
    await load.until(() => load.#hasReported);
    return load;
  }

  /** @throws if the process of buyers ends first, or if no buyer has been served for STALL_MS */
  async until(holds: () => boolean): Promise<void> {
    for (let [served, sinceMs] = [this.served, Date.now()]; !holds(); await sleep(5)) {
      if (this.served > served) [served, sinceMs] = [this.served, Date.now()];
      if (this.#code !== undefined) throw new Error(`the load ${this.plan.name} has ended too early`);
      if (Date.now() < sinceMs + STALL_MS) continue;
      this.#child.kill('SIGKILL');
      throw new Error(`the load ${this.plan.name} has stalled, with ${this.inFlight} buyers in flight`);
    }
  }

  /** Waits for a moment with buyers in flight, so that a fault proves something. @returns their number */
  async untilInFlight(): Promise<number> {
    await this.until(() => this.inFlight > 0);
    return this.inFlight;
  }

  /** Waits until this share of `buyersMin` is served. */
  untilServed(share: number): Promise<void> {
    return this.until(() => this.served >= share * (this.plan.buyersMin ?? 0));
  }

  /** Serves more buyers of a load that is on demand. @returns their entries */
  async serve(more: number): Promise<Entry[]> {
    const [served, entries] = [this.served, this.history.length];
    this.#child.send({ more } satisfies Instruction);
    await this.until(() => this.served >= served + more);
    return this.history.slice(entries);
  }

  /** `stop` waits for the buyers in flight, and `abort` records their outcome as unknown. */
  async end(how: 'stop' | 'abort'): Promise<void> {
    if (this.#child.connected) this.#child.send(how satisfies Instruction, () => {});
    await this.until(() => this.#code !== undefined);
    if (this.#code !== 0)
      throw new Error(`the process of the load ${this.plan.name} has exited with ${this.#code}`);
  }
}
