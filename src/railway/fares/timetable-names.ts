/**
 * Looks up the stations and lines that a fare table names. Stations are looked up by the cluster, with the same call as a search
 * for trains, so a name in a fare table means exactly what it means to `railkv query`.
 */
import type { Line, RailkvClient, ReadCallOptions, Station, StationLines } from '../../client/index.js';
import { foldName } from '../../rules/stations/station-names.js';
import type { FareTable, PairFare } from './fare-table.js';

/** The most names that a node accepts in one request. */
const NAMES_PER_REQUEST = 64;

export type Catalogue = Pick<RailkvClient['tickets'], 'lines' | 'stations'>;

/** What the name of a station in a fare table refers to. */
export interface NamedStations {
  /** Several stations can have the same name. */
  readonly stations: readonly Station[];
  /** The ids of the lines that call at one of `stations`. */
  readonly lines: ReadonlySet<string>;
  /** True if no station has exactly this name, and several different station names match it when case and accents are ignored. */
  readonly isAmbiguous: boolean;
  /** If no station matches, the stations with similar names. They are suggestions, and never price anything. */
  readonly near: readonly Station[];
}

const UNKNOWN: NamedStations = { stations: [], lines: new Set(), isAmbiguous: false, near: [] };

export class TimetableNames {
  readonly #stations = new Map<string, NamedStations>();
  readonly #lineIds = new Map<string, readonly string[]>();
  /** Two lookups have the same fingerprint only if they gave the same answers. */
  readonly fingerprint: string;

  constructor(
    readonly lines: readonly Pick<Line, 'line' | 'name'>[],
    answers: readonly StationLines[],
  ) {
    this.fingerprint = JSON.stringify([lines.map(({ line, name }) => [line, name]), answers]);
    for (const { asked, station, lines: calling, near } of answers) {
      const before = this.station(asked);
      const stations = station === undefined ? [] : [...before.stations, station];
      const isAmbiguous =
        new Set(stations.map(({ name }) => name)).size > 1 && !stations.some((each) => isCalled(each, asked));
      this.#stations.set(asked, {
        stations,
        lines: new Set([...before.lines, ...calling]),
        isAmbiguous,
        near,
      });
    }
  }

  /** @throws RailkvError if the cluster does not respond */
  static async lookUp(
    table: FareTable,
    catalogue: Catalogue,
    call: ReadCallOptions = {},
  ): Promise<TimetableNames> {
    const names = [...stationNamesOf(table)];
    const lines = await catalogue.lines(call);
    const answers: StationLines[] = [];
    for (let at = 0; at < names.length; at += NAMES_PER_REQUEST)
      answers.push(...(await catalogue.stations(names.slice(at, at + NAMES_PER_REQUEST), call)));
    return new TimetableNames(lines, answers);
  }

  hasLine(id: string): boolean {
    return this.lineIds(id).includes(id);
  }

  station(name: string): NamedStations {
    return this.#stations.get(name) ?? UNKNOWN;
  }

  /** Returns the ids of the lines on which a fixed fare matches a journey. */
  linesOf({ line, from, to }: PairFare): string[] {
    const [origins, destinations] = [this.station(from).lines, this.station(to).lines];
    return (line === '' ? [...origins] : this.lineIds(line)).filter(
      (id) => origins.has(id) && destinations.has(id),
    );
  }

  /**
   * Returns the ids of the lines that a text names. It tries an exact id, then an id that differs only in case or accents, then a
   * name.
   */
  lineIds(text: string): readonly string[] {
    return this.#lineIds.getOrInsertComputed(text, () => {
      const folded = foldName(text);
      const matches = [
        this.lines.filter(({ line }) => line === text),
        this.lines.filter(({ line }) => folded !== '' && foldName(line) === folded),
        this.lines.filter(({ name }) => folded !== '' && foldName(name) === folded),
      ];
      return matches.find((found) => found.length > 0)?.map(({ line }) => line) ?? [];
    });
  }
}

export function stationNamesOf({ pairs, positions, feed }: FareTable): ReadonlySet<string> {
  const names = new Set(feed?.stations);
  for (const { from, to } of pairs) names.add(from).add(to);
  for (const { station } of positions) names.add(station);
  return names;
}

const isCalled = ({ code, name, also = [] }: Station, text: string): boolean =>
  [code, name, ...also].some((each) => each.normalize('NFC') === text.normalize('NFC'));
