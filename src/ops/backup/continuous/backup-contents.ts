/**
 * The one model of a target's contents, from which the status, the listing, the retention, the verification and the restore all work.
 * `Contents` has the whole bases and the end of the log. A `Survey` adds the segments that each base can reach.
 */
import { CommandFailed } from '../../../text/command-failed.js';
import type { BackupJob } from '../backup-job.js';
import type { BackupStore } from './backup-store.js';
import { type Base, type Bases, readBases } from './bases.js';
import { UnreadableObject } from './encryption.js';
import { ERASURE_FOLDER } from './erasure-index.js';
import { type BlockCache, continues, readSpans } from './log-spans.js';
import { SegmentSizes } from './segment-sizes.js';
import { lastSegment, type Point, readSegments, type Segment } from './segments.js';

export type Progressing = Pick<BackupJob, 'progress'>;

export interface Contents extends Bases {
  readonly store: BackupStore;
  /** Objects with a lower number are ignored. */
  readonly from: number;
  /** The segment at which the oldest finished base began. Without a base, it is beyond `last`. */
  readonly first: number;
  /** The number of the newest segment. */
  readonly last: number;
}

export interface Survey {
  readonly contents: Contents;
  /** The bases that can restore a point, each with the last segment that it serves. Like the periods, they have the oldest first. */
  readonly usable: ReadonlyMap<Base, number>;
  readonly periods: readonly Period[];
  /** The faults of the bases, and then those of the log. */
  readonly faults: readonly UnreadableObject[];
  /** The lowest number of a stored segment. */
  readonly lowest: number;
}

/** Every point and every time from `from` to `to` can be restored. */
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

/** @param range Without `last`, the log ends at the highest number that any object mentions. */
export async function readContents(
  store: BackupStore,
  range: { readonly from?: number; readonly last?: number } = {},
): Promise<Contents> {
  const { from = 0 } = range;
  const bases = await readBases(store, from);
  const mentioned = Math.max(
    0,
    ...bases.finished,
    ...bases.unfinished,
    ...bases.manifests.map(({ first }) => first.number),
  );
  const last = range.last ?? (await store.highest(ERASURE_FOLDER, await lastSegment(store, mentioned)));
  return { ...bases, store, from, first: bases.finished[0] ?? last + 1, last };
}

/** The bases that can replay up to a segment, if the log is unbroken from `unbrokenFrom` to it. */
const basesServing = ({ bases }: Contents, unbrokenFrom: number, segment: number): Base[] =>
  bases.filter(({ number, first }) => number >= unbrokenFrom && first.number <= segment);

/** Lists the log, and reads a few headers. The listing begins after `last` was determined, so a running writer causes no false gap. */
export async function surveyOf(contents: Contents, cache: BlockCache = new Map()): Promise<Survey> {
  const { store } = contents;
  const sizes = await SegmentSizes.list(store, contents.from);
  const { spans, faults } = await readSpans({ store, sizes, cache }, contents.first, contents.last);
  const [usable, periods] = [new Map<Base, number>(), [] as Period[]];
  let unbrokenFrom = 0;
  for (const [at, span] of spans.entries()) {
    if (!continues(spans[at - 1], span)) unbrokenFrom = span.first;
    const serving = basesServing(contents, unbrokenFrom, span.last);
    if (serving[0] === undefined) continue;
    for (const base of serving) usable.set(base, span.last);
    // A base serves a later span only across a pause, which ends with a point.
    const from = serving[0].first.number >= span.first ? serving[0].first : span.opening!;
    const to = span.lastExact && span.lastExact.number > from.number ? span.lastExact : from;
    const bases = 1 + serving.filter(({ first }) => first.number > from.number).length;
    periods.push({ from: await firstExact(store, from, to), to, bases });
  }
  return { contents, usable, periods, faults: [...contents.faults, ...faults], lowest: sizes.lowest };
}

/** A period begins at an exact point if it has one, because a time never selects an inexact point. */
async function firstExact(store: BackupStore, from: Point, to: Point): Promise<Point> {
  if (from.exact) return from;
  for await (const segment of readSegments(store, from.number + 1, to.number))
    if ('header' in segment && segment.header.point?.exact) return segment.header.point;
  return to;
}

/** @param onFault Receives every fault of the survey. */
export async function periodsOf(
  contents: Contents,
  onFault?: (fault: UnreadableObject) => void,
): Promise<readonly Period[]> {
  const { periods, faults } = await surveyOf(contents);
  for (const fault of faults) onFault?.(fault);
  return periods;
}

/** Reads the segments from a number to the newest, each with the newest base that serves it, and shows the progress. */
export async function* segmentsFrom(
  job: Progressing,
  contents: Contents,
  first: number,
): AsyncGenerator<(Segment & { readonly base: Base | undefined }) | UnreadableObject> {
  const progress = job.progress('reading segments', contents.last + 1 - first);
  let [done, unbrokenFrom] = [0, first];
  try {
    for await (const segment of readSegments(contents.store, first, contents.last)) {
      progress.update(++done);
      if (segment instanceof UnreadableObject) {
        unbrokenFrom = first + done;
        yield segment;
      } else {
        const { number, series } = segment.header;
        yield { ...segment, base: basesServing(contents, Math.max(unbrokenFrom, series), number).at(-1) };
      }
    }
  } finally {
    progress.stop();
  }
}
