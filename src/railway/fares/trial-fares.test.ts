/** Tests the trial fares, with and without coordinates. */
import { expect, it } from 'vitest';
import { writeFeed } from '../timetable/testing/feeds.js';
import { loadTrialFares } from './trial-fares.js';

/** The journey takes three hours, and one degree of latitude is 111 km. */
const TRIP = {
  line: 'west',
  train: 'ICE1',
  from: { station: 'K', name: 'Köln Hbf', departureMs: 0 },
  to: { station: 'B', name: 'Berlin Hbf', arrivalMs: 3 * 3_600_000 },
};

it.each([
  ['the straight line', '51.000,7', 200 + 1_110],
  ['the straight line, with a decimal comma', '"51,0","7,0"', 200 + 1_110],
  ['the travel time if the coordinates are empty', ',', 200 + 3_000],
  ['the travel time if the coordinates are 0, 0', '0,0', 200 + 3_000],
  ['the travel time if the coordinates are not degrees', '5651000,356000', 200 + 3_000],
])('charges by %s', async (_what, berlin, amount) => {
  const stops = `stop_id,stop_name,stop_lat,stop_lon\nK,Köln Hbf,50,7\nB,Berlin Hbf,${berlin}\n`;
  const { feed, isTrial } = await loadTrialFares(writeFeed({ 'stops.txt': stops }));
  expect([isTrial, feed?.of(TRIP)]).toMatchObject([true, { amount }]);
});
