/** Derives the record of a run's source from its plan, for a run that stores none. Most runs never need to. */
import { labelsHashOf, type PartHashes, partHashesOf } from '../../../rules/trains/plan-hash.js';
import {
  afterAmendment,
  afterCancellation,
  publishedRecord,
  type SourceRecord,
} from '../../../rules/trains/source-record.js';
import type { RunPlan } from '../run-plan.js';

export const partsOf = ({ stops, coaches, timezone }: RunPlan): PartHashes =>
  partHashesOf({ stops: [...stops], coaches: [...coaches], timezone });

/** The record after the amendment that created `plan`. */
export const recordAfter = (record: SourceRecord, plan: RunPlan): SourceRecord =>
  plan.cancelled
    ? afterCancellation(record)
    : afterAmendment(record, partsOf(plan.at(plan.version - 1)), partsOf(plan), plan.reason);

export const derivedRecord = (plan: RunPlan): SourceRecord =>
  plan.version === 1
    ? publishedRecord(plan.publish.source, partsOf(plan), labelsHashOf(plan.stops))
    : recordAfter(derivedRecord(plan.at(plan.version - 1)), plan);
