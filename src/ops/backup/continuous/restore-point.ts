/** Chooses the point and the base of a restore. It never settles for an older point than the operator asked for without saying so. */
import { CommandFailed } from '../../../text/command-failed.js';
import {
  type Contents,
  describePoint,
  type Progressing,
  segmentsFrom,
  withLastUsable,
} from './backup-contents.js';
import { type Base, withoutBackdated } from './bases.js';
import { UnreadableObject } from './encryption.js';
import { DISTANCE_MS_MAX, type Point, type SegmentHeader } from './segments.js';

/** With neither field, the newest exact point is wanted. */
export interface Wanted {
  readonly number?: number | undefined;
  /** Asks for the last exact point that ended before this time. */
  readonly beforeMs?: number | undefined;
}

/** A point whose segments are intact, with a base that serves it. */
export interface Usable {
  readonly point: Point;
  readonly header: SegmentHeader;
  readonly base: Base;
}

/** The operator must choose if the backup goes on for longer than this after its newest exact point. */
const NEWER_MS_MAX = 10_000;

interface Scan {
  /** The last point that is wanted or is exact and precedes the wanted one, and the first exact point after the wanted one. */
  found?: Usable | undefined;
  next?: Usable;
  /** The last inexact point, the first fault and the last segment after `found`. */
  inexact?: Point | undefined;
  fault?: UnreadableObject | undefined;
  newest?: SegmentHeader | undefined;
  readonly faults: UnreadableObject[];
}

const fits = ({ number = Infinity, beforeMs = Infinity }: Wanted, point: Point): boolean =>
  point.number <= number && point.endedMs <= beforeMs;

/** Reads the segments from a number on, until it has passed the wanted point. */
export async function scanPoints(
  job: Progressing,
  contents: Contents,
  start: number | undefined,
  wanted: Wanted,
): Promise<Scan> {
  const scan: Scan = { faults: [] };
  if (start === undefined) return scan;
  for await (const segment of segmentsFrom(job, contents, start)) {
    if (segment instanceof UnreadableObject) {
      scan.fault ??= segment;
      scan.faults.push(segment);
      continue;
    }
    const { header, base } = segment;
    const { number, point } = header;
    scan.newest = header;
    if (base === undefined || point === undefined) continue;
    if (!point.exact && number !== wanted.number) scan.inexact = point;
    else if (!fits(wanted, point)) return { ...scan, next: { point, header, base } };
    else
      Object.assign(scan, {
        found: { point, header, base },
        inexact: undefined,
        fault: undefined,
        newest: undefined,
      });
    if (number === wanted.number) break;
  }
  return scan;
}

/** @throws CommandFailed NO_RESTORE_POINT, SNAPSHOT_DAMAGED or BACKUP_KEY_WRONG */
export async function choosePoint(job: Progressing, contents: Contents, wanted: Wanted): Promise<Usable> {
  const { bases } = contents;
  const dated = wanted.beforeMs === undefined ? bases : withoutBackdated(bases, wanted.beforeMs);
  const start = dated.findLast(({ first }) => fits(wanted, first)) ?? bases[0];
  let scan = await scanPoints(job, contents, start?.number, wanted);
  if (scan.found === undefined && start !== bases[0])
    scan = await scanPoints(job, contents, bases[0]?.number, wanted);
  const { found, next, inexact } = scan;
  if (found !== undefined && isWanted(found, scan, wanted)) return found;
  const fault =
    scan.fault ?? (next === undefined || found === undefined ? contents.faults.at(-1) : undefined);
  if (fault !== undefined) throw withLastUsable(fault, found?.point ?? next?.point);
  const nearest = [found?.point, inexact, next?.point].filter((each) => each !== undefined);
  if (nearest[0] === undefined)
    throw new CommandFailed(
      'NO_RESTORE_POINT',
      `the backup of ${contents.store.clusterId} has no complete base yet`,
      {
        next: 'let railkv backup run until railkv status shows the backup as restorable',
      },
    );
  throw new CommandFailed(
    'NO_RESTORE_POINT',
    `${whatIsMissing(wanted, scan)}; the nearest usable points are: ${nearest.map(describePoint).join(', ')}`,
    {
      next: `choose one, as with --point ${nearest[0].number}`,
      metadata: { ...(found && { lastUsablePoint: String(found.point.number) }) },
    },
  );
}

function isWanted({ point, header }: Usable, { fault, newest }: Scan, { number, beforeMs }: Wanted): boolean {
  if (number !== undefined) return point.number === number;
  if (fault !== undefined || (newest !== undefined && newest.series !== header.series))
    return beforeMs === point.endedMs;
  if (beforeMs !== undefined) return beforeMs - point.endedMs <= DISTANCE_MS_MAX;
  return (newest?.writtenMs ?? 0) - header.writtenMs <= NEWER_MS_MAX;
}

function whatIsMissing({ number, beforeMs }: Wanted, { newest }: Scan): string {
  if (number !== undefined) return `the backup has no usable point ${number}`;
  if (beforeMs !== undefined)
    return `${new Date(beforeMs).toISOString()} is in a gap of the backup, or outside its retention`;
  return `the backup goes on until ${new Date(newest?.writtenMs ?? 0).toISOString()}, but has no exact point with a base near its end`;
}
