/**
 * Loads the fare and rule files at start-up, and reloads each when it changes. If a change is invalid, the previous fares or rules
 * stay in force, and the cause is logged and reported as a fault.
 */
import { statSync } from 'node:fs';
import type { TicketsApi } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import type { Env, Logger } from '../../../env/env.js';
import { PeriodicTask } from '../../../env/periodic-task.js';
import { plural } from '../../../text/format.js';
import { readTextFile } from '../../../text/text-file.js';
import { fareFilesIn } from '../../fares/fare-folder.js';
import { type FareOrigin, loadOrigin } from '../../fares/fare-origin.js';
import type { FareTable } from '../../fares/fare-table.js';
import { sampleTrains } from '../../fares/sample-fares.js';
import { DEFAULT_RULES, type Rules, readRules } from '../../sales/rules/rules.js';
import type { Tariff } from '../orders/fares/tariff.js';
import { addedStrays } from '../orders/stray-transfers.js';
import type { Fault } from '../services.js';

const POLL_MS = 1_000;
/** After this many polls, a file that the cluster has contradicted is checked again, because an import may have added its names. */
const RECHECK_POLLS = 30;
const NAMED_MAX = 5;

export interface TariffPaths extends FareOrigin {
  /** A YAML file. If undefined, the default rules apply. */
  readonly rules: string | undefined;
  /** True if `fares` is the package's sample. */
  readonly isSample?: boolean;
}

export class TariffFiles {
  readonly #poller: PeriodicTask;
  #tickets: Pick<TicketsApi, 'stations'> | undefined;

  private constructor(
    private readonly paths: TariffPaths,
    private readonly env: Pick<Env, 'clock' | 'log'>,
    private readonly fares: Reloaded<FareTable>,
    private readonly rules: Reloaded<Rules>,
  ) {
    this.#poller = new PeriodicTask(env.clock, POLL_MS, () => this.reloadIfChanged());
  }

  /** @throws FileError, TextFileError */
  static async open(paths: TariffPaths, env: Pick<Env, 'clock' | 'log'>): Promise<TariffFiles> {
    const { fares, rules } = paths;
    return new TariffFiles(
      paths,
      env,
      await Reloaded.open({
        name: 'fares',
        files: () => (fares === undefined ? [] : fareFilesIn(fares).files),
        read: async () => {
          const table = await readFares(paths, env.log);
          return paths.isSample === true && fares !== undefined
            ? { ...table, trains: await sampleTrains(fares) }
            : table;
        },
      }),
      await Reloaded.open({
        name: 'rules',
        files: () => (rules === undefined ? [] : [rules]),
        read: async () => (rules === undefined ? DEFAULT_RULES : readRules(readTextFile(rules), rules)),
      }),
    );
  }

  get current(): Tariff {
    const { fares, rules, paths } = this;
    return {
      fares: fares.value,
      rules: rules.value,
      isSample: paths.isSample === true,
      rejected: [...fares.faults, ...rules.faults],
    };
  }

  /** From now on, an edit of the rules is rejected if it adds a station that the cluster does not have. */
  checkNamesWith(tickets: Pick<TicketsApi, 'stations'>): void {
    this.#tickets = tickets;
  }

  async #checkNames(rules: Rules): Promise<void> {
    const strays = this.#tickets ? await addedStrays(this.#tickets, rules, this.rules.value) : [];
    if (strays.length > 0)
      throw new Error(
        `${this.paths.rules}: transfers names ${plural(strays.length, 'station')} that the timetable does not have: ${strays.slice(0, NAMED_MAX).join(', ')}`,
      );
  }

  /** Starts polling the files. */
  start(): void {
    this.#poller.start();
  }

  stop(): void {
    this.#poller.stop();
  }

  /**
   * Reloads each file that has changed since it was loaded, provided that the previous call saw the same change. The timer calls
   * this.
   */
  async reloadIfChanged(): Promise<void> {
    const { log } = this.env;
    const changed = [
      await this.fares.reload(log),
      await this.rules.reload(log, (rules) => this.#checkNames(rules)),
    ];
    if (changed.includes(true))
      log.info({ fares: this.paths.fares, rules: this.paths.rules }, 'fares and rules reloaded');
  }
}

async function readFares(origin: FareOrigin, log: Logger): Promise<FareTable> {
  const table = await loadOrigin(origin);
  if (table.notes.length > 0)
    log.warn({ notes: table.notes }, 'part of the fare files was ignored or inferred');
  return table;
}

interface Source<T> {
  readonly name: 'fares' | 'rules';
  files(): readonly string[];
  read(): Promise<T>;
}

/** The last valid content of some files. */
class Reloaded<T> {
  /** Has one entry while the files on disk are invalid. */
  faults: readonly Fault[] = [];
  #polled: string;
  #pollsToRecheck = Infinity;

  private constructor(
    private readonly source: Source<T>,
    private loaded: string,
    public value: T,
  ) {
    this.#polled = loaded;
  }

  static async open<T>(source: Source<T>): Promise<Reloaded<T>> {
    return new Reloaded(source, fingerprintOf(source), await source.read());
  }

  /**
   * Reloads changed files, but only once two consecutive polls have seen them in the same state. A file that is still being
   * written could otherwise be accepted as valid with only half of its rows.
   * @param check throws if a valid file does not fit the cluster
   * @returns whether a new value is in force
   */
  async reload(log: Logger, check?: (value: T) => Promise<void>): Promise<boolean> {
    const { name } = this.source;
    const before = this.#polled;
    this.#polled = fingerprintOf(this.source);
    this.#pollsToRecheck -= 1;
    if (this.#polled !== before || (before === this.loaded && this.#pollsToRecheck > 0)) return false;
    this.#pollsToRecheck = Infinity;
    try {
      const value = await this.source.read();
      await check?.(value).catch((error: unknown) => {
        this.#pollsToRecheck = RECHECK_POLLS;
        throw error;
      });
      if (fingerprintOf(this.source) !== before) return false;
      this.value = value;
      this.faults = [];
    } catch (error) {
      const why = describe(error);
      log.error({ why }, 'new fares or rules are invalid: keeping the previous ones');
      this.faults = [
        {
          kind: `${name}-rejected`,
          cause: `the changed ${name} were rejected, so the previous ${name} still apply: ${why}`,
          next: 'correct the file. It is reloaded within seconds, and the services cannot restart while it is invalid',
        },
      ];
    }
    this.loaded = before;
    return this.faults.length === 0;
  }
}

/** Returns a fingerprint that changes whenever a file is modified, added or removed, or gets other permissions. */
function fingerprintOf(source: Source<unknown>): string {
  try {
    return source
      .files()
      .map((path) => {
        const { mtimeMs, ctimeMs, size, ino } = statSync(path);
        return `${path}:${mtimeMs}:${ctimeMs}:${size}:${ino}`;
      })
      .join(' ');
  } catch (error) {
    return describe(error);
  }
}
