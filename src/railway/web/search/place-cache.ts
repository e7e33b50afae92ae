/** Remembers the stations and lines that a typed name means, until group 0 changes. */
import { LRUCache } from 'lru-cache';
import type { StationLines } from '../../../client/index.js';
import { type KnownStation, matchStations } from '../../../client/tickets/search.js';
import { type Place, placeOf } from '../../sales/search/places.js';
import type { Gateway } from '../gateway.js';
import { LoadCache } from './load-cache.js';

/** A name is looked up again after this long if it matched nothing, or if group 0 has changed around or after its lookup. */
const KEPT_MS_MIN = 1_000;
const KEPT_MS_MAX = 60_000;
/** How far the replica that served a lookup may have lagged behind the node that reported a change. */
const LAG_MS = 2_000;
const BYTES_MAX = 16 * 1_024 * 1_024;
const STATION_BYTES = 1_024;
const LINE_BYTES = 96;

export interface NamedPlace {
  readonly place: Place;
  readonly matched: readonly StationLines[];
  /** The stations that a search uses, each with its lines as a set. It is empty if the name matches none. */
  readonly known: readonly (KnownStation & { readonly served: ReadonlySet<string> })[];
  readonly readMs: number;
}

const bytesOf = ({ matched }: NamedPlace): number =>
  matched.reduce((bytes, { lines }) => bytes + STATION_BYTES + LINE_BYTES * lines.length, 0);

export class PlaceCache {
  readonly #lookups: LoadCache<NamedPlace>;
  readonly #found = new LRUCache<string, NamedPlace>({ maxSize: BYTES_MAX, sizeCalculation: bytesOf });

  /** @param changedMs Returns the latest monotonic time at which group 0 may have changed. */
  constructor(
    private readonly gateway: Pick<Gateway, 'railkv' | 'clock'>,
    private readonly changedMs: () => number,
  ) {
    this.#lookups = new LoadCache(gateway.clock, { ttlMs: KEPT_MS_MIN, bytesMax: BYTES_MAX / 4, bytesOf });
  }

  /** Returns the place if it needs no lookup. */
  peek(text: string): NamedPlace | undefined {
    const found = this.#found.get(text);
    if (found === undefined) return undefined;
    const keptMs = found.readMs > this.changedMs() + LAG_MS ? KEPT_MS_MAX : KEPT_MS_MIN;
    return this.gateway.clock.monotonicMs() - found.readMs < keptMs ? found : undefined;
  }

  async get(text: string): Promise<NamedPlace> {
    return this.peek(text) ?? (await this.#lookups.get(text, () => this.#lookUp(text)));
  }

  async #lookUp(text: string): Promise<NamedPlace> {
    const { railkv, clock } = this.gateway;
    const readMs = clock.monotonicMs();
    const matched = await railkv.tickets.stations([text], { wider: true });
    const place = placeOf(matched, text);
    if (place.stations.length === 0) return { place, matched, known: [], readMs };
    const known = matchStations(matched, text).known.map((each) => ({
      served: new Set(each.lines),
      ...each,
    }));
    const found = { place, matched, known, readMs };
    this.#found.set(text, found);
    return found;
  }
}
