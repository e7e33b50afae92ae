/**
 * Narrows the candidates for a call to the nearest ones, by the round trips of this client's own calls. It sends no probes.
 *
 * The shortest round trip of about the last minute estimates an address's distance, and the shortest of its last few calls adds
 * its standing queue, as in CoDel. An address is near if its distance is not clearly longer than the best that any candidate offers
 * at present. Equally distant addresses therefore share the load, and a site 30 ms away joins in once the local queue is that long.
 * Each method is measured separately, because a purchase and a lookup take different times at the same distance.
 */
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';

/** A difference of up to this time or this fraction is noise. */
const SLACK_MS = 5;
const SLACK_FRACTION = 0.25;
/** An address counts as near until it has responded this often, because its first calls also open a connection and a stream. */
const SAMPLES_MIN = 3;
const RECENT_SAMPLES = 4;
const WINDOW_MS = 30_000;
/** One call measures a distant address again, after both this many calls and this time. */
const REMEASURE_CALLS = 128;
const REMEASURE_MS = 1_000;
/** How long the next nearest addresses share the load of one that has rejected or failed a call. */
const BUSY_MS = 1_000;
/** A node whose data is older than this is avoided for as long again, because it may be cut off from its leaders. */
const OUTDATED_MS = 5_000;
/** The oldest address of a method is forgotten above this number, because service processes may get a new one at every start. */
const ADDRESSES_MAX = 1_024;

/** The round trips of one method to one address. Times are monotonic. */
class RoundTrips {
  samples = 0;
  usedAtMs = 0;
  busyUntilMs = Number.NEGATIVE_INFINITY;
  distanceMs = Number.POSITIVE_INFINITY;
  currentMs = Number.POSITIVE_INFINITY;
  readonly #recentMs: number[] = [];
  #windowEndMs = Number.NEGATIVE_INFINITY;
  #windowMinMs = Number.POSITIVE_INFINITY;

  add(tookMs: number, nowMs: number): void {
    if (nowMs >= this.#windowEndMs) {
      this.distanceMs = this.#windowMinMs;
      this.#windowMinMs = tookMs;
      this.#windowEndMs = nowMs + WINDOW_MS;
    }
    this.#recentMs[this.samples % RECENT_SAMPLES] = tookMs;
    this.samples += 1;
    this.usedAtMs = nowMs;
    this.currentMs = Math.min(...this.#recentMs);
    this.#windowMinMs = Math.min(this.#windowMinMs, tookMs);
    this.distanceMs = Math.min(this.distanceMs, this.currentMs);
  }
}

interface MethodStats {
  readonly trips: Map<string, RoundTrips>;
  /** The calls that have skipped a distant address since one was last measured. */
  skips: number;
  remeasuredAtMs: number;
}

export class Proximity {
  readonly #methods = new Map<string, MethodStats>();
  readonly #outdatedUntilMs = new Map<string, number>();

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /**
   * Returns the candidates that should share the next call, in their order. It is empty only if `candidates` is.
   * @param path The method's path.
   */
  nearest(path: string, candidates: readonly string[]): readonly string[] {
    const nowMs = this.clock.monotonicMs();
    const stats = this.#statsOf(path);
    const usable = this.#upToDate(candidates, nowMs);
    let bestMs = Number.POSITIVE_INFINITY;
    for (const address of usable) {
      const trips = stats.trips.get(address);
      if (trips !== undefined && trips.busyUntilMs <= nowMs) bestMs = Math.min(bestMs, trips.currentMs);
    }
    const limitMs = bestMs + Math.max(SLACK_MS, bestMs * SLACK_FRACTION);
    const near: string[] = [];
    let idlest: { readonly address: string; readonly trips: RoundTrips } | undefined;
    for (const address of usable) {
      const trips = stats.trips.get(address);
      if (trips === undefined || trips.samples < SAMPLES_MIN || trips.distanceMs <= limitMs)
        near.push(address);
      else if (idlest === undefined || trips.usedAtMs < idlest.trips.usedAtMs) idlest = { address, trips };
    }
    if (idlest === undefined) return near;
    stats.skips += 1;
    if (stats.skips < REMEASURE_CALLS || nowMs - stats.remeasuredAtMs < REMEASURE_MS) return near;
    stats.skips = 0;
    stats.remeasuredAtMs = nowMs;
    idlest.trips.usedAtMs = nowMs;
    return [idlest.address];
  }

  /** Measures an attempt that has just been sent. Only a success is a sample, because a refusal may skip most of the work. */
  measure<R>(path: string, address: string, attempt: Promise<R>): Promise<R> {
    const startMs = this.clock.monotonicMs();
    attempt.then(
      () => {
        const nowMs = this.clock.monotonicMs();
        this.#tripsOf(path, address).add(nowMs - startMs, nowMs);
      },
      (error: unknown) => {
        if (error instanceof RailkvError && error.retry !== 'never')
          this.#tripsOf(path, address).busyUntilMs = this.clock.monotonicMs() + BUSY_MS;
      },
    );
    return attempt;
  }

  /** Records how old the data in a node's response may be. */
  noteAge(address: string, ageMs: number): void {
    if (ageMs > OUTDATED_MS) this.#outdatedUntilMs.set(address, this.clock.monotonicMs() + OUTDATED_MS);
  }

  #upToDate(candidates: readonly string[], nowMs: number): readonly string[] {
    const outdated = this.#outdatedUntilMs;
    if (outdated.size === 0) return candidates;
    for (const [address, untilMs] of outdated) if (untilMs <= nowMs) outdated.delete(address);
    const others = candidates.filter((address) => !outdated.has(address));
    return others.length > 0 ? others : candidates;
  }

  #statsOf(path: string): MethodStats {
    let stats = this.#methods.get(path);
    if (stats === undefined) {
      stats = { trips: new Map(), skips: 0, remeasuredAtMs: Number.NEGATIVE_INFINITY };
      this.#methods.set(path, stats);
    }
    return stats;
  }

  #tripsOf(path: string, address: string): RoundTrips {
    const { trips } = this.#statsOf(path);
    const known = trips.get(address);
    if (known !== undefined) return known;
    const [oldest = ''] = trips.keys();
    if (trips.size >= ADDRESSES_MAX) trips.delete(oldest);
    const added = new RoundTrips();
    trips.set(address, added);
    return added;
  }
}
