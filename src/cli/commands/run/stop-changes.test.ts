import { expect, it } from 'vitest';
import { describeStops } from './stop-changes.js';

it('a preview says which of two stations with one name changes', () => {
  const stops = [
    { station: 'BOS', name: 'Boston', arrivalS: 0, departureS: 0 },
    { station: 'BBY', name: 'Boston', arrivalS: 300, departureS: 300 },
    { station: 'PVD', name: 'Providence', arrivalS: 900, departureS: 900 },
  ];
  const run = { line: 'coast', train: '1', date: '2026-12-01' };
  const plan = { run, stops, coaches: [], dayStartMs: Date.parse(run.date), timezone: 'UTC' };
  const later = stops.map((stop, at) => (at === 0 ? stop : { ...stop, arrivalS: stop.arrivalS + 60 }));
  expect(describeStops(plan, later).map((line) => line.split(':')[0])).toEqual([
    'Boston (BBY)',
    'Providence',
  ]);
});
