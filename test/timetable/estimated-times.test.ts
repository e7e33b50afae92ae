/** Tests the times of stops that have none in the feed, for new runs and for runs that are published with evenly divided times. */
import { describe, expect, it, vi } from 'vitest';
import { renderOutline } from '../../src/cli/commands/timetable/outline.js';
import type { RunPlan } from '../../src/client/index.js';
import { matchFeed } from '../../src/railway/timetable/match/match-feed.js';
import { timeOf } from '../../src/railway/timetable/run-names.js';
import { type Feed, planOf, RailwayInMemory, type Trip } from './railway-in-memory.js';

/** B lies at a twentieth of the way from A to C. */
const STOPS =
  'stop_id,stop_name,stop_lat,stop_lon\nA,Aport,50,8\nB,Bport,50.1,8\nC,Cport,52,8\nD,Dport,53,8\nE,Eport,52,9\n';
const located = (trips: readonly Trip[]): Feed => ({ trips, files: { 'stops.txt': STOPS } });
const timeAtB = ({ stops }: RunPlan): string =>
  timeOf(stops.find(({ station }) => station === 'B')!.departureS);

describe('a stop without a time', () => {
  it.each([
    ['by shape_dist_traveled', ['0', '50', '200'], STOPS, '08:30'],
    ['by the coordinates', ['0', '', '200'], STOPS, '08:06'],
    ['by the coordinates', ['0', '250', '200'], STOPS, '08:06'],
    ['by the coordinates', ['0', '0', '0'], STOPS, '08:06'],
    ['by the coordinates', ['0', '0', '200'], STOPS, '08:06'],
    ['by the coordinates', ['0', '200', '200'], STOPS, '08:06'],
    ['at even intervals', ['0', 'far', '200'], STOPS.replace('50.1,8', ','), '09:00'],
  ])('gets one %s with the distances %j, and is named', async (basis, [a, b, c], stops, time) => {
    const plan = await planOf({
      trips: [{ id: 't', number: '101', calls: 'A 480, C 600' }],
      files: {
        'stops.txt': stops,
        'stop_times.txt': `trip_id,arrival_time,departure_time,stop_id,stop_sequence,shape_dist_traveled
t,08:00:00,08:00:00,A,1,${a}\nt,,,B,2,${b}\nt,10:00:00,10:00:00,C,3,${c}\n`,
      },
    });
    expect(Array.from(plan.runs(), timeAtB)).toEqual([time]);
    expect(renderOutline(plan)).toContain(
      `stop_times.txt:3: ESTIMATED_TIME: Bport has no time in trip t and possibly others, so tickets show one that is estimated ${basis}`,
    );
  });

  it('is named once, also after many other warnings', async () => {
    const trips = Array.from({ length: 1_001 }, (_, at) => ({
      id: `t${at}`,
      calls: `A ${at}, B, C ${at + 120}`,
    }));
    const plan = await planOf(located(trips));
    expect(renderOutline(plan).match(/Bport has no time/g)).toHaveLength(1);
  });
});

describe.each<[string, string[], string]>([
  ['a train', ['A 480, B, C 600'], '101'],
  ['a train without a number', ['A 480, B, C 600'], ''],
  ['a through train', ['E 400, A 470', 'A 480, B, C 600'], '101'],
  ['a shortened portion', ['A 480, B, C 600, E 650', 'A 480, B, C 600, D 660'], '101'],
])('%s that is published with evenly divided times', (_, calls, number) => {
  const trips = calls.map((each, at) => ({ id: `t${at}`, number, calls: each }));
  const feed = located(trips);
  const UNCHANGED = { published: 0, differing: [], offSale: [], cancelled: [], ambiguous: [], conflicts: [] };

  async function publishedBefore(): Promise<[RailwayInMemory, string]> {
    const railway = new RailwayInMemory();
    await railway.import(
      located(trips.map((trip) => ({ ...trip, calls: trip.calls.replace('B,', 'B 540,') }))),
    );
    return [railway, [...railway.runs.keys()].at(-1)!];
  }

  it('keeps them, while a new date gets the estimate', async () => {
    const [railway] = await publishedBefore();
    const count = railway.runs.size;
    expect(await railway.import(feed, { days: 2 })).toMatchObject({ ...UNCHANGED, published: count });
    expect(await railway.import(feed, { days: 2 })).toMatchObject({ ...UNCHANGED, alreadyThere: 2 * count });
    expect([...new Set(Array.from(railway.runs.values(), timeAtB))]).toEqual(['09:00', '08:06']);
  });

  it('is found for realtime updates with its published times', async () => {
    const [railway] = await publishedBefore();
    const { timetable } = await matchFeed(railway.client.tickets, await planOf(feed), {});
    expect(Array.from(timetable.trips(), ({ planned }) => timeAtB(planned))).toEqual(
      trips.map(() => '09:00'),
    );
  });

  it('stays on sale if staff have retimed it', async () => {
    const [railway, name] = await publishedBefore();
    railway.amendByHand(name, ({ stops }) => ({
      stops: stops.map((stop) => ({
        ...stop,
        arrivalS: stop.arrivalS + 60,
        departureS: stop.departureS + 60,
      })),
    }));
    expect(await railway.import(feed)).toMatchObject({ ...UNCHANGED, overridden: [name] });
  });

  it('stays on sale if staff have changed its coaches', async () => {
    const [railway, name] = await publishedBefore();
    railway.amendByHand(name, ({ coaches }) => ({ coaches: [{ ...coaches[0]!, rows: 1 }] }));
    expect(await railway.import(feed)).toMatchObject({ ...UNCHANGED, overridden: [name] });
  });

  it('gets the estimate when the feed retimes it', async () => {
    const [railway, name] = await publishedBefore();
    railway.amend(
      await railway.import(
        located(trips.map((trip) => ({ ...trip, calls: trip.calls.replace('C 600', 'C 620') }))),
      ),
    );
    expect(timeAtB(railway.runs.get(name)!)).toBe('08:07');
  });
});

it('reads no run that is unchanged since it was published with evenly divided times', async () => {
  const railway = new RailwayInMemory();
  await railway.import(located([{ id: 't', calls: 'A 480, B 540, C 600' }]));
  const read = vi.spyOn(railway.client.tickets, 'run');
  expect(await railway.import(located([{ id: 't', calls: 'A 480, B, C 600' }]))).toMatchObject({
    alreadyThere: 1,
  });
  expect(read).not.toHaveBeenCalled();
});
