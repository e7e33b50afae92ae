import { expect, it } from 'vitest';
import type { NewRoom, RunSummary } from '../client/index.js';
import { runWith } from './testing/fakes.js';

/** Creates a room in a cluster that has a line for each zone. */
async function create(zones: readonly string[], ...options: string[]) {
  const tickets = {
    lines: async () => zones.map((zone) => ({ line: zone, name: zone, group: 1 })),
    async *runs(zone: string) {
      yield { fromTimezone: zone, toTimezone: zone } as RunSummary;
    },
  };
  let opens: string | undefined;
  const rooms = {
    async create(room: NewRoom) {
      opens = new Date(room.opensMs).toISOString();
      return { rateMax: 1, sellers: [], paused: false, serial: 1, createdMs: 1, unconfirmed: [], ...room };
    },
  };
  const args = [
    'room',
    'create',
    'spring',
    '--date',
    '2027-02-01',
    '--opens',
    '2027-01-18 08:00',
    ...options,
  ];
  return { ...(await runWith(args, { tickets, rooms })), opens };
}

it.each([
  [['Europe/Berlin'], [], '07:00'],
  [['Europe/Berlin', 'Europe/Prague'], [], '07:00'],
  [['Asia/Shanghai'], [], '00:00'],
  [['Europe/Berlin', 'Europe/Kyiv'], ['--line', 'Europe/Kyiv'], '06:00'],
  [['Europe/Berlin', 'Europe/Kyiv'], ['--timezone', 'Europe/Berlin'], '07:00'],
  [[], ['--timezone', 'Europe/Berlin'], '07:00'],
])('with trains in %j and the options %j, 08:00 is %s in UTC', async (zones, options, utc) => {
  const { opens, stdout } = await create(zones, ...options);
  expect(opens).toBe(`2027-01-18T${utc}:00.000Z`);
  if (!options.includes('--line')) expect(stdout).toContain('2027-01-18 08:00');
});

it.each([
  [[], 'no train is published yet'],
  [['Europe/Berlin', 'Africa/Lagos'], 'the trains run in Africa/Lagos and Europe/Berlin'],
])('refuses a time with trains in %j', async (zones, cause) => {
  const { code, stderr, opens } = await create(zones);
  expect([code, opens]).toEqual([2, undefined]);
  expect(stderr).toMatch(new RegExp(`${cause}.*--timezone`, 's'));
});
