/** Writes and deletes plain keys one at a time, and records which values a restore of each point must contain. */
import type { RailkvClient } from '../../../src/client/index.js';
import type { Clock } from '../../../src/env/env.js';
import type { Point } from '../../../src/ops/backup/continuous/segments.js';
import type { SeededRandom } from '../seeded-random.js';

const KEYS = 12;

/** Finds the written values in the bytes of restored rows. Each value names its key. */
export const valuesIn = (rows: string): string => [...new Set(rows.match(/<key\d+=\d+>/g))].sort().join('');

export class WriteRecord {
  readonly #values = new Map<string, string>();
  /** Each state may be current from the start of its write until the acknowledgement of the next. */
  readonly #states = [{ values: '', fromMs: 0, untilMs: Infinity }];

  constructor(
    private readonly client: RailkvClient,
    private readonly clock: Clock,
    private readonly random: SeededRandom,
  ) {}

  async write(): Promise<void> {
    const { client, clock, random } = this;
    const key = `key${random.between(1, KEYS)}`;
    const value = this.#values.get(key) && random.chance(0.2) ? '' : `<${key}=${this.#states.length}>`;
    const previous = this.#states.at(-1)!;
    this.#values.set(key, value);
    const values = [...this.#values.values()].sort().join('');
    this.#states.push({ values, fromMs: clock.wallMs(), untilMs: Infinity });
    await (value === '' ? client.kv.delete(key) : client.kv.put(key, value));
    previous.untilMs = clock.wallMs();
  }

  statesAt({ beganMs, endedMs }: Point): string[] {
    return this.#states
      .filter(({ fromMs, untilMs }) => fromMs <= endedMs && untilMs >= beganMs)
      .map(({ values }) => values);
  }
}
