/** Sends linked and waiting orders any commands in any order, including those that no service would send. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { seededRandom, type TestRandom } from '../../../../env/seeded-random.js';
import type { pb } from '../../../../proto/index.js';
import { runKey } from '../../../../proto/keys.js';
import { forwarded, legShares } from '../../../../rules/orders/order-links.js';
import { PAID, sumOf } from '../../orders/money.js';
import { isWaiting } from '../../orders/order.js';
import type { OrderRecord } from '../../requests/request-record.js';
import type { Run } from '../../runs/run.js';
import {
  amend,
  delayed,
  follow,
  MINUTE,
  RUN,
  report,
  STOPS,
  setBlock,
  setSale,
  skipStops,
  suspend,
  T0,
} from '../../testing/commands.js';
import { cut } from '../../testing/cut.js';
import {
  DEPARTURE_MS,
  here,
  hold,
  linked,
  OTHER,
  pay,
  primary,
  secondary,
  THIRD,
  transfer,
} from '../../testing/linked-orders.js';
import { answerBytes, encodeEntry } from '../../testing/replica.js';
import { FARE, Train } from '../../testing/train.js';
import { waitlistViolation } from '../../testing/waitlist-properties.js';

type Command = pb.Command.$Properties;

const recordsOf = (run: Run): OrderRecord[] =>
  [...run.requests.orderRowsAfter('')].flatMap(({ orders }) => orders);

function newOrder(random: TestRandom, id: string, nowMs: number): Command {
  const passengers = random.chance(0.7) ? [`p${random.below(40)}`] : [id, `${id}b`];
  const share = FARE * passengers.length;
  const waitUntilMs = random.chance(0.3)
    ? DEPARTURE_MS - 20 * MINUTE
    : nowMs + (1 + random.below(90)) * MINUTE;
  const use = random.pick([
    {},
    { waitUntilMs },
    { waitUntilMs },
    { waitUntilMs, links: [primary('choice'), primary('choice', THIRD)] },
    { waitUntilMs, links: [secondary('choice', OTHER, share)] },
    { links: [primary('leg')] },
    { links: [secondary('leg', OTHER, share)] },
  ]);
  return hold(id, { passengers, from: random.below(2), to: 2 + random.below(2), ...use });
}

function onOrder(
  random: TestRandom,
  newId: string,
  { requestId: id, outcome: { order } }: OrderRecord,
): Command {
  const passengers = [...order.passengers];
  const price = FARE * passengers.length;
  if (order.money?.state !== PAID && random.chance(0.6)) return pay(id, price + legShares(order));
  return random.pick<Command>([
    pay(id, price + legShares(order)),
    follow('cancel', id),
    follow('confirm', id),
    { requestId: newId, refund: { order: { run: RUN, orderId: id }, owed: 50 } },
    report(id, { openPayment: { payment: 'p1' } }),
    report(id, { unpaid: { payment: 'p1' } }),
    transfer(id, { passengerIds: passengers, refund: 10 }),
    transfer(id, { to: THIRD, passengerIds: passengers.slice(0, 1) }),
    linked(id, order.links?.[0]?.amount ?? 0, random.chance(0.3)),
    report(id, { linked: { reference: OTHER, prepaid: true } }),
    report(id, { review: { changeFees: passengers.map((passengerId) => ({ passengerId, amount: 20 })) } }),
    hold(newId, { passengers, from: random.below(2), links: [secondary('change', here(id), 0)] }),
    hold(newId, { passengers, links: [secondary('change', here(id), random.pick([0, price]))] }),
  ])!;
}

function byRailway(random: TestRandom, run: Run, nowMs: number): Command {
  if (run.closed) return setSale(true);
  if (run.suspension) return suspend('resume');
  const baseVersion = run.presentPlan.version;
  if (run.skips) return skipStops([], baseVersion);
  const addCoaches = [
    { number: 2 + random.below(2), class: 'second', rows: 1 + random.below(3), letters: 'AB' },
  ];
  return random.pick([
    setSale(false),
    suspend('suspend'),
    skipStops([random.below(STOPS.length)], baseVersion),
    setBlock({ name: `b${nowMs}`, quota: random.chance(0.5), untilMs: nowMs + 20 * MINUTE }, { count: 1 }),
    amend({ baseVersion, addCoaches }),
    amend({ baseVersion, addCoaches, removeCoaches: [2] }),
    amend({ baseVersion, stops: delayed(random.below(60) - 30) }),
    amend({ baseVersion, ...(random.chance(0.2) ? { cancel: true } : { stops: STOPS.slice(0, 3) }) }),
  ])!;
}

function randomCommand(random: TestRandom, run: Run, id: string, nowMs: number): Command {
  if (random.chance(0.08)) return byRailway(random, run, nowMs);
  const record = random.pick(recordsOf(run).slice(random.pick([0, -6])));
  return record && random.chance(0.6) ? onOrder(random, id, record) : newOrder(random, id, nowMs);
}

/** Checks the waitlist, and that each order has or has forwarded exactly what it was paid. */
function checkRun(run: Run, nowMs: number, received: ReadonlyMap<string, number>): void {
  expect(waitlistViolation(run, nowMs)).toBeUndefined();
  const amounts = recordsOf(run).map(({ outcome: { order } }) => order.money!.paid + forwarded(order));
  // An exchange delivers its money without a Paid command.
  const exchanged = recordsOf(run)
    .flatMap(({ outcome }) => outcome.order.links ?? [])
    .filter(
      ({ reference }) => reference.startsWith(here('')) && !received.has(reference.slice(here('').length)),
    );
  expect(sumOf(amounts)).toBe(sumOf([...received.values()]) + forwarded({ links: exchanged }));
}

/** Applies one history to a replica that keeps everything in memory, and to one that keeps losing it. @returns the run at the end */
function play(random: TestRandom): Run {
  const [steady, shaken] = [new Train(), new Train()];
  const received = new Map<string, number>();
  let nowMs = T0;
  for (let turn = 0; turn < 60; turn += 1) {
    const isSetBack = random.chance(0.02);
    nowMs += MINUTE * (isSetBack ? -15 : random.pick([0, 0, 0, 1, 1, 2, 11])!);
    const { rangeVersion } = steady.replica.range;
    const sent = Array.from({ length: random.below(5) }, (_, at) => ({
      command: {
        ...randomCommand(random, steady.replica.run(), `o${turn}-${at}`, nowMs),
        notAfterMs: nowMs + 14 * MINUTE,
      },
      rangeVersion,
    }));
    for (const { paid } of sent.map(({ command }) => command))
      if (paid) received.set(paid.order!.orderId!, paid.amount!);
    const entry =
      sent.length > 0
        ? encodeEntry(nowMs, sent, { notes: true, latestMs: nowMs })
        : steady.replica.machine.expireEntry(nowMs);
    expect(shaken.replica.apply(entry).map(answerBytes)).toEqual(
      steady.replica.apply(entry).map(answerBytes),
    );
    checkRun(steady.replica.run(), nowMs, received);
    if (random.chance(0.03))
      for (const train of [steady, shaken])
        train.replica = cut(train.replica, runKey(RUN.line, `G0${100 + turn}`, RUN.date)).right;
    if (random.chance(0.2)) shaken.replica.cache.trim(0);
    if (random.chance(0.1)) shaken.replica.restart();
    if (random.chance(0.1)) shaken.replica.installSnapshot();
  }
  expect(shaken.rows).toEqual(steady.rows);
  return steady.replica.run();
}

it('money is conserved and the waitlist is fair, through amendments, evictions, restarts, snapshots and splits', async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(fc.noShrink(fc.noBias(fc.nat())), (seed) => {
      for (const { order } of recordsOf(play(seededRandom(seed))).map(({ outcome }) => outcome)) {
        if (order.wasQueued && !isWaiting(order)) seen.add(order.seats.length > 0 ? 'served' : 'unserved');
        for (const { kind, amount } of order.links ?? []) if (amount > 0) seen.add(kind);
      }
    }),
    { numRuns: 25 },
  );
  expect([...seen].sort()).toEqual(['change', 'choice', 'leg', 'served', 'unserved']);
});
