/**
 * Keeps the fares of all journeys of each searched run, for as long as the service process that computed them confirms their version.
 * An outdated fare cannot be charged, because the order service rejects an order whose price differs with PRICE_CHANGED.
 */
import { LRUCache } from 'lru-cache';
import { type FareTables, RailkvError, type RunKey, type TripFares } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import { FARE_TABLES_MAX } from '../../../proto/stop-pairs.js';
import { type TransferRules, transferRulesFrom } from '../../sales/rules/transfer-rules.js';
import type { Gateway } from '../gateway.js';

/** How long fares are shown without a confirmation. */
export const FARES_MS = 60_000;
/** The longest time that a search waits for its prices. */
export const FARES_CALL = { timeoutMs: 2_000 } as const;
const CHECK_MS = 1_000;
/** The most runs that wait for their tables. A search that finds more waiting takes the path of direct reads, which sheds load. */
const WAITING_MAX = 4_096;
const ISSUERS_MAX = 256;
const DISTINCT_FARES_MAX = 20_000;

/** The latest known version of one service process. */
interface Issuer {
  version: number;
  confirmedMs: number;
}

export interface PricedRun {
  readonly run: RunKey;
  readonly planVersion: number;
  fares:
    | { readonly issuer: Issuer; readonly version: number; readonly table: readonly TripFares[] }
    | undefined;
}

export class RunFares {
  readonly #issuers = new LRUCache<string, Issuer>({ max: ISSUERS_MAX });
  /** Equal fares are shared, because a national timetable has a hundred times fewer fares than journeys. */
  readonly #distinct = new LRUCache<string, TripFares>({ max: DISTINCT_FARES_MAX });
  readonly #loading = new Map<PricedRun, Promise<void>>();
  #rules: { readonly text: string; readonly rules: TransferRules; readonly readMs: number } | undefined;
  #checkedMs = -Infinity;
  /** True while the services fail, or are too old for tables. No search then waits for a table. */
  #isFailing = false;

  constructor(private readonly gateway: Pick<Gateway, 'railkv' | 'clock' | 'log'>) {}

  /** The rules for changing trains, as the same object until they change. */
  get transferRules(): TransferRules | undefined {
    return this.#rules?.rules;
  }

  get hasCurrentRules(): boolean {
    return this.gateway.clock.monotonicMs() - (this.#rules?.readMs ?? -Infinity) < FARES_MS;
  }

  /** Asks a service for its version in the background, if that is due. The SDK asks the processes in turn. */
  check(): void {
    const nowMs = this.gateway.clock.monotonicMs();
    if (nowMs - this.#checkedMs < CHECK_MS) return;
    this.#checkedMs = nowMs;
    void this.#read([]);
  }

  /** Loads the missing and outdated tables. A run whose table cannot be read has no `fares` afterwards. */
  async load(runs: readonly PricedRun[]): Promise<void> {
    const sinceMs = this.gateway.clock.monotonicMs() - FARES_MS;
    const missing = runs.filter(
      ({ fares }) =>
        fares === undefined || fares.version !== fares.issuer.version || fares.issuer.confirmedMs <= sinceMs,
    );
    for (const each of missing) each.fares = undefined;
    if (missing.length === 0 || this.#isFailing || this.#loading.size >= WAITING_MAX) return;
    const unasked = [...new Set(missing)].filter((each) => !this.#loading.has(each));
    while (unasked.length > 0) {
      const batch = unasked.splice(0, FARE_TABLES_MAX);
      const read = this.#read(batch).then(() => {
        for (const each of batch) this.#loading.delete(each);
      });
      for (const each of batch) this.#loading.set(each, read);
    }
    await Promise.all(missing.map((each) => this.#loading.get(each)!));
  }

  async #read(runs: readonly PricedRun[]): Promise<void> {
    const { railkv, log } = this.gateway;
    try {
      const asked = runs.map(({ run, planVersion }) => ({ run, planVersion }));
      this.#store(runs, await railkv.itineraries.fareTables(asked, FARES_CALL));
      this.#isFailing = false;
    } catch (error) {
      this.#isFailing = true;
      log[error instanceof RailkvError ? 'debug' : 'error'](
        { error: describe(error) },
        'reading fare tables failed',
      );
    }
  }

  #store(runs: readonly PricedRun[], { issuer: name, version, tables, transfers }: FareTables): void {
    const nowMs = this.gateway.clock.monotonicMs();
    const issuer = this.#issuers.get(name) ?? { version, confirmedMs: nowMs };
    this.#issuers.set(name, issuer);
    if (version >= issuer.version) Object.assign(issuer, { version, confirmedMs: nowMs });
    const shared = new Map([...new Set(tables.flat())].map((fares) => [fares, this.#shared(fares)]));
    for (const [at, table] of tables.entries())
      if (table.length > 0)
        runs[at]!.fares = { issuer, version, table: table.map((fares) => shared.get(fares)!) };
    if (transfers === undefined) return;
    const text = JSON.stringify(transfers);
    const rules = this.#rules?.text === text ? this.#rules.rules : transferRulesFrom(transfers);
    this.#rules = { text, rules, readMs: nowMs };
  }

  #shared(fares: TripFares): TripFares {
    const key = JSON.stringify(fares);
    if (!this.#distinct.has(key)) this.#distinct.set(key, fares);
    return this.#distinct.get(key)!;
  }
}
