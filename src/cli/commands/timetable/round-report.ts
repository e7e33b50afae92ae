/** Formats the result of one periodic import of a feed, for `timetable follow` and `start`. */

import { STABLE_FOR_MS } from '../../../railway/timetable/amend/cancellation-limit.js';
import type { Round } from '../../../railway/timetable/follow/follower.js';
import { describeRunKey } from '../../../railway/timetable/publish/published-runs.js';
import { plural } from '../../../text/format.js';
import type { Json } from '../../output/json.js';
import { changesJson, describeExceeded, renderChanges, renderSkipped } from './changes-report.js';
import {
  doubtSteps,
  renderAddedToRooms,
  renderAmbiguous,
  renderDifferences,
  renderMatchesCancelled,
  renderRefusals,
  renderRemoved,
  renderShared,
  resolveSteps,
  tallyJson,
} from './import-report.js';
import { outlineJson, renderOutline } from './outline.js';

export function describeRound({ plan, tally }: Round): string {
  const last = plan.dates.findLast(({ runs }) => runs > 0)?.date;
  const reach = last === undefined ? 'the feed has no run to publish' : `the timetable reaches ${last}`;
  return `${plural(tally.published, 'run')} published, ${tally.alreadyThere} already there; ${reach}`;
}

/** Returns the findings of a round that usually stay the same from one round to the next. Callers print them only when they change. */
export function renderFindings({ plan, tally, warnings, amending }: Round): string {
  const lines = [
    plan.refusedCount + plan.findings.length > 0 ? renderOutline(plan) : '',
    ...warnings.map((warning) => `warning: ${warning}\n`),
    renderRefusals(tally),
    renderAddedToRooms(tally),
    renderMatchesCancelled(tally),
    renderRemoved(tally.removed, 'removed'),
    renderAmbiguous(tally),
    renderShared(tally),
    ...doubtSteps(tally).map((step) => `${step}\n`),
  ];
  const changed = new Set(amending?.changes.map(({ run }) => describeRunKey(run)));
  const remaining = {
    ...tally,
    otherPlan: tally.otherPlan.filter((name) => !changed.has(name)),
    cancelled: tally.cancelled.filter((run) => !changed.has(describeRunKey(run))),
  };
  lines.push(renderDifferences(remaining), ...resolveSteps(tally).map((step) => `${step}\n`));
  const undecided =
    remaining.otherPlan.length +
    remaining.cancelled.length -
    (amending?.waiting ?? 0) -
    (amending?.skipped.length ?? 0);
  if (undecided > 0 && !amending?.heldDays.length)
    lines.push('to apply the differences, import these dates with --amend\n');
  if (amending === undefined) return lines.join('');
  const { skipped, waiting, heldDays } = amending;
  if (waiting > 0)
    lines.push(
      `${plural(waiting, 'run')} will be changed once the feed has been stable for ${STABLE_FOR_MS / 60_000} minutes\n`,
    );
  if (heldDays.length > 0)
    lines.push(
      `warning: ${describeExceeded(heldDays)}. Check the feed, and confirm by importing these dates with --amend\n`,
    );
  return [...lines, renderSkipped(skipped)].join('');
}

export const renderApplied = ({ amending }: Round): string =>
  renderChanges(amending?.changes ?? [], 'changed');

export function roundJson({ plan, tally, warnings, amending }: Round) {
  return {
    ...tallyJson(tally),
    warnings: [...warnings],
    amend:
      amending === undefined
        ? null
        : {
            ...changesJson(amending),
            waiting: amending.waiting,
            heldDays: amending.heldDays.map((day) => ({ ...day })),
          },
    feed: outlineJson(plan),
  } satisfies Json;
}
