/**
 * The three-way comparison of a run with its source, such as a timetable feed. For each part of the run, the record has the source's
 * last settled version, a later version that is not applied, and whether staff have changed the part. The store keeps the record,
 * and an import uses the same rules to predict it.
 */
import type { PartHashes } from './plan-hash.js';

/**
 * The reasons that passengers are given for the changes that a program makes. They also mark these changes: an amendment with any other
 * reason counts as a change by staff. They are stored with the runs, so they must not be reworded.
 */
export const IMPORT_REASON = 'The railway has published a new timetable';
export const SKIPPED_REASON = 'The train does not call at all its stations';

/** Stands for the stops of a run that its source does not have. */
const MISSING = 'missing';

export const PARTS = ['stops', 'coaches'] as const;

export interface SourcePart {
  /** The hash of the source's last version that was applied or overruled. */
  readonly settled: string;
  /** The hash of a later version, or '' if there is none. */
  readonly pending: string;
  readonly byStaff: boolean;
}

export interface SourceRecord {
  /** The name of the source, or '' if the run has none. */
  readonly source: string;
  readonly stops: SourcePart;
  readonly coaches: SourcePart;
  readonly labelsHash: string;
  /** Rises whenever a pending change begins, changes or ends, and whenever the run's skipped stops change. */
  readonly revision: number;
}

/**
 * Why a run is off sale although no person has closed its sale.
 * - `changed`: its timetable has a change that is not applied yet.
 * - `conflict`: its timetable and staff have changed the same part, which is either the stops or the coaches.
 * - `missing`: its timetable does not have it any more.
 */
export type SourceChange = 'changed' | 'conflict' | 'missing';

const agreed = (hash: string): SourcePart => ({ settled: hash, pending: '', byStaff: false });

export const publishedRecord = (source: string, hashes: PartHashes, labelsHash: string): SourceRecord => ({
  source,
  stops: agreed(hashes.stops),
  coaches: agreed(hashes.coaches),
  labelsHash,
  revision: 0,
});

export const hasConflict = ({ pending, byStaff }: SourcePart): boolean => pending !== '' && byStaff;

export const hasPendingChange = ({ stops, coaches }: SourceRecord): boolean =>
  stops.pending !== '' || coaches.pending !== '';

/** Whether the source lacks the run, also if staff have changed its stops. */
export const isDropped = ({ stops }: SourceRecord): boolean => stops.pending === MISSING;

export function pendingChangeOf(record: SourceRecord): SourceChange | undefined {
  if (PARTS.some((part) => hasConflict(record[part]))) return 'conflict';
  if (isDropped(record)) return 'missing';
  return hasPendingChange(record) ? 'changed' : undefined;
}

/** @returns `record` itself if no part changes */
function withParts(record: SourceRecord, next: (part: keyof PartHashes) => SourcePart): SourceRecord {
  const parts = { stops: next('stops'), coaches: next('coaches') };
  const differs = (field: keyof SourcePart): boolean =>
    PARTS.some((part) => parts[part][field] !== record[part][field]);
  if (differs('pending')) return { ...record, ...parts, revision: record.revision + 1 };
  return differs('settled') || differs('byStaff') ? { ...record, ...parts } : record;
}

/** @param reported undefined if the source does not have the run */
export function afterReport(
  record: SourceRecord,
  present: PartHashes,
  reported: PartHashes | undefined,
): SourceRecord {
  const hashes = reported ?? { stops: MISSING, coaches: record.coaches.settled };
  return withParts(record, (part) => {
    const hash = hashes[part];
    if (reported !== undefined && hash === present[part]) return agreed(hash);
    return { ...record[part], pending: hash === record[part].settled ? '' : hash };
  });
}

/** A stop that a realtime feed has dropped is no change by staff, so the next change of the timetable replaces it. */
export function afterAmendment(
  record: SourceRecord,
  before: PartHashes,
  after: PartHashes,
  reason: string,
): SourceRecord {
  return withParts(record, (name) => {
    const [part, hash] = [record[name], after[name]];
    if (hash === before[name]) return part;
    if (hash === part.pending) return agreed(hash);
    if (reason === IMPORT_REASON) return { ...agreed(hash), pending: part.pending };
    return reason === SKIPPED_REASON ? part : { ...part, byStaff: hash !== part.settled };
  });
}

/** A person either overrules the pending changes, or lets them replace the changes by staff. */
export const afterChoice = (record: SourceRecord, keepsRun: boolean): SourceRecord =>
  withParts(record, (name) => {
    const part = record[name];
    if (part.pending === '') return part;
    return keepsRun ? { settled: part.pending, pending: '', byStaff: true } : { ...part, byStaff: false };
  });

/** A cancelled run has nothing left to apply. */
export const afterCancellation = (record: SourceRecord): SourceRecord =>
  withParts(record, (name) => ({ ...record[name], pending: '' }));
