import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { groupAvailabilityFrom } from '../../../client/itineraries/availability.js';
import { pb } from '../../../proto/index.js';
import { addDays } from '../../../rules/dates.js';
import { pairAt } from '../../../rules/trains/stop-pairs.js';
import { LineRuns } from './line-runs.js';

function heapBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return process.memoryUsage().heapUsed;
}

it('does not underestimate the memory of decoded runs with sales', () => {
  const train = { line: 'east', train: 'T' };
  const schedule = { ...train, id: 's', timezone: 'UTC', stops: [], dates: [], dayStartsMs: [] };
  const seatsLeft = Array<number>(pairAt(0, 10)).fill(1);
  const classes = ['first', 'second', 'sleeper'].map((name) => ({ class: name, seatsTotal: 9, seatsLeft }));
  const runs = new LineRuns({ id: 1, nodeId: 'n1', freshMs: 0 });
  const before = heapBytes();
  for (let days = 0; days < 5_000; days += 1) {
    const run = { ...train, date: addDays('2026-12-01', days) };
    const page = pb.GroupAvailability.encode({ runs: [{ run, schedule: schedule.id, classes }] }).finish();
    runs.update(groupAvailabilityFrom(pb.GroupAvailability.decode(page)).runs[0]!, () => schedule);
  }
  expect((heapBytes() - before) / runs.bytes).toBeLessThan(1.1);
});
