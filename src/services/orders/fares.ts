/** Computes the fare of a ticket: the fixed fare for the pair of stations if there is one, and otherwise by class and distance. */
import { RailkvError } from '../../proto/errors.js';
import { foldName } from '../../proto/station-names.js';

/** The origin or destination of a journey. Fare files may refer to a station by its code (`station`) or by its name. */
export interface FareStop {
  readonly station: string;
  readonly name: string;
}

export interface FareTrip {
  readonly line: string;
  readonly from: FareStop;
  readonly to: FareStop;
}

/** The fixed fare between two stations. `at` is the location of its row, such as `fares.csv:3`, for error messages. */
export interface PairFare {
  readonly amount: number;
  readonly at: string;
}

/** A distance band: the price of each kilometre from `fromKm` up to the next band. */
export interface Band {
  readonly fromKm: number;
  /** In the currency's smallest unit. It may be fractional. */
  readonly perKm: number;
}

export interface Rate {
  /** Sorted by `fromKm`. The first band starts at 0. */
  readonly bands: readonly Band[];
  /** Fares are rounded to a multiple of this amount. */
  readonly step: number;
}

/** The parsed fare files. Names are normalised with `foldName`, and an entry with an empty line id applies to every rail line. */
export interface FareTables {
  readonly currency: string;
  /** Fixed fares, keyed by `pairKey`. */
  readonly pairs: ReadonlyMap<string, PairFare>;
  /** Distance rates, keyed by class. */
  readonly rates: ReadonlyMap<string, Rate>;
  /** Station positions, keyed by line and then by station. */
  readonly kilometres: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

export function pairKey(line: string, from: string, to: string, className: string): string {
  return JSON.stringify([line, from, to, className]);
}

export class Fares {
  constructor(private readonly tables: FareTables) {}

  get currency(): string {
    return this.tables.currency;
  }

  /**
   * Returns one passenger's fare in the currency's smallest unit, or undefined if the journey has no fare.
   * @throws RailkvError NO_FARE if the files give two different fares, one under a station's code and one under its name.
   */
  of(trip: FareTrip, className: string): number | undefined {
    return this.#byPair(trip, foldName(className)) ?? this.#byDistance(trip, foldName(className));
  }

  /** A fare for this line takes precedence over one for any line, and a fare for this direction over one for the reverse. */
  #byPair({ line, from, to }: FareTrip, className: string): number | undefined {
    const [froms, tos] = [namesOf(from), namesOf(to)];
    for (const where of new Set([foldName(line), '']))
      for (const [begins, ends] of [
        [froms, tos],
        [tos, froms],
      ] as const) {
        const found = begins.flatMap((a) =>
          ends.flatMap((b) => this.tables.pairs.get(pairKey(where, a, b, className)) ?? []),
        );
        const [first, ...others] = found;
        const other = others.find(({ amount }) => amount !== first?.amount);
        if (other !== undefined)
          throw new RailkvError(
            'NO_FARE',
            `conflicting fares from ${from.name} to ${to.name}, at ${first?.at} and at ${other.at}: one names a station by its code and the other by its name, so remove one`,
          );
        if (first !== undefined) return first.amount;
      }
    return undefined;
  }

  #byDistance({ line, from, to }: FareTrip, className: string): number | undefined {
    const rate = this.tables.rates.get(className);
    const places = this.tables.kilometres.get(foldName(line)) ?? this.tables.kilometres.get('');
    if (rate === undefined || places === undefined) return undefined;
    const [begins, ends] = [from, to].map((stop) =>
      namesOf(stop)
        .map((name) => places.get(name))
        .find((km) => km !== undefined),
    );
    if (begins === undefined || ends === undefined) return undefined;
    return byRate(rate, Math.abs(ends - begins));
  }
}

const namesOf = ({ station, name }: FareStop): readonly string[] => [
  ...new Set([foldName(station), foldName(name)].filter((text) => text !== '')),
];

/** Charges each kilometre at the price of its band, and rounds the sum. The minimum fare is one `step`. */
function byRate({ bands, step }: Rate, km: number): number {
  const exact = bands.reduce((sum, { fromKm, perKm }, at) => {
    const end = Math.min(km, bands[at + 1]?.fromKm ?? km);
    return sum + Math.max(0, end - fromKm) * perKm;
  }, 0);
  // The epsilon makes an exact half round up despite floating-point error.
  return Math.max(1, Math.round(exact / step + 1e-9)) * step;
}
