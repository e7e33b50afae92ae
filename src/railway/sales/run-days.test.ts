/** Lists the runs of a day from a simulated cluster. */
import { beforeAll, expect, it } from 'vitest';
import type { Cluster } from '../../../test/sim/cluster.js';
import { connect } from '../../../test/sim/split-world.js';
import { trainOnSale } from '../../../test/sim/train-on-sale.js';
import type { RailkvClient } from '../../client/index.js';
import { addDays } from '../../rules/dates.js';
import { runsOfDay } from './run-days.js';

const FIRST = '2026-12-10';
const STATIONS = ['A', 'B'].map((code) => ({ code, name: code }));
/** The departure and the arrival in hours from the start of the service date, and the service dates in days after `FIRST`. */
const TRAINS = {
  local: { hours: [12, 15], days: [0, 1, 2, 3, 4, 5] },
  night: { hours: [21, 31], days: [0, 1, 2, 3] },
  weekly: { hours: [12, 84], days: [0] },
  cruise: { hours: [12, 330], days: [0] },
  midnight: { hours: [24.5, 26], days: [2, 3] },
};

let cluster: Cluster;
let tickets: RailkvClient['tickets'];

beforeAll(async () => {
  ({ cluster } = await trainOnSale({ nodes: 1, replicas: 1, ackQuorum: 1 }, 1, []));
  ({ tickets } = await connect(cluster, 'railway'));
  await cluster.finish(tickets.registerLines([{ line: 'coast', name: 'Coast', stations: STATIONS }]));
  const coaches = [{ number: 1, class: 'second', rows: 1, letters: 'A' }];
  for (const [train, { hours, days }] of Object.entries(TRAINS))
    for (const date of days.map((day) => addDays(FIRST, day))) {
      const stops = STATIONS.map(({ code: station, name }, at) => ({
        station,
        name,
        arrivalS: 3_600 * hours[at]!,
        departureS: 3_600 * hours[at]!,
      }));
      const run = { line: 'coast', train, date };
      await cluster.finish(
        tickets.publish({ run, stops, coaches, timezone: 'UTC', dayStartMs: Date.parse(date) }),
      );
    }
});

async function listed(date: string): Promise<string> {
  const names: string[] = [];
  for await (const { run } of runsOfDay(tickets, 'coast', { date, nowMs: 0 }, {}))
    names.push(`${run.train} ${run.date.slice(8)}`);
  return names.join(', ');
}

it.each([
  ['2026-12-09', ''],
  ['2026-12-13', 'cruise 10, local 13, midnight 12, midnight 13, night 12, night 13, weekly 10'],
  ['2026-12-14', 'cruise 10, local 14, midnight 13, night 13'],
  ['2026-12-23', 'cruise 10'],
  ['2026-12-24', ''],
])('lists the runs that travel on %s, however long ago they left', async (date, expected) => {
  expect(await cluster.finish(listed(date))).toBe(expected);
});
