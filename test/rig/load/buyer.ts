/** One buyer of a load. It repeats its calls within its patience, and records each operation in the history. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Order, RailkvClient } from '../../../src/client/index.js';
import type { Entry, SeenOrder } from '../history.js';

/** What the buyers of one client share. */
export interface Counter {
  readonly railkv: RailkvClient;
  readonly caller: string;
  readonly patienceMs: number;
  /** The origin at which the buyers reach the bank, if that is not the one in a payment link. */
  readonly bank?: string;
  /** The operations in progress. */
  readonly pending: Set<Entry>;
  write(entry: Entry): void;
}

/** An error of the SDK or the gateway. It is recognised by its fields, because an older SDK has a class of its own. */
export interface Refusal extends Error {
  readonly reason: string;
  readonly retry: string;
}

export const isRefusal = (error: unknown): error is Refusal => error instanceof Error && 'reason' in error;

export const refusal = (reason: string, message: string, retry = 'later'): Refusal =>
  Object.assign(new Error(message), { reason, retry });

const PAUSE_MS = 250;

export const nowMs = (): number => Math.round(performance.timeOrigin + performance.now());

export const seenOf = ({ reference, state, tickets }: Order): SeenOrder => ({
  reference,
  state,
  seats: tickets.map(({ passengerId, coach, seat }) => ({ passenger: passengerId, coach, seat })),
});

export class Buyer {
  #entry: Entry | undefined;

  constructor(
    readonly id: string,
    readonly counter: Counter,
    /** The time for which its next operation is scheduled. */
    public dueMs = nowMs(),
  ) {}

  passengers(count: number): string[] {
    return Array.from({ length: count }, (_, at) => `${this.id}-${at + 1}`);
  }

  /** Runs one operation, which adds its results to the entry. A refusal becomes its outcome. */
  async record(kind: Entry['kind'], line: string, work: (entry: Entry) => Promise<unknown>): Promise<Entry> {
    const { id, dueMs, counter } = this;
    const times = { dueMs, startMs: nowMs(), endMs: 0, slowestCallMs: 0 };
    const entry: Entry = { kind, id, caller: counter.caller, line, ...times, outcome: 'ok' };
    this.#entry = entry;
    counter.pending.add(entry);
    await work(entry).catch((error: unknown) => {
      if (!isRefusal(error)) throw error;
      Object.assign(entry, { outcome: error.reason, message: error.message });
    });
    entry.endMs = nowMs();
    counter.pending.delete(entry);
    counter.write(entry);
    return entry;
  }

  /** Repeats `ask`, which must be idempotent, until its result is final or the patience has ended. */
  async call<T>(ask: () => Promise<T>): Promise<T> {
    let unknown: Refusal | undefined;
    for (const endMs = nowMs() + this.counter.patienceMs; ; await sleep(PAUSE_MS * (1 + Math.random()))) {
      const calledMs = nowMs();
      try {
        return await ask();
      } catch (error) {
        if (!isRefusal(error) || (error.retry === 'never' && error.reason !== 'DEADLINE_EXCEEDED'))
          throw error;
        if (error.reason === 'UNKNOWN') unknown = error;
        // A call without effect does not settle an earlier one whose outcome is unknown.
        if (nowMs() >= endMs) throw unknown ?? error;
      } finally {
        if (this.#entry) this.#entry.slowestCallMs = Math.max(this.#entry.slowestCallMs, nowMs() - calledMs);
      }
    }
  }
}
