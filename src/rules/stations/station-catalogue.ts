/**
 * The station catalogue: an index from station codes and names to the rail lines that call there. Group 0 stores it, and each
 * gateway keeps a copy.
 *
 * A line is registered here before any of its runs is published, so a search over the listed lines misses no train. Nothing is
 * ever removed, so the catalogue may list too many lines for a station but never too few. A line's `servedUntil` dates affect
 * only suggestions, ranks and namesakes, because a run can be published after them without a registration.
 */

import { compareText, partitionPoint } from '../../env/sorted.js';
import type { pb } from '../../proto/index.js';
import { nearNames } from './near-names.js';
import { withoutFormerNames } from './present-names.js';
import { sharedNamesOf } from './shared-names.js';
import {
  ALTERNATIVE_NAMES_MAX,
  beginsWith,
  containsWords,
  foldedSpellings,
  foldName,
  looseName,
  SUGGESTIONS_MAX,
  searchKeys,
  typedKeys,
} from './station-names.js';
import {
  CITY_PREFIX,
  distanceKm,
  NEARBY_KM,
  type Station,
  searchFieldsOf,
  stationToWire,
  wholeStationToWire,
} from './stations.js';
import { mergeTranslations } from './translations.js';

export interface CatalogueLine {
  readonly line: string;
  readonly name: string;
  /** The codes of the stations at which the line calls. */
  readonly stations: ReadonlySet<string>;
  /** The last date on which the line serves a station, by its code. A station without one is served indefinitely. */
  readonly servedUntil: ReadonlyMap<string, string>;
}

export type CatalogueStation = Station;

export interface FoundStation {
  readonly station: CatalogueStation;
  /** The lines that call at the station, sorted. */
  readonly lines: readonly string[];
  /** True if the station matched only by its city or by the beginning of its name. */
  readonly wider: boolean;
}

/** The changes that a call of `enter` made: whether the line's row changed, and the codes of the stations whose rows changed. */
export interface CatalogueChange {
  readonly line: boolean;
  readonly stations: readonly string[];
}

const NEAR_MAX = 5;
/** Spellings up to this length are mostly initials, which resemble too many texts to be suggested. */
const INITIALS_MAX = 4;
const OTHER_PLACES_MAX = 15;
const NAME_WITH_CODE = /^(.+)[(（]([^(（]+)[)）]\s*$/u;
/** The words for station and city that Chinese, Japanese and Korean append to a name. */
const SUFFIX = /(?:火[车車]站|高[铁鐵]站|[车車]?站|[駅驛역市]|えき)$/u;

/** Removes the spaces from a folded name, because pinyin is typed with and without them. */
const unspaced = (folded: string): string => folded.replaceAll(' ', '');

/** Normalizes a name to NFC, because keyboards and timetable feeds use different Unicode forms. */
const form = (name: string): string => name.normalize('NFC');

export class Catalogue {
  readonly #lines = new Map<
    string,
    { line: string; name: string; stations: Set<string>; servedUntil: Map<string, string> }
  >();
  readonly #stations = new Map<string, CatalogueStation>();
  readonly #linesAt = new Map<string, Set<string>>();
  /** Maps each exact station name to its codes. `#codesByFolded` does the same for folded names, which ignore case and accents. */
  readonly #codesByName = new Map<string, Set<string>>();
  readonly #codesByFolded = new Map<string, Set<string>>();
  /** The codes by the city's id, by the city's unspaced names, and by the station's unspaced spellings. */
  readonly #codesByCity = new Map<string, Set<string>>();
  readonly #codesByCityName = new Map<string, Set<string>>();
  readonly #codesBySpelling = new Map<string, Set<string>>();
  /** The sorted keys of `#codesByFolded`, computed on demand. */
  #folded: readonly string[] | undefined;
  /** The results of `shown` by code, computed on demand, because every gateway looks up all stations again and again. */
  readonly #shown = new Map<string, CatalogueStation>();

  #today = '';

  /** Sets the date with which reads compare `servedUntil`. It never affects a registration, which must be deterministic. */
  on(today: string): this {
    if (today !== this.#today) this.#shown.clear();
    this.#today = today;
    return this;
  }

  isWithdrawn({ line, stations }: CatalogueLine): boolean {
    for (const code of stations) if (!this.#hasLeft(line, code)) return false;
    return stations.size > 0;
  }

  #hasLeft(line: string, code: string): boolean {
    return (this.#lines.get(line)?.servedUntil.get(code) ?? this.#today) < this.#today;
  }

  #formerLines(code: string): readonly string[] {
    return (
      this.#stations.get(code)?.formerLines ??
      [...(this.#linesAt.get(code) ?? NONE)].filter((line) => this.#hasLeft(line, code)).sort(compareText)
    );
  }

  /** Returns the number of lines that still serve the station. */
  #lineCount(code: string): number {
    return (this.#linesAt.get(code)?.size ?? 0) - this.#formerLines(code).length;
  }

  #isOpen(code: string): boolean {
    return this.#lineCount(code) > 0 || !this.#linesAt.get(code)?.size;
  }

  /** Returns the open stations of an index's entry. */
  #open(codes: Iterable<string> = NONE): string[] {
    return [...codes].filter((code) => this.#isOpen(code));
  }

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

  /** Adds the fields that only lookups have. They are never stored, because they depend on the date and on all other stations. */
  shown(station: CatalogueStation): CatalogueStation {
    return this.#shown.getOrInsertComputed(station.code, () => {
      const called = (folded: string): CatalogueStation[] =>
        this.#open(this.#codesByFolded.get(folded)).flatMap((code) => this.#stations.get(code) ?? []);
      const sharedNames = station.sharedNames ?? sharedNamesOf(station, called);
      const formerLines = this.#formerLines(station.code);
      let shown = sharedNames.length > 0 ? { ...station, sharedNames } : station;
      if (formerLines.length > 0) shown = { ...shown, formerLines };
      return this.#isOpen(station.code) ? shown : { ...shown, closed: true };
    });
  }

  /**
   * Finds stations by code or name. It tries the code first, then the exact name, then the folded name, and then a name with
   * its code, such as `Boston (BOS)`. The result is sorted by code, and is empty if nothing matches.
   * @param wider whether to return the stations of the likeliest place that the text names. It is ignored for a code.
   */
  find(codeOrName: string, wider = false): FoundStation[] {
    return wider
      ? (this.#places(codeOrName)[0] ?? [])
      : this.#present(codeOrName, this.#found(this.#exact(codeOrName), false));
  }

  #present(text: string, matches: FoundStation[]): FoundStation[] {
    return withoutFormerNames(text, matches, (code) => this.#isOpen(code));
  }

  #exact(text: string): ReadonlySet<string> {
    const written = this.#codesByName.get(form(text)) ?? NONE;
    if (this.#stations.has(text)) return new Set([text, ...this.#otherCodes(text), ...written]);
    if (written.size > 0) return written;
    for (const key of typedKeys(text)) {
      const codes = [...(this.#codesByFolded.get(key) ?? NONE)];
      // `st johns` means St Johns if there is one, and St John's only otherwise.
      const strict = codes.filter((code) => {
        const { name, also = [] } = this.#stations.get(code)!;
        return [code, name, ...also].some((each) => foldedSpellings(each).includes(key));
      });
      if (codes.length > 0) return new Set(strict.length > 0 ? strict : codes);
    }
    return this.#qualified(text);
  }

  /** Finds the station of a name that is followed by its code in brackets, as tickets show a name that several stations share. */
  #qualified(text: string): ReadonlySet<string> {
    const [, name, typed] = NAME_WITH_CODE.exec(text) ?? [];
    if (name === undefined || typed === undefined) return NONE;
    const named = [...(this.#codesByFolded.get(foldName(name)) ?? NONE)];
    const code = named.includes(typed) ? [typed] : named.filter((each) => foldName(each) === foldName(typed));
    return new Set(code.flatMap((each) => [each, ...this.#otherCodes(each)]));
  }

  /** Returns the stations of each place that the text may mean, the likeliest place first. */
  #places(text: string): FoundStation[][] {
    const folded = foldName(text);
    if (this.#stations.has(text) || folded === '' || this.#qualified(text).size > 0) return [this.find(text)];
    const city = text.startsWith(CITY_PREFIX) && this.#codesByCity.get(text.slice(CITY_PREFIX.length));
    if (city) return [this.#found(city, true)];
    const loose = looseName(text);
    for (const name of new Set([text, loose, text.replace(SUFFIX, ''), loose.replace(SUFFIX, '')])) {
      const matches = this.#present(name, this.#matches(name));
      if (matches.length > 0) return byPlace(matches, (code) => this.#lineCount(code));
    }
    const containing = new Set<string>();
    for (const [name, codes] of this.#codesByFolded)
      if (containsWords(name, folded) || containsWords(name, loose))
        for (const code of codes) containing.add(code);
    return containing.size === 1 ? [this.#found(containing, false)] : [];
  }

  #matches(text: string): FoundStation[] {
    const folded = foldName(text);
    if (folded === '') return [];
    const exact = new Set([...this.#exact(text), ...(this.#codesBySpelling.get(unspaced(folded)) ?? NONE)]);
    const more = new Set(this.#codesByCityName.get(unspaced(folded)));
    const cityOf = (code: string): string | undefined => this.#stations.get(code)?.city;
    const cities = new Set([...exact, ...more].flatMap((code) => cityOf(code) ?? []));
    for (const name of this.#withPrefix(folded).filter((each) => beginsWith(each, folded)))
      for (const code of this.#codesByFolded.get(name) ?? NONE) {
        // A prefix does not reach into another city: 广宁寺 is 1,900 km from 广宁.
        const city = cityOf(code);
        if (city === undefined || cities.size === 0 || cities.has(city)) more.add(code);
      }
    for (const code of exact) more.delete(code);
    return [...this.#found(exact, false), ...this.#found(more, true)];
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
  findAll(asked: readonly string[], wider: boolean, withTransfers = false): pb.StationLines.$Properties[] {
    return asked.flatMap((text): pb.StationLines.$Properties[] => {
      const [found = [], ...others] = wider ? this.#places(text) : [this.find(text)];
      const elsewhere = others
        .slice(0, OTHER_PLACES_MAX)
        .map((place) => stationToWire(this.shown(place[0]!.station)));
      if (found.length === 0) return [{ asked: text, near: [...this.near(text)] }];
      return found.map(({ station, lines, wider }, at) => ({
        asked: text,
        station: (withTransfers ? wholeStationToWire : stationToWire)(this.shown(station)),
        lines: [...lines],
        wider,
        ...(at === 0 && elsewhere.length > 0 && { elsewhere }),
      }));
    });
  }

  suggestAll(asked: readonly string[], limit: number): pb.StationLines.$Properties[] {
    const count = Math.min(limit, SUGGESTIONS_MAX);
    return asked.map((text) => ({
      asked: text,
      near: this.suggest(text, count).map((each) => stationToWire(this.shown(each))),
    }));
  }

  /**
   * Autocompletes a partly typed station name or code. An exact match comes first. The other matches are sorted by the lines of their
   * city, most first, because more passengers use those stations. A station with its city's name precedes the city's others. If no
   * name or code begins with the text, the stations with similar names are returned.
   */
  suggest(text: string, limit: number): readonly CatalogueStation[] {
    const folded = foldName(text);
    if (folded === '') return [];
    const codesOf = (name: string): string[] => this.#open(this.#codesByFolded.get(name));
    const lineCount = (code: string): number => this.#lineCount(code);
    const typed = unspaced(folded);
    const begun = new Set([
      ...this.#qualified(text),
      ...typedKeys(text)
        .flatMap((key) => this.#withPrefix(key))
        .flatMap(codesOf),
    ]);
    for (const [spelling, codes] of this.#codesBySpelling)
      if (spelling.startsWith(typed)) for (const code of codes) begun.add(code);
    const completed = this.#open(begun)
      .map((code) => {
        const { name, city = '', cityNames = [] } = this.#stations.get(code)!;
        const lines = [...(this.#codesByCity.get(city) ?? [code])].reduce(
          (sum, each) => sum + lineCount(each),
          0,
        );
        return { code, lines, isCity: Number(cityNames.includes(name)) };
      })
      .sort((a, b) => b.lines - a.lines || b.isCity - a.isCity || lineCount(b.code) - lineCount(a.code))
      .map(({ code }) => code);
    const named = this.#open(this.find(text).map(({ station }) => station.code));
    const whole = typedKeys(text).flatMap(codesOf);
    const codes =
      completed.length > 0
        ? [...new Set([...whole.filter((code) => named.includes(code)), ...whole, ...completed])]
        : this.near(text, limit).map(({ code }) => code);
    return codes.slice(0, limit).flatMap((code) => this.#stations.get(code) ?? []);
  }

  /** Suggests stations for an unknown code or name. */
  near(codeOrName: string, limit = NEAR_MAX): readonly { code: string; name: string }[] {
    const called = [
      ...this.#codesByFolded,
      ...[...this.#codesBySpelling].filter(([name]) => name.length > INITIALS_MAX),
    ].flatMap(([name, codes]) => this.#open(codes).map((code) => ({ code, name })));
    return nearNames(looseName(codeOrName), called, limit).flatMap(({ code }) => {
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
    const entry = held ?? {
      line,
      name: '',
      stations: new Set<string>(),
      servedUntil: new Map<string, string>(),
    };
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
      const [heldUntil, until] = [entry.servedUntil.get(station.code), station.servedUntil];
      // An earlier date changes nothing, because an import may cover only some of the published dates.
      if (until === undefined) changed = entry.servedUntil.delete(station.code) || changed;
      else if (until > (heldUntil ?? '')) {
        entry.servedUntil.set(station.code, until);
        changed = true;
      }
      this.#linesOf(station.code).add(line);
      if (this.#name(station)) named.push(station.code);
    }
    if (changed) this.#shown.clear();
    return { line: changed, stations: named };
  }

  /** Adds a station as a lookup has returned it, to a copy of the catalogue that serves only lookups. */
  enterStation(station: CatalogueStation, lines: readonly string[]): void {
    const { code, sharedNames, formerLines } = station;
    this.#name(station);
    // The copy may lack the other station of a shared name.
    if (sharedNames) this.#stations.set(code, { ...this.#stations.get(code)!, sharedNames });
    if (formerLines) this.#stations.set(code, { ...this.#stations.get(code)!, formerLines });
    this.#linesAt.set(code, new Set(lines));
  }

  #name(station: CatalogueStation): boolean {
    const { code } = station;
    const held = this.#stations.get(code);
    const name = station.name || held?.name || code;
    const heldAlso = held?.also ?? [];
    const also = [...new Set([...heldAlso, ...(station.also ?? [])])].slice(0, ALTERNATIVE_NAMES_MAX);
    const heldFields = held && searchFieldsOf(held);
    const fields = searchFieldsOf(station) ?? heldFields;
    const { transfers = held?.transfers ?? [] } = station;
    const language = station.language ?? held?.language;
    // A renamed station drops the translations of its name, because they translate the old one.
    const heldTranslations = (held?.translations ?? []).filter(
      ({ of }) => of !== undefined || held?.name === name,
    );
    const translations = mergeTranslations(heldTranslations, station.translations ?? []);
    if (
      held?.name === name &&
      held.language === language &&
      translations === heldTranslations &&
      also.length === heldAlso.length &&
      JSON.stringify(fields) === JSON.stringify(heldFields) &&
      (station.transfers === undefined || JSON.stringify(transfers) === JSON.stringify(held.transfers ?? []))
    )
      return false;
    if (held !== undefined) this.#index(held, (codes) => codes.delete(code));
    const named = {
      code,
      name,
      ...(also.length > 0 && { also }),
      ...fields,
      ...(transfers.length > 0 && { transfers }),
      ...(language !== undefined && { language }),
      ...(translations.length > 0 && { translations }),
    };
    this.#stations.set(code, named);
    this.#index(named, (codes) => codes.add(code));
    return true;
  }

  #index(
    { code, name, also = [], city, cityNames = [], spellings = [] }: CatalogueStation,
    change: (codes: Set<string>) => void,
  ): void {
    for (const text of [name, ...also]) change(setIn(this.#codesByName, form(text)));
    for (const text of [code, name, ...also])
      for (const folded of searchKeys(text)) change(setIn(this.#codesByFolded, folded));
    if (city !== undefined) change(setIn(this.#codesByCity, city));
    for (const text of cityNames.flatMap(searchKeys)) change(setIn(this.#codesByCityName, unspaced(text)));
    for (const text of spellings.flatMap(searchKeys)) change(setIn(this.#codesBySpelling, unspaced(text)));
    this.#folded = undefined;
    this.#shown.clear();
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

/**
 * Divides matches into places, the one with the most lines first. Nearby cities form one place, because the feeds of two railways give
 * one city two ids. Stations without a city cannot be told apart, so they belong to the first place. A place of closed stations
 * is omitted if another place fits.
 */
function byPlace(matches: readonly FoundStation[], lineCount: (code: string) => number): FoundStation[][] {
  const places: FoundStation[][] = [];
  const placeOf = new Map<string, FoundStation[]>();
  for (const match of matches) {
    const { city } = match.station;
    if (city === undefined) continue;
    const place =
      placeOf.get(city) ??
      places.find(([first]) => distanceKm(first!.station, match.station) <= NEARBY_KM) ??
      [];
    if (place.length === 0) places.push(place);
    place.push(match);
    placeOf.set(city, place);
  }
  const size = (place: readonly FoundStation[]): number =>
    place.reduce((sum, { station }) => sum + lineCount(station.code), 0);
  const [likeliest = [], ...others] = places.sort((a, b) => size(b) - size(a));
  return [
    [...likeliest, ...matches.filter(({ station }) => station.city === undefined)],
    ...others.filter((place) => size(place) > 0),
  ];
}

const NONE: ReadonlySet<string> = new Set();

function setIn(sets: Map<string, Set<string>>, key: string): Set<string> {
  return sets.getOrInsertComputed(key, () => new Set());
}
