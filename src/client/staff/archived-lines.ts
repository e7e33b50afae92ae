/**
 * Finds out whether runs are missing from a list because `railkv archive` has retired them. Reading a run that does not exist fails
 * with RUN_RETIRED if its group has retired a run of the same line on that date or later. Each group knows only its own retired
 * runs, so every group of a split line is asked.
 */

import { inParallel } from '../../env/in-parallel.js';
import { compareText } from '../../env/sorted.js';
import { RailkvError } from '../../proto/errors.js';
import { decodeKey, SPACE_LINES } from '../../proto/keys.js';
import { NAME_LENGTH_MAX } from '../../rules/trains/run-limits.js';
import type { ClusterCalls } from '../admin/cluster.js';
import type { ReadCallOptions } from '../call-options.js';
import type { RunReads } from '../tickets/run-reads.js';
import type { RunKey } from '../types/ticket-types.js';

const CONCURRENCY = 16;
/** The lowest character that a train's name may have. Appending it gives the next possible name. */
const LOWEST = ' ';
const FIRST_DATE = '1970-01-01';

export interface ArchiveReader {
  readonly tickets: Pick<RunReads, 'run'>;
  readonly cluster: Pick<ClusterCalls, 'routes'>;
}

/** Whether runs of this date may have been archived, on the given line or otherwise on any line. */
export async function hasArchivedRuns(
  reader: ArchiveReader & { readonly tickets: Pick<RunReads, 'lines'> },
  date: string,
  line: string | undefined,
  options: ReadCallOptions,
): Promise<boolean> {
  const lines = line ? [line] : (await reader.tickets.lines(options)).map((each) => each.line);
  return (await archivedLines(reader, lines, date, options)).length > 0;
}

/** Returns those of the lines whose retired runs may have refunded money at `fromMs` or later. */
export const linesWithArchivedRefunds = (
  reader: ArchiveReader,
  lines: readonly string[],
  fromMs: number,
  options: ReadCallOptions,
): Promise<string[]> =>
  // A node of 0.10 does not state the time.
  archivedLines(
    reader,
    lines,
    FIRST_DATE,
    options,
    ({ metadata }) => !(Number(metadata['refundedMs']) < fromMs),
  );

/**
 * Returns, sorted, those of the lines that have a retired run on `date` or a later date.
 * @param counts Selects among the errors by which the groups report such a run.
 */
export async function archivedLines(
  { tickets, cluster }: ArchiveReader,
  lines: readonly string[],
  date: string,
  options: ReadCallOptions,
  counts: (retired: RailkvError) => boolean = () => true,
): Promise<string[]> {
  const wanted = new Set(lines);
  const routes = await cluster.routes(lines.length > 1 ? undefined : { lines }, options);
  const probes = [
    ...lines.map((line) => ({ line, train: LOWEST, date })),
    ...routes.flatMap(({ range }) => probesFrom(range.start, date)).filter(({ line }) => wanted.has(line)),
  ];
  const archived = new Set<string>();
  await inParallel(probes, CONCURRENCY, async (run) => {
    try {
      await tickets.run(run, options);
    } catch (error) {
      if (!(error instanceof RailkvError && ['RUN_RETIRED', 'RUN_NOT_FOUND'].includes(error.reason)))
        throw error;
      if (error.reason === 'RUN_RETIRED' && counts(error)) archived.add(run.line);
    }
  });
  return [...archived].sort(compareText);
}

/**
 * Returns the runs to read in a group whose range starts inside a line. One has an invented train. The other has the range's first
 * train, because a range may hold only some dates of that train.
 */
function probesFrom(start: Uint8Array, date: string): RunKey[] {
  const [line, train, firstDate = date] =
    start.length > 1 && start[0] === SPACE_LINES ? decodeKey(start).components : [];
  if (line === undefined || train === undefined) return [];
  const own = { line, train, date: firstDate > date ? firstDate : date };
  return train.length < NAME_LENGTH_MAX ? [own, { line, train: train + LOWEST, date }] : [own];
}
