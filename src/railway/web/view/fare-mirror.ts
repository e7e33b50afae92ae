/**
 * Keeps the fares of all runs of the view. A table stays until its replacement has arrived. An outdated fare cannot be charged, because
 * the order service rejects an order whose price differs with PRICE_CHANGED.
 */

import { LRUCache } from 'lru-cache';
import {
  type FareTables,
  RailkvError,
  type RunAvailability,
  type RunKey,
  type TripFares,
} from '../../../client/index.js';
import { backoffMs } from '../../../env/backoff.js';
import { describe } from '../../../env/describe.js';
import { SingleFlight } from '../../../env/single-flight.js';
import { SCHEDULED_FARE_TABLES_MAX } from '../../../rules/trains/stop-pairs.js';
import type { TransferRules } from '../../sales/rules/transfer-rules.js';
import type { Gateway } from '../gateway.js';
import { FareIssuers } from './fare-issuers.js';
import type { RunChanges } from './run-changes.js';

const CHECK_MS = 1_000;
const CHECK_CALL = { timeoutMs: 2_000 } as const;
/** Services that have just started can miss a few checks, so only this many in a row show that they are away. */
const FAILED_CHECKS_MAX = 4;
const LOAD_CALL = { timeoutMs: 8_000 } as const;
/** A round sends one request at a time, and begins none after this time. It walks no further date once it has this many runs. */
const ROUND_MS = 1_000;
const ROUND_RUNS_MAX = 16_384;
/** The backoff of a run that got no table. It keeps a line that does not respond from holding up the others. */
const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 16_000;
const RECHECKS_PER_CHECK = 16;
const DISTINCT_FARES_MAX = 50_000;
/** The estimated sizes in memory of a table without its values, of one value, and of one distinct fare. */
const TABLE_BYTES = 256;
const CELL_BYTES = 8;
const FARE_BYTES = 512;
/** Unused tables are released when the tables have grown by this factor, because finding them takes a walk over all runs. */
const RELEASE_GROWTH = 1.5;

export interface RunFares {
  /** The fares of each journey, by `pairAt`. Equal tables are one object. */
  readonly table: readonly TripFares[];
  readonly hash: string;
  /** The edition of the fares under which the run has this table. */
  readonly edition: string;
}

export interface PricedRun {
  readonly run: RunKey;
  readonly planVersion: number;
  readonly state: RunAvailability;
  fares: RunFares | undefined;
}

export interface DatedRuns {
  /** Returns the dates of origin, the most urgent first. */
  dates(): readonly string[];
  /** Returns the runs of a date that can have a table. */
  on(date: string): Iterable<PricedRun>;
}

export class FareMirror {
  readonly #issuers = new FareIssuers();
  readonly #byHash = new Map<string, RunFares>();
  /** The latest table of each schedule, which the schedule's other runs probably have too. */
  readonly #bySchedule = new Map<string, RunFares>();
  /** Equal fares are shared, because a national timetable has a hundred times fewer fares than journeys. */
  readonly #distinct = new LRUCache<string, TripFares>({ max: DISTINCT_FARES_MAX });
  readonly #retries = new WeakMap<PricedRun, { readonly dueMs: number; readonly failures: number }>();
  readonly #rechecks = new SingleFlight<PricedRun, unknown>();
  #rechecksLeft = RECHECKS_PER_CHECK;
  #contact: 'unknown' | 'responding' | 'unreachable' | 'unsupported' = 'unknown';
  #failedChecks = 0;
  #checkDueMs = -Infinity;
  /** When the runs are walked next. It is -Infinity while work is left, and Infinity if every run has a current table. */
  #walkDueMs = -Infinity;
  /** When each date is walked next. A date without an entry is due. */
  readonly #dateDueMs = new Map<string, number>();
  #isLoading = false;
  #tableBytes = 0;
  #usedBytes = 0;

  constructor(
    private readonly gateway: Pick<Gateway, 'railkv' | 'clock' | 'log'>,
    private readonly changes: RunChanges,
  ) {}

  /**
   * `current` means that every run has been asked for. A run whose line does not respond may still lack its table. `unsupported` means
   * that no service process runs the order service.
   */
  get status(): 'unknown' | 'current' | 'loading' | 'unreachable' | 'unsupported' {
    if (this.#contact !== 'responding') return this.#contact;
    return this.#isLoading || this.#walkDueMs === -Infinity ? 'loading' : 'current';
  }

  /** Whether more tables are likely to arrive soon. */
  get isPending(): boolean {
    const { status } = this;
    if (status === 'unreachable') return this.#failedChecks < FAILED_CHECKS_MAX;
    return status === 'unknown' || status === 'loading';
  }

  /** The rules for changing trains, as the same object until they change. */
  get transferRules(): TransferRules | undefined {
    return this.#issuers.transferRules;
  }

  /** The estimated size in memory, including the unused tables that have not been released yet. */
  get bytes(): number {
    return this.#tableBytes + FARE_BYTES * this.#distinct.size;
  }

  /** Makes the next round walk the runs of one date, or of all dates. Call it when the view has gained runs. */
  invalidate(date?: string): void {
    if (date === undefined) this.#dateDueMs.clear();
    else this.#dateDueMs.delete(date);
    this.#walkDueMs = -Infinity;
  }

  /** Runs one background round, which never rejects. Rounds must not overlap. */
  async refresh(runs: DatedRuns): Promise<void> {
    const { clock } = this.gateway;
    if (clock.monotonicMs() >= this.#checkDueMs) await this.#check();
    if (this.#contact !== 'responding' || clock.monotonicMs() < this.#walkDueMs) return;
    this.#isLoading = this.#walkDueMs === -Infinity;
    const wanted = this.#walk(runs);
    const endMs = clock.monotonicMs() + ROUND_MS;
    while (wanted.length > 0 && clock.monotonicMs() < endMs) {
      const answered = await this.#load(wanted.slice(0, SCHEDULED_FARE_TABLES_MAX), LOAD_CALL);
      if (answered === 0) break;
      wanted.splice(0, answered);
    }
    for (const { run } of wanted) this.invalidate(run.date);
    if (this.#walkDueMs > -Infinity && this.#tableBytes > RELEASE_GROWTH * this.#usedBytes)
      this.#release(runs);
    this.#isLoading = false;
  }

  /** Reloads the table of one run after PRICE_CHANGED, and never rejects. The rate is limited, because any buyer can cause that error. */
  async recheck(run: PricedRun): Promise<void> {
    if (!this.#rechecks.has(run) && this.#rechecksLeft > 0) {
      this.#rechecksLeft -= 1;
      void this.#rechecks.run(run, () => this.#load([run], CHECK_CALL));
    }
    await this.#rechecks.get(run);
  }

  async #check(): Promise<void> {
    const { railkv, clock } = this.gateway;
    this.#checkDueMs = clock.monotonicMs() + CHECK_MS;
    this.#rechecksLeft = RECHECKS_PER_CHECK;
    try {
      if (this.#issuers.record(await railkv.itineraries.fareTables([], CHECK_CALL))) this.invalidate();
      this.#contact = 'responding';
      this.#failedChecks = 0;
    } catch (error) {
      this.#failedChecks += 1;
      // After a response, this error means that only processes without the order service are left.
      this.#contact =
        isUnimplemented(error) && this.transferRules === undefined ? 'unsupported' : 'unreachable';
      this.#logFailure(error);
    }
  }

  /** Returns the runs to load in this round, from the dates that are due. */
  #walk(runs: DatedRuns): PricedRun[] {
    const nowMs = this.gateway.clock.monotonicMs();
    const [wanted, retried]: [PricedRun[], PricedRun[]] = [[], []];
    const before = new Map(this.#dateDueMs);
    this.#dateDueMs.clear();
    for (const date of runs.dates()) {
      const dueMs = before.get(date) ?? -Infinity;
      const isWalked = dueMs <= nowMs && wanted.length < ROUND_RUNS_MAX;
      this.#dateDueMs.set(date, isWalked ? Infinity : dueMs);
      for (const run of isWalked ? runs.on(date) : []) {
        if (run.fares !== undefined && this.#issuers.isInForce(run.fares.edition)) continue;
        const retry = this.#retries.get(run);
        if (retry === undefined) wanted.push(run);
        else if (retry.dueMs <= nowMs && retried.length < ROUND_RUNS_MAX) retried.push(run);
        else this.#walkBy(date, retry.dueMs);
      }
    }
    this.#walkDueMs = Math.min(...this.#dateDueMs.values());
    return [...wanted, ...retried.sort((a, b) => this.#retries.get(a)!.dueMs - this.#retries.get(b)!.dueMs)];
  }

  /** Releases the tables that no run has. */
  #release(runs: DatedRuns): void {
    const used = new Set<RunFares['table']>();
    for (const date of runs.dates()) for (const { fares } of runs.on(date)) if (fares) used.add(fares.table);
    for (const index of [this.#byHash, this.#bySchedule])
      for (const [key, { table }] of index) if (!used.has(table)) index.delete(key);
    this.#usedBytes = [...used].reduce((sum, table) => sum + bytesOf(table), 0);
    this.#tableBytes = this.#usedBytes;
  }

  /** @returns The number of runs, from the first, that the service has answered. */
  async #load(runs: readonly PricedRun[], call: { readonly timeoutMs: number }): Promise<number> {
    const known = runs.map(({ fares, state }) => this.#bySchedule.get(state.schedule) ?? fares);
    const asked = runs.map(({ run, planVersion, state }, at) => ({
      run,
      planVersion,
      schedule: state.schedule,
      classes: state.classes.map((each) => each.class),
      knownHash: known[at]?.hash ?? '',
    }));
    try {
      const response = await this.gateway.railkv.itineraries.fareTables(asked, call);
      if (this.#issuers.record(response)) this.invalidate();
      this.#store(runs, known, response);
      return response.tables.length;
    } catch (error) {
      this.#logFailure(error);
      return 0;
    }
  }

  #store(runs: readonly PricedRun[], known: readonly (RunFares | undefined)[], response: FareTables): void {
    const edition = response.contentHash;
    const texts = new Map<TripFares, string>();
    const textOf = (fares: TripFares): string =>
      texts.getOrInsertComputed(fares, () => JSON.stringify(fares));
    for (const [at, sent] of response.tables.entries()) {
      const run = runs[at]!;
      const hash = response.hashes[at] ?? '';
      let fares = this.#byHash.get(hash) ?? (known[at]?.hash === hash ? known[at] : undefined);
      if (fares === undefined && sent.length > 0) {
        fares = { table: sent.map((each) => this.#shared(each, textOf(each))), hash, edition };
        this.#tableBytes += bytesOf(sent);
      }
      if (fares === undefined) {
        this.#postpone(run);
        continue;
      }
      run.fares = fares.edition === edition ? fares : { ...fares, edition };
      this.changes.add(run.run);
      this.#byHash.set(hash, run.fares);
      this.#bySchedule.set(run.state.schedule, run.fares);
      this.#retries.delete(run);
    }
  }

  #shared(fares: TripFares, text: string): TripFares {
    const known = this.#distinct.get(text);
    if (known === undefined) this.#distinct.set(text, fares);
    return known ?? fares;
  }

  #postpone(run: PricedRun): void {
    const earlier = this.#retries.get(run)?.failures ?? 0;
    const dueMs = this.gateway.clock.monotonicMs() + backoffMs(RETRY_MS_MIN, RETRY_MS_MAX, earlier);
    this.#retries.set(run, { dueMs, failures: earlier + 1 });
    this.#walkBy(run.run.date, dueMs);
  }

  #walkBy(date: string, dueMs: number): void {
    this.#dateDueMs.set(date, Math.min(this.#dateDueMs.get(date) ?? -Infinity, dueMs));
    this.#walkDueMs = Math.min(this.#walkDueMs, dueMs);
  }

  #logFailure(error: unknown): void {
    this.gateway.log[error instanceof RailkvError ? 'debug' : 'error'](
      { error: describe(error) },
      'reading fare tables failed',
    );
  }
}

const bytesOf = ({ length }: RunFares['table']): number => TABLE_BYTES + CELL_BYTES * length;

const isUnimplemented = (error: unknown): boolean =>
  error instanceof RailkvError && error.metadata['unimplemented'] !== undefined;
