/**
 * The rig plays a scene: it runs the loads, keeps their history, and collects the failures. `Stage` adds a cluster on this machine,
 * and `Trial` (../hosts/) a deployment on separate hosts.
 */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { fail } from '../../src/env/invariant.js';
import type { Entry } from './history.js';
import { Load } from './load/load.js';
import type { LoadPlan } from './load/plan.js';

/** A step or a check. It fails by throwing, which ends the scene, or by `check` and `expect`, after which the scene goes on. */
export type Step<R extends Rig> = (rig: R) => Promise<unknown> | unknown;

export interface Script<R extends Rig> {
  readonly name: string;
  /** One line for `--help`. */
  readonly summary: string;
  /** Prepares the load that runs during the steps. */
  readonly load?: (rig: R) => Promise<LoadPlan>;
  readonly steps: readonly Step<R>[];
  /** They run when the load has ended. */
  readonly checks: readonly Step<R>[];
}

const FAULTS_SHOWN = 50;

export class Rig {
  readonly failures: string[] = [];
  readonly history: Entry[] = [];
  readonly loads: Load[] = [];

  /** @param directory It receives the history, and the plans of the loads. */
  constructor(readonly directory: string) {}

  say(text: string): void {
    process.stdout.write(`${text}\n`);
  }

  /** Prints a claim and whether it holds. */
  check(claim: string, holds: boolean): void {
    this.say(`${holds ? '  ok' : '  NO'}  ${claim}`);
    if (!holds) this.failures.push(`not so: ${claim}`);
  }

  /** Like `check`, but silent if all is well. */
  expect(holds: boolean, fault: string): void {
    if (!holds) this.report([fault]);
  }

  report(faults: readonly string[]): void {
    for (const fault of faults.slice(0, FAULTS_SHOWN)) {
      this.say(`WRONG: ${fault}`);
      this.failures.push(fault);
    }
  }

  record(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    for (const entry of entries) this.history.push(entry);
    const lines = entries.map((entry) => `${JSON.stringify(entry)}\n`);
    appendFileSync(join(this.directory, 'history.jsonl'), lines.join(''));
  }

  /** The load that was started last. */
  get load(): Load {
    return this.loads.at(-1) ?? fail('the scene has no load');
  }

  async startLoad(plan: LoadPlan): Promise<Load> {
    this.loads.push(await Load.start(plan, this.directory, (entries) => this.record(entries)));
    return this.load;
  }

  /** Serves exactly this many buyers of a new load. */
  async serve(plan: LoadPlan, buyers = plan.buyersMin ?? 0): Promise<Entry[]> {
    const load = await this.startLoad({ ...plan, isOnDemand: true, buyersMin: 0 });
    await load.serve(buyers);
    await load.end('stop');
    return load.history;
  }

  async endLoads(how: 'stop' | 'abort' = 'stop'): Promise<void> {
    await Promise.all(this.loads.map((load) => load.end(how)));
  }

  /** Starts a scene's load, and takes its steps. @returns false if one has thrown */
  perform({ load, steps }: Omit<Script<this>, 'checks'>): Promise<boolean> {
    return this.run([async () => load && this.startLoad(await load(this)), ...steps]);
  }

  /** @returns false if a step has thrown, which is recorded as a failure */
  async run(steps: readonly Step<this>[]): Promise<boolean> {
    try {
      for (const step of steps) await step(this);
      return true;
    } catch (error) {
      this.report([error instanceof Error ? (error.stack ?? error.message) : String(error)]);
      return false;
    }
  }
}
