/** Finds the lines and runs of a waiting room that the timetable does not have. The trains that were meant are sold without a queue. */
import { type RailkvClient, RailkvError, type RoomSettings } from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { runPath } from '../../rules/trains/run-path.js';
import { plural } from '../../text/format.js';
import type { Problem } from '../problem.js';
import { type Comparison, READS_IN_FLIGHT } from './room-runs.js';

const ABSENT: ReadonlySet<string> = new Set(['RUN_NOT_FOUND', 'LINE_NOT_FOUND']);

/**
 * A missing run is only a note, because a room may add a run before it is published.
 * @param addedRuns The runs of the room to look up.
 * @throws RailkvError if a read fails.
 */
export async function roomNameProblems(
  { tickets }: RailkvClient,
  { id, line, endsMs }: RoomSettings,
  addedRuns: NonNullable<RoomSettings['addedRuns']>,
  { lines, nowMs, call }: Comparison,
): Promise<Problem[]> {
  if (nowMs >= endsMs) return [];
  const problem = (kind: Problem['kind'], what: string): Problem[] => [
    {
      kind,
      subject: 'timetable',
      message: `waiting room ${id} names ${what}`,
      next: `import the missing trains, or correct the room: railkv room create ${id} --replace`,
    },
  ];
  if (line !== undefined && !lines.some((each) => each.line === line && !each.withdrawn))
    return problem(
      'room-unmatched',
      `line ${line}, which is not in the timetable, so no train has its queue`,
    );
  const missing: string[] = [];
  await inParallel(addedRuns, READS_IN_FLIGHT, async (run) => {
    await tickets.run(run, call).catch((error: unknown) => {
      if (!(error instanceof RailkvError && ABSENT.has(error.reason))) throw error;
      missing.push(runPath(run));
    });
  });
  if (missing.length === 0) return [];
  return problem(
    'timetable-note',
    `${plural(missing.length, 'unpublished run')}, such as ${missing.sort()[0]}`,
  );
}
