/** Writes plain keys throughout an upgrade, remembers what was acknowledged, and compares the cluster with that. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RailkvClient } from '../../../../src/client/index.js';

const PREFIX = 'key/';
/** Long enough for all retries during a restart. The cluster also stores a request id for this long, which is near its maximum. */
const CALL = { timeoutMs: 13 * 60_000 };
const READ = { read: 'linearizable', timeoutMs: 60_000 } as const;
const KEYS_MIN = 100;
const WRITERS = 8;
const SEED_CONCURRENCY = 256;
const WRITER_PAUSE_MS = 20;
const COUNTERS = 64;
const COUNTER_START = 1_000_000;

export const keyAt = (at: number): string => `${PREFIX}${String(at).padStart(7, '0')}`;
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

interface Decrement {
  readonly key: string;
  readonly requestId: string;
  readonly value: number;
  /** Until then the cluster has to remember the request id. */
  readonly keptUntilMs: number;
}

export class KeyWriters {
  readonly #expected = new Map<string, string>();
  readonly #decrements: Decrement[] = [];
  readonly #wrong: string[] = [];
  #turns = 0;
  writes = 0;

  readonly keys: number;

  /** @param kv It may be replaced while no writer runs. */
  constructor(
    public kv: RailkvClient['kv'],
    keys = 20_000,
  ) {
    this.keys = Math.max(KEYS_MIN, keys);
  }

  /** Writes every key, and counters that are spread between them. */
  async seed(): Promise<void> {
    let next = 0;
    const writer = async (): Promise<void> => {
      for (let at = next++; at < this.keys; at = next++) await this.#put(keyAt(at), `first value of ${at}`);
    };
    await Promise.all(Array.from({ length: SEED_CONCURRENCY }, writer));
    const counters = Array.from({ length: COUNTERS }, async (_, counter) => {
      await this.#put(this.#counterKey(counter), String(COUNTER_START));
      await this.#decrement(counter);
    });
    await Promise.all(counters);
  }

  /** Keeps writing until `work` is done. */
  async during(work: () => Promise<void>): Promise<void> {
    let isOver = false;
    const writers = Array.from({ length: WRITERS }, async (_, writer) => {
      while (!isOver) {
        await this.#turn(writer);
        await sleep(WRITER_PAUSE_MS);
      }
    });
    const working = work().finally(() => {
      isOver = true;
    });
    await Promise.all([working, ...writers]);
  }

  /** Each writer has keys and counters of its own, so it knows what they hold. */
  async #turn(writer: number): Promise<void> {
    const turn = this.#turns++;
    const own = (count: number): number => ((turn * 7_919) % Math.floor(count / WRITERS)) * WRITERS + writer;
    const key = keyAt(own(this.keys));
    const expected = this.#expected.get(key);
    const value = `value of turn ${turn}`;
    const found = await this.kv.get(key, READ);
    this.#compare(`get ${key}`, found && textOf(found.value), expected);
    if (turn % 5 === 0) await this.#decrement(own(COUNTERS));
    else if (turn % 5 === 1) await this.#put(`${key}/${turn}`, value);
    else if (turn % 5 === 2) {
      this.#compare(`delete ${key}`, (await this.kv.delete(key, CALL)).found, expected !== undefined);
      this.#expected.delete(key);
    } else {
      const { swapped } = await this.kv.compareAndSet(key, { expected: expected ?? null, value }, CALL);
      this.#compare(`compare-and-set ${key}`, swapped, true);
      this.#expected.set(key, value);
    }
    this.writes += 1;
  }

  #counterKey(counter: number): string {
    return `${keyAt(Math.floor((counter * this.keys) / COUNTERS))}/counter-${counter}`;
  }

  async #put(key: string, value: string): Promise<void> {
    await this.kv.put(key, value, CALL);
    this.#expected.set(key, value);
  }

  async #decrement(counter: number): Promise<void> {
    const key = this.#counterKey(counter);
    const value = Number(this.#expected.get(key)) - 1;
    const requestId = `decrement-${counter}-${value}`;
    const keptUntilMs = Date.now() + CALL.timeoutMs;
    this.#compare(`decrement ${key}`, (await this.kv.decrement(key, { ...CALL, requestId })).value, value);
    this.#expected.set(key, String(value));
    this.#decrements.push({ key, requestId, value, keptUntilMs });
  }

  #compare(what: string, found: unknown, expected: unknown): void {
    if (found !== expected) this.#wrong.push(`${what}: ${String(found)}, expected ${String(expected)}`);
  }

  /** Repeats every decrement that is recent enough, then scans all keys. Call it while no writer runs. */
  async check(): Promise<{ readonly summary: string; readonly wrong: readonly string[] }> {
    let repeated = 0;
    for (const { key, requestId, value, keptUntilMs } of this.#decrements) {
      if (keptUntilMs < Date.now()) continue;
      const answer = await this.kv.decrement(key, { ...CALL, requestId });
      this.#compare(`repeated request ${requestId}`, answer.value, value);
      repeated += 1;
    }
    const missing = new Map(this.#expected);
    let last = '';
    for await (const { key, value } of this.kv.scan({ ...READ, from: PREFIX, to: 'key0' })) {
      if (key <= last) this.#wrong.push(`scan: ${key} came after ${last}`);
      last = key;
      this.#compare(`scan ${key}`, textOf(value), missing.get(key));
      missing.delete(key);
    }
    for (const key of missing.keys()) this.#wrong.push(`scan: ${key} is missing`);
    return {
      summary: `${this.#expected.size} keys scanned after ${this.writes} writes, ${repeated} request ids repeated`,
      wrong: this.#wrong.splice(0),
    };
  }
}
