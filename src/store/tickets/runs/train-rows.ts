/**
 * Decides the key of a train's row in its line's index. Index rows sort by train and date, like runs, so a group split divides
 * both at the same place.
 *
 * A train's row normally sorts after all its dates, so it belongs to the group that has the train's last dates. If a split
 * divides the dates, a group with only earlier dates gets its own row for the train. That row sorts at the start of that group's
 * dates.
 */
import type { RowKey } from '../../state/bucket.js';
import { FIRST_DATE, runBucket, trainRouteKey, trainRow } from '../buckets.js';
import { encodeTrain, type LineIndex } from './line-index.js';

const isWithin = (bound: string, train: string): boolean =>
  bound.length > train.length && bound.startsWith(train);

/** `start` and `end` are the bounds of the group's range, as latin1 strings. */
export function trainRowIn(line: string, train: string, start: string, end: string): RowKey {
  const key = trainRouteKey(line, train);
  if (!isWithin(end, key)) return trainRow(train);
  return trainRow(train, isWithin(start, key) ? start.slice(key.length) : FIRST_DATE);
}

/** If a split cuts among the dates of a train, returns the row changes that give each half a row with its own dates. */
export function splitTrain(
  index: LineIndex,
  start: string,
  cut: string,
  end: string,
): readonly (readonly [RowKey, Uint8Array | undefined])[] {
  const train = index.inOrder().find(({ name }) => isWithin(cut, trainRouteKey(index.line, name)));
  if (train === undefined) return [];
  const { line } = index;
  const stays = (date: string): boolean => runBucket(line, train.name, date) < cut;
  const before = trainRowIn(line, train.name, start, end);
  const rows: [RowKey, Uint8Array | undefined][] = [];
  for (const [row, owns] of [
    [trainRowIn(line, train.name, start, cut), stays],
    [trainRowIn(line, train.name, cut, end), (date: string) => !stays(date)],
  ] as const) {
    if ([...train.dates.keys()].some(owns)) rows.push([row, encodeTrain(train, owns)]);
    else if (row === before) rows.push([row, undefined]);
  }
  return rows;
}
