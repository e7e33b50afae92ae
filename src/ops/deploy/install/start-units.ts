/**
 * Starts or restarts a machine's units, and waits until each is ready. A unit that lacks only other machines is reported as waiting,
 * because machines are installed in any order. A unit that was ready before its restart must become ready again, because the next
 * restart could otherwise stop the sales.
 */
import { describe } from '../../../env/describe.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { type ProcessState, readJobState } from '../job-state.js';
import type { Target } from './target.js';

const READY_MS = 120_000;
/** How long a process that has started gets to find the other machines, before it is reported as waiting. */
const PEERS_MS = 8_000;
const PROBE_MS = 3_000;
/** The shortest pause between two checks. It grows to a tenth of the time that has passed. */
const POLL_MS = 250;
const NEXT =
  'correct the cause and install again; restart no other machine until railkv status reports no problem';

export interface Waiter {
  now(): number;
  pause(ms: number): Promise<void>;
  progress(text: string): void;
}

export interface UnitPlan {
  readonly units: readonly string[];
  /** The URLs at which units report their readiness. */
  readonly probes: Readonly<Record<string, string>>;
  /** How long a gateway may load its view. The units get at least twice that time to become ready. */
  readonly viewWaitMs: number;
  /** The running units to restart, one at a time. */
  readonly restarted: readonly string[];
  /** Whether the units move to another cluster, whose nodes may not run yet. */
  readonly changesCluster: boolean;
}

export interface WaitingUnit {
  readonly unit: string;
  readonly why: string;
}

export class UnitStarter {
  constructor(
    private readonly target: Target,
    private readonly plan: UnitPlan,
    private readonly waiter: Waiter,
  ) {}

  /** @throws CommandFailed with the end of its log if a unit exits, reports a fault or does not become ready */
  async start(): Promise<WaitingUnit[]> {
    const { units, restarted, changesCluster } = this.plan;
    for (const unit of units) {
      // A unit that has failed would otherwise try the new files only after its delay.
      if (!restarted.includes(unit) && this.#hasFailed(unit)) this.#systemctl('stop', unit);
      this.#systemctl('enable', unit, '--now');
    }
    const before = await Promise.all(restarted.map((unit) => this.#probe(unit)));
    const waiting: WaitingUnit[] = [];
    for (const [at, unit] of restarted.entries()) {
      this.waiter.progress(`restarting ${unit}`);
      this.#systemctl('restart', unit);
      const wasServing = !changesCluster && unit in this.plan.probes && before[at]?.state === 'ready';
      waiting.push(...(await this.#await([unit], wasServing)));
    }
    const others = units.filter(
      (unit) => !restarted.includes(unit) && this.target.stateOf(unit) !== undefined,
    );
    return [...waiting, ...(await this.#await(others, false))];
  }

  #hasFailed(unit: string): boolean {
    return this.target.stateOf(unit)?.isActive === false || this.#jobState(unit)?.state === 'failed';
  }

  async #await(units: readonly string[], mustBeReady: boolean): Promise<WaitingUnit[]> {
    const { target, waiter } = this;
    const invocations = new Map(units.map((unit) => [unit, target.stateOf(unit)?.invocation]));
    const beganMs = waiter.now();
    const readyMs = Math.max(READY_MS, 2 * this.plan.viewWaitMs);
    let startingMs = beganMs;
    for (let round = 0; ; round++) {
      const unready: (WaitingUnit & ProcessState)[] = [];
      for (const unit of units) {
        const probed = await this.#checked(unit, invocations.get(unit));
        if (probed.state !== 'ready') unready.push({ unit, ...probed });
      }
      const blocking = unready.find(({ state }) => mustBeReady || state === 'starting');
      if (blocking !== undefined) startingMs = waiter.now();
      if (blocking !== undefined && startingMs - beganMs >= readyMs)
        throw this.#failure(blocking.unit, `is not ready after ${readyMs / 1_000} s: ${blocking.why}`);
      if (unready.length === 0 || waiter.now() - startingMs >= PEERS_MS)
        return unready.map(({ unit, why }) => ({ unit, why }));
      if (round === 0) waiter.progress(`waiting for ${unready.map(({ unit }) => unit).join(', ')}`);
      await waiter.pause(Math.max(POLL_MS, (waiter.now() - beganMs) / 10));
    }
  }

  /** Probes a unit. @throws CommandFailed if it has failed since the start that `invocation` identifies */
  async #checked(unit: string, invocation: string | undefined): Promise<ProcessState> {
    const probed = await this.#probe(unit);
    const now = this.target.stateOf(unit);
    if (now?.isActive === false || now?.invocation !== invocation) throw this.#failure(unit, 'has exited');
    if (probed.state === 'failed') throw this.#failure(unit, `does not work: ${probed.why}`);
    return probed;
  }

  async #probe(unit: string): Promise<ProcessState> {
    const url = this.plan.probes[unit];
    if (url === undefined) return this.#jobState(unit) ?? { state: 'ready', why: '' };
    try {
      const response = await fetch(url, { signal: AbortSignal.timeout(PROBE_MS) });
      const why = (await response.text()).trim();
      // The sandbox bank has no /readyz, and is ready as soon as it responds.
      if (response.ok || !/\/(readyz|rolloutz)$/.test(url)) return { state: 'ready', why };
      return { state: response.status !== 503 || why.endsWith('is starting') ? 'starting' : 'waiting', why };
    } catch {
      return { state: 'starting', why: `${url} does not respond` };
    }
  }

  #jobState(unit: string): ProcessState | undefined {
    return readJobState(this.target.at(`/run/${unit.replace(/\.service$/, '')}`));
  }

  #systemctl(verb: string, unit: string, ...options: string[]): void {
    try {
      this.target.systemctl(verb, ...options, unit);
    } catch (error) {
      throw new CommandFailed('UNUSABLE', `${describe(error)}${this.#logOf(unit)}`, {
        next: NEXT,
        cause: error,
      });
    }
  }

  #logOf(unit: string): string {
    const log = this.target.logOf(unit);
    return log && `\nThe end of its log (journalctl -u ${unit}):\n${log.replace(/^/gm, '  ')}`;
  }

  #failure(unit: string, fault: string): CommandFailed {
    return new CommandFailed(
      'UNAVAILABLE',
      `the files are installed, but ${unit} ${fault}${this.#logOf(unit)}`,
      { exitCode: EXIT.unavailable, next: NEXT },
    );
  }
}
