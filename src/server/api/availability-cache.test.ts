import { expect, it } from 'vitest';
import { addDays } from '../../rules/dates.js';
import { AvailabilityCache, ENTRY_BYTES } from './availability-cache.js';

const TODAY = '2026-12-01';
const TRAINS = ['G1', 'G3', 'G5'];
const ENCODED = Buffer.from([0, 0x80, 0xff]);
const TEN_DATES = 10 * TRAINS.length * (ENTRY_BYTES + ENCODED.length);
const machine = {};

const newCache = () => new AvailabilityCache({ wallMs: () => Date.parse(TODAY) }, TEN_DATES);
const runOf = (train: string, day: number, revision = 5) => ({
  bucket: `${train} ${day}`,
  line: 'east',
  train,
  date: addDays(TODAY, day),
  revision,
});

/** Reads dates in order, as a gateway does, and returns those that were cached. */
function load(cache: AvailabilityCache, from: number, to: number): number[] {
  const cached = [];
  for (let day = from; day < to; day += 1) {
    const missing = TRAINS.map((train) => runOf(train, day)).filter((run) => !cache.get(machine, run));
    for (const run of missing) cache.set(machine, run, ENCODED);
    if (missing.length === 0) cached.push(day);
    expect(cache.bytes).toBeLessThanOrEqual(TEN_DATES);
  }
  return cached;
}

it('returns a run only for its revision and its state machine', () => {
  const cache = newCache();
  cache.set(machine, runOf('G1', 0, 4), Buffer.alloc(99));
  cache.set(machine, runOf('G1', 0), ENCODED);
  expect(cache.get(machine, runOf('G1', 0))).toEqual(ENCODED);
  expect(cache.get(machine, runOf('G1', 0, 6))).toBeUndefined();
  expect(cache.get({}, runOf('G1', 0))).toBeUndefined();
  expect(cache.bytes).toBe(ENTRY_BYTES + ENCODED.length);
});

it('keeps the nearest dates and the date being read if the timetable is ten times too large', () => {
  const cache = newCache();
  load(cache, 0, 100);
  expect(load(cache, 0, 100)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  expect([load(cache, 50, 51), load(cache, 50, 51)]).toEqual([[], [50]]);
});

it('drops past dates first', () => {
  const cache = newCache();
  load(cache, -20, -10);
  load(cache, 0, 10);
  expect(load(cache, 0, 10)).toHaveLength(10);
});
