/** Finds out whether runs are missing from a list because `railkv archive` has retired them. */
import { inParallel } from '../../env/in-parallel.js';
import { compareText } from '../../env/sorted.js';
import { RailkvError } from '../../proto/errors.js';
import type { TicketsApi } from '../api.js';
import type { ReadCallOptions } from '../call-options.js';

const CONCURRENCY = 16;
/**
 * A train name that does not exist, used as a probe. Reading a nonexistent train fails with RUN_RETIRED if the requested date is
 * not later than the latest date on which the railway line has a retired run.
 */
const NO_TRAIN = 'no-such-train';

/** Returns, sorted, those of the lines that have a retired run on `date` or a later date. */
export async function archivedLines(
  tickets: Pick<TicketsApi, 'run'>,
  lines: readonly string[],
  date: string,
  options: ReadCallOptions,
): Promise<string[]> {
  const archived: string[] = [];
  await inParallel(lines, CONCURRENCY, async (line) => {
    try {
      await tickets.run({ line, train: NO_TRAIN, date }, options);
    } catch (error) {
      const reason = error instanceof RailkvError && error.reason;
      if (reason === 'RUN_RETIRED') archived.push(line);
      else if (reason !== 'RUN_NOT_FOUND') throw error;
    }
  });
  return archived.sort(compareText);
}
