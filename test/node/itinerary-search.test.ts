/** Tests the search for journeys with changes from the nodes to the SDK, the HTTP API and the shop. */
import { beforeEach, expect, it, vi } from 'vitest';
import { type ItinerarySearchRequest, RailkvError, type RunKey } from '../../src/client/index.js';
import { runKey } from '../../src/proto/keys.js';
import { readRules } from '../../src/railway/sales/rules/rules.js';
import { apiApp } from '../../src/railway/web/api/app.js';
import { shopApp } from '../../src/railway/web/shop/app.js';
import { Visitor } from '../../src/railway/web/shop/testing/visitor.js';
import { runOf } from '../sim/split-world.js';
import { checkedBody } from '../web/openapi-check.js';
import { FARE, headerIdentity, type SimGateway, simGateway } from '../web/sim-gateway.js';

const DATE = '2026-12-02';
const JOURNEY = { from: 'VNP', to: 'HGH', date: DATE };
const COAST_FARE = 7_300;
const MINUTE_MS = 60_000;
/** The service reads the timetable of a small railway again after this time. */
const REFRESH_MS = 1_100;

let sim: SimGateway;
let coastGroup: number;
const coast = (train: string, date = DATE): RunKey => ({ line: 'coast', train, date });

/** Publishes a train with two seats. @param calls each station with the minutes since G1's arrival at AOH */
function publish(run: RunKey, ...calls: [string, number][]): Promise<unknown> {
  return sim.railway.tickets.publish({
    run,
    stops: calls.map(([station, minutes]) => ({
      station,
      name: station,
      arrivalS: 75_600 + 60 * minutes,
      departureS: 75_600 + 60 * minutes,
    })),
    coaches: [{ number: 1, class: 'second', rows: 1, letters: 'AF' }],
    timezone: 'Asia/Shanghai',
  });
}

beforeEach(async () => {
  sim = await simGateway();
  const { tickets } = sim.railway;
  const stations = ['VNP', 'AOH', 'SHH', 'HGH', 'NGH'].map((code) => ({ code, name: code }));
  coastGroup = (await tickets.registerLines([{ line: 'coast', name: 'coast', stations }])).lines[0]!.group;
  await tickets.cancelRun({ run: runOf('G3'), reason: 'it has the times of G1' });
  await publish(coast('D1'), ['AOH', 19], ['HGH', 60]);
  await publish(coast('D3'), ['AOH', 20], ['HGH', 70]);
  await publish(coast('D5'), ['AOH', 300], ['HGH', 350]);
  await publish(coast('D7'), ['HGH', 400], ['NGH', 450]);
  const { fares } = sim.services;
  sim.services.fares = {
    ...fares,
    pairs: [...fares.pairs, { ...fares.pairs[0]!, from: 'aoh', to: 'hgh', amount: COAST_FARE }],
  };
});

function addFares(...journeys: [from: string, to: string][]): void {
  const { fares } = sim.services;
  sim.services.fares = {
    ...fares,
    pairs: [...fares.pairs, ...journeys.map(([from, to]) => ({ ...fares.pairs[0]!, from, to }))],
  };
}

const search = (request: Partial<ItinerarySearchRequest> = {}) =>
  sim.gateway.railkv.itineraries.search({ ...JOURNEY, ...request });
const trains = async (request?: Partial<ItinerarySearchRequest>): Promise<string[]> =>
  (await search(request)).itineraries.map(({ legs }) => legs.map(({ run }) => run.train).join(' '));

it('finds a connection across lines, with the seats and fares of each leg', async () => {
  expect(await search()).toMatchObject({
    unanswered: [],
    itineraries: [
      {
        changes: 1,
        price: { amount: FARE + COAST_FARE, currency: 'CNY' },
        transfers: [{ waitMs: 20 * MINUTE_MS, neededMs: 20 * MINUTE_MS, long: false }],
        legs: [
          { run: runOf('G1'), classes: [{ seatsLeft: 25 }], fares: { classes: [{ amount: FARE }] } },
          { run: coast('D3'), classes: [{ seatsLeft: 2 }], fares: { classes: [{ amount: COAST_FARE }] } },
        ],
      },
    ],
  });
  const [withoutFare] = (await search({ to: 'NGH' })).itineraries;
  expect([withoutFare?.changes, withoutFare?.price]).toEqual([2, undefined]);
  expect(await trains({ to: 'NGH', changes: 1 })).toEqual([]);
  expect(await trains({ afterMs: withoutFare!.departureMs + 1 })).toEqual([]);
  expect(await trains({ to: 'VNP' })).toEqual([]);
});

it('offers a connection once the faster direct trains lack the seats', async () => {
  addFares(['vnp', 'hgh']);
  const direct = ['Z1', 'Z2', 'Z3', 'Z4', 'Z5', 'Z6'];
  for (const [at, train] of direct.entries()) await publish(coast(train), ['VNP', -100], ['HGH', at]);
  for (const train of direct)
    await sim.railway.tickets.buy({ ...JOURNEY, train, class: 'second', passengers: ['p'] });
  expect(await trains()).toEqual(['Z1']);
  expect(await trains({ direct: false })).toEqual([]);
  expect(await trains({ passengers: 2 })).toEqual(['G1 D3']);
  expect(await trains({ passengers: 3 })).toEqual([]);
});

it('avoids a cancelled or closed train immediately, and finds a new one after a refresh', async () => {
  await search();
  await sim.railway.tickets.cancelRun({ run: coast('D3'), reason: 'storm' });
  expect(await trains()).toEqual(['G1 D5']);
  await sim.railway.tickets.setSale(coast('D5'), false);
  expect(await trains()).toEqual([]);
  await publish(coast('D9'), ['AOH', 30], ['HGH', 80]);
  await sim.cluster.run(REFRESH_MS);
  expect(await trains()).toEqual(['G1 D9']);
});

it('changes at another station while a train is reported to skip one', async () => {
  addFares(['vnp', 'shh'], ['shh', 'hgh']);
  await publish(coast('K1'), ['VNP', 0], ['AOH', 90], ['SHH', 100]);
  await publish(coast('K3'), ['AOH', 120], ['SHH', 130], ['HGH', 140]);
  const changes = async (...stops: number[]): Promise<(string | undefined)[]> => {
    await sim.railway.tickets.skipStops({ run: coast('K3'), baseVersion: 1, stops });
    const { itineraries } = await search();
    return itineraries.flatMap(({ legs }) =>
      legs.filter(({ run }) => run.train === 'K3').map(({ from }) => from.station),
    );
  };
  expect([await changes(0), await changes(1), await changes(2)]).toEqual([['SHH'], ['AOH'], []]);
});

it('changes at a later station if a train is full only before it', async () => {
  addFares(['vnp', 'shh'], ['shh', 'hgh']);
  await publish(coast('K1'), ['VNP', 0], ['AOH', 90], ['SHH', 100]);
  await publish(coast('K3'), ['AOH', 120], ['SHH', 130], ['HGH', 140]);
  await sim.railway.tickets.buy({
    from: 'AOH',
    to: 'SHH',
    date: DATE,
    train: 'K3',
    class: 'second',
    passengers: ['p', 'q'],
  });
  expect((await search()).itineraries.at(-1)?.legs.map(({ to }) => to.station)).toEqual(['SHH', 'HGH']);
});

it('changes at a later station if the ride to the first has no fare', async () => {
  await publish(coast('K1'), ['VNP', 0], ['SHH', 10], ['AOH', 100]);
  await publish(coast('K3'), ['SHH', 90], ['AOH', 130], ['HGH', 140]);
  await sim.cluster.run(5_000);
  for (const { itineraries } of [await search(), await sim.catalogue.itineraries(JOURNEY)])
    expect(itineraries.at(-1)).toMatchObject({
      price: { amount: FARE + COAST_FARE },
      legs: [{ run: coast('K1') }, { run: coast('K3') }],
    });
});

it("searches and sells by the timetable's transfers, which a later registration keeps", async () => {
  const [usual] = (await search()).itineraries;
  const forbidden = { to: 'AOH', arriving: [], departing: [], days: [], rank: 0 };
  const transfers = [{ ...forbidden, neededS: 0, departing: [{ line: 'coast', train: 'D1' }] }, forbidden];
  for (const more of [{ transfers }, { also: ['Hongqiao'] }])
    await sim.railway.tickets.registerLines([
      { line: 'coast', name: '', stations: [{ code: 'AOH', name: '', ...more }] },
    ]);
  await sim.cluster.run(REFRESH_MS);
  expect(await trains()).toEqual(['G1 D1']);
  const place = (itinerary: typeof usual) =>
    sim.gateway.railkv.orders.placeItinerary({
      legs: itinerary!.legs.map((offer) => ({ offer, class: 'second' })),
      passengers: ['p'],
      buyer: 'alice',
    });
  await expect(place(usual)).rejects.toMatchObject({ reason: 'BAD_CONNECTION' });
  expect((await place((await search()).itineraries[0])).order.state).toBe('held');
});

it('uses the station that was typed, and lists a train once for a city', async () => {
  const city = { city: 'NGH', cityNames: ['Cedar', 'Cedartown'] };
  const stations = [
    { code: 'SHH', name: 'Cedar Heath', ...city },
    { code: 'NGH', name: 'Cedar', ...city },
  ];
  await sim.railway.tickets.registerLines([{ line: 'coast', name: '', stations }]);
  await publish(coast('K1'), ['AOH', 30], ['SHH', 50], ['NGH', 60]);
  const ends = async (to: string): Promise<string[]> =>
    (await search({ to, wider: true })).itineraries
      .map(({ legs }) => `${legs[1]?.run.train} ${legs[1]?.to.station}`)
      .sort();
  expect([await ends('Cedar'), await ends('Cedartown')]).toEqual([['K1 NGH'], ['K1 NGH']]);
  const { offers } = await sim.railway.tickets.search({
    from: 'AOH',
    to: 'Cedartown',
    date: DATE,
    wider: true,
  });
  expect(offers.map(({ to }) => to.station)).toEqual(['NGH']);
  await publish(coast('K3'), ['AOH', 30], ['SHH', 40]);
  await sim.cluster.run(REFRESH_MS);
  expect(await ends('Cedar')).toEqual(['K1 NGH', 'K3 SHH']);
});

it('names the longest journey if it finds none', async () => {
  expect(await search({ to: 'SHH' })).toMatchObject({
    itineraries: [],
    longestJourneyMs: 36 * 60 * MINUTE_MS,
  });
});

it('shows the labels of a train in offers and orders, and ignores them when a run is published again', async () => {
  const { tickets } = sim.railway;
  const { stops, coaches, dayStartMs, timezone } = await tickets.run(coast('D3'));
  const labels = { trainName: 'Star', lineName: 'RE1', headsign: 'Coast' };
  const plan = {
    coaches,
    dayStartMs,
    timezone,
    stops: stops.map((stop, at) => ({ ...stop, ...labels, platform: `${at}a` })),
  };
  for (const train of ['D3', 'K1']) await tickets.publish({ ...plan, run: coast(train) });
  const journey = { from: 'AOH', to: 'HGH', date: DATE, train: 'K1' };
  const shown = { ...labels, from: { platform: '0a' }, to: { platform: '1a' } };
  expect(await tickets.buy({ ...journey, class: 'second', passengers: ['p'] })).toMatchObject(shown);
  const app = apiApp(sim.gateway, sim.sales, headerIdentity);
  // The first search reads from the nodes, and the later ones from the gateway's memory.
  for (let round = 0; round < 4; round += 1) {
    const response = await app.request(`/v1/offers?from=AOH&to=HGH&date=${DATE}`);
    expect(await response.json()).toMatchObject({ data: [{}, {}, shown] });
    await sim.cluster.run(REFRESH_MS);
  }
});

it('connects a late train with a later one', async () => {
  await sim.railway.tickets.setDelays(runOf('G1'), {
    stops: Array(4).fill({ arrivalS: 600, departureS: 600 }),
  });
  expect((await search()).itineraries).toMatchObject([
    {
      legs: [{ delay: { arrivalS: 600 } }, { run: coast('D5') }],
      transfers: [{ waitMs: 290 * MINUTE_MS, long: true }],
    },
  ]);
});

it('follows a change of the rules, and reports a station that they misspell', async () => {
  addFares(['shh', 'hgh']);
  await publish(coast('D9'), ['SHH', 10], ['HGH', 40]);
  for (const [rules, expected] of [
    ['minTransfer: 15m', ['G1 D1']],
    ['longestJourney: 4h', []],
    ['transfers: [{ from: SHH, to: AOH, time: 10m }, { from: AHO, time: 5m }]', ['G1 D9']],
  ] as const) {
    sim.services.rules = readRules(rules, 'rules.yaml');
    expect(await trains(), rules).toEqual(expected);
  }
  expect(sim.services.itineraries.faults()).toMatchObject([{ cause: expect.stringMatching(/: AHO$/) }]);
});

it('changes between two stations that the catalogue has in one city', async () => {
  const stations = ['AOH', 'SHH'].map((code) => ({ code, name: code, city: 'Shanghai' }));
  await sim.railway.tickets.registerLines([{ line: 'coast', name: 'coast', stations }]);
  await publish(coast('D9'), ['SHH', 89], ['NGH', 120]);
  await publish(coast('D11'), ['SHH', 90], ['NGH', 130]);
  expect(await trains({ to: 'NGH' })).toEqual(['G1 D11']);
});

it('names a line whose timetable cannot be read, and keeps a timetable that it has', async () => {
  const fail = () =>
    vi
      .spyOn(sim.services.railkv.itineraries, 'timetable')
      .mockRejectedValueOnce(new RailkvError('UNREACHABLE', 'down'));
  fail();
  expect(await search()).toMatchObject({
    itineraries: [],
    unanswered: [{ line: 'coast', reason: 'UNREACHABLE' }],
  });
  await sim.cluster.run(REFRESH_MS);
  expect(await trains()).toEqual(['G1 D3']);
  fail();
  await sim.cluster.run(REFRESH_MS);
  expect(await trains()).toEqual(['G1 D3']);
});

it('reads a timetable in pages, only as far as it has changed, and across a split', async () => {
  const { itineraries, tickets, cluster } = sim.railway;
  const stops = Array.from({ length: 250 }, (_, at): [string, number] => [`S${at}`, at]);
  for (let train = 10; train < 30; train += 1) await publish(coast(`K${train}`), ...stops);
  await publish(coast('D3', '2026-12-03'), ['AOH', 20], ['HGH', 70]);
  const first = await itineraries.timetable('coast');
  await tickets.cancelRun({ run: coast('K29'), reason: 'storm' });
  const known = await itineraries.timetable('coast', { known: first });
  expect(known.map((page) => first.includes(page))).toEqual([true, false]);

  await cluster.changeGroup(coastGroup, { kind: 'split', key: runKey('coast', 'D3', '2026-12-03') });
  const runsOf = (pages: typeof known): string[] =>
    pages.flatMap(({ schedules }) =>
      schedules.flatMap(({ train, dates }) => dates.map((date) => `${train} ${date}`)),
    );
  expect(runsOf(known)).toHaveLength(24);
  expect(runsOf(await itineraries.timetable('coast', { known }))).toEqual(runsOf(known));
  expect(await trains()).toEqual(['G1 D3']);
});

it('returns a day with more than 200 itineraries in pages', async () => {
  await Promise.all(
    Array.from({ length: 203 }, (_, at) => publish(coast(`C${at}`), ['SHH', at - 300], ['NGH', at])),
  );
  const { itineraries, nextMs = 0 } = await search({ from: 'SHH', to: 'NGH' });
  expect(itineraries).toHaveLength(200);
  expect(await trains({ from: 'SHH', to: 'NGH', afterMs: nextMs })).toEqual(['C200', 'C201', 'C202']);
});

it('rejects an invalid search', async () => {
  await expect(search({ changes: 3 })).rejects.toThrow('changes is 3: pass 0 to 2');
  await expect(search({ passengers: 1.5 })).rejects.toThrow('passengers must be an integer');
  await expect(search({ date: '2026-02-30' })).rejects.toThrow('is not a valid date');
  await expect(search({ to: 'Atlantis' })).rejects.toMatchObject({ reason: 'STATION_NOT_FOUND' });
  for (const date of ['1000-01-01', '9999-12-31']) expect(await trains({ date })).toEqual([]);
});

it('serves itineraries over HTTP, whose legs are offers', async () => {
  const app = apiApp(sim.gateway, sim.sales, headerIdentity);
  const get = async (query: string): Promise<unknown> => {
    const path = `/itineraries?${new URLSearchParams(JOURNEY)}&${query}`;
    return await checkedBody('GET', path, await app.request(`/v1${path}`));
  };
  const { offers } = await sim.catalogue.search({ ...JOURNEY, to: 'AOH' });
  expect(await get('passengers=2')).toMatchObject({
    data: [
      {
        price: FARE + COAST_FARE,
        legs: [{ id: offers[0]!.id }, { train: 'D3' }],
        transfers: [{ waitSeconds: 1_200, otherStation: false }],
      },
    ],
  });
  for (const query of ['changes=0', 'after=2026-12-02T23:00:00Z'])
    expect(await get(query)).toMatchObject({ data: [] });
  expect(await get('changes=3')).toMatchObject({ status: 400 });
});

it('shows connections in the shop in both languages, a page at a time', async () => {
  for (let at = 1; at <= 10; at += 1) {
    await publish(coast(`E${at}`), ['VNP', at], ['AOH', 100 + at]);
    await publish(coast(`F${at}`), ['AOH', 120 + at], ['HGH', 150 + at]);
  }
  const visitor = new Visitor(shopApp(sim.gateway, sim.sales, headerIdentity));
  expect((await visitor.open(`/zh/trains?${new URLSearchParams(JOURNEY)}`)).text).toContain('同站换乘');
  await visitor.open(`/en/trains?${new URLSearchParams(JOURNEY)}`);
  for (const text of ['No direct train', '20 min to change trains', 'from ¥626', 'F5'])
    expect(visitor.text).toContain(text);
  expect(visitor.text).not.toContain('F10');
  expect((await visitor.follow('Later trains')).text).toContain('F10');
});

it('sorts direct trains and connections in one list', async () => {
  await publish(coast('SLOW'), ['VNP', 5], ['HGH', 400]);
  await publish(coast('E1'), ['VNP', 10], ['AOH', 40]);
  await publish(coast('F1'), ['AOH', 60], ['HGH', 90]);
  const visitor = new Visitor(shopApp(sim.gateway, sim.sales, headerIdentity));
  const sorted = async (sort: string) =>
    (await visitor.open(`/en/trains?${new URLSearchParams({ ...JOURNEY, sort })}`)).text;
  expect(await sorted('departure')).toMatch(/SLOW.*E1/);
  expect(await sorted('duration')).toMatch(/E1.*SLOW/);
});

it.each([
  [{ date: '2027-03-01' }, 'This day is not on sale yet', 'Last day on sale'],
  [{ time: '23:59' }, 'No train fits your filters', 'Show all trains'],
])('explains why %j has no connection, and links to some', async (query, reason, link) => {
  const visitor = new Visitor(shopApp(sim.gateway, sim.sales, headerIdentity));
  expect((await visitor.open(`/en/trains?${new URLSearchParams({ ...JOURNEY, ...query })}`)).text).toContain(
    reason,
  );
  expect((await visitor.follow(link)).text).toContain('to change trains');
});

it('still shows the direct trains if connections cannot be searched', async () => {
  vi.spyOn(sim.services.itineraries, 'plan').mockRejectedValue(
    new RailkvError('NOT_IMPLEMENTED', 'this process runs no order service'),
  );
  vi.spyOn(sim.view.fares, 'transferRules', 'get').mockReturnValue(undefined);
  const visitor = new Visitor(shopApp(sim.gateway, sim.sales, headerIdentity));
  await visitor.open(`/en/trains?from=VNP&to=AOH&date=${DATE}`);
  expect(visitor.text).toMatch(/G1.*¥553.*Connections cannot be searched/s);
});
