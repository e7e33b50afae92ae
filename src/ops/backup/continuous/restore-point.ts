/** Chooses the point and the base of a restore. It never settles for an older point than the operator asked for without saying so. */
import { CommandFailed } from '../../../text/command-failed.js';
import {
  type Contents,
  describePoint,
  type Progressing,
  segmentsFrom,
  withLastUsable,
} from './backup-contents.js';
import type { Base } from './bases.js';
import { UnreadableObject } from './encryption.js';
import { addChanges, type Changes, noChanges } from './later-changes.js';
import type { Point, SegmentHeader } from './segments.js';
import { IDLE_POINT_MS } from './shipper.js';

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
/** A time that is further from the point before it counts as a gap, because even an idle cluster has points more often. */
const DISTANCE_MS_MAX = 1.5 * IDLE_POINT_MS;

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

/** Reads the segments from a base on, until it has passed the wanted point. */
export async function scanPoints(
  job: Progressing,
  contents: Contents,
  start: Base | undefined,
  wanted: Wanted,
): Promise<Scan> {
  const scan: Scan = { faults: [] };
  if (start === undefined) return scan;
  /** The bases from which the segments so far are an unbroken series. */
  let serving: Base[] = [];
  for await (const segment of segmentsFrom(job, contents, start.number)) {
    if (segment instanceof UnreadableObject) {
      scan.fault ??= segment;
      scan.faults.push(segment);
      serving = [];
      continue;
    }
    const { header } = segment;
    const { number, series, point } = header;
    serving = contents.bases.filter(
      (each) => each.series === series && (each.number === number || serving.includes(each)),
    );
    scan.newest = header;
    const base = serving.findLast(({ first }) => first.number <= number);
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
  }
  return scan;
}

/** @throws CommandFailed NO_RESTORE_POINT, SNAPSHOT_DAMAGED or BACKUP_KEY_WRONG */
export async function choosePoint(job: Progressing, contents: Contents, wanted: Wanted): Promise<Usable> {
  const { bases } = contents;
  const start = bases.findLast(({ first }) => fits(wanted, first)) ?? bases[0];
  let scan = await scanPoints(job, contents, start, wanted);
  if (scan.found === undefined && start !== bases[0])
    scan = await scanPoints(job, contents, bases[0], wanted);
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
  if (fault !== undefined) return false;
  if (newest !== undefined && newest.series !== header.series) return beforeMs === point.endedMs;
  if (beforeMs !== undefined) return beforeMs - point.endedMs <= DISTANCE_MS_MAX;
  return (newest?.writtenMs ?? 0) - header.writtenMs <= NEWER_MS_MAX;
}

function whatIsMissing({ number, beforeMs }: Wanted, { newest }: Scan): string {
  if (number !== undefined) return `the backup has no usable point ${number}`;
  if (beforeMs !== undefined)
    return `${new Date(beforeMs).toISOString()} is in a gap of the backup, or outside its retention`;
  return `the backup goes on until ${new Date(newest?.writtenMs ?? 0).toISOString()}, but has no exact point with a base near its end`;
}

/** @returns What a restore of the point discards. `isWhole` is false if a gap or an unreadable segment may hide more. */
export async function changesAfter(
  job: Progressing,
  contents: Contents,
  { header }: Usable,
): Promise<Changes & { isWhole: boolean }> {
  const changes = { ...noChanges(), isWhole: true };
  if (header.number === contents.last) return changes;
  for await (const segment of segmentsFrom(job, contents, header.number + 1)) {
    changes.isWhole &&= 'header' in segment && segment.header.series === header.series;
    if ('header' in segment) addChanges(changes, segment);
  }
  return changes;
}
