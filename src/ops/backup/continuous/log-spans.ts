/**
 * Finds the intact parts of a backup's log without reading them. Each header has the total size of the segments before it, so two headers
 * and a listing show whether everything between them is there. A binary search finds the segment that is not.
 */
import { asFault, type BackupStore } from './backup-store.js';
import { UnreadableObject } from './encryption.js';
import type { SegmentSizes } from './segment-sizes.js';
import {
  blockStart,
  brokenChain,
  isPause,
  type Point,
  readSegment,
  readSegments,
  type Segment,
  segmentName,
} from './segments.js';

/** Consecutive intact segments of one series, with no pause between their exact points. */
export interface Span {
  readonly series: number;
  readonly first: number;
  readonly last: number;
  /** The point of the first segment, and the hash that it expects of its predecessor. */
  readonly opening: Point | undefined;
  readonly previous: string;
  /** The newest exact point as of the last segment, and that segment's hash. */
  readonly lastExact: Point | undefined;
  readonly hash: string;
}

type Part = Span | UnreadableObject;

/** The intact blocks of segments without totals, by their numbers and size, so that a process reads them only once. */
export type BlockCache = Map<string, readonly Part[]>;

export interface ListedLog {
  readonly store: BackupStore;
  readonly sizes: SegmentSizes;
  readonly cache: BlockCache;
}

const spanOf = ({ header: first }: Segment, { header: last, hash }: Segment): Span => ({
  series: first.series,
  first: first.number,
  last: last.number,
  opening: first.point,
  previous: first.previous,
  lastExact: last.lastExact,
  hash,
});

export const continues = (earlier: Span | undefined, later: Span): boolean =>
  earlier?.hash === later.previous;

const isSpan = (part: Part | undefined): part is Span => part !== undefined && 'series' in part;

/** Covers the segments `first` to `last`. Both lists have the oldest first. */
export async function readSpans(
  log: ListedLog,
  first: number,
  last: number,
): Promise<{ spans: Span[]; faults: UnreadableObject[] }> {
  const steps: (readonly Part[])[] = [];
  for (let end = last; end >= first;) {
    const { start, parts } = await stepBack(log, first, end);
    steps.push(parts);
    end = start - 1;
  }
  const parts: Part[] = [];
  for (const part of steps.reverse().flat()) append(log.store, parts, part);
  return { spans: parts.filter(isSpan), faults: parts.filter((part) => part instanceof UnreadableObject) };
}

function append(store: BackupStore, parts: Part[], part: Part): void {
  const before = parts.at(-1);
  if (!isSpan(before) || !isSpan(part) || part.series === part.first) parts.push(part);
  else if (!continues(before, part)) parts.push(brokenChain(store, part.first), part);
  else if (isPause(before.lastExact, part.opening)) parts.push(part);
  else parts[parts.length - 1] = { ...before, last: part.last, lastExact: part.lastExact, hash: part.hash };
}

/** Covers the segments from `end` back to some `start`, which is not before `first`. */
async function stepBack(
  log: ListedLog,
  first: number,
  end: number,
): Promise<{ start: number; parts: readonly Part[] }> {
  const { store, sizes, cache } = log;
  const start = Math.max(first, blockStart(end));
  const key = `${start} ${end} ${sizes.sum(start, end)}`;
  if (cache.has(key)) return { start, parts: cache.get(key)! };
  const segment = await readSegment(store, end).catch(asFault);
  if (segment instanceof UnreadableObject) {
    // A missing key can affect the segments of many days.
    if (segment.reason === 'BACKUP_KEY_WRONG') return { start: first, parts: [segment] };
    let lost = end;
    while (lost > first && sizes.sum(lost - 1, lost) === 0) lost -= 1;
    if (lost === end) return { start: end, parts: [segment] };
    const fault = `is missing or empty, and so is each one up to number ${end}`;
    return { start: lost, parts: [new UnreadableObject(store.pathOf(segmentName(lost)), fault)] };
  }
  const { totals } = segment.header;
  if (totals !== undefined) {
    const span = spanOf(await oldestIntact(log, Math.max(first, totals.resumed), segment), segment);
    return { start: span.first, parts: [span] };
  }
  const parts: Part[] = [];
  for await (const each of readSegments(store, start, end))
    append(store, parts, 'header' in each ? spanOf(each, each) : each);
  if (parts.every(isSpan)) cache.set(key, parts);
  return { start, parts };
}

/** Returns the oldest segment, not before `first`, from which the listed sizes add up to the total of `newest`. */
async function oldestIntact({ store, sizes }: ListedLog, first: number, newest: Segment): Promise<Segment> {
  let intact = newest;
  for (
    let low = first, probe = first;
    low < intact.header.number;
    probe = Math.floor((low + intact.header.number) / 2)
  ) {
    const segment = await readSegment(store, probe).catch(asFault);
    const { number, totals } = intact.header;
    const bytesBefore = totals!.bytesBefore - sizes.sum(probe, number - 1);
    if ('header' in segment && segment.header.totals?.bytesBefore === bytesBefore) intact = segment;
    else low = probe + 1;
  }
  return intact;
}
