/**
 * The record of which rail lines have fares. It is part of group 0's state, so that the nodes refuse a purchase that would
 * bypass the fare even while no order service is running.
 *
 * A line stays recorded until a command explicitly removes it. Otherwise a service that starts with the wrong fare files would
 * make the line's tickets free.
 */
import { compareText } from '../env/sorted.js';
import { pb } from '../proto/index.js';
import { LEVEL_OF } from '../proto/versions.js';

export interface FareRecord {
  readonly withFares: ReadonlySet<string>;
  /** Lines that are known to have no fares. They are the exceptions to `othersAssumed`, and matter only if that is set. */
  readonly withoutFares: ReadonlySet<string>;
  /**
   * Whether a line that is listed neither with nor without fares is assumed to have fares, because a configured fare may apply to
   * it.
   */
  readonly othersAssumed: boolean;
  /** Lines without fares that an operator has declared free. */
  readonly free: ReadonlySet<string>;
}

export const NO_FARES: FareRecord = {
  withFares: new Set(),
  withoutFares: new Set(),
  othersAssumed: false,
  free: new Set(),
};

export const hasAnyFares = ({ withFares, othersAssumed }: FareRecord): boolean =>
  withFares.size > 0 || othersAssumed;

/**
 * Whether a line is closed to buyers, because the railway charges fares and has neither priced the line nor declared it free. The rule
 * begins with the level that can store such a declaration.
 */
export const lacksFares = (
  { fares, level }: { readonly fares: FareRecord; readonly level: number },
  line: string,
): boolean =>
  level >= LEVEL_OF.safeSales &&
  hasAnyFares(fares) &&
  !fares.free.has(line) &&
  faresOfLine(fares, line) === pb.LineFares.LINE_FARES_NONE;

export function faresOfLine(record: FareRecord, line: string): pb.LineFares {
  if (record.withFares.has(line)) return pb.LineFares.LINE_FARES_RECORDED;
  return record.othersAssumed && !record.withoutFares.has(line) && !record.free.has(line)
    ? pb.LineFares.LINE_FARES_ASSUMED
    : pb.LineFares.LINE_FARES_NONE;
}

/** Applies a RecordFares command. Lines that are not registered are ignored, which bounds the size of the record. */
export function changedFareRecord(
  held: FareRecord,
  {
    report,
    forget,
    free = [],
    notFree = [],
  }: Pick<pb.RecordFaresRequest, 'report' | 'forget'> & Partial<pb.RecordFaresRequest>,
  isRegistered: (line: string) => boolean,
): FareRecord {
  const forgotten = new Set(forget);
  const withFares = new Set(
    [...held.withFares, ...(report?.withFares ?? [])].filter(
      (line) => isRegistered(line) && !forgotten.has(line),
    ),
  );
  const othersAssumed = report == null ? held.othersAssumed : report.othersAssumed;
  const without = [...(report == null ? held.withoutFares : report.withoutFares), ...forgotten];
  const withoutFares = new Set(
    without.filter((line) => othersAssumed && isRegistered(line) && !withFares.has(line)),
  );
  const declared = [...held.free, ...free].filter((line) => isRegistered(line) && !withFares.has(line));
  return { withFares, withoutFares, othersAssumed, free: new Set(declared).difference(new Set(notFree)) };
}

export const fareRecordToWire = (record: FareRecord): pb.FareReport => ({
  withFares: [...record.withFares].sort(compareText),
  withoutFares: [...record.withoutFares].sort(compareText),
  othersAssumed: record.othersAssumed,
  free: [...record.free].sort(compareText),
});

export const fareRecordFromWire = (wire: pb.FareReport): FareRecord => ({
  withFares: new Set(wire.withFares),
  withoutFares: new Set(wire.withoutFares),
  othersAssumed: wire.othersAssumed,
  free: new Set(wire.free),
});

export const encodeFareRecord = (record: FareRecord): Uint8Array =>
  pb.FareReport.encode(fareRecordToWire(record)).finish();

export const decodeFareRecord = (bytes: Uint8Array): FareRecord =>
  fareRecordFromWire(pb.FareReport.decode(bytes));
