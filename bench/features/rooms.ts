/** A waiting room for all trains of the date. A size of 1 has 100 buyers in its queue. */
import { headersOf } from './purchases.js';
import { CALLS, type Railway } from './railway.js';

const ROOM = 'rush';

export async function measureRooms({ meter, site, timetable, size }: Railway): Promise<void> {
  const { shop, client } = site;
  const { date } = timetable.runs[0]!.run;
  const queue: { pass: string; buyer: string }[] = [];
  await meter.always('rooms: create', 'CLI', () =>
    site.cli(`room create ${ROOM} --date ${date} --opens now`),
  );
  await meter.alwaysCalls('rooms: join', 50 * size, {
    SDK: async (_, buyer) => queue.push({ buyer, pass: (await client.rooms.join(ROOM, { buyer })).pass }),
    HTTP: (_, buyer) => shop.post(`/v1/rooms/${ROOM}/passes`, headersOf(buyer), {}),
  });
  await meter.calls('rooms: poll each pass', queue.length, {
    HTTP: (n) =>
      shop.get(
        `/v1/rooms/${ROOM}/standing?pass=${encodeURIComponent(queue[n]!.pass)}`,
        headersOf(queue[n]!.buyer),
      ),
  });
  await meter.calls('rooms: 500 reads of the queue', CALLS, {
    SDK: () => client.rooms.get(ROOM),
    HTTP: () => shop.get(`/v1/rooms/${ROOM}`),
  });
  await meter.measure('rooms: show', 'CLI', () => site.cli(`room show ${ROOM}`));
  await meter.always('rooms: end', 'SDK', () => client.rooms.end(ROOM));
}
