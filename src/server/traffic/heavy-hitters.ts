/**
 * Finds the most frequent names in bounded memory, with the Space-Saving algorithm (Metwally, Agrawal, El Abbadi 2005). Counts
 * decay exponentially, so the result shows recent traffic. When the table is full, a new name replaces the least frequent one and
 * inherits its count, so a count may be too high by at most that inherited amount.
 */

export interface Hitter {
  readonly name: string;
  /** The recent weight per second. */
  readonly perSecond: number;
}

interface Count {
  weight: number;
}

/** Counts halve this often. */
const HALF_LIFE_MS = 10_000;
/**
 * Dividing a count by this gives a rate per second, because with a half-life of H seconds, the count of a steady rate r settles
 * at r * H / ln 2.
 */
const SECONDS_COUNTED = HALF_LIFE_MS / 1_000 / Math.LN2;

export class HeavyHitters {
  readonly #counts = new Map<string, Count>();
  #decayedMs: number | undefined;

  /** @param names How many names to track. About ten times the number displayed keeps the displayed ones accurate. */
  constructor(private readonly names: number) {}

  add(name: string, weight: number, nowMs: number): void {
    this.#decay(nowMs);
    const count = this.#counts.get(name);
    if (count !== undefined) {
      count.weight += weight;
      return;
    }
    let inherited = 0;
    if (this.#counts.size >= this.names) inherited = this.#evictLeast();
    this.#counts.set(name, { weight: inherited + weight });
  }

  top(most: number, nowMs: number): Hitter[] {
    this.#decay(nowMs);
    return [...this.#counts]
      .map(([name, { weight }]) => ({ name, perSecond: weight / SECONDS_COUNTED }))
      .sort((a, b) => b.perSecond - a.perSecond || (a.name < b.name ? -1 : 1))
      .slice(0, most);
  }

  #evictLeast(): number {
    let least: string | undefined;
    let weight = Number.POSITIVE_INFINITY;
    for (const [name, count] of this.#counts)
      if (count.weight < weight) {
        least = name;
        weight = count.weight;
      }
    if (least !== undefined) this.#counts.delete(least);
    return least === undefined ? 0 : weight;
  }

  /** Decays the counts at most once per tenth of the half-life, because doing so for every item would be too costly. */
  #decay(nowMs: number): void {
    this.#decayedMs ??= nowMs;
    const passedMs = nowMs - this.#decayedMs;
    if (passedMs < HALF_LIFE_MS / 10) return;
    this.#decayedMs = nowMs;
    const factor = 0.5 ** (passedMs / HALF_LIFE_MS);
    for (const [name, count] of this.#counts) {
      count.weight *= factor;
      if (count.weight < 0.01) this.#counts.delete(name);
    }
  }
}
