/** The plain-key workload: write a number of keys, then alternate gets and compare-and-sets on keys chosen at random. The generator
 *  knows the version of each key, so every response is checked. */

import type { KvApi } from '../../src/client/index.js';
import { inParallel } from '../../src/env/in-parallel.js';
import { PATIENT_READ, SETUP_CONCURRENCY } from '../cluster/trains.js';
import { whole } from '../markdown.js';
import type { Workload } from './workload.js';

const VALUE_BYTES = 100;
const AUDITED_KEYS = 2_000;
/** The version of a key whose last write has no known outcome. */
const UNKNOWN = -1;

/** Keys are first written in key order, because that fills a large store several times faster. The measured requests are random. */
const nameOf = (key: number): string => `bench/${key.toString(16).padStart(8, '0')}`;
const valueAt = (key: number, version: number): string => `${key}/${version}/`.padEnd(VALUE_BYTES, 'x');

class Keys {
  readonly #versions: Int32Array;
  /** Keys with a request in flight. Each has at most one, so that its expected value is known. */
  readonly #busy = new Set<number>();

  constructor(
    private readonly kv: KvApi,
    count: number,
  ) {
    this.#versions = new Int32Array(count).fill(UNKNOWN);
  }

  async put(key: number): Promise<void> {
    await this.kv.put(nameOf(key), valueAt(key, 0));
    this.#versions[key] = 0;
  }

  async useRandomKey(isWrite: boolean): Promise<void> {
    let key: number;
    do key = Math.floor(Math.random() * this.#versions.length);
    while (this.#busy.has(key));
    this.#busy.add(key);
    try {
      if (isWrite && this.#versions[key] !== UNKNOWN) await this.#swap(key);
      else if (!(await this.holdsExpected(key, { read: 'linearizable' }))) throw new Error('WRONG_VALUE');
    } finally {
      this.#busy.delete(key);
    }
  }

  async holdsExpected(key: number, options: Parameters<KvApi['get']>[1]): Promise<boolean> {
    const found = await this.kv.get(nameOf(key), options);
    const version = this.#versions[key]!;
    return version === UNKNOWN || Buffer.from(found?.value ?? []).toString() === valueAt(key, version);
  }

  async #swap(key: number): Promise<void> {
    const version = this.#versions[key]!;
    this.#versions[key] = UNKNOWN;
    const request = { expected: valueAt(key, version), value: valueAt(key, version + 1) };
    const { swapped } = await this.kv.compareAndSet(nameOf(key), request);
    if (!swapped) throw new Error('WRONG_VALUE');
    this.#versions[key] = version + 1;
  }
}

export const plainKeys = (count: number, operations: number): Workload => ({
  title: `${whole(count)} plain keys`,
  async setUp({ kv }) {
    const keys = new Keys(kv, count);
    const audit = async (): Promise<string[]> => {
      const length = Math.min(count, AUDITED_KEYS);
      const sample = Array.from({ length }, (_, at) => Math.floor((at * count) / length));
      const wrong: string[] = [];
      await inParallel(sample, SETUP_CONCURRENCY, async (key) => {
        if (!(await keys.holdsExpected(key, PATIENT_READ))) wrong.push(nameOf(key));
      });
      return wrong.length === 0 ? [] : [`${wrong.length} of ${length} keys are wrong, such as ${wrong[0]}`];
    };
    const phases = [
      { name: 'puts', requests: count, send: (n: number) => keys.put(n) },
      {
        name: 'gets and compare-and-sets',
        requests: operations,
        atOnceMax: Math.ceil(count / 2),
        send: (n: number) => keys.useRandomKey(n % 2 === 1),
      },
    ];
    return { phases, audit };
  },
});
