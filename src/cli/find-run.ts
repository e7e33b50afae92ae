/**
 * Finds a run (one train on one date) by its train number and the date on which its journey begins, either on a given line or by
 * searching every line.
 */

import type { RailkvClient, RunKey, RunSummary } from '../client/index.js';
import { inParallel } from '../env/in-parallel.js';
import { compareText } from '../env/sorted.js';
import { matchesTrainLoosely, matchingTrains } from '../proto/train-names.js';
import { CommandFailed } from '../text/command-failed.js';
import { shellWord } from '../text/shell-word.js';
import { UsageError } from '../text/usage-error.js';
import { isArchivedDate, trainArchived } from './archived-date.js';
import type { Invocation } from './invocation.js';
import { onLocalDate } from './local-date.js';

const LINE_CONCURRENCY = 16;

interface Asked {
  readonly train: string;
  /** The date as typed, because the meaning of `tomorrow` depends on the time zone of the train's first station. */
  readonly date: string;
  readonly line?: string | undefined;
}

/**
 * @throws CommandFailed RUN_NOT_FOUND if no train matches, or RUN_RETIRED if the runs of the date are archived.
 * @throws UsageError if several trains match.
 */
export async function findRun(
  client: RailkvClient,
  { train, date: text, line }: Asked,
  invocation: Invocation,
): Promise<RunKey> {
  const { call } = invocation;
  const lines = line === undefined ? (await client.tickets.lines(call)).map((each) => each.line) : [line];
  const ask = async (date: string): Promise<readonly RunSummary[]> => {
    const called: RunSummary[] = [];
    await inParallel(lines, LINE_CONCURRENCY, async (each) => {
      for await (const summary of client.tickets.runs(each, { ...call, date }))
        if (matchesTrainLoosely(summary.run.train, train)) called.push(summary);
    });
    return called;
  };
  const { date, answer } = await onLocalDate(text, invocation, ask, ([first]) =>
    first === undefined ? undefined : (first.fromTimezone ?? invocation.timezone),
  );
  const found = matchingTrains(
    answer.map(({ run }) => run),
    train,
    (run) => run.train,
  );
  const exact = found.filter((run) => run.train === train);
  const meant = exact.length > 0 ? exact : [...found];
  const [first, second] = meant.sort((a, b) => compareText(a.line, b.line));
  if (first === undefined) {
    if (await isArchivedDate(client, date, line, invocation)) throw trainArchived(train, date);
    throw new CommandFailed(
      'RUN_NOT_FOUND',
      `no train ${train} begins its journey on ${date}${line === undefined ? '' : ` on line ${line}`}`,
    );
  }
  if (second?.line === first.line) {
    const names = meant.map((run) => run.train);
    throw new UsageError(
      `${names.length} trains have the number ${train} on ${date}: ${names.join(', ')}`,
      `use the full name of one, such as ${shellWord(first.train)}`,
    );
  }
  if (second !== undefined) {
    throw new UsageError(
      `train ${train} runs on line ${first.line} and on line ${second.line}`,
      `choose one: --line ${shellWord(first.line)}`,
    );
  }
  return first;
}
