/**
 * Finds the runs of a line that changed after a revision. Few changes are taken from the end of the line's list of revisions. If there
 * are many, only the wanted dates or keys are visited, so neither way costs more as the line gains dates.
 */
import { compareText } from '../../../env/sorted.js';
import type { BucketId } from '../../state/bucket.js';
import { runBucket, trainRouteKey } from '../buckets.js';
import type { LineIndex } from '../runs/line-index.js';
import type { Revised } from '../runs/run-revisions.js';

/** A run with the revision of its last change. */
export interface RunRevision extends Revised {
  readonly bucket: BucketId;
  readonly line: string;
}

/** The routed keys from `start` up to `end`, without those that a pass has finished before the place `next`. */
export interface KeysLeft {
  readonly start: string;
  readonly end: string;
  readonly next: string;
}

/** Up to this many changes are sorted again for each page. With more, one pass through the line's runs is cheaper. */
export const SORTED_CHANGES_MAX = 256;

const located = ({ line }: LineIndex, { train, date, revision }: Revised): RunRevision => ({
  bucket: runBucket(line, train, date),
  line,
  train,
  date,
  revision,
});

/** Returns the changed runs of some dates, in no particular order. */
export function changedOnDates(index: LineIndex, after: number, dates: ReadonlySet<string>): RunRevision[] {
  const few = index.revisions.after(after, dates.size * index.trains.size);
  if (few !== undefined) return few.filter(({ date }) => dates.has(date)).map((run) => located(index, run));
  const found: RunRevision[] = [];
  for (const { name: train, dates: published } of index.trains.values())
    for (const date of dates) {
      const revision = index.revisions.of(train, date);
      if (revision > after && published.has(date)) found.push(located(index, { train, date, revision }));
    }
  return found;
}

/** Generates the changed runs in key order. */
export function* changedInKeys(
  index: LineIndex,
  after: number,
  { start, end, next }: KeysLeft,
): Generator<RunRevision> {
  const isLeft = (key: string): boolean => key < end && (key >= next || next.startsWith(key));
  const inOrder = (runs: readonly Revised[]): RunRevision[] =>
    runs
      .map((run) => located(index, run))
      .filter(({ bucket }) => bucket >= start && isLeft(bucket))
      .sort((a, b) => compareText(a.bucket, b.bucket));
  const few = index.revisions.after(after, SORTED_CHANGES_MAX);
  if (few !== undefined) {
    yield* inOrder(few);
    return;
  }
  const trains = Array.from(index.trains.values(), ({ name, dates }) => ({
    key: trainRouteKey(index.line, name),
    train: name,
    dates,
  })).filter(({ key }) => (key >= start || start.startsWith(key)) && isLeft(key));
  for (const { train, dates } of trains.sort((a, b) => compareText(a.key, b.key))) {
    const runs = Array.from(dates.keys(), (date) => ({
      train,
      date,
      revision: index.revisions.of(train, date),
    }));
    yield* inOrder(runs.filter(({ revision }) => revision > after));
  }
}
