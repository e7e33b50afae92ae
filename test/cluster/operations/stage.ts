/** The context of a scenario: its cluster, the background sale, timed phases, and claims that are checked against the results. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Said } from '../faults/command-line.js';
import { type Layout, type Moves, movesBetween, type OperatedCluster } from './operated-cluster.js';
import type { SteadySale } from './steady-sale.js';
import type { Span } from './timeline.js';

/** Long command output, such as a list of hundreds of groups, is shortened to this many first and last lines. */
const FIRST_LINES = 24;
const LAST_LINES = 10;

function shortened(text: string): string {
  const lines = text.split('\n');
  const left = lines.length - FIRST_LINES - LAST_LINES;
  if (left <= 1) return text;
  return [...lines.slice(0, FIRST_LINES), `(${left} lines more)`, ...lines.slice(-LAST_LINES)].join('\n');
}

export class Stage {
  readonly phases: Span[] = [];
  readonly failures: string[] = [];
  #first: Layout | undefined;

  constructor(
    readonly cluster: OperatedCluster,
    readonly sale: SteadySale,
    /** Seconds of sale before an operation, and after it. */
    readonly quietSeconds: number,
    readonly say: (text: string) => void,
  ) {}

  /** Records the current placement, which `moves` later compares with. */
  async begin(): Promise<void> {
    this.#first = await this.cluster.layout();
  }

  /** Counts the replicas and leaders that have moved since `begin`. Returns undefined if the placement cannot be read. */
  async moves(): Promise<Moves | undefined> {
    const last = await this.cluster.layout().catch(() => undefined);
    return this.#first && last && movesBetween(this.#first, last);
  }

  /** Times a part of the scenario. */
  async phase<T>(name: string, work: () => Promise<T>): Promise<T> {
    const fromMs = Date.now();
    try {
      return await work();
    } finally {
      this.phases.push({ name, fromMs, toMs: Date.now() });
    }
  }

  async quiet(name: string): Promise<void> {
    await this.phase(name, () => sleep(this.quietSeconds * 1_000));
  }

  /** Prints a claim and whether it holds. If it does not hold, the scenario fails. */
  check(claim: string, holds: boolean): void {
    this.say(`${holds ? '  ok' : '  NO'}  ${claim}`);
    if (!holds) this.failures.push(`not so: ${claim}`);
  }

  /** Runs the railkv command as an administrator would, and prints the command and its output. */
  async operate(...args: string[]): Promise<Said> {
    const began = Date.now();
    const said = await this.cluster.railkv(...args);
    this.say(`$ railkv ${args.join(' ')}`);
    const text = `${said.err}${said.out}`.trimEnd();
    if (text !== '') this.say(shortened(text).replaceAll(/^/gm, '    '));
    this.say(`    (exit code ${said.code}, ${((Date.now() - began) / 1_000).toFixed(1)} s)`);
    return said;
  }

  /** As `operate`, for a command that has to succeed. */
  async done(...args: string[]): Promise<Said> {
    const said = await this.operate(...args);
    if (said.code !== 0) this.failures.push(`railkv ${args.join(' ')} ended with ${said.code}`);
    return said;
  }
}

export interface Scenario {
  readonly name: string;
  /** A one-line description of the scenario. */
  readonly summary: string;
  readonly nodes: number;
  readonly zones: number;
  /** Absent: 2, or 1 in a cluster of one node. */
  readonly ackQuorum?: number;
  /** Additional settings for the `limits:` section of the cluster file. */
  readonly limits?: string;
  /** Whether the scenario allows purchases to fail after all retries. */
  readonly mayFail: boolean;
  /** Set if the scenario may exceed the machine's capacity. SERVER_BUSY is then allowed, within these limits. */
  readonly overload?: {
    /** The longest allowed pause of a line. */
    readonly pauseMsMax: number;
    /** The share of purchases that must succeed in each phase, so that a quiet phase cannot make up for a bad one. */
    readonly successShareMin: number;
  };
  play(stage: Stage): Promise<void>;
}
