/** Reports the runs that are off sale because they contradict their timetable, and those that new time zone rules have moved. */

import type { RunSummary, SourceChange } from '../../client/index.js';
import { LEVEL_OF } from '../../proto/versions.js';
import { plural } from '../../text/format.js';
import { shellWord } from '../../text/shell-word.js';
import type { Problem } from '../problem.js';
import { nameRuns } from './suspended-runs.js';

const WHY: Readonly<Record<SourceChange, string>> = {
  changed: 'the timetable has changed',
  missing: 'the timetable has dropped',
  conflict: 'both the staff and the timetable have changed',
};

const IMPORT = 'railkv timetable import FEED --from today --days N';

/**
 * A run that has arrived sells nothing anyway.
 * @param canRepair Whether the cluster level allows a repair. Until then, a shifted run is a note, so that it blocks no upgrade.
 */
export function outdatedRunProblems(
  unsettled: readonly RunSummary[],
  nowMs: number,
  canRepair: boolean,
): Problem[] {
  const runs = unsettled.filter(({ arrivalMs }) => arrivalMs > nowMs);
  return [
    ...offSaleProblems(
      runs.filter(({ sourceChange }) => sourceChange),
      nowMs,
    ),
    ...shiftProblems(
      runs.filter(({ dayStartErrorMs }) => dayStartErrorMs),
      canRepair,
    ),
  ];
}

function offSaleProblems(runs: readonly RunSummary[], nowMs: number): Problem[] {
  const first = runs.find(({ sourceChange }) => sourceChange === 'conflict') ?? runs[0];
  if (first === undefined) return [];
  const causes = [...Map.groupBy(runs, ({ sourceChange }) => sourceChange!)].map(
    ([change, some]) => `${WHY[change]} ${nameRuns(some)}`,
  );
  const { line, train, date } = first.run;
  const resolve = `railkv run resolve --line ${shellWord(line)} --train ${shellWord(train)} --date ${date} --keep`;
  // An import changes no run that has departed.
  const isAhead = ({ departureMs }: RunSummary): boolean => departureMs > nowMs;
  const steps = [
    runs.some((each) => each.sourceChange !== 'conflict' && isAhead(each)) &&
      `to apply the changes: ${IMPORT} --amend`,
    `to sell a train as it is: ${resolve} run`,
    !runs.every(isAhead) && 'to change a train that has departed: railkv run amend or railkv run cancel',
    first.sourceChange === 'conflict' &&
      isAhead(first) &&
      `to let the next import replace the change by staff: ${resolve} timetable`,
  ];
  return [
    {
      kind: 'runs-off-sale',
      subject: 'timetable',
      message: `${plural(runs.length, 'train')} ${runs.length === 1 ? 'is' : 'are'} off sale: ${causes.join('; ')}`,
      next: steps.filter((step) => step !== false).join('; '),
    },
  ];
}

const shiftProblems = (runs: readonly RunSummary[], canRepair: boolean): Problem[] =>
  runs.slice(0, 1).map(({ dayStartErrorMs = 0, fromTimezone }) => ({
    kind: canRepair ? 'runs-shifted' : 'timetable-note',
    subject: 'timetable',
    message: `the rules of ${fromTimezone} have changed, so ${plural(runs.length, 'train')} ${runs.length === 1 ? 'is' : 'are'} shown ${Math.abs(dayStartErrorMs) / 60_000} minutes too ${dayStartErrorMs > 0 ? 'late' : 'early'}: ${nameRuns(runs)}`,
    next: `${canRepair ? 'run the same release of Node.js on all machines' : `wait for cluster level ${LEVEL_OF.sources}`}, and then restore the local times: ${IMPORT}`,
  }));
