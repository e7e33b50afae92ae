/** Keeps a command from reporting an archived train as one that never ran. */
import type { RailkvClient } from '../client/index.js';
import { hasArchivedRuns } from '../client/staff/archived-lines.js';
import { CommandFailed } from '../text/command-failed.js';
import type { Invocation } from './invocation.js';

/** Whether runs of this date may have been archived, on the given line or otherwise on any line. */
export async function isArchivedDate(
  client: RailkvClient,
  date: string,
  line: string | undefined,
  { call, today }: Invocation,
): Promise<boolean> {
  return date < today && (await hasArchivedRuns(client, date, line, call));
}

export const trainArchived = (train: string, date: string): CommandFailed =>
  new CommandFailed(
    'RUN_RETIRED',
    `the runs of ${date} have been archived, so train ${train} is not in the store`,
  );
