/** Which lines call at a station. A line is entered here before any of its runs is published, so that a search over the listed
 *  lines misses no train. The list may be too long, never too short: nothing is ever removed. */

import { compareText, partitionPoint } from '../env/sorted.js';
import type { pb } from '../proto/index.js';
import { ALSO_MAX, beginsWith, foldedSpellings, foldName } from '../proto/station-names.js';
import { nearNames } from './near-names.js';

export interface CatalogueLine {
  readonly line: string;
  readonly name: string;
  /** Codes. */
  readonly stations: ReadonlySet<string>;
}

export interface CatalogueStation {
  readonly code: string;
  readonly name: string;
  /** What else it is found by: translations, codes and names of its platforms. */
  readonly also?: readonly string[];
}

export interface FoundStation {
  readonly station: CatalogueStation;
  /** Sorted. */
  readonly lines: readonly string[];
  /** Its name only begins with what was asked for. */
  readonly wider: boolean;
}

/** What one entry of a line changed. */
export interface CatalogueChange {
  readonly line: boolean;
  readonly stations: readonly string[];
}

const NEAR_MAX = 5;

/** Names are looked up in one Unicode form, since keyboards and feeds differ in theirs. */
const form = (name: string): string => name.normalize('NFC');

export class Catalogue {
  readonly #lines = new Map<string, { line: string; name: string; stations: Set<string> }>();
  readonly #stations = new Map<string, CatalogueStation>();
  readonly #linesAt = new Map<string, Set<string>>();
  /** Codes by what a station is called, as it is written and as people type it. */
  readonly #codesByName = new Map<string, Set<string>>();
  readonly #codesByFolded = new Map<string, Set<string>>();
  /** Keys of `#codesByFolded`, sorted; made when they are wanted. */
  #folded: readonly string[] | undefined;

  /** By line. */
  lines(): CatalogueLine[] {
    return [...this.#lines.values()].sort((a, b) => compareText(a.line, b.line));
  }

  line(line: string): CatalogueLine | undefined {
    return this.#lines.get(line);
  }

  station(code: string): CatalogueStation | undefined {
    return this.#stations.get(code);
  }

  /** The station of this code; else all that are called exactly so; else all that are but for capitals, accents and the like.
   *  By code; empty when there is none.
   *  @param wider also those whose names begin so: all stations of a city. None when a code was asked for. */
  find(codeOrName: string, wider = false): FoundStation[] {
    const asked = form(codeOrName);
    const written = this.#codesByName.get(asked) ?? NONE;
    const isCode = this.#stations.has(codeOrName);
    const exact = isCode ? new Set([codeOrName, ...this.#otherCodes(codeOrName), ...written]) : written;
    if (exact.size > 0 && (isCode || !wider)) return this.#found(exact, false);
    const folded = foldName(asked);
    const codes = exact.size > 0 ? exact : (this.#codesByFolded.get(folded) ?? NONE);
    const found = this.#found(codes, false);
    if (!wider || folded === '') return found;
    const more = new Set<string>();
    for (const name of this.#beginningWith(folded))
      for (const code of this.#codesByFolded.get(name) ?? NONE) if (!codes.has(code)) more.add(code);
    return [...found, ...this.#found(more, true)];
  }

  /** Where a railway changed a station's code, it has trains under either: the other one is among what the station is found by, and
   *  is called the same. */
  #otherCodes(code: string): readonly string[] {
    const { name, also = [] } = this.#stations.get(code) ?? {};
    return also.filter((other) => other !== code && this.#stations.get(other)?.name === name);
  }

  /** Each of these by code or name; for one that is not known, what it may have meant. */
  findAll(asked: readonly string[], wider: boolean): pb.StationLines.$Properties[] {
    return asked.flatMap((text): pb.StationLines.$Properties[] => {
      const found = this.find(text, wider);
      if (found.length === 0) return [{ asked: text, near: [...this.near(text)] }];
      return found.map(({ station, lines, wider }) => ({
        asked: text,
        station: stationToWire(station),
        lines: [...lines],
        wider,
      }));
    });
  }

  /** What an unknown code or name may have meant. */
  near(codeOrName: string): readonly { code: string; name: string }[] {
    const called = [...this.#codesByFolded].flatMap(([name, codes]) =>
      [...codes].map((code) => ({ code, name })),
    );
    return nearNames(foldName(codeOrName), called, NEAR_MAX).flatMap(({ code }) => {
      const station = this.#stations.get(code);
      return station === undefined ? [] : [{ code, name: station.name }];
    });
  }

  #beginningWith(folded: string): readonly string[] {
    this.#folded ??= [...this.#codesByFolded.keys()].sort(compareText);
    const names: string[] = [];
    for (let at = partitionPoint(this.#folded, (name) => name < folded); at < this.#folded.length; at += 1) {
      const name = this.#folded[at] ?? '';
      if (!name.startsWith(folded)) break;
      if (beginsWith(name, folded)) names.push(name);
    }
    return names;
  }

  /** Adds stations to a line. An empty name keeps the one that is known, else is the line's or station's own id. */
  enter(line: string, name: string, stations: readonly CatalogueStation[]): CatalogueChange {
    const held = this.#lines.get(line);
    const entry = held ?? { line, name: '', stations: new Set<string>() };
    let changed = held === undefined;
    const lineName = name || entry.name || line;
    if (entry.name !== lineName) {
      entry.name = lineName;
      changed = true;
    }
    this.#lines.set(line, entry);
    const named: string[] = [];
    for (const station of stations) {
      if (!entry.stations.has(station.code)) {
        entry.stations.add(station.code);
        changed = true;
      }
      this.#linesOf(station.code).add(line);
      if (this.#name(station)) named.push(station.code);
    }
    return { line: changed, stations: named };
  }

  #name(station: CatalogueStation): boolean {
    const { code } = station;
    const held = this.#stations.get(code);
    const name = station.name || held?.name || code;
    const heldAlso = held?.also ?? [];
    const also = [...new Set([...heldAlso, ...(station.also ?? [])])].slice(0, ALSO_MAX);
    if (held?.name === name && also.length === heldAlso.length) return false;
    if (held !== undefined) this.#index(held, (codes) => codes.delete(code));
    const named = { code, name, ...(also.length > 0 && { also }) };
    this.#stations.set(code, named);
    this.#index(named, (codes) => codes.add(code));
    return true;
  }

  #index({ code, name, also = [] }: CatalogueStation, change: (codes: Set<string>) => void): void {
    for (const text of [name, ...also]) change(setIn(this.#codesByName, form(text)));
    for (const text of [code, name, ...also])
      for (const folded of foldedSpellings(text)) change(setIn(this.#codesByFolded, folded));
    this.#folded = undefined;
  }

  #linesOf(code: string): Set<string> {
    return setIn(this.#linesAt, code);
  }

  #found(codes: ReadonlySet<string>, wider: boolean): FoundStation[] {
    return [...codes].sort(compareText).flatMap((code) => {
      const station = this.#stations.get(code);
      if (station === undefined) return [];
      return [{ station, lines: [...this.#linesOf(code)].sort(compareText), wider }];
    });
  }
}

export const stationToWire = ({ code, name, also = [] }: CatalogueStation): pb.Station.$Properties => ({
  code,
  name,
  also: [...also],
});

const NONE: ReadonlySet<string> = new Set();

function setIn(sets: Map<string, Set<string>>, key: string): Set<string> {
  let set = sets.get(key);
  if (set === undefined) {
    set = new Set();
    sets.set(key, set);
  }
  return set;
}
