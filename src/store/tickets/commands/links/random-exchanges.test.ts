/** Crosses changes on the same run with added stops, removed seats, quotas and waiters, on a train that is nearly full. */
import { expect, it } from 'vitest';
import { seededRandom, type TestRandom } from '../../../../env/seeded-random.js';
import type { pb } from '../../../../proto/index.js';
import { runKey } from '../../../../proto/keys.js';
import { HELD, liveTickets, SOLD } from '../../orders/order.js';
import type { OrderRecord } from '../../requests/request-record.js';
import type { Run } from '../../runs/run.js';
import { amend, follow, MINUTE, RUN, report, setBlock, setRunning, T0 } from '../../testing/commands.js';
import { cut } from '../../testing/cut.js';
import { here, hold, pay, secondary, transfer } from '../../testing/linked-orders.js';
import { answerBytes, encodeEntry } from '../../testing/replica.js';
import { FARE, Train } from '../../testing/train.js';
import { waitlistViolation } from '../../testing/waitlist-properties.js';

type Command = pb.Command.$Properties;

const ALL = [...'ABCDEFGHI'];
const stopsAt = (stations: Iterable<string>, lateS = 0): pb.StopTime.$Properties[] =>
  [...stations].map((station) => {
    const timeS = 9 * 3600 + 600 * ALL.indexOf(station) + lateS;
    return { station, name: station, arrivalS: timeS, departureS: timeS };
  });
const coach = (number: number): pb.Coach.$Properties => ({ number, class: 'second', rows: 1, letters: 'AB' });
const recordsOf = (run: Run): OrderRecord[] =>
  [...run.requests.orderRowsAfter('')].flatMap(({ orders }) => orders);

function byRailway(random: TestRandom, { presentPlan, blocks }: Run, nowMs: number): Command {
  const { stops, version: baseVersion } = presentPlan;
  const served = ALL.filter((code) =>
    random.chance(stops.some(({ station }) => station === code) ? 0.9 : 0.3),
  );
  const common = {
    baseVersion,
    releaseBlocks: blocks.all.filter(() => random.chance(0.3)).map(({ name }) => name),
    sinceMs: random.pick([0, 0, nowMs - 20 * MINUTE])!,
  };
  const route = { stops: stopsAt(served, random.pick([0, 0, 1800])) };
  const coaches = { removeCoaches: [1 + random.below(3)], addCoaches: [coach(1 + random.below(3))] };
  const lateMinutes = random.below(60);
  return random.pick([
    amend({ ...common, ...route }),
    amend({ ...common, ...coaches }),
    amend({ ...common, ...route, ...coaches }),
    setRunning(
      stops.map(() => lateMinutes),
      { asOfMs: nowMs },
    ),
  ])!;
}

function randomCommand(random: TestRandom, run: Run, newId: string, nowMs: number): Command {
  if (random.chance(0.15)) return byRailway(random, run, nowMs);
  const { stops, segments } = run.presentPlan;
  const fromStop = random.below(segments);
  const toStop = fromStop + 1 + random.below(segments - fromStop);
  const stations = { fromStation: stops[fromStop]!.station, toStation: stops[toStop]!.station };
  const ride = (options: Parameters<typeof hold>[1]): Command => {
    const command = hold(newId, options);
    return { ...command, purchase: { ...command.purchase, fromStop, toStop, ...stations } };
  };
  if (random.chance(0.05)) return setBlock({ name: newId, quota: true, fromStop, toStop }, { count: 1 });
  const record = random.pick(recordsOf(run).filter(({ outcome }) => liveTickets(outcome.order).length > 0));
  if (record === undefined || random.chance(0.15))
    return ride({
      passengers: [newId, `${newId}b`].slice(random.below(2)),
      waitUntilMs: random.pick([0, nowMs + 15 * MINUTE])!,
    });
  const {
    requestId: id,
    outcome: { order },
  } = record;
  if (order.states[0] === HELD)
    return random.chance(order.links ? 0.3 : 0.9)
      ? pay(id, FARE * order.passengers.length)
      : random.pick([follow('cancel', id), report(id, { openPayment: { payment: 'p1' } })])!;
  const passengers = order.passengers.toReversed().slice(random.below(order.passengers.length));
  const share = random.pick([0, 0, FARE * passengers.length]);
  if (random.chance(0.8)) return ride({ passengers, links: [secondary('change', here(id), share)] });
  return random.pick<Command>([
    { requestId: newId, refund: { order: { run: RUN, orderId: id }, passengerIds: passengers, owed: 50 } },
    transfer(id, { passengerIds: passengers }),
  ])!;
}

/** The seats that two passengers or two sold tickets share between two stations. It ignores the inventory. */
function sharedSeats(run: Run): string[] {
  const places = recordsOf(run).flatMap((record) => {
    const { order } = record.outcome;
    const { fromStation, toStation } = run.describe(record);
    return (order.seats.length > 0 ? liveTickets(order) : []).flatMap((ticket) =>
      ALL.slice(ALL.indexOf(fromStation!), ALL.indexOf(toStation!)).map((station) => ({
        place: `${order.seats[ticket]} from ${station}`,
        passenger: order.passengers[ticket],
        isSold: order.states[ticket] === SOLD,
      })),
    );
  });
  return places
    .filter((a, at) =>
      places
        .slice(0, at)
        .some((b) => a.place === b.place && (a.passenger !== b.passenger || a.isSold === b.isSold)),
    )
    .map(({ place }) => place);
}

/** @returns whether a stop was added while a change borrowed a seat */
function play(random: TestRandom): boolean {
  const plan = { stops: stopsAt('BDFH'), coaches: [coach(1), coach(2)] };
  const [steady, shaken] = [new Train(plan), new Train(plan)];
  let nowMs = T0 + random.pick([0, 510, 540])! * MINUTE;
  let hasCrossed = false;
  for (let turn = 0; turn < 60; turn += 1) {
    nowMs += MINUTE * random.pick([0, 0, 0, 1, 1, 5])!;
    const { segments } = steady.replica.run().presentPlan;
    const sent = Array.from({ length: random.below(4) }, (_, at) => ({
      command: {
        ...randomCommand(random, steady.replica.run(), `o${turn}-${at}`, nowMs),
        notAfterMs: nowMs + MINUTE,
      },
      rangeVersion: steady.replica.range.rangeVersion,
    }));
    const entry =
      sent.length > 0
        ? encodeEntry(nowMs, sent, { notes: true, latestMs: nowMs })
        : steady.replica.machine.expireEntry(nowMs);
    expect(shaken.replica.apply(entry).map(answerBytes)).toEqual(
      steady.replica.apply(entry).map(answerBytes),
    );
    const run = steady.replica.run();
    expect(sharedSeats(run)).toEqual([]);
    expect(waitlistViolation(run, nowMs)).toBeUndefined();
    hasCrossed ||=
      run.presentPlan.segments > segments && recordsOf(run).some(({ outcome }) => outcome.order.borrowed);
    if (random.chance(0.02))
      for (const train of [steady, shaken])
        train.replica = cut(train.replica, runKey(RUN.line, `G0${100 + turn}`, RUN.date)).right;
    if (random.chance(0.1)) shaken.replica.restart();
    if (random.chance(0.1)) shaken.replica.installSnapshot();
  }
  expect(shaken.rows).toEqual(steady.rows);
  return hasCrossed;
}

it('no seat has two owners, through restarts, snapshots and splits', () => {
  expect(Array.from({ length: 25 }, (_, seed) => play(seededRandom(seed)))).toContain(true);
});
