/** Compares a published run with its timetable, by the rules that the store applies (`rules/trains/source-record.ts`). */
import { planHash, type RunDetail, type RunPlan, type RunSummary } from '../../client/index.js';
import { publishFrom } from '../../client/tickets/ticket-results.js';
import { labelsHashOf, type PartHashes, partHashesOf } from '../../rules/trains/plan-hash.js';
import {
  afterReport,
  IMPORT_REASON,
  publishedRecord,
  type SourceRecord,
} from '../../rules/trains/source-record.js';

export const partsOf = (plan: RunPlan): PartHashes => partHashesOf(publishFrom(plan));

/** True if the summary alone shows that the run is as the timetable has it, which holds for nearly all runs. */
export const isUpToDate = (there: RunSummary, plan: RunPlan): boolean =>
  (there.isAgreed ?? there.planVersion === undefined) &&
  there.planHash === planHash(plan) &&
  (there.labelsHash ?? '') === labelsHashOf(plan.stops);

/** A node that is not upgraded yet sends no record. Any difference from a run that staff have amended is then a conflict. */
export function recordOf(run: RunDetail): SourceRecord {
  if (run.sourceRecord !== undefined) return run.sourceRecord;
  const record = publishedRecord('', partsOf(run), labelsHashOf(run.stops));
  const byStaff = run.amendments?.some(({ reason }) => reason !== IMPORT_REASON) === true;
  return { ...record, stops: { ...record.stops, byStaff }, coaches: { ...record.coaches, byStaff } };
}

/** The record that the run has once the timetable is reported. @param plan undefined if the timetable does not have the run */
export const recordAfterImport = (run: RunDetail, plan: RunPlan | undefined): SourceRecord =>
  afterReport(recordOf(run), partsOf(run), plan && partsOf(plan));
