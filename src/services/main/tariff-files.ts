/**
 * Loads the fare and rule files at start-up, and polls them for changes every two seconds. If changed files are invalid, the
 * error is logged and the previous fares and rules stay in force.
 */
import { createReadStream, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from '../../env/describe.js';
import type { Env, Timer } from '../../env/env.js';
import { FileError } from '../../text/file-error.js';
import { readTextFile } from '../../text/text-file.js';
import { readFares } from '../orders/fare-files.js';
import { DEFAULT_RULES, readRules } from '../orders/rules.js';
import type { Tariff } from '../orders/tariff.js';

const POLL_MS = 2_000;

export interface TariffPaths {
  /** A CSV file, or a folder of CSV files. */
  readonly fares: string;
  /** A YAML file. If undefined, the default rules apply. */
  readonly rules: string | undefined;
}

export class TariffFiles {
  #current: Tariff;
  #fingerprint: string;
  #timer: Timer | undefined;

  private constructor(
    private readonly paths: TariffPaths,
    private readonly env: Pick<Env, 'clock' | 'log'>,
    tariff: Tariff,
    fingerprint: string,
  ) {
    this.#current = tariff;
    this.#fingerprint = fingerprint;
  }

  /** @throws FileError, TextFileError */
  static async open(paths: TariffPaths, env: Pick<Env, 'clock' | 'log'>): Promise<TariffFiles> {
    const fingerprint = fingerprintOf(paths);
    return new TariffFiles(paths, env, await readTariff(paths), fingerprint);
  }

  get current(): Tariff {
    return this.#current;
  }

  /** Starts polling the files. */
  start(): void {
    this.#timer = this.env.clock.after(POLL_MS, () => {
      void this.reloadIfChanged().then(() => this.#timer && this.start());
    });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Reloads the files if they have changed. The timer calls this method. */
  async reloadIfChanged(): Promise<void> {
    const fingerprint = fingerprintOf(this.paths);
    if (fingerprint === this.#fingerprint) return;
    this.#fingerprint = fingerprint;
    try {
      this.#current = await readTariff(this.paths);
      this.env.log.info({ ...this.paths }, 'fares and rules reloaded');
    } catch (error) {
      this.env.log.error(
        { why: describe(error) },
        'new fares or rules are invalid: keeping the previous ones',
      );
    }
  }
}

async function readTariff({ fares, rules }: TariffPaths): Promise<Tariff> {
  const files = filesOf(fares).map((path) => ({
    path,
    encoding: undefined,
    read: () => createReadStream(path),
  }));
  return {
    fares: await readFares(files),
    rules: rules === undefined ? DEFAULT_RULES : readRules(readTextFile(rules), rules),
  };
}

/** @throws FileError */
function filesOf(path: string): string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
    const files = readdirSync(path)
      .filter((name) => /\.csv$/i.test(name))
      .sort();
    if (files.length > 0) return files.map((name) => join(path, name));
  } catch (error) {
    throw new FileError([`${path}: ${describe(error)}`]);
  }
  throw new FileError([`${path}: contains no .csv file with fares: see examples/sample-fares for examples`]);
}

/** Returns a fingerprint that changes whenever a file is modified, added or removed. */
function fingerprintOf({ fares, rules }: TariffPaths): string {
  try {
    return [...filesOf(fares), ...(rules === undefined ? [] : [rules])]
      .map((path) => {
        const { mtimeMs, size, ino } = statSync(path);
        return `${path}:${mtimeMs}:${size}:${ino}`;
      })
      .join(' ');
  } catch (error) {
    return describe(error);
  }
}
