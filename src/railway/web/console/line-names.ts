/** Translates the names of lines, for the lists of the console and the staff site. */
import type { Line, Station, TicketsApi } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { inParallel } from '../../../env/in-parallel.js';
import { ignoreRefusal } from '../../../proto/errors.js';
import { translationOf } from '../../../rules/stations/translations.js';
import { BRIEFLY, firstStationOf } from '../../sales/railway-locale.js';
import { LoadCache } from '../view/load-cache.js';

/** The results are kept for long, because each takes a read of the line's group and only an import changes it. */
const CACHE = { ttlMs: 300_000, bytesMax: 16 * 2 ** 20, bytesOf: () => 2_048 };
const CONCURRENCY = 32;

export class LineNames {
  /** An import stores the translations of a line's name with the first station of each of its trains. */
  readonly #stations: LoadCache<Station | undefined>;

  constructor(
    private readonly tickets: Pick<TicketsApi, 'lines' | 'runs' | 'stations'>,
    clock: Clock,
  ) {
    this.#stations = new LoadCache(clock, CACHE);
  }

  /** Returns the id and the name of each line. A line whose translations cannot be read keeps the timetable's name. */
  async of(
    lines: readonly Pick<Line, 'line' | 'name'>[],
    language: string,
  ): Promise<(readonly [string, string])[]> {
    const named = lines.map(({ line, name }) => [line, name] as const);
    await inParallel([...lines.entries()], CONCURRENCY, async ([at, { line, name }]) => {
      if (name === line) return;
      const station = await this.#stations.get(line, () =>
        firstStationOf(this.tickets, BRIEFLY, line).catch(ignoreRefusal),
      );
      named[at] = [line, (station && translationOf(station, name, language)) ?? name];
    });
    return named;
  }
}
