/**
 * The station catalogue: an index from station codes and names to the rail lines that call there.
 *
 * A line is registered here before any of its runs is published, so a search over the listed lines misses no train. Nothing is
 * ever removed, so the catalogue may list too many lines for a station but never too few.
 */

import { compareText, partitionPoint } from '../env/sorted.js';
import type { pb } from '../proto/index.js';
import {
  ALTERNATIVE_NAMES_MAX,
  beginsWith,
  foldedSpellings,
  foldName,
  SUGGESTIONS_MAX,
} from '../proto/station-names.js';
import { nearNames } from './near-names.js';

export interface CatalogueLine {
  readonly line: string;
  readonly name: string;
  /** The codes of the stations at which the line calls. */
  readonly stations: ReadonlySet<string>;
}

export interface CatalogueStation {
  readonly code: string;
  readonly name: string;
  /** Aliases under which the station is also found: translations, and the codes and names of its platforms. */
  readonly also?: readonly string[];
}

export interface FoundStation {
  readonly station: CatalogueStation;
  /** The lines that call at the station, sorted. */
  readonly lines: readonly string[];
  /** True for a prefix match: the station's name only begins with the search text. */
  readonly wider: boolean;
}

/** The changes that a call of `enter` made: whether the line's row changed, and the codes of the stations whose rows changed. */
export interface CatalogueChange {
  readonly line: boolean;
  readonly stations: readonly string[];
}

const NEAR_MAX = 5;

/** Normalizes a name to NFC, because keyboards and timetable feeds use different Unicode forms. */
const form = (name: string): string => name.normalize('NFC');

export class Catalogue {
  readonly #lines = new Map<string, { line: string; name: string; stations: Set<string> }>();
  readonly #stations = new Map<string, CatalogueStation>();
  readonly #linesAt = new Map<string, Set<string>>();
  /** Maps each exact station name to its codes. `#codesByFolded` does the same for folded names, which ignore case and accents. */
  readonly #codesByName = new Map<string, Set<string>>();
  readonly #codesByFolded = new Map<string, Set<string>>();
  /** The sorted keys of `#codesByFolded`, computed on demand. */
  #folded: readonly string[] | undefined;

  /** Returns all lines, sorted by id. */
  lines(): CatalogueLine[] {
    return [...this.#lines.values()].sort((a, b) => compareText(a.line, b.line));
  }

  line(line: string): CatalogueLine | undefined {
    return this.#lines.get(line);
  }

  station(code: string): CatalogueStation | undefined {
    return this.#stations.get(code);
  }

  /**
   * Finds stations by code or name. It tries the code first, then the exact name, then the folded name. The result is sorted by
   * code, and is empty if nothing matches.
   * @param wider whether to append stations whose names begin with the text, such as all stations of a city. It is ignored for a
   *   code.
   */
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
    for (const name of this.#withPrefix(folded).filter((each) => beginsWith(each, folded)))
      for (const code of this.#codesByFolded.get(name) ?? NONE) if (!codes.has(code)) more.add(code);
    return [...found, ...this.#found(more, true)];
  }

  /**
   * Returns the other codes of a station whose code the railway has changed, because trains may be listed under the old or the
   * new code. A code counts if it is an alias of this station and is also the code of another entry with the same station name.
   */
  #otherCodes(code: string): readonly string[] {
    const { name, also = [] } = this.#stations.get(code) ?? {};
    return also.filter((other) => other !== code && this.#stations.get(other)?.name === name);
  }

  /** Looks up each code or name. For an unknown one, the result contains suggestions instead. */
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

  suggestAll(asked: readonly string[], limit: number): pb.StationLines.$Properties[] {
    const count = Math.min(limit, SUGGESTIONS_MAX);
    return asked.map((text) => ({ asked: text, near: this.suggest(text, count).map(stationToWire) }));
  }

  /**
   * Autocompletes a partly typed station name or code. An exact match comes first. The other matches are sorted by their number
   * of lines, most first, because more passengers use those stations. If no name or code begins with the text, the stations with
   * similar names are returned.
   */
  suggest(text: string, limit: number): readonly CatalogueStation[] {
    const folded = foldName(text);
    if (folded === '') return [];
    const codesOf = (name: string): string[] => [...(this.#codesByFolded.get(name) ?? NONE)];
    const lineCount = (code: string): number => this.#linesAt.get(code)?.size ?? 0;
    const completed = this.#withPrefix(folded)
      .flatMap(codesOf)
      .sort((a, b) => lineCount(b) - lineCount(a));
    const codes =
      completed.length > 0
        ? [...new Set([...codesOf(folded), ...completed])]
        : this.near(text, limit).map(({ code }) => code);
    return codes.slice(0, limit).flatMap((code) => this.#stations.get(code) ?? []);
  }

  /** Suggests stations for an unknown code or name. */
  near(codeOrName: string, limit = NEAR_MAX): readonly { code: string; name: string }[] {
    const called = [...this.#codesByFolded].flatMap(([name, codes]) =>
      [...codes].map((code) => ({ code, name })),
    );
    return nearNames(foldName(codeOrName), called, limit).flatMap(({ code }) => {
      const station = this.#stations.get(code);
      return station === undefined ? [] : [{ code, name: station.name }];
    });
  }

  #withPrefix(folded: string): readonly string[] {
    this.#folded ??= [...this.#codesByFolded.keys()].sort(compareText);
    const names: string[] = [];
    for (let at = partitionPoint(this.#folded, (name) => name < folded); at < this.#folded.length; at += 1) {
      const name = this.#folded[at] ?? '';
      if (!name.startsWith(folded)) break;
      names.push(name);
    }
    return names;
  }

  /** Adds stations to a line. An empty line or station name keeps the existing name, or defaults to the id if there is none. */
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
    const also = [...new Set([...heldAlso, ...(station.also ?? [])])].slice(0, ALTERNATIVE_NAMES_MAX);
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
