import { expect, it } from 'vitest';
import type { Itinerary, ItinerarySearchRequest } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { HOUR_MS } from '../../rules/dates.js';
import { runWith } from '../testing/fakes.js';
import { DEPARTURE, sampleOffer } from '../testing/samples.js';

const ARGS = ['query', '--from', 'VNP', '--to', 'HGH', '--date', '2026-12-01', '--changes'];
const fares = { currency: 'CNY', classes: [{ class: 'second', amount: 10_000 }] };
const first = { ...sampleOffer(), fares };
const second = {
  ...first,
  run: { ...first.run, train: 'D5' },
  from: { station: 'SHH', name: '上海', stop: 0 },
  to: { station: 'HGH', name: '杭州东', stop: 1 },
  departureMs: DEPARTURE + 22 * HOUR_MS,
  arrivalMs: DEPARTURE + 23 * HOUR_MS,
};
const itinerary: Itinerary = {
  legs: [first, second],
  transfers: [{ waitMs: second.departureMs - first.arrivalMs, neededMs: 1.5 * HOUR_MS, long: true }],
  changes: 1,
  departureMs: DEPARTURE,
  arrivalMs: second.arrivalMs,
  price: { amount: 20_000, currency: 'CNY' },
};

it('prints each leg with its seats and fares, and the change between them', async () => {
  const { stdout } = await runWith(ARGS, {
    itineraries: { search: async () => ({ itineraries: [itinerary], unanswered: [], ageMs: 0 }) },
  });
  expect(stdout.replaceAll(/ +/g, ' ').split('\n').slice(2, -1)).toEqual([
    'takes 23:00, 1 change, from CNY 200.00',
    'G1 北京南 09:00 上海虹桥 13:48 12 100.00 0 -',
    ' 17:12 to reach another station (long wait)',
    'D5 上海 07:00 +1 杭州东 08:00 +1 12 100.00 0 -',
  ]);
});

it('reads all pages, and fails if a line did not respond', async () => {
  const unanswered = [{ line: 'coast', reason: 'UNREACHABLE', message: 'down' }];
  const search = async ({ afterMs }: ItinerarySearchRequest) => ({
    itineraries: [itinerary],
    unanswered,
    ageMs: 0,
    ...(afterMs === undefined && { nextMs: 1 }),
  });
  const { stdout, code } = await runWith([...ARGS, '1', '-o', 'json'], { itineraries: { search } });
  const expected = {
    price: 20_000,
    legs: [{ train: 'G1' }, { train: 'D5' }],
    transfers: [{ neededMinutes: 90 }],
  };
  expect(JSON.parse(stdout)).toMatchObject({ changes: 1, itineraries: [expected, expected], unanswered });
  expect(code).toBe(EXIT.unavailable);
});

it.each(['3', 'many', '--train G1', '--class first'])('rejects --changes %s', async (rest) => {
  expect(await runWith([...ARGS, ...rest.split(' ')], {})).toMatchObject({
    code: EXIT.usage,
    stderr: expect.stringContaining('--changes'),
  });
});
