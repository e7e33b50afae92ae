/** Finds the changes that an operator must know of before going back: writes, imports, amendments, deletions and erasures. */
import { type Contents, type Progressing, segmentsFrom } from './backup-contents.js';
import { asFault, type BackupStore } from './backup-store.js';
import { withoutBackdated } from './bases.js';
import { ChangeList, type ListedChange } from './change-list.js';
import { UnreadableObject } from './encryption.js';
import { readErasures } from './erasure-index.js';
import type { Usable } from './restore-point.js';
import { addChanges, type Changes, noChanges } from './segment-changes.js';
import { blockStart, type Point, readSegment, readSegments, type Segment, type Totals } from './segments.js';

/** Lists the imports, amendments, cancellations, large deletions and erasures since a time. It continues after a fault. */
export async function changesSince(
  job: Progressing,
  contents: Contents,
  sinceMs: number,
  onFault?: (fault: UnreadableObject) => void,
): Promise<ListedChange[]> {
  const start =
    withoutBackdated(contents.bases, Infinity).findLast(({ first }) => first.endedMs <= sinceMs)?.number ??
    contents.first;
  const list = new ChangeList();
  let before: Point | undefined;
  for await (const segment of segmentsFrom(job, contents, start)) {
    if (segment instanceof UnreadableObject) {
      onFault?.(segment);
      continue;
    }
    const { writtenMs: atMs, point } = segment.header;
    // A segment from before the time adds no change, but it still separates its neighbours.
    list.add({ logs: atMs >= sinceMs ? segment.logs : [] }, atMs, before);
    if (point?.exact && segment.base !== undefined) before = point;
  }
  return list.changes;
}

export interface Discarded extends Pick<Changes, 'writes' | 'purchases' | 'erased'> {
  /** False if a gap or an unreadable segment may hide more. */
  isWhole: boolean;
}

/** Returns the changes that a restore of the point discards. It subtracts running totals, and reads the segments that have none. */
export async function changesAfter(
  job: Progressing,
  { store, last }: Contents,
  { header }: Usable,
): Promise<Discarded> {
  const index = await readErasures(store, header.number + 1);
  const changes = { ...noChanges(), erased: new Set([...index.values()].flat().sort()), isWhole: true };
  const progress = job.progress('counting later writes', last - header.number);
  const isOwn = (segment: Segment | UnreadableObject): boolean =>
    'header' in segment && segment.header.series === header.series;
  try {
    for (let end = last; end > header.number; progress.update(last - end)) {
      const segment = await readSegment(store, end).catch(asFault);
      if ('header' in segment && segment.header.totals) {
        const { since, writes, purchases } = segment.header.totals;
        const from = since > header.number ? { number: since - 1, totals: undefined } : header;
        changes.writes += writes - (from.totals?.writes ?? 0);
        changes.purchases += purchases - (from.totals?.purchases ?? 0);
        changes.isWhole &&= isOwn(segment);
        await addUnindexed({ store, indexed: [...index.keys()], changes }, from, segment);
        end = from.number;
        continue;
      }
      const start = Math.max(header.number + 1, blockStart(end));
      for await (const each of readSegments(store, start, end)) {
        changes.isWhole &&= isOwn(each);
        if ('header' in each) addChanges(changes, each);
      }
      end = start - 1;
    }
  } finally {
    progress.stop();
  }
  const { writes, purchases, erased, isWhole } = changes;
  return { writes, purchases, erased, isWhole };
}

/** Finds the erasures after `from` and up to `to` that the index lacks, with a binary search. */
async function addUnindexed(
  search: { readonly store: BackupStore; readonly indexed: readonly number[]; readonly changes: Discarded },
  from: { readonly number: number; readonly totals?: Totals | undefined },
  to: Segment,
): Promise<void> {
  const { store, changes } = search;
  const { number, totals } = to.header;
  const indexed = search.indexed.filter((each) => each > from.number && each <= number);
  let lacking = (totals?.erasures ?? 0) - (from.totals?.erasures ?? 0) - indexed.length;
  if (lacking === 0) return;
  const middle =
    number - from.number > 1 &&
    (await readSegment(store, Math.floor((from.number + number) / 2)).catch(asFault));
  if (middle && 'header' in middle) {
    await addUnindexed({ ...search, indexed }, from, middle);
    return await addUnindexed({ ...search, indexed }, middle.header, to);
  }
  for await (const segment of readSegments(store, from.number + 1, number)) {
    if (segment instanceof UnreadableObject) continue;
    const { erased } = addChanges(noChanges(), segment);
    for (const buyer of erased) changes.erased.add(buyer);
    if (erased.size > 0 && !indexed.includes(segment.header.number)) lacking -= 1;
  }
  changes.isWhole &&= lacking === 0;
}
