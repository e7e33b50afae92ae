/** Formats the results of an import as text and JSON, with the next step. */

import type { RunKey } from '../../../client/index.js';
import { DOUBTED } from '../../../railway/timetable/amend/unamended-record.js';
import { describeAmbiguity } from '../../../railway/timetable/match/ambiguity-record.js';
import {
  describeShared,
  needsAction,
  type SharedSeats,
} from '../../../railway/timetable/match/portion-report.js';
import { describeRunKey } from '../../../railway/timetable/publish/published-runs.js';
import { refusedRuns, type Tally } from '../../../railway/timetable/publish/tally.js';
import { RESOLVE_AMBIGUITY } from '../../../rules/trains/ambiguous-trains.js';
import { SEPARATE_COACHES } from '../../../rules/trains/shared-seats.js';
import { IMPORT_REASON } from '../../../rules/trains/source-record.js';
import { escapeControls } from '../../../text/escape.js';
import { formatElapsed, plural } from '../../../text/format.js';
import { shellWord } from '../../../text/shell-word.js';
import type { Json } from '../../output/json.js';

export const removedJson = (removed: readonly string[]): { removed?: string[] } =>
  removed.length > 0 ? { removed: [...removed] } : {};

export const matchesCancelledJson = ({ matchesCancelled }: Tally): { matchesCancelled?: Json[] } =>
  matchesCancelled.length > 0
    ? {
        matchesCancelled: matchesCancelled.map(({ run, cancelled }) => ({
          run: { ...run },
          cancelled: { ...cancelled },
        })),
      }
    : {};

export const sharedJson = (shared: readonly SharedSeats[]): Json[] =>
  shared.map(({ run, others, lost, ...rest }) => ({
    run: { ...run },
    others: others.map((each) => ({ ...each })),
    ...rest,
    lost: lost.map(({ from, to }) => ({ from: [...from], to: [...to] })),
  }));

export function tallyJson(tally: Tally) {
  return {
    lines: tally.lines,
    groupsCreated: tally.created,
    published: tally.published,
    alreadyThere: tally.alreadyThere,
    otherPlan: [...tally.otherPlan],
    overridden: [...tally.overridden],
    renumbered: [...tally.renumbered],
    ...matchesCancelledJson(tally),
    ...(tally.addedToRooms.length > 0 && {
      addedToRooms: tally.addedToRooms.map(({ room, run }) => ({ room, run: { ...run } })),
    }),
    retired: tally.retired,
    ...(tally.transfersLeftOut > 0 && { transfersLeftOut: tally.transfersLeftOut }),
    ...removedJson(tally.removed),
    cancelled: tally.cancelled.map((run) => ({ ...run })),
    offSale: tally.offSale.map((run) => ({ ...run })),
    conflicts: tally.conflicts.map((run) => ({ ...run })),
    withoutSource: tally.withoutSource.map((run) => ({ ...run })),
    ofOtherSources: [...tally.ofOtherSources],
    ambiguous: tally.ambiguous.map(({ run, candidates }) => ({
      run: { ...run },
      candidates: candidates.map((each) => ({ ...each })),
    })),
    sharedSeats: sharedJson(tally.shared),
    refused: refusedRuns(tally),
    refusals: [...tally.refused.values()].map((each) => ({ ...each })),
    left: tally.left,
    leftBecause: tally.leftBecause ?? null,
    seconds: Math.round(tally.elapsedMs) / 1_000,
  } satisfies Json;
}

/** The terminal output lists this many runs and counts the rest. `-o json` lists all. */
const RUNS_SHOWN = 10;

export const renderRuns = (what: string, runs: readonly string[]): string =>
  renderList(`${plural(runs.length, 'run')} ${what}`, runs);

export const renderRemoved = (removed: readonly string[], what: 'removed' | 'to remove'): string =>
  renderList(`stored transfers and cities ${what}`, removed);

function renderList(heading: string, items: readonly string[]): string {
  if (items.length === 0) return '';
  const more = items.length - RUNS_SHOWN;
  return [
    `${heading}:\n`,
    ...items.slice(0, RUNS_SHOWN).map((item) => `  ${item}\n`),
    more > 0 ? `  and ${more} more: -o json lists all\n` : '',
  ].join('');
}

export const renderRefusals = ({ refused }: Tally): string =>
  [...refused.values()]
    .sort((a, b) => b.count - a.count)
    .map(
      (each) =>
        `  refused ${each.count}: ${escapeControls(each.message)} (${each.reason}), for example ${escapeControls(each.example)}\n`,
    )
    .join('');

export const renderAddedToRooms = ({ addedToRooms }: Tally): string =>
  renderRuns(
    'added to the waiting room of the day of departure',
    addedToRooms.map(({ room, run }) => `${describeRunKey(run)} to ${room}`),
  );

export function renderCounts(tally: Tally): string {
  const seconds = tally.elapsedMs / 1_000;
  const rate = seconds > 0 && tally.published > 0 ? `, ${Math.round(tally.published / seconds)} runs/s` : '';
  return [
    `${plural(tally.lines, 'line')} (${plural(tally.created, 'new group')})\n`,
    `${plural(tally.published, 'run')} published, ${tally.alreadyThere} already there, ${refusedRuns(tally)} refused`,
    ` in ${formatElapsed(tally.elapsedMs)}${rate}\n`,
    renderRefusals(tally),
    renderAddedToRooms(tally),
    tally.transfersLeftOut > 0
      ? `${plural(tally.transfersLeftOut, 'transfer')} left out, because a station stores at most 60 KiB of them: keep fewer dates on sale\n`
      : '',
    renderRemoved(tally.removed, 'removed'),
    tally.retired > 0 ? `${plural(tally.retired, 'run')} retired, and not published again\n` : '',
    renderRuns('published by another source, and left unchanged', tally.ofOtherSources),
    renderRuns('cancelled or amended by staff, and left unchanged', tally.overridden),
    renderRuns('renumbered in the timetable, and still on sale under the published number', tally.renumbered),
    renderMatchesCancelled(tally),
  ].join('');
}

export const renderMatchesCancelled = ({ matchesCancelled }: Tally): string =>
  renderRuns(
    'not published, because the train matches a cancelled run',
    matchesCancelled.map(
      ({ run, cancelled }) =>
        `${run.train} matches ${describeRunKey(cancelled)}. If it is a replacement, import it with --match ${shellWord(`${run.train}=new`)}`,
    ),
  );

export function renderDifferences({ otherPlan, cancelled, offSale, conflicts, doubted }: Tally): string {
  const [stopped, undecided] = [offSale, conflicts].map((runs) => new Set(runs.map(describeRunKey)));
  const missing = cancelled.map(describeRunKey);
  const isOnSale = (name: string): boolean => !stopped?.has(name);
  const isWaiting = (name: string): boolean => !isOnSale(name) && !undecided?.has(name);
  return [
    renderRuns('off sale, because the timetable has changed', otherPlan.filter(isWaiting)),
    renderRuns(
      'off sale, because the timetable does not have the train on that date',
      missing.filter(isWaiting),
    ),
    renderRuns(
      'off sale, because both the staff and the timetable have changed the train',
      conflicts.map(describeRunKey).filter((name) => !isOnSale(name)),
    ),
    renderRuns('already published with a different plan, and left unchanged', otherPlan.filter(isOnSale)),
    renderRuns('on sale that this timetable does not have on that date', missing.filter(isOnSale)),
    doubted.length > 0 ? `warning: ${plural(doubted.length, 'run')} left on sale, because ${DOUBTED}\n` : '',
  ].join('');
}

export const resolveSteps = ({ conflicts, offSale }: Tally): string[] =>
  conflicts
    .filter((run) => offSale.includes(run))
    .slice(0, 1)
    .map(
      ({ line, train, date }) =>
        `decide each conflict with --keep run or --keep timetable, as in: railkv run resolve --line ${shellWord(line)} --train ${shellWord(train)} --date ${date} --keep run`,
    );

export const renderAmbiguous = ({ ambiguous }: Tally): string =>
  renderRuns(
    'not published, because the match with the published trains is ambiguous',
    ambiguous.map(describeAmbiguity),
  );

/** Lists the first date of each train before the other dates, because those usually repeat it. */
export function renderShared({ shared }: Pick<Tally, 'shared'>): string {
  const trains = Map.groupBy(shared, ({ run }) => `${run.line}\n${run.train}`);
  const ordered = [...trains.values()]
    .flatMap((dates) => dates.map((each, at) => ({ each, rank: 2 * at + Number(!needsAction(each)) })))
    .sort((a, b) => a.rank - b.rank);
  return renderRuns(
    'with the same coaches as another portion of the train',
    ordered.map(({ each }) => describeShared(each)),
  );
}

/** Returns the steps for the trains about which the import is in doubt. */
export const doubtSteps = ({ ambiguous, shared }: Pick<Tally, 'ambiguous' | 'shared'>): string[] => [
  ...(ambiguous.length > 0 ? [RESOLVE_AMBIGUITY] : []),
  ...(shared.some(needsAction) ? [SEPARATE_COACHES] : []),
];

export const renderTally = (tally: Tally): string =>
  renderCounts(tally) + renderDifferences(tally) + renderAmbiguous(tally) + renderShared(tally);

/** The dates are those of the runs' keys, so --other-day cannot select a wrong train. */
const cancelRuns = (runs: readonly RunKey[]): string =>
  [
    'pass --supplement if the timetable only adds trains. Otherwise cancel the trains that do not run, by importing with --amend or one by one:',
    ...runs
      .slice(0, RUNS_SHOWN)
      .map(
        ({ line, train, date }) =>
          `railkv run cancel --line ${shellWord(line)} --train ${shellWord(train)} --date ${date} --other-day --reason ${shellWord(IMPORT_REASON)}`,
      ),
  ].join('\n');

/**
 * Returns the warnings and the next step for runs (trains on a date) that are already published with a different plan, are on sale but
 * missing from the imported timetable, are ambiguous, or remain to be published.
 */
export function unpublishedAdvice(tally: Tally): { readonly aside: string; readonly next?: string } {
  const { otherPlan, cancelled, left, leftBecause } = tally;
  const compare =
    otherPlan.length > 0
      ? 'To see the differences and their effects on passengers, import with --amend --dry-run.\n'
      : '';
  const steps = [
    ...doubtSteps(tally),
    ...resolveSteps(tally),
    ...(cancelled.length > 0 ? [cancelRuns(cancelled)] : []),
  ];
  if (left === 0) return { aside: compare, ...(steps.length > 0 && { next: steps.join('\n') }) };
  return {
    aside: `${compare}error: ${plural(left, 'run')} left: the cluster stopped responding: ${leftBecause ?? 'it is unavailable'}\n`,
    next: 'check which nodes are down (railkv status), then run the same import again: it resumes where this one stopped',
  };
}
