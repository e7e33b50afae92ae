/** Tests that a row of the rule `transfers` with a misspelt station lets no change be sold that it may have been meant to forbid. */

import { expect, it } from 'vitest';
import { MINUTE_MS } from '../../../rules/dates.js';
import { readRules } from '../../sales/rules/rules.js';
import { Connections, type Ride } from './connections.js';

const STATIONS = ['VNP', 'NKH', 'AOH', 'TIP'].map((code) => ({ code, name: `${code} station` }));

const tickets = {
  stations: async (names: readonly string[]) =>
    names.map((asked) => {
      const station = STATIONS.find(
        ({ code, name }) => [code, name].includes(asked.toUpperCase()) || name === asked,
      );
      return { asked, lines: [], near: [], ...(station && { station }) };
    }),
};

const ride = (from: string, to: string, minute: number): Ride => ({
  run: { line: 'jinghu', train: from, date: '2026-12-01' },
  from: { station: from, name: from },
  to: { station: to, name: to },
  departureMs: minute * MINUTE_MS,
  arrivalMs: (minute + 60) * MINUTE_MS,
});

/** Checks a change of 30 minutes at NKH. */
const check = (rows: string) =>
  new Connections(tickets, readRules(`transfers: [${rows}]`, 'rules.yaml'), {}).check(
    [ride('VNP', 'NKH', 0), ride('NKH', 'AOH', 90)],
    [],
  );

it.each([
  ['{ from: NHK, time: off }', 'NHK'],
  ['{ from: NHK, time: 31m }', 'NHK'],
  ['{ from: nkh, time: off }', 'nkh'],
  ['{ from: NKH, to: NHK, time: off }', 'NHK'],
])('refuses a change that %s may forbid', async (rows, name) => {
  await expect(check(rows)).rejects.toMatchObject({
    reason: 'BAD_CONNECTION',
    message: expect.stringContaining(`unknown station ${name}`),
  });
});

it.each([
  '{ from: NHK, time: 30m }',
  '{ from: TIP station, time: off }',
  '{ from: TIP, to: NHK, time: off }',
  '{ from: NKH, time: 25m }, { from: NHK, time: off }',
])('sells a change that %s cannot forbid', async (rows) => {
  expect(await check(rows)).toHaveLength(2);
});
