/**
 * Reads the stops and dates of a line's trains, page by page, from the line's index alone. A page is named by the hash of its content, so
 * a caller that polls receives only the pages that changed, whichever replica responds.
 */
import { pb } from '../../../proto/index.js';
import { contentHash } from '../../../rules/trains/plan-hash.js';
import type { LineIndex, Pattern, Train } from '../runs/line-index.js';

/** A page ends with the train that brings it to this many stops and dates, which take about 100 kB. */
const PAGE_ITEMS = 4_000;

interface PageHeader {
  readonly hash: string;
  readonly nextAfterTrain: string;
}

/** The headers of the pages by their cursor, for each version of a line's timetable. They spare an unchanged poll the encoding. */
const headers = new WeakMap<LineIndex['timetable'], Map<string, PageHeader>>();

const scheduleIds = new WeakMap<Pattern, string>();

/** The id depends only on the stops and the time zone, so all replicas agree on it. */
export function scheduleIdOf(pattern: Pattern): string {
  return scheduleIds.getOrInsertComputed(pattern, () => contentHash(Buffer.from(pattern.identity)));
}

export function timetablePage(
  index: LineIndex,
  request: pb.GetTimetableRequest,
): pb.GetTimetableResponse.$Properties {
  const afterTrain = request.afterTrain;
  const known = request.knownHashes;
  const kept = headers.get(index.timetable) ?? new Map<string, PageHeader>();
  const cached = kept.get(afterTrain);
  if (cached !== undefined && known.includes(cached.hash)) return { ...cached };

  const schedules: pb.TrainSchedule.$Properties[] = [];
  const trains = index.inOrder().filter(({ name }) => name > afterTrain);
  let nextAfterTrain = '';
  let items = 0;
  for (const train of trains) {
    schedules.push(...schedulesOf(train));
    items += train.patterns.reduce((sum, { stops }) => sum + stops.length, train.dates.size);
    if (items < PAGE_ITEMS || train === trains.at(-1)) continue;
    nextAfterTrain = train.name;
    break;
  }
  const hash = contentHash(pb.GetTimetableResponse.encode({ schedules }).finish());
  // Only a train's name is kept as a cursor, because a caller could otherwise fill the memory with invented ones.
  if (afterTrain === '' || index.trains.has(afterTrain))
    headers.set(index.timetable, kept.set(afterTrain, { hash, nextAfterTrain }));
  if (known.includes(hash)) return { hash, nextAfterTrain };
  return {
    hash,
    nextAfterTrain,
    schedules: schedules.filter(({ dates }) => dates?.length),
    idleSchedules: schedules.filter(({ dates }) => !dates?.length),
  };
}

function schedulesOf({ name, patterns, dates }: Train): pb.TrainSchedule.$Properties[] {
  const running = [...dates.values()]
    .filter(({ cancelled, suspended }) => !cancelled && !suspended)
    .sort((a, b) => (a.date < b.date ? -1 : 1));
  const used = new Set(Array.from(dates.values(), ({ pattern }) => pattern));
  return patterns.flatMap((pattern, number) => {
    if (!used.has(number)) return [];
    const { stops, timezone } = pattern;
    const runs = running.filter((run) => run.pattern === number);
    return {
      id: scheduleIdOf(pattern),
      train: name,
      stops: [...stops],
      timezone,
      dates: runs.map(({ date }) => date),
      dayStartsMs: runs.map(({ dayStartMs }) => dayStartMs),
    };
  });
}
