/** Converts the record of a run's source, and its state in a listing, between protobuf messages and plain types. */
import { pb } from '../../proto/index.js';
import { pendingChangeOf, type SourceChange, type SourcePart, type SourceRecord } from './source-record.js';

const partFrom = ({ settled, pending, byStaff }: pb.SourceRecord.Part): SourcePart => ({
  settled,
  pending,
  byStaff,
});

export const sourceRecordFrom = (wire: pb.SourceRecord): SourceRecord => ({
  source: wire.source,
  stops: partFrom(wire.stops ?? new pb.SourceRecord.Part()),
  coaches: partFrom(wire.coaches ?? new pb.SourceRecord.Part()),
  labelsHash: wire.labelsHash,
  revision: wire.revision,
});

const STATE_OF: Readonly<Record<SourceChange, pb.SourceState>> = {
  changed: pb.SourceState.SOURCE_STATE_CHANGED,
  conflict: pb.SourceState.SOURCE_STATE_CONFLICT,
  missing: pb.SourceState.SOURCE_STATE_MISSING,
};

export function sourceStateOf(record: SourceRecord): pb.SourceState {
  const change = pendingChangeOf(record);
  if (change !== undefined) return STATE_OF[change];
  return record.stops.byStaff || record.coaches.byStaff
    ? pb.SourceState.SOURCE_STATE_OVERRULED
    : pb.SourceState.SOURCE_STATE_AGREED;
}

export const sourceChangeIn = (state: pb.SourceState | null | undefined): SourceChange | undefined =>
  (['changed', 'conflict', 'missing'] as const).find((change) => STATE_OF[change] === state);
