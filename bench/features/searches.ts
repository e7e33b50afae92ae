/** Searches for trains, connections, seats and stations, whose input is the timetable. */
import type { Trip } from '../../src/client/index.js';
import { SALES_CALLS } from '../../src/proto/services.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import { pagePaths, searchPathOf } from '../day/timetable.js';
import { CALLS, CLASS, journeyOf, type Railway, rideOptionsOf } from './railway.js';

export async function measureSearches({ meter, site, timetable }: Railway): Promise<void> {
  const { client, shop } = site;
  const trips = timetable.journeys(CALLS);
  const trip = (n: number): Trip => trips[n]!;
  const pages = pagePaths(timetable);
  await meter.calls('search: 500 journeys', CALLS, {
    SDK: (n) => client.tickets.search(journeyOf(trip(n))),
    gRPC(n) {
      const { from, to, date } = journeyOf(trip(n));
      return site.grpc(SALES_CALLS.search, { fromStation: from, toStation: to, date });
    },
    HTTP: (n) => shop.get(searchPathOf(trip(n))),
    page: (n) => shop.get(pages[n % pages.length]!),
  });
  await meter.calls('search: one journey', 1, { CLI: (n) => site.cli('query', journeyOf(trip(n))) });
  await meter.calls('search: 500 with changes', CALLS, {
    SDK: (n) => client.itineraries.search(journeyOf(trip(n))),
    HTTP: (n) => shop.get(searchPathOf(trip(n)).replace('offers', 'itineraries')),
  });
  await meter.calls('search: one with changes', 1, {
    CLI: (n) => site.cli('query --changes 2', journeyOf(trip(n))),
  });
  await meter.calls('search: 500 seat maps', CALLS, {
    SDK: (n) => client.tickets.seats(trip(n)),
    HTTP: (n) => shop.get(`/v1/offers/${offerIdOf(trip(n))}/seats`),
    page: (n) => shop.get(`/en/book/${offerIdOf(trip(n))}?class=${CLASS}`),
  });
  await meter.calls('search: one seat map', 1, { CLI: (n) => site.cli('seats', rideOptionsOf(trip(n))) });
  const names = timetable.runs.flatMap(({ stops }) => stops.map(({ name }) => name));
  const typed = (n: number): string => names[(n * 7_919) % names.length]!.slice(0, 4);
  await meter.calls('search: 500 station names', CALLS, {
    SDK: (n) => client.tickets.suggestStations(typed(n)),
    HTTP: (n) => shop.get(`/v1/stations?q=${encodeURIComponent(typed(n))}`),
  });
}
