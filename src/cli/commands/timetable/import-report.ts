/** Formats the results of an import as text and JSON, with the next step. */

import type { RunKey } from '../../../client/index.js';
import { formatElapsed, plural } from '../../../text/format.js';
import { shellWord } from '../../../text/shell-word.js';
import { nameOf } from '../../../timetable/publish/published-runs.js';
import { refusedRuns, type Tally } from '../../../timetable/publish/tally.js';
import type { Json } from '../../output/json.js';

export function tallyJson(tally: Tally) {
  return {
    lines: tally.lines,
    groupsCreated: tally.created,
    published: tally.published,
    alreadyThere: tally.alreadyThere,
    otherPlan: [...tally.otherPlan],
    cancelled: tally.cancelled.map((run) => ({ ...run })),
    refused: refusedRuns(tally),
    refusals: [...tally.refused.values()].map((each) => ({ ...each })),
    left: tally.left,
    leftBecause: tally.leftBecause ?? null,
    seconds: Math.round(tally.elapsedMs) / 1_000,
  } satisfies Json;
}

/** The terminal output lists this many runs and counts the rest. `-o json` lists all. */
const RUNS_SHOWN = 10;

function renderRuns(what: string, runs: readonly string[]): string {
  if (runs.length === 0) return '';
  const more = runs.length - RUNS_SHOWN;
  return [
    `${plural(runs.length, 'run')} ${what}:\n`,
    ...runs.slice(0, RUNS_SHOWN).map((run) => `  ${run}\n`),
    more > 0 ? `  and ${more} more: -o json lists all\n` : '',
  ].join('');
}

export function renderTally(tally: Tally): string {
  const seconds = tally.elapsedMs / 1_000;
  const rate = seconds > 0 && tally.published > 0 ? `, ${Math.round(tally.published / seconds)} runs/s` : '';
  const refusals = [...tally.refused.values()]
    .sort((a, b) => b.count - a.count)
    .map(
      (each) => `  refused ${each.count}: ${each.message} (${each.reason}), for example ${each.example}\n`,
    );
  return [
    `${plural(tally.lines, 'line')} (${tally.created} new)\n`,
    `${plural(tally.published, 'run')} published, ${tally.alreadyThere} already there, ${refusedRuns(tally)} refused`,
    ` in ${formatElapsed(tally.elapsedMs)}${rate}\n`,
    ...refusals,
    renderRuns('already published with a different plan, and left unchanged', tally.otherPlan),
    renderRuns('on sale that this timetable does not have on that date', tally.cancelled.map(nameOf)),
  ].join('');
}

const closeSales = (runs: readonly RunKey[]): string =>
  [
    'close the sale of trains that do not run, or pass --supplement if the timetable only adds trains:',
    ...runs
      .slice(0, RUNS_SHOWN)
      .map(
        ({ line, train, date }) =>
          `railkv sale close --line ${shellWord(line)} --train ${shellWord(train)} --date ${date}`,
      ),
  ].join('\n');

/**
 * Returns the warnings and the next step for runs (trains on a date) that are already published with a different plan, are on sale but
 * missing from the imported timetable, or remain to be published.
 */
export function unpublishedAdvice({ otherPlan, cancelled, left, leftBecause }: Tally): {
  readonly aside: string;
  readonly next?: string;
} {
  const compare =
    otherPlan.length > 0 ? 'An import changes no published run: compare with railkv timetable show.\n' : '';
  if (left === 0) return { aside: compare, ...(cancelled.length > 0 && { next: closeSales(cancelled) }) };
  return {
    aside: `${compare}error: ${plural(left, 'run')} left: the cluster stopped responding: ${leftBecause ?? 'it is unavailable'}\n`,
    next: 'check which nodes are down (railkv status), then run the same import again: it resumes where this one stopped',
  };
}
