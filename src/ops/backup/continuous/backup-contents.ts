/** Reads what a backup can restore: its periods, its recent changes, and whether every object is intact. */
import { inParallel } from '../../../env/in-parallel.js';
import { CommandFailed } from '../../../text/command-failed.js';
import type { BackupJob } from '../backup-job.js';
import { asFault, type BackupStore, CONCURRENCY } from './backup-store.js';
import { type Base, pieceName, readBases } from './bases.js';
import { UnreadableObject } from './encryption.js';
import { addChanges, type Changes, noChanges } from './later-changes.js';
import { lastSegment, type Point, readSegment, readSegments, type Segment } from './segments.js';

export type Progressing = Pick<BackupJob, 'progress'>;

export interface Contents {
  readonly store: BackupStore;
  /** The readable bases, oldest first. */
  readonly bases: readonly Base[];
  /** The number of the newest segment. */
  readonly last: number;
  /** The bases that cannot be read. */
  readonly faults: readonly UnreadableObject[];
}

/** Every point from `from` to `to` can be restored. */
export interface Period {
  readonly from: Point;
  readonly to: Point;
  readonly bases: number;
}

export const describePoint = ({ number, exact, endedMs }: Point): string =>
  `${exact ? '' : 'inexact '}point ${number} at ${new Date(endedMs).toISOString()}`;

/** Returns the error for an unreadable object, which names the newest point that does not need the object. */
export function withLastUsable(fault: UnreadableObject, usable: Point | undefined): CommandFailed {
  const { next = '', metadata } = fault.details;
  if (usable === undefined)
    return new CommandFailed(
      fault.reason,
      `${fault.message}, and no point is usable without it`,
      fault.details,
    );
  return new CommandFailed(
    fault.reason,
    `${fault.message}; the last usable point is ${describePoint(usable)}`,
    {
      next: `${next}, or restore with --point ${usable.number}`,
      metadata: { ...metadata, lastUsablePoint: String(usable.number) },
    },
  );
}

export async function readContents(store: BackupStore): Promise<Contents> {
  const { complete, unreadable, lastNumber } = await readBases(store);
  const last = await lastSegment(store, Math.max(lastNumber, complete.at(-1)?.first.number ?? 0));
  return { store, bases: complete, last, faults: [...unreadable.values()] };
}

/** Reads the segments from a number to the newest, and shows the progress. */
export async function* segmentsFrom(
  job: Progressing,
  { store, last }: Contents,
  first: number,
): AsyncGenerator<Segment | UnreadableObject> {
  const progress = job.progress('reading segments', last + 1 - first);
  let done = 0;
  try {
    for await (const segment of readSegments(store, first, last)) {
      yield segment;
      progress.update(++done);
    }
  } finally {
    progress.stop();
  }
}

/**
 * Reads only the last readable segment of each series. Oldest first.
 * @param onFault Receives the unreadable segments that follow it.
 */
export async function periodsOf(
  { store, bases, last }: Contents,
  onFault?: (fault: UnreadableObject) => void,
): Promise<Period[]> {
  const periods: Period[] = [];
  for (let number = last; number >= (bases[0]?.number ?? Infinity); ) {
    const segment = await readSegment(store, number).catch(asFault);
    if (segment instanceof UnreadableObject) {
      onFault?.(segment);
      // A missing key can affect the segments of many days.
      if (segment.reason === 'BACKUP_KEY_WRONG') break;
      number -= 1;
      continue;
    }
    const { series, lastExact } = segment.header;
    const own = bases.filter((base) => base.series === series && base.first.number <= number);
    const from = own[0]?.first;
    if (from !== undefined)
      periods.unshift({
        from,
        to: lastExact && lastExact.number > from.number ? lastExact : from,
        bases: own.length,
      });
    number = series - 1;
  }
  return periods;
}

export interface ListedChange extends Changes {
  readonly atMs: number;
  /** The last exact point that does not contain the change. */
  readonly before: Point | undefined;
}

/** Changes that follow each other within this time are listed as one, because an import spans many segments. */
const SAME_CHANGE_MS = 3_000;

/** Lists the imports, amendments, cancellations and erasures since a time. */
export async function changesSince(
  job: Progressing,
  contents: Contents,
  sinceMs: number,
): Promise<ListedChange[]> {
  const { bases } = contents;
  const start = bases.findLast(({ first }) => first.endedMs <= sinceMs) ?? bases[0];
  if (start === undefined) return [];
  const listed: ListedChange[] = [];
  let before: Point | undefined;
  let latest = { kinds: '', atMs: 0 };
  for await (const segment of segmentsFrom(job, contents, start.number)) {
    if (segment instanceof UnreadableObject) throw withLastUsable(segment, before);
    const { writtenMs: atMs, point, series } = segment.header;
    const found = atMs >= sinceMs ? addChanges(noChanges(), segment) : noChanges();
    const present = [found.published, found.amended.size, found.cancelled.size, found.erased.size].map(
      Boolean,
    );
    if (present.includes(true)) {
      if (present.join() === latest.kinds && atMs - latest.atMs <= SAME_CHANGE_MS)
        addChanges(listed.at(-1)!, segment);
      else listed.push({ ...found, atMs, before });
      latest = { kinds: present.join(), atMs };
    }
    if (point?.exact && bases.some((base) => base.series === series && base.first.number <= point.number))
      before = point;
  }
  return listed;
}

/** Returns the contents without the bases that have an unreadable piece. */
export async function checkPieces(job: Progressing, contents: Contents): Promise<Contents> {
  const pieces = contents.bases.flatMap((base) =>
    Array.from({ length: base.pieces }, (_, piece) => ({ base, piece })),
  );
  const faults = new Map<Base, UnreadableObject>();
  const progress = job.progress('reading bases', pieces.length);
  let done = 0;
  await inParallel(pieces, CONCURRENCY, async ({ base, piece }) => {
    await contents.store
      .read(pieceName(base.number, piece))
      .catch((error: unknown) => faults.set(base, asFault(error)));
    progress.update(++done);
  }).finally(() => progress.stop());
  return {
    ...contents,
    bases: contents.bases.filter((base) => !faults.has(base)),
    faults: [...contents.faults, ...faults.values()],
  };
}
