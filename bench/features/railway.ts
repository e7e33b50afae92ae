/** The features of the railway, through each interface. A size of 1 has 36 runs, 100 orders without a price and 5 paid ones. */
import type { Trip } from '../../src/client/index.js';
import { SALES_CALLS } from '../../src/proto/services.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import { eventually } from '../../test/eventually.js';
import { pagePaths, searchPathOf, type Timetable } from '../day/timetable.js';
import { checkOutOverHttp, payByCard } from '../load/paid-orders.js';
import { isComplete, type Offer, type OfferList } from '../web/searches.js';
import { type Meter, times } from './meter.js';
import type { Site } from './site.js';

const CALLS = 500;
const PAGES = 20;
const CLASS = 'second';

const journeyOf = ({ run, from, to }: Trip) => ({ from: from.station, to: to.station, date: run.date });

/** Imports the timetable, and sells the orders without a price, before the services give the lines fares. */
export async function fillRailway(
  meter: Meter,
  site: Site,
  timetable: Timetable,
  size: number,
): Promise<void> {
  const load = (): Promise<string> =>
    site.cli(`timetable import ${timetable.feed} ${timetable.dateFlags.join(' ')} --timeout 60s`);
  await meter.always('timetable: first import', 'CLI', load);
  await meter.measure('timetable: unchanged import', 'CLI', load);
  const trips = timetable.journeys(50 * size);
  await meter.always('orders: fill', 'SDK', () =>
    times(trips.length, (n) =>
      site.client.tickets.buy({ offer: trips[n]!, class: CLASS, passengers: [`s${n}`] }),
    ),
  );
  await meter.always('orders: fill', 'gRPC', () =>
    times(trips.length, (n) => {
      const { run, from, to } = trips[n]!;
      const where = { train: run.train, date: run.date, fromStation: from.station, toStation: to.station };
      return site.grpc(SALES_CALLS.buy, {
        ...where,
        seatClass: CLASS,
        passengers: [{ passengerId: `g${n}` }],
        requestId: `g${n}`,
      });
    }),
  );
}

async function measureSearches(meter: Meter, site: Site, timetable: Timetable): Promise<void> {
  const trips = timetable.journeys(CALLS);
  const each = (call: (trip: Trip) => Promise<unknown>) => (): Promise<void> =>
    times(CALLS, (n) => call(trips[n]!));
  const { from, to, date } = journeyOf(trips[0]!);
  const searches = 'search: 500 journeys';
  await meter.measure(
    searches,
    'SDK',
    each((trip) => site.client.tickets.search(journeyOf(trip))),
  );
  await meter.measure(
    searches,
    'gRPC',
    each(({ run, from, to }) =>
      site.grpc(SALES_CALLS.search, { fromStation: from.station, toStation: to.station, date: run.date }),
    ),
  );
  await meter.measure(
    searches,
    'HTTP',
    each((trip) => site.shop.get(searchPathOf(trip))),
  );
  const pages = pagePaths(timetable);
  await meter.measure(searches, 'page', () => times(CALLS, (n) => site.shop.get(pages[n % pages.length]!)));
  await meter.measure('search: one journey', 'CLI', () =>
    site.cli(`query --from ${from} --to ${to} --date ${date}`),
  );
  await meter.measure(
    'search: 500 with changes',
    'HTTP',
    each((trip) => site.shop.get(searchPathOf(trip).replace('offers', 'itineraries'))),
  );
  await meter.measure(
    'search: 500 seat maps',
    'HTTP',
    each((trip) => site.shop.get(`/v1/offers/${offerIdOf(trip)}/seats`)),
  );
}

/** @returns the trip of the train that has the paid orders of the SDK */
async function measureOrders(meter: Meter, site: Site, timetable: Timetable, size: number): Promise<Trip> {
  const { orders } = site.client;
  const [trip, ...trips] = timetable.journeys(1 + 2 * size) as [Trip, ...Trip[]];
  const references: string[] = [];
  await meter.always('orders: fill one train with paid ones', 'SDK', () =>
    times(3 * size, async (n) => {
      const { order, payment } = await orders.checkout({
        offer: trip,
        class: CLASS,
        passengers: [`p${n}`],
        buyer: `p${n}`,
      });
      await payByCard(payment?.url ?? '');
      references[n] = order.reference;
    }),
  );
  await meter.always('orders: fill with paid ones', 'HTTP', () =>
    times(trips.length, async (n) => {
      const offer = trips[n]!;
      const { classes } = await site.shop.getJson<Offer>(`/v1/offers/${offerIdOf(offer)}`);
      const price = classes.find((each) => each.class === CLASS)?.price;
      await payByCard(
        (await checkOutOverHttp(site.shop, { offer, class: CLASS }, price, `buyer-of-${n}`)).url,
      );
    }),
  );
  const each = (call: (reference: string, buyer: string) => Promise<unknown>) => (): Promise<void> =>
    times(CALLS, (n) => call(references[n % references.length]!, `p${n % references.length}`));
  await meter.measure(
    'orders: 500 reads',
    'SDK',
    each((reference, buyer) => orders.get(reference, { buyer })),
  );
  await meter.measure(
    'orders: 500 reads',
    'gRPC',
    each((reference, buyer) => site.grpc(SALES_CALLS.getOrder, { reference, buyer })),
  );
  await meter.measure('orders: refund a third of the train', 'SDK', () =>
    times(size, async (n) => {
      const [reference, buyer] = [references[n]!, { buyer: `p${n}` }];
      await orders.refund(reference, await orders.quoteRefund(reference, buyer), buyer);
    }),
  );
  return trip;
}

async function measureStaff(meter: Meter, site: Site, { run }: Trip): Promise<void> {
  const { train, date } = run;
  const commands = {
    'staff: report by travel': `report --date ${date}`,
    'staff: report by sale': 'report --by sale',
    'staff: cash report': 'report --by cash',
    'staff: export orders': 'export orders --cursor cursor',
    'staff: passengers of a train': `passengers --train ${train} --date ${date}`,
    'staff: find a passenger': `passengers --passenger s0 --date ${date}`,
    'staff: reconcile': 'payments reconcile --yes',
    'operator: status': 'status',
    'operator: doctor': 'doctor',
    'operator: list lines': 'line list',
  };
  // A diagnosis exits with 5 if it finds a problem, such as a slow disk.
  const unlessDiagnosis = (error: Error & { code?: number }): void => {
    if (error.code !== 5) throw error;
  };
  for (const [feature, line] of Object.entries(commands))
    await meter.measure(feature, 'CLI', () => site.cli(line).catch(unlessDiagnosis));
  const query = new URLSearchParams({ ...run });
  for (const [feature, pages, path] of [
    ['operator: 20 overviews', site.console, '/'],
    ['operator: 20 lists of groups', site.console, '/groups'],
    ['staff: 20 lists of trains', site.staff, `/en/trains?date=${date}`],
    ['staff: 20 lists of passengers', site.staff, `/en/trains/passengers?${query}`],
  ] as const)
    await meter.measure(feature, 'page', async () => {
      for (let view = 0; view < PAGES; view += 1) await pages.get(path);
    });
}

async function measureOperations(meter: Meter, site: Site, { run }: Trip): Promise<void> {
  await meter.measure('staff: cancel the train', 'CLI', () =>
    site.cli(`run cancel --train ${run.train} --date ${run.date} --reason weather --yes`),
  );
  await meter.always('backup: save a snapshot', 'CLI', () => site.cli('snapshot save snapshot'));
  await meter.measure('backup: verify a snapshot', 'CLI', () => site.cli('snapshot verify snapshot'));
  await meter.measure('backup: restore a snapshot', 'CLI', () =>
    site.cli('snapshot restore snapshot --data restored'),
  );
  await meter.measure('operator: scrub', 'CLI', () => site.cli('scrub'));
}

export async function measureRailway(
  meter: Meter,
  site: Site,
  timetable: Timetable,
  size: number,
): Promise<void> {
  const path = searchPathOf(timetable.journeys(1)[0]!);
  await eventually('the gateway', async () => isComplete(await site.shop.getJson<OfferList>(path)));
  await measureSearches(meter, site, timetable);
  const trip = await measureOrders(meter, site, timetable, size);
  await measureStaff(meter, site, trip);
  await measureOperations(meter, site, trip);
}
