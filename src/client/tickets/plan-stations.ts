/** Registers the stations of a published or amended plan that its line lacks, because a search finds a train only by its line's stations. */

import { RailkvError } from '../../proto/errors.js';
import { STATIONS_PER_QUERY_MAX } from '../../rules/cluster/placement-limits.js';
import type { CallOptions } from '../call-options.js';
import type { LineRegistration } from '../types/catalogue-types.js';
import type { StopTime } from '../types/ticket-types.js';
import type { RunReads } from './run-reads.js';

const KNOWN_MAX = 100_000;

interface Catalogue extends Pick<RunReads, 'stations'> {
  registerLines(lines: readonly LineRegistration[], options: CallOptions): Promise<unknown>;
}

export class PlanStations {
  /** The pairs of a line and a station that are registered. They never become outdated, because the catalogue removes nothing. */
  readonly #known = new Set<string>();

  constructor(private readonly catalogue: Catalogue) {}

  /**
   * Runs `store`, and then registers the missing stations. In this order, a refused plan registers nothing, and a misspelt line
   * gets no group.
   */
  async around<T>(
    line: string,
    stops: readonly StopTime[],
    { timeoutMs, signal }: CallOptions,
    store: () => Promise<T>,
  ): Promise<T> {
    const call = { ...(timeoutMs !== undefined && { timeoutMs }), ...(signal && { signal }) };
    const stations = await this.#missing(line, stops, call);
    const result = await store();
    if (stations.length === 0) return result;
    try {
      await this.catalogue.registerLines([{ line, name: '', stations }], call);
    } catch (cause) {
      const codes = stations.map(({ code }) => code).join(', ');
      throw new RailkvError(
        'UNKNOWN',
        `the plan is stored, but searches may not find its stations ${codes} yet: register them for line ${line} with registerLines`,
        { cause },
      );
    }
    return result;
  }

  /** A station that another line has registered keeps its name. */
  async #missing(
    line: string,
    stops: readonly StopTime[],
    call: CallOptions,
  ): Promise<{ code: string; name: string }[]> {
    const keyOf = (code: string): string => `${line}\0${code}`;
    const names = new Map<string, string>();
    for (const { station, name, boarding, alighting } of stops)
      if (station && (boarding !== 'none' || alighting !== 'none') && !this.#known.has(keyOf(station)))
        names.set(station, name);
    if (this.#known.size >= KNOWN_MAX) this.#known.clear();
    const codes = [...names.keys()];
    for (let at = 0; at < codes.length; at += STATIONS_PER_QUERY_MAX)
      for (const { station, lines } of await this.catalogue.stations(
        codes.slice(at, at + STATIONS_PER_QUERY_MAX),
        call,
      )) {
        if (station === undefined || !names.has(station.code)) continue;
        if (lines.includes(line)) {
          names.delete(station.code);
          this.#known.add(keyOf(station.code));
        } else names.set(station.code, '');
      }
    return [...names].map(([code, name]) => ({ code, name }));
  }
}
