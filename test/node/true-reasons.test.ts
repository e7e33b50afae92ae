/** Tests that an error of the SDK names the real cause, and never denies a run or an order that the caller can read. */
import { expect, it } from 'vitest';
import { Cluster } from '../sim/cluster.js';
import { connect } from '../sim/split-world.js';

const DATE = '2026-12-20';
const run = { line: 'coast', train: 'N1', date: DATE };

/** A night train that leaves A at 23:00 and B after midnight. The line's station D is not one of its stops. */
async function onSale() {
  const cluster = await Cluster.start({ seed: 1 });
  const { tickets } = await connect(cluster, 'railway');
  const stations = [...'ABCD'].map((code) => ({ code, name: code }));
  await cluster.finish(tickets.registerLines([{ line: run.line, name: 'Coast', stations }]));
  const stops = [...'ABC'].map((station, at) => {
    const timeS = (23 + 2 * at) * 3_600;
    return { station, name: station, arrivalS: timeS, departureS: timeS };
  });
  const coaches = [{ number: 1, class: 'second', rows: 2, letters: 'AB', windows: 'A', aisles: 'B' }];
  await cluster.finish(tickets.publish({ run, stops, coaches, timezone: 'Europe/Zurich' }));
  const buy = (from: string, to: string, more = {}) =>
    cluster.finish(
      tickets.buy({ train: 'N1', date: DATE, from, to, class: 'second', passengers: ['p'], ...more }),
    );
  return { cluster, tickets, buy };
}

it.each([
  ['A', 'D', {}, 'STATION_NOT_FOUND', 'does not call at D'],
  ['A', 'C', { train: 'N2' }, 'RUN_NOT_FOUND', 'no train N2'],
  ['B', 'A', { date: '2026-12-21' }, 'FROM_NOT_BEFORE_TO', 'calls at A before B'],
  ['B', 'C', {}, 'RUN_NOT_FOUND', `from B to C on ${DATE}`],
])('a purchase by train number from %s to %s with %o fails with %s', async (from, to, more, reason, text) => {
  const { buy } = await onSale();
  await expect(buy(from, to, more)).rejects.toMatchObject({ reason, message: expect.stringContaining(text) });
});

it('a purchase by the number of a cancelled train says so, and a repeated one returns its order', async () => {
  const { cluster, tickets, buy } = await onSale();
  const afterMidnight = { date: '2026-12-21', requestId: 'first' };
  await buy('B', 'C', afterMidnight);
  await cluster.finish(tickets.cancelRun({ run, reason: 'Storm' }));
  await cluster.run(1_000);
  await expect(buy('A', 'C')).rejects.toMatchObject({ reason: 'RUN_CANCELLED' });
  expect(await buy('B', 'C', afterMidnight)).toMatchObject({
    state: 'refunded',
    withdrawn: 'Storm',
    replayed: true,
  });
});

it('a refund for a passenger who is not in the order does not deny the order', async () => {
  const { cluster, tickets, buy } = await onSale();
  const { reference } = await buy('A', 'C');
  await expect(cluster.finish(tickets.refund(reference, { passengers: ['q'] }))).rejects.toMatchObject({
    reason: 'INVALID_REQUEST',
    metadata: { passenger: 'q' },
  });
});
