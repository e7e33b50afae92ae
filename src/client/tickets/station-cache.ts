/** Remembers briefly which stations and lines a name stands for, so that most searches need no lookup at the placement driver. */
import type { Clock } from '../../env/env.js';
import type { StationLines } from '../types/catalogue-types.js';

/** A stale search may miss a line or station that another client has registered within this time. */
export const STATION_CACHE_MS = 5_000;
const NAMES_MAX = 4_096;

/** The result of a lookup of stations. */
export interface Lookup {
  readonly found: readonly StationLines[];
  /** The revision of group 0 that the result reflects. */
  readonly revision: number;
}

const keyOf = (name: string, wider: boolean): string => `${wider ? '~' : '='}${name}`;

export class StationCache {
  /** The oldest entry comes first. */
  readonly #entries = new Map<string, Lookup & { readonly untilMs: number }>();

  constructor(private readonly clock: Clock) {}

  /** Returns undefined unless every name has an unexpired entry of at least `revisionMin`. */
  get(names: readonly string[], wider: boolean, revisionMin: number): Lookup | undefined {
    const nowMs = this.clock.monotonicMs();
    const found: StationLines[] = [];
    let revision = Number.POSITIVE_INFINITY;
    for (const name of names) {
      const entry = this.#entries.get(keyOf(name, wider));
      if (entry === undefined || entry.untilMs <= nowMs || entry.revision < revisionMin) return undefined;
      found.push(...entry.found);
      revision = Math.min(revision, entry.revision);
    }
    return { found, revision };
  }

  /** A name without a match is not stored, so that a new station is found immediately. */
  put(names: readonly string[], wider: boolean, lookup: Lookup): void {
    const untilMs = this.clock.monotonicMs() + STATION_CACHE_MS;
    for (const name of names) {
      const key = keyOf(name, wider);
      const found = lookup.found.filter(({ asked }) => asked === name);
      this.#entries.delete(key);
      if (!found.some(({ station }) => station !== undefined)) continue;
      const [oldest = ''] = this.#entries.keys();
      if (this.#entries.size >= NAMES_MAX) this.#entries.delete(oldest);
      this.#entries.set(key, { found, revision: lookup.revision, untilMs });
    }
  }
}
