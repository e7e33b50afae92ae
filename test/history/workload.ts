/** Concurrent callers that contend for a few keys, and record every operation. */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Caller } from './callers.js';
import type { Entry, Input } from './history.js';

/** Each prefix has one key in use at a time. */
export const PREFIXES = [...'ABCDEFGHIJKLMNOPQRSTUVWXabcdefghijklmnopqrstuvwx'];
/** A key is replaced after this many operations, because the cost of a check grows steeply with the history of one key. */
const OPERATIONS_PER_KEY = 200;
const CANCELLED_PERCENT = 3;
const PAUSE_MS_MAX = 40;
const BACKOFF_MS = 500;

const nowNs = (): number => Math.round(performance.now() * 1e6);

export class Workload {
  succeeded = 0;
  readonly #slots = PREFIXES.map((prefix) => ({ prefix, operations: 0, latest: 'none' }));
  readonly #loops: Promise<void>[];
  #processes = 0;
  #values = 0;
  #isStopped = false;

  /** Starts one sequence of operations for each element of `callers`. */
  constructor(
    callers: readonly Caller[],
    private readonly record: (entry: Entry) => void,
  ) {
    this.#loops = callers.map((caller) => this.#loop(caller));
  }

  /** Resolves once every operation in progress has been recorded. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  async #loop(caller: Caller): Promise<void> {
    let process = this.#processes++;
    while (!this.#isStopped) {
      const input = this.#draw();
      const cancels = randomInt(100) < CANCELLED_PERCENT;
      const signal = cancels ? AbortSignal.timeout(2 ** randomInt(8)) : new AbortController().signal;
      const callNs = nowNs();
      const result = await caller.send(input, signal);
      const returnNs = result.outcome === 'unknown' ? null : nowNs();
      this.record({
        process,
        via: caller.via,
        ...input,
        callNs,
        returnNs,
        ...result,
        ...(signal.aborted && { cancelled: true }),
      });
      // Jepsen's checkers allow a process only one open operation.
      if (result.outcome === 'unknown') process = this.#processes++;
      if (result.outcome === 'ok') this.succeeded += 1;
      await sleep(result.outcome === 'ok' || signal.aborted ? randomInt(PAUSE_MS_MAX) : BACKOFF_MS);
    }
  }

  #draw(): Input {
    const slot = this.#slots[randomInt(this.#slots.length)]!;
    const key = `${slot.prefix}/${Math.floor(slot.operations++ / OPERATIONS_PER_KEY)}`;
    const percent = randomInt(100);
    if (percent < 50) return { op: 'get', key };
    if (percent < 54) return { op: 'delete', key };
    const expected = slot.latest;
    const value = String(++this.#values);
    slot.latest = value;
    return percent < 82 ? { op: 'put', key, value } : { op: 'cas', key, value, expected };
  }
}
