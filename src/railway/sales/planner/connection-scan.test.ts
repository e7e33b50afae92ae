import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { TrainSchedule } from '../../../client/index.js';
import { addDays, HOUR_MS } from '../../../rules/dates.js';
import { dayNumber } from '../../../rules/stations/station-transfers.js';
import { dateIn } from '../../../text/time-zones.js';
import { DEFAULT_RULES } from '../rules/rules.js';
import {
  connectionFault,
  type TimedLeg,
  type TransferRules,
  type TransferStation,
} from '../rules/transfer-rules.js';
import { findItineraries, type Leg, type ScanQuery } from './connection-scan.js';
import { buildDayIndex } from './day-index.js';
import { Network } from './network.js';

/** The clocks of Berlin go back on this date. */
const DATE = '2026-10-25';
const DATES = [-2, -1, 0, 1, 2].map((days) => addDays(DATE, days));
const STATIONS: readonly TransferStation[] = [...'ABCDEFGH'].map((code) => ({
  code,
  name: `Station ${code}`,
  ...('CD'.includes(code) && { city: 'Twin' }),
}));
const ZONES: Readonly<Record<string, string>> = { B: 'Asia/Shanghai', E: 'America/Chicago' };

const scheduleOf = (train: string, stops: TrainSchedule['stops'], dates = [DATE]): TrainSchedule => ({
  line: 'main',
  train,
  stops,
  timezone: 'Europe/Berlin',
  dates,
  dayStartsMs: dates.map((date) => Date.parse(date) - HOUR_MS),
});

const search = (
  schedules: readonly TrainSchedule[],
  rules: TransferRules,
  query: ScanQuery,
  stations = STATIONS,
): Leg[][] => findItineraries(buildDayIndex(new Network({ schedules, stations }, rules), DATE), query);

interface Ride extends TimedLeg {
  readonly name: string;
  readonly date: string;
}

function ridesOf(
  schedules: readonly TrainSchedule[],
  { obstacles, full = [] }: ScanQuery,
  stations = STATIONS,
): Ride[] {
  const stationOf = (code: string): TransferStation => stations.find((each) => each.code === code)!;
  return schedules.flatMap(({ train, stops, dates, dayStartsMs, timezone }) =>
    dates.flatMap((date, day) => {
      const lateS = obstacles.findLast(({ run }) => run.train === train && run.date === date)?.lateS ?? 0;
      const msOf = (seconds: number): number => dayStartsMs[day]! + 1_000 * seconds;
      return stops.flatMap((from, first) =>
        stops.flatMap((to, last) => {
          if (last <= first || from.boarding || to.alighting || lateS === Infinity) return [];
          if (
            full.some(
              ({ run, fromStop, toStop }) =>
                run.train === train && run.date === date && first <= fromStop && toStop <= last,
            )
          )
            return [];
          return {
            run: { line: 'main', train, date },
            name: `${train} ${date} ${first} ${last}`,
            date: dateIn(from.timezone ?? timezone, msOf(from.departureS)),
            from: stationOf(from.station),
            to: stationOf(to.station),
            departureMs: msOf(from.departureS),
            arrivalMs: msOf(to.arrivalS),
            delay: { departureS: 0, arrivalS: lateS },
          };
        }),
      );
    }),
  );
}

/** Lists every sequence of rides that the order service would accept, and keeps those that no other one beats. */
function bruteForce(
  rides: readonly Ride[],
  rules: TransferRules,
  { from, to, changes }: ScanQuery,
): Ride[][] {
  const all: Ride[][] = [];
  const visit = (legs: Ride[]): void => {
    const last = legs.at(-1)!;
    if (last.arrivalMs - legs[0]!.departureMs > rules.longestJourney || connectionFault(rules, legs)) return;
    if (to.includes(last.to.code)) all.push(legs);
    if (legs.length > changes) return;
    for (const ride of rides)
      if (
        ride.departureMs >= last.arrivalMs &&
        (legs.length < changes || to.includes(ride.to.code)) &&
        legs.every(({ run }) => run.train !== ride.run.train || run.date !== ride.run.date)
      )
        visit([...legs, ride]);
  };
  for (const ride of rides) if (from.includes(ride.from.code)) visit([ride]);
  const isAsGood = (a: Ride[], b: Ride[]): boolean =>
    a[0]!.departureMs >= b[0]!.departureMs &&
    a.at(-1)!.arrivalMs <= b.at(-1)!.arrivalMs &&
    a.length <= b.length;
  return all.filter(
    (each) => each[0]!.date === DATE && !all.some((other) => isAsGood(other, each) && !isAsGood(each, other)),
  );
}

const code = fc.constantFrom(...STATIONS.map((each) => each.code));
/** Times are whole hours, so that ties and exactly sufficient changes are frequent. */
const hours = (min: number, max: number) => fc.integer({ min, max }).map((count) => count * HOUR_MS);
const railway = fc
  .array(
    fc.tuple(
      fc.nat(26),
      fc.subarray(DATES, { minLength: 2 }),
      fc.array(fc.tuple(code, fc.nat(4), fc.nat(1), fc.nat(11)), { minLength: 2, maxLength: 4 }),
    ),
    { minLength: 6, maxLength: 12 },
  )
  .map((trains) =>
    trains.map(([start, dates, calls], at) => {
      let departureS = 3_600 * start;
      const stops = calls.map(([station, ride, dwell, use]) => {
        const arrivalS = departureS + 3_600 * ride;
        departureS = arrivalS + 3_600 * dwell;
        const timezone = ZONES[station];
        return {
          station,
          name: station,
          arrivalS,
          departureS,
          ...(timezone && { timezone }),
          ...(use === 5 && { boarding: 'none' as const }),
          ...(use === 6 && { alighting: 'none' as const }),
        };
      });
      return scheduleOf(`T${at}`, stops, dates);
    }),
  );
const anyRules = fc.record({
  minTransfer: hours(1, 2),
  cityTransfer: fc.option(hours(1, 3)),
  longestJourney: hours(12, 48),
  transfers: fc
    .array(fc.tuple(code, code, fc.option(hours(1, 3))), { maxLength: 3 })
    .map((rows) => new Map(rows.map(([from, to, ms]) => [from, new Map([[`Station ${to}`, ms]])]))),
});
const anyQuery = fc.record({
  from: fc.constantFrom(['A'], ['B'], ['E'], ['C'], ['C', 'D']),
  to: fc.constantFrom(['F'], ['G'], ['G', 'H']),
  changes: fc.constantFrom(2, 2, 2, 1, 0),
  obstacles: fc.array(
    fc.record({
      run: fc.nat(8).map((at) => ({ line: 'main', train: `T${at}`, date: DATE })),
      lateS: fc.constantFrom(1, 7_200, Infinity),
    }),
    { maxLength: 3 },
  ),
});

it('finds exactly the itineraries that a brute force finds', async () => {
  const summary = (legs: readonly (Ride | Leg)[]): string =>
    `${legs[0]!.departureMs} ${legs.length} ${legs.at(-1)!.arrivalMs}`;
  const lengths = new Set<number>();
  await fc.assert(
    fc.property(railway, anyRules, anyQuery, (schedules, rules, query) => {
      const expected = bruteForce(ridesOf(schedules, query), rules, query);
      const found = search(schedules, rules, query);
      expect(found.map(summary)).toEqual([...new Set(expected.map(summary))].sort());
      for (const legs of found) {
        lengths.add(legs.length);
        expect(expected.map((rides) => rides.map(({ name }) => name))).toContainEqual(
          legs.map(({ run, fromStop, toStop }) => `${run.train} ${run.date} ${fromStop} ${toStop}`),
        );
      }
    }),
    { numRuns: 1_000 },
  );
  expect([...lengths].sort()).toEqual([1, 2, 3]);
});

it('follows transfers between particular trains, and avoids full stretches, as a brute force does', async () => {
  const trains = fc.array(
    fc.nat(8).map((at) => ({ line: 'main', train: `T${at}` })),
    { maxLength: 4 },
  );
  const transfer = fc.record(
    {
      to: fc.option(code, { freq: 2 }),
      neededS: fc.constantFrom(0, 3_600, 18_000),
      arriving: trains,
      departing: trains,
      days: fc.subarray([dayNumber(DATE)]),
    },
    { requiredKeys: ['to', 'arriving', 'departing', 'days'] },
  );
  const anyStations = fc.tuple(
    ...STATIONS.map((station) =>
      fc.array(transfer, { maxLength: 3 }).map((rows) => ({
        ...station,
        transfers: rows.map((row) => ({ ...row, to: row.to ?? station.code, rank: 0 })),
      })),
    ),
  );
  const anyFull = fc.array(
    fc.tuple(fc.nat(8), fc.nat(2)).map(([at, fromStop]) => ({
      run: { line: 'main', train: `T${at}`, date: DATE },
      fromStop,
      toStop: fromStop + 1,
    })),
  );
  const summary = (legs: readonly (Ride | Leg)[]): string =>
    `${legs[0]!.departureMs} ${legs.length} ${legs.at(-1)!.arrivalMs}`;
  await fc.assert(
    fc.property(
      railway,
      anyRules,
      anyQuery,
      anyStations,
      anyFull,
      (schedules, rules, asked, stations, full) => {
        const query = { ...asked, full };
        const found = search(schedules, rules, query, stations);
        const expected = bruteForce(ridesOf(schedules, query, stations), rules, query);
        expect(found.map(summary)).toEqual([...new Set(expected.map(summary))].sort());
      },
    ),
    { numRuns: 500, seed: 1 },
  );
});

/** Trains are written as stations with their hours. */
const schedulesOf = (trains: readonly string[]): TrainSchedule[] =>
  trains.map((text) =>
    scheduleOf(
      text,
      text.split(' ').map((call) => ({
        station: call[0]!,
        name: call,
        arrivalS: 3_600 * Number(call.slice(1)),
        departureS: 3_600 * Number(call.slice(1)),
      })),
    ),
  );

/** Searches from A to H. */
function routeOn(...trains: string[]): string[] {
  return search(schedulesOf(trains), DEFAULT_RULES, { from: ['A'], to: ['H'], changes: 2, obstacles: [] })
    .flat()
    .map((leg) => leg.fromStation + leg.toStation);
}

it('changes at the first common station instead of riding out and back', () => {
  expect(routeOn('A6 F7 G8', 'G9 F10 H11')).toEqual(['AF', 'FH']);
});

it('prefers a change within a station to an equally fast one across a city', () => {
  expect(routeOn('A6 C7 G8', 'D10 G11 H12')).toEqual(['AG', 'GH']);
});

it('finds the journey that boarding one run twice would beat', () => {
  const full = [{ run: { line: 'main', train: 'A6 F7 G12 H13', date: DATE }, fromStop: 1, toStop: 2 }];
  const found = search(schedulesOf(['A6 F7 G12 H13', 'F8 G9', 'G13 H14']), DEFAULT_RULES, {
    from: ['A'],
    to: ['H'],
    changes: 2,
    obstacles: [],
    full,
  });
  expect(found.map((legs) => legs.map(({ run }) => run.train))).toEqual([
    ['A6 F7 G12 H13', 'F8 G9', 'G13 H14'],
  ]);
});

it('finds nothing in an empty timetable', () => {
  expect(routeOn()).toEqual([]);
});
