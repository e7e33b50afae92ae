/** Resolves the lines and trains that a caller adds to a waiting room, because a misspelt run would be sold without a queue. */
import { RailkvError } from '../../proto/errors.js';
import { lineNamed } from '../../rules/trains/named-lines.js';
import { matchingTrains } from '../../rules/trains/train-names.js';
import type { CallOptions } from '../call-options.js';
import type { RunReads } from '../tickets/run-reads.js';
import type { RunKey, RunSummary } from '../types/ticket-types.js';

/** @throws RailkvError LINE_NOT_FOUND, RUN_NOT_FOUND, or INVALID_REQUEST if a name has several matches. */
export async function publishedKeys(
  tickets: Pick<RunReads, 'lines' | 'runs'>,
  runs: readonly RunKey[],
  call: CallOptions,
): Promise<RunKey[]> {
  const read = { ...call, read: 'linearizable' } as const;
  const lines = await tickets.lines(read);
  const keys: RunKey[] = [];
  for (const [line, ofLine] of Map.groupBy(runs, (run) => lineNamed(lines, run.line).line)) {
    const published = await Array.fromAsync(tickets.runs(line, read));
    for (const run of ofLine) keys.push({ line, train: trainOf(published, run), date: run.date });
  }
  return keys;
}

function trainOf(published: readonly RunSummary[], { line, train, date }: RunKey): string {
  const found = matchingTrains(published, train);
  const ofDate = found.filter(({ run }) => run.date === date);
  const [id, ...others] = new Set((ofDate.length > 0 ? ofDate : found).map(({ run }) => run.train));
  if (id === undefined)
    throw new RailkvError(
      'RUN_NOT_FOUND',
      `line ${line} has no train ${train} on any date: correct the name`,
    );
  if (others.length === 0) return id;
  throw new RailkvError(
    'INVALID_REQUEST',
    `several trains are called ${train}: name one by its id, such as ${id}`,
    {
      metadata: { field: 'train' },
    },
  );
}
