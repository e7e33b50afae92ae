/** The parts of the workloads on plain keys that are the same for every system. */
import { EventEmitter, once } from 'node:events';
import { WATCHERS } from './works.js';

export const VALUE = Buffer.alloc(100, 'x');
export const LOCK = 'locks/contended';
/** A change that takes longer to reach its watcher counts as a failure. */
const DELIVERY_MS_MAX = 15_000;

/**
 * Returns a request that updates two keys which no other request in flight uses, so that no system has to retry.
 * @param swap Writes both keys if they have the version. Returns their new version, or undefined if they had another.
 */
export function onFreePair(
  caller: string,
  swap: (keys: readonly string[], version: number) => Promise<number | undefined>,
): (n: number) => Promise<void> {
  const free: { readonly keys: readonly string[]; readonly version: number }[] = [];
  return async (n) => {
    const { keys, version } = free.pop() ?? {
      keys: ['a', 'b'].map((name) => `{${caller}-${n}}/${name}`),
      version: 0,
    };
    const next = await swap(keys, version);
    if (next === undefined) throw new Error('CONDITION_FAILED');
    free.push({ keys, version: next });
  };
}

/** Matches writes with their arrival at a watcher. Each watcher has its own key. */
export class Deliveries {
  readonly #arrivals = new EventEmitter();

  constructor(private readonly caller: string) {}

  keyOf(n: number): string {
    return `watched/${this.caller}/${n % WATCHERS}`;
  }

  arrived(key: string): void {
    this.#arrivals.emit(key);
  }

  /** Makes the nth write, and resolves once it is acknowledged and its watcher has it. */
  of(n: number, write: (key: string) => Promise<unknown>): Promise<unknown> {
    const key = this.keyOf(n);
    return Promise.all([
      once(this.#arrivals, key, { signal: AbortSignal.timeout(DELIVERY_MS_MAX) }),
      write(key),
    ]);
  }
}
