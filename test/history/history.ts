/** The format of a history of plain keys, as test/README.md describes it, and its check for linearizability. */
import { linearizable, type Model, type Verdict } from '../sim/checkers/wgl.js';

export type Input = { readonly key: string } & (
  | { readonly op: 'get' }
  | { readonly op: 'delete' }
  | { readonly op: 'put'; readonly value: string }
  | { readonly op: 'cas'; readonly value: string; readonly expected: string }
);

export interface Result {
  readonly outcome: 'ok' | 'failed' | 'unknown';
  /** The value that a get or a cas found, or null if the key was absent. */
  readonly read?: string | null;
  readonly swapped?: boolean;
  readonly found?: boolean;
  readonly error?: string;
}

export type Entry = Input &
  Result & {
    readonly process: number;
    readonly via: 'sdk' | 'grpc';
    readonly callNs: number;
    /** Null if the outcome is unknown. */
    readonly returnNs: number | null;
    readonly cancelled?: true;
  };

const REGISTER: Model<string | null, Entry> = {
  initial: null,
  key: (state) => JSON.stringify(state),
  step(state, entry) {
    const isOpen = entry.outcome === 'unknown';
    switch (entry.op) {
      case 'get':
        return entry.read === state ? state : undefined;
      case 'put':
        return entry.value;
      case 'delete':
        return isOpen || entry.found === (state !== null) ? null : undefined;
      case 'cas': {
        const swaps = state === entry.expected;
        // An open cas that does not swap need not be ordered, because it changes nothing.
        if (isOpen) return swaps ? entry.value : undefined;
        if (entry.read !== state || entry.swapped !== swaps) return undefined;
        return swaps ? entry.value : state;
      }
    }
  },
};

/** Returns the verdict of each key. A history is linearizable if the history of each key is. */
export function checkHistory(history: readonly Entry[]): Map<string, Verdict> {
  const byKey = new Map<string, Entry[]>();
  for (const entry of history) {
    if (entry.outcome === 'failed' || (entry.outcome === 'unknown' && entry.op === 'get')) continue;
    const entries = byKey.get(entry.key) ?? [];
    entries.push(entry);
    byKey.set(entry.key, entries);
  }
  return new Map([...byKey].map(([key, entries]) => [key, checkKey(entries)]));
}

/** Each open write doubles the search, so the first search assumes that those whose value was never read did not run. */
function checkKey(entries: readonly Entry[]): Verdict {
  const read = new Set(entries.map((entry) => entry.read));
  const likely = entries.filter(
    (entry) => entry.outcome === 'ok' || !('value' in entry) || read.has(entry.value),
  );
  return search(likely) === 'linearizable' ? 'linearizable' : search(entries);
}

function search(entries: readonly Entry[]): Verdict {
  const intervals = entries.map((op) => ({
    op,
    calledMs: op.callNs / 1e6,
    returnedMs: (op.returnNs ?? Number.POSITIVE_INFINITY) / 1e6,
  }));
  return linearizable(intervals, pruned(entries));
}

/**
 * The register, restricted so that the search abandons a wrong order early. A value is replaced only after all its reads, because it is
 * unique and never returns. Its reads are ordered by their calls, because they commute. A cas that replaces it is its last read.
 */
function pruned(entries: readonly Entry[]): Model<{ value: string | null; reads: number }, Entry> {
  const readers = new Map<string | null, Entry[]>();
  for (const entry of entries.toSorted((a, b) => a.callNs - b.callNs))
    if (typeof entry.read === 'string' && !entry.swapped)
      readers.set(entry.read, [...(readers.get(entry.read) ?? []), entry]);
  return {
    initial: { value: REGISTER.initial, reads: 0 },
    key: ({ value }) => REGISTER.key(value),
    step({ value, reads }, entry) {
      const reader = readers.get(value)?.[reads];
      if (reader !== undefined && reader !== entry) return undefined;
      const next = REGISTER.step(value, entry);
      return next === undefined ? undefined : { value: next, reads: reader === undefined ? 0 : reads + 1 };
    },
  };
}
