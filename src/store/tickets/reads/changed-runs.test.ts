import { expect, it, vi } from 'vitest';
import { pb } from '../../../proto/index.js';
import { TTL_ENTRY_FORMAT } from '../../../proto/versions.js';
import { addDays } from '../../../rules/dates.js';
import { lineBucket, runBucket } from '../buckets.js';
import { LineIndex } from '../runs/line-index.js';
import { publish, RUN, setSaleTimes, T0 } from '../testing/commands.js';
import { Replica } from '../testing/replica.js';
import { changedInKeys, changedOnDates } from './changed-runs.js';
import { listRuns } from './line-reads.js';

/** The last two sort differently in UTF-8, which orders the keys, than in UTF-16. */
const TRAINS = ['G10', 'G1', 'G2', '\u{1f684}', '\uff27'];
const DATES = Array.from({ length: 180 }, (_, at) => addDays(RUN.date, at));
const RUNS = DATES.flatMap((date) =>
  TRAINS.map((train) => ({ train, date, bucket: runBucket('east', train, date) })),
);
const ALL_KEYS = { start: '', end: '\xff', next: '' };
const rowOf = (_: string, train: string) => `t${train}`;
const bucketsOf = (runs: Iterable<{ bucket: string }>) => Array.from(runs, ({ bucket }) => bucket);

function published(): LineIndex {
  const index = new LineIndex(lineBucket('east'), rowOf);
  for (const { train, date } of RUNS)
    index.setRun(train, date, { stops: [], timezone: 'UTC', dayStartMs: 0 }, {});
  return index;
}

function reloaded(index: LineIndex, rows: Map<string, Uint8Array>): LineIndex {
  index.flush((key, value) => (value ? rows.set(key, value) : rows.delete(key)));
  for (const steps = LineIndex.adopt(index.bucket, rows, rowOf); ;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

it.each([1, 2, 3])(
  'finds the runs that a full scan finds, also after late revisions and restarts (seed %i)',
  (seed) => {
    let state = seed;
    const below = (bound: number) => {
      state = (state * 48_271) % 2_147_483_647;
      return state % bound;
    };
    const [truth, rows] = [new Map(RUNS.map((run) => [run, 1])), new Map<string, Uint8Array>()];
    let index = published();
    for (let now = 100; now < 2_000; now += 1) {
      const run = RUNS[below(RUNS.length)]!;
      if (!truth.has(run)) continue;
      truth.set(run, Math.max(truth.get(run)!, now - below(50)));
      index.revisions.set(run.train, run.date, truth.get(run)!);
      if (below(30) === 0) {
        expect(index.revisions.take(run.train, run.date)).toBe(truth.get(run));
        index.removeRun(run.train, run.date);
        truth.delete(run);
      }
      if (below(300) === 0) index = reloaded(index, rows);
      if (below(20) > 0) continue;
      const after = [0, 1, below(now), now - below(60)][below(4)]!;
      const changed = RUNS.filter((each) => (truth.get(each) ?? 0) > after);
      const dates = new Set(DATES.slice(below(180)).slice(0, below(2) ? 1 : 90));
      expect(bucketsOf(changedOnDates(index, after, dates)).sort()).toEqual(
        bucketsOf(changed.filter(({ date }) => dates.has(date))).sort(),
      );
      const [start = '', at = '', end = ''] = [0, 1, 2].map(() => RUNS[below(RUNS.length)]!.bucket).sort();
      for (const next of ['', at, `${at}o1`])
        expect(bucketsOf(changedInKeys(index, after, { start, end, next }))).toEqual(
          bucketsOf(changed)
            .filter((key) => key >= (next ? at : start) && key < end)
            .sort(),
        );
    }
  },
);

it('visits one date for a load, one train for a page of the feed, and no unchanged run for a poll', () => {
  const index = published();
  for (const [at, { train, date }] of RUNS.entries()) index.revisions.set(train, date, 2 + at);
  const visits = vi.spyOn(index.revisions, 'of');
  expect(changedOnDates(index, RUNS.length, new Set(DATES))).toHaveLength(1);
  expect([...changedInKeys(index, RUNS.length, ALL_KEYS)]).toHaveLength(1);
  expect(visits).toHaveBeenCalledTimes(0);
  expect(changedOnDates(index, 0, new Set([RUN.date]))).toHaveLength(TRAINS.length);
  expect(visits).toHaveBeenCalledTimes(TRAINS.length);
  changedInKeys(index, 0, { ...ALL_KEYS, next: runBucket('east', 'G2', RUN.date) }).next();
  expect(visits).toHaveBeenCalledTimes(TRAINS.length + DATES.length);
});

it("lists only a line's last dates", () => {
  const replica = new Replica();
  for (const date of DATES.slice(0, 4).reverse()) replica.one(T0, publish({ run: { ...RUN, date } }));
  replica.one(T0, publish({ run: { ...RUN, train: 'Z9' } }));
  const { runs } = listRuns(replica.machine, new pb.ListRunsRequest({ line: RUN.line, lastDates: 2 }));
  expect(runs?.map(({ run }) => run?.date)).toEqual(DATES.slice(2, 4));
});

it('indexes opening times only in entries of format 20, and never keeps outdated ones', () => {
  const replica = new Replica();
  replica.format = TTL_ENTRY_FORMAT - 1;
  replica.one(T0, publish());
  const indexed = [-1, 0, -1].map((step, at) => {
    replica.format = TTL_ENTRY_FORMAT + step;
    replica.one(T0, setSaleTimes({ opensMs: [T0 + at] }));
    replica.restart();
    return replica.machine.state.line(RUN.line).trains.get(RUN.train)?.dates.get(RUN.date)?.lastOpeningMs;
  });
  expect(indexed).toEqual([undefined, T0 + 1, undefined]);
});
