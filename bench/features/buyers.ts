/** The data of buyers: saved passengers, the list of orders and its erasure. A size of 1 has 10 such buyers, and a list of one order. */
import { checkOut, headersOf, untilSold } from './purchases.js';
import { CALLS, type Railway } from './railway.js';

const SAVED = Array.from({ length: 20 }, (_, n) => ({
  label: `Passenger ${n}`,
  document: `E${12_345_600 + n}`,
}));
const LISTS = 100;

export async function measureBuyers({ meter, site, timetable, size }: Railway): Promise<void> {
  const { shop, client } = site;
  const buyer = 'regular';
  const get = (path: string) => () => shop.get(path, headersOf(buyer));
  await client.orders.updateSavedPassengers({ save: SAVED }, { buyer });
  await meter.calls('buyer: save 20 passengers each', 5 * size, {
    SDK: (_, name) => client.orders.updateSavedPassengers({ save: SAVED }, { buyer: name }),
    HTTP: (_, name) => shop.post('/v1/passengers', headersOf(name), { save: SAVED }),
  });
  await meter.calls('buyer: 500 lists of saved passengers', CALLS, {
    SDK: () => client.orders.savedPassengers({ buyer }),
    HTTP: get('/v1/passengers'),
    page: get('/en/passengers'),
  });
  await meter.calls('buyer: one list of saved passengers', 1, {
    CLI: () => site.cli('saved-passengers', { buyer }),
  });
  await meter.always('buyer: one order after another', 'SDK', async () => {
    for (const [n, trip] of timetable.journeys(size).entries())
      await untilSold(site, await checkOut(site, trip, buyer, `${buyer}-${n}`));
  });
  await meter.calls('buyer: 100 lists of orders', LISTS, {
    SDK: () => client.orders.list({ buyer }),
    HTTP: get('/v1/orders'),
    page: get('/en/orders'),
  });
  await meter.calls('buyer: one list of all orders', 1, {
    CLI: () => site.cli('orders --limit 100', { buyer }),
  });
  await meter.calls('buyer: erase', 1, { CLI: () => site.cli('buyer erase --force --yes', buyer) });
}
