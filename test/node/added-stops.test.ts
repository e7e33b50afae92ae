/** Tests the reads that take an offer, when the run has gained a stop and its stop indexes have therefore changed. */
import { expect } from 'vitest';
import type { Trip } from '../../src/client/index.js';
import { type BookingOffice, FARE, ride, runOf, scene } from './booking-office.js';

const run = runOf('G1');
/** The journey from the first to the third station, as it is offered before and after the second one is added. */
const BEFORE: Trip = { run, from: { stop: 0, station: 'VNP' }, to: { stop: 1, station: 'NKH' } };
const AFTER = ride('G1', 0, 2).offer;

/** Publishes a train that passes the second station. Returns its version of a journey, and a function that adds the stop. */
async function express(office: BookingOffice): Promise<{ on(trip: Trip): Trip; addStop(): Promise<void> }> {
  const { tickets } = office.operator;
  const { stops, coaches, dayStartMs, timezone } = await tickets.run(run);
  const own = { ...run, train: 'G7' };
  await tickets.publish({ run: own, stops: stops.toSpliced(1, 1), coaches, dayStartMs, timezone });
  return {
    on: (trip) => ({ ...trip, run: own }),
    async addStop() {
      await tickets.amend({ run: own, baseVersion: 1, reason: 'Festival', stops });
      await office.pass(2_000);
    },
  };
}

scene(
  'a fare is that of the stations of the offer, whichever plan the service has cached',
  async (office) => {
    const { on, addStop } = await express(office);
    const fareOf = async (trip: Trip): Promise<number | undefined> =>
      (await office.orders.fares([on(trip)]))[0]?.classes[0]?.amount;
    expect(await fareOf(BEFORE)).toBe(2 * FARE);
    await addStop();
    expect([await fareOf(AFTER), await fareOf(BEFORE)]).toEqual([2 * FARE, 2 * FARE]);
    expect(await fareOf({ ...BEFORE, to: { stop: 1, station: 'AOH' } })).toBeUndefined();
  },
);

scene('the seat map of an earlier offer covers its whole journey', async (office) => {
  const { on, addStop } = await express(office);
  await addStop();
  await office.orders.place({ offer: on(ride('G1', 1, 2).offer), class: 'second', passengers: ['p1'] });
  const { coaches } = await office.railkv.tickets.seats(on(BEFORE), { read: 'linearizable' });
  expect(coaches.flatMap(({ free }) => free)).toHaveLength(4);
});
