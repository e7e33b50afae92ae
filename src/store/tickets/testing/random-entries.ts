/**
 * Generates random log entries for one small run. The value ranges are so narrow that ids, passengers, seats and deadlines
 * collide often.
 */
import * as fc from 'fast-check';
import type { pb } from '../../../proto/index.js';
import {
  amend,
  check,
  delayed,
  extendHold,
  flatFee,
  follow,
  getOutcome,
  MINUTE,
  publish,
  purchase,
  report,
  retire,
  STATIONS,
  STOPS,
  seal,
  setBlock,
  setRunning,
  setSale,
  setSaleTimes,
  skipStops,
  suspend,
  T0,
} from './commands.js';

export interface RandomCommand {
  readonly caller: string;
  readonly command: pb.Command.$Properties;
}

export interface RandomEntry {
  readonly timeMs: number;
  readonly sent: readonly RandomCommand[];
  /** Whether orders record their changes from this entry on. */
  readonly notes: boolean;
  /** What is done to the replica after the entry. */
  readonly afterwards: 'nothing' | 'flush' | 'trim' | 'restart' | 'snapshot' | 'split';
}

export const FARE = 100;

/** All times are multiples of this step, so that deadlines, confirmations and request expiries often coincide. */
const STEP = 5 * MINUTE;
/** Request ids of purchases. */
const id = fc.integer({ min: 0, max: 7 }).map((number) => `r${number}`);
/** Request ids of other commands. They rarely collide with a purchase's or an earlier one. */
const otherId = fc.oneof(
  { weight: 8, arbitrary: fc.nat(99).map((number) => `f${number}`) },
  { weight: 1, arbitrary: id },
);
const caller = fc.constantFrom('ann', 'ann', 'ann', 'bob');
const passengerId = fc.integer({ min: 0, max: 9 }).map((number) => `p${number}`);
const preference = fc.constantFrom('', '', 'window', 'aisle');
const stop = fc.integer({ min: 0, max: STATIONS.length - 1 });
const stops = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom([0, 3], [0, 1], [1, 3], [1, 2], [2, 3]) },
  { weight: 1, arbitrary: fc.tuple(stop, stop) },
);

/** Expiry times relative to the entry's time. Some have passed, and some are too far ahead. */
const notAfterMs = fc.constantFrom(0, 1, 1, 2, 2, 2, 3, 3, 3, 4, -1).map((steps) => steps * STEP);
const envelope = fc.record({ requestId: otherId, notAfterMs });

const buying = fc
  .record({
    envelope: fc.record({ requestId: id, notAfterMs }),
    stops,
    class: fc.constantFrom('second', 'second', 'second', 'business', 'sleeper'),
    passengers: fc.uniqueArray(fc.record({ passengerId, preference }), {
      minLength: 1,
      maxLength: 3,
      selector: (passenger) => passenger.passengerId,
    }),
    holdMs: fc.constantFrom(0, 0, STEP, STEP, 2 * STEP),
    fare: fc.constantFrom(0, FARE),
    fee: fc.constantFrom(undefined, 5, 20),
  })
  .map(({ envelope: more, fare, fee, stops: [from = 0, to = 0], ...wish }) => {
    const isPriced = fare > 0 && wish.holdMs > 0;
    const price = { fares: wish.passengers.map(() => fare), ...(fee && { refundTerms: flatFee(fee) }) };
    return purchase({ ...wish, from, to, ...(isPriced && price) }, more);
  });

const following = (order: fc.Arbitrary<string>) =>
  fc
    .record({
      kind: fc.constantFrom('confirm', 'confirm', 'cancel', 'refund', 'refund'),
      order,
      envelope,
      named: fc.uniqueArray(passengerId, { maxLength: 2 }),
      owed: fc.constantFrom(undefined, 0, FARE / 2, FARE, 3 * FARE),
      evenIfChecked: fc.constantFrom(false, false, true),
    })
    .map(({ kind, order: orderId, envelope: more, named, owed, evenIfChecked }) => {
      const command = follow(kind, orderId, more, named);
      if (command.refund && owed !== undefined) command.refund.owed = owed;
      if (command.refund && evenIfChecked) command.refund.evenIfChecked = true;
      return command;
    });

const payment = fc.constantFrom('p1', 'p1', 'p2');
const amount = fc.constantFrom(FARE, FARE, FARE, 2 * FARE, 3 * FARE, 1);
/** Payment and notification commands, in any order, repeated and late. */
const said = (order: fc.Arbitrary<string>) =>
  fc
    .tuple(
      order,
      fc.oneof(
        payment.map((each) => ({ openPayment: { payment: each } })),
        fc.tuple(payment, amount).map(([each, sum]) => ({
          paid: { payment: each, amount: sum, currency: 'CNY' },
        })),
        payment.map((each) => ({ unpaid: { payment: each } })),
        fc
          .tuple(fc.integer({ min: 1, max: 2 }), fc.constantFrom('', 'x1', 'x2'), fc.constantFrom('', 'no'))
          .map(([debt, refund, failure]) => ({ moneyBack: { debt, refund, failure } })),
        fc
          .tuple(fc.integer({ min: 1, max: 5 }), fc.constantFrom('', '', 'no'))
          .map(([revision, failure]) => ({ told: { revision, failure } })),
      ),
    )
    .map(([orderId, body]) => ({ ...report(orderId, body), notAfterMs: STEP }));

const command = fc.oneof(
  { weight: 8, arbitrary: buying },
  { weight: 6, arbitrary: following(id) },
  { weight: 6, arbitrary: said(id) },
  { weight: 1, arbitrary: envelope.map((more) => publish({}, more)) },
  {
    weight: 1,
    arbitrary: fc
      .tuple(fc.constantFrom(true, true, false), envelope)
      .map(([open, more]) => setSale(open, more)),
  },
  { weight: 1, arbitrary: fc.tuple(id, envelope).map(([asked, more]) => getOutcome(asked, 0, more)) },
);

const coach = fc.record({
  number: fc.constantFrom(1, 2, 2, 3),
  class: fc.constantFrom('second', 'second', 'business'),
  rows: fc.constantFrom(1, 2),
  letters: fc.constantFrom('A', 'AB', 'BCD'),
});
const timetable = fc
  .tuple(fc.constantFrom(0, 5, 10), stop, fc.constantFrom<number[]>([], [], [0], [1], [3], [2, 3]))
  .map(([minutes, from, dropped]) => delayed(minutes, from).filter((_, at) => !dropped.includes(at)));
const changeOfPlan = fc.oneof(
  { weight: 3, arbitrary: fc.record({ stops: timetable }) },
  { weight: 3, arbitrary: coach.map((added) => ({ removeCoaches: [2], addCoaches: [added] })) },
  {
    weight: 1,
    arbitrary: fc
      .tuple(timetable, coach)
      .map(([stops, added]) => ({ stops, removeCoaches: [2], addCoaches: [added] })),
  },
  { weight: 1, arbitrary: coach.map((added) => ({ addCoaches: [added] })) },
  {
    weight: 1,
    arbitrary: fc.constantFrom([1], [2], [3], [1, 2]).map((numbers) => ({ removeCoaches: [...numbers] })),
  },
  { weight: 1, arbitrary: fc.constant({ cancel: true }) },
);
const amending = fc
  .tuple(changeOfPlan, fc.constantFrom(1, 1, 2, 2, 3, 4), envelope)
  .map(([change, baseVersion, more]) => amend({ ...change, baseVersion }, more));

const FIRST_DEPARTURE_MS = T0 + 1000 * (STOPS[0]?.departureS ?? 0);
const opening = fc.constantFrom(T0, T0 + STEP, T0 + 2 * STEP, FIRST_DEPARTURE_MS);
const timingSale = fc
  .tuple(
    fc
      .constantFrom(0, 1, STOPS.length)
      .chain((count) => fc.array(opening, { minLength: count, maxLength: count })),
    fc.constantFrom(0, STEP / 1000, 3600),
    envelope,
  )
  .map(([opensMs, closesBeforeS, more]) => setSaleTimes({ opensMs, closesBeforeS }, more));

const seats = fc.uniqueArray(fc.constantFrom('2-1A', '2-1B', '2-1C', '2-2A', '2-2B', '3-1A'), {
  minLength: 1,
  maxLength: 2,
});
const choosing = fc
  .tuple(seats, stops, fc.constantFrom(0, STEP), fc.record({ requestId: id, notAfterMs }))
  .map(([chosen, [from = 0, to = 0], holdMs, more]) => {
    const passengers = chosen.map((seat, at) => ({
      passengerId: `${more.requestId} ${at}`,
      seat,
      kind: 'child',
    }));
    return purchase({ passengers, from, to, holdMs }, more);
  });
/**
 * A generated quota (a block of seats reserved for certain journeys) covers only one segment. With more segments, whether a seat
 * returns to the quota would depend on the order in which holds expire, which the model does not track.
 */
const blocking = fc
  .tuple(
    fc.record({
      name: fc.constantFrom('a', 'b', 'c'),
      seats,
      fromStop: fc.constantFrom(0, 1, 2),
      quota: fc.constantFrom(true, true, false),
      untilMs: fc.constantFrom(0, 0, T0 + STEP, T0 + 2 * STEP, FIRST_DEPARTURE_MS),
    }),
    fc.constantFrom(false, false, false, true),
    envelope,
  )
  .map(([block, release, more]) =>
    setBlock({ ...block, toStop: block.quota ? block.fromStop + 1 : 3 }, { release }, more),
  );

const entryOf = (
  each: fc.Arbitrary<RandomCommand>,
  forwardSteps: fc.Arbitrary<number> = fc.constantFrom(0, 0, 0, 1),
) =>
  fc.record({
    forwardSteps,
    fresh: fc.array(each, { maxLength: 4 }),
    /** Earlier commands to retry, counted backwards from the latest. */
    again: fc.array(fc.nat(12), { maxLength: 2 }),
    afterwards: fc.constantFrom(
      'nothing',
      'nothing',
      'nothing',
      'flush',
      'trim',
      'restart',
      'snapshot',
      'split',
    ),
    notes: fc.constantFrom(true, true, true, false),
  });
type Drawn = ReturnType<typeof entryOf> extends fc.Arbitrary<infer T> ? T : never;

/** The time of the first entry: long before the train's first departure, or so close to it that the train departs during the test. */
const start = fc.constantFrom(T0, T0, FIRST_DEPARTURE_MS - STEP);

/** Builds the entries: the publication of the run and the commands in `first`, followed by the drawn ones. */
function entriesOf(startMs: number, first: readonly RandomCommand[], drawn: readonly Drawn[]): RandomEntry[] {
  const published: RandomCommand = { caller: 'railway', command: publish({}, { requestId: 'publish' }) };
  const atStart = [published, ...first].map((each) => ({
    ...each,
    command: { ...each.command, notAfterMs: startMs + 2 * STEP },
  }));
  const entries: RandomEntry[] = [{ timeMs: startMs, sent: atStart, afterwards: 'nothing', notes: true }];
  const all: RandomCommand[] = [];
  let timeMs = startMs;
  for (const { forwardSteps, fresh, again, afterwards, notes } of drawn) {
    timeMs += forwardSteps * STEP;
    const at = timeMs;
    const sent = fresh.map((each) => ({
      ...each,
      command: { ...each.command, notAfterMs: at + (each.command.notAfterMs ?? 0) },
    }));
    const repeated = again.flatMap((back) => all[all.length - 1 - back] ?? []);
    // Amendments come last, so that no ticket moves twice in one entry. The model sees the machine's seats only after the entry.
    const ordered = [...sent, ...repeated].sort(
      (a, b) => Number(!!a.command.amend) - Number(!!b.command.amend),
    );
    entries.push({ timeMs, sent: ordered, afterwards, notes });
    all.push(...sent);
  }
  return entries;
}

/** Arbitrary commands, including retries. */
export const randomEntries = fc
  .tuple(start, fc.array(entryOf(fc.record({ caller, command })), { minLength: 1, maxLength: 40 }))
  .map(([startMs, drawn]) => entriesOf(startMs, [], drawn));

/** Every event in the life of one priced order with two passengers, in any order, repeated and late. */
export const livesOfAnOrder = fc
  .tuple(
    start,
    fc.array(
      entryOf(
        fc.oneof(following(fc.constant('r0')), said(fc.constant('r0'))).map((each) => ({
          caller: 'ann',
          command: each,
        })),
      ),
      { minLength: 3, maxLength: 12, size: 'max' },
    ),
  )
  .map(([startMs, drawn]) => {
    const wish = { passengers: ['p0', 'p1'], fares: [FARE / 2, FARE / 2], holdMs: 2 * STEP };
    const hold = purchase({ ...wish, refundTerms: flatFee(5) }, { requestId: 'r0' });
    return entriesOf(startMs, [{ caller: 'ann', command: hold }], drawn);
  });

const firstOrders = fc.constantFrom('r0', 'r1', 'r2');

const extending = fc
  .tuple(id, fc.constantFrom(1, STEP, 2 * STEP, 4 * STEP, 200 * STEP), envelope)
  .map(([orderId, holdMs, more]) => extendHold(orderId, holdMs, more));

/** Holds that are extended, among purchases, amendments and changes of the sale. */
export const extendedHolds = fc
  .tuple(
    start,
    fc.array(
      entryOf(
        fc
          .oneof(
            { weight: 8, arbitrary: command },
            { weight: 6, arbitrary: extending },
            { weight: 1, arbitrary: fc.oneof(amending, timingSale) },
          )
          .map((each) => ({ caller: 'ann', command: each })),
      ),
      { minLength: 5, maxLength: 25, size: 'max' },
    ),
  )
  .map(([startMs, drawn]) => {
    const holds = ['r0', 'r1', 'r2'].map((requestId) => purchase({ holdMs: 2 * STEP }, { requestId }));
    return entriesOf(
      startMs,
      holds.map((each) => ({ caller: 'ann', command: each })),
      drawn,
    );
  });

const checking = fc
  .tuple(firstOrders, start, fc.constantFrom(0, 0, 1), envelope)
  .map(([orderId, createdMs, ticket, more]) => check({ buyer: 'ann', orderId, createdMs, ticket }, more));

const lateBy = fc.constantFrom(0, 0, 10, 15, 30, 70, 120);
/** Generates delay reports. Some are outdated, are dated in the future, run backwards, or have the wrong number of stops. */
const delaying = fc
  .tuple(
    fc
      .constantFrom(4, 4, 4, 4, 4, 0, 3)
      .chain((count) => fc.array(lateBy, { minLength: count, maxLength: count })),
    fc.constantFrom(0, 0, 0, T0, FIRST_DEPARTURE_MS),
    fc.constantFrom(true, true, false),
    envelope,
  )
  .map(([minutes, asOfMs, grows, more]) =>
    setRunning(grows ? minutes.toSorted((a, b) => a - b) : minutes, { asOfMs }, more),
  );
const suspending = fc
  .tuple(
    fc.constantFrom<'suspend' | 'resume' | 'lift'>('suspend', 'suspend', 'resume', 'lift'),
    fc.constantFrom(0, T0, FIRST_DEPARTURE_MS + 12 * STEP),
    envelope,
  )
  .map(([action, sinceMs, more]) => suspend(action, sinceMs, more));
const skipping = fc
  .tuple(fc.subarray([0, 1, 2, 3], { maxLength: 2 }), fc.constantFrom(1, 1, 1, 2), envelope)
  .map(([stops, baseVersion, more]) => skipStops(stops, baseVersion, more));
const backdating = fc
  .tuple(fc.constantFrom(2, 2, 3), fc.constantFrom(T0, FIRST_DEPARTURE_MS + 6 * STEP), envelope)
  .map(([backdatedVersion, sinceMs, more]) => amend({ baseVersion: 0, backdatedVersion, sinceMs }, more));
const retiring = fc
  .tuple(fc.constantFrom(seal(), seal(), retire()), envelope)
  .map(([body, more]) => ({ ...body, ...more }));

const byAnn = (each: pb.Command.$Properties): RandomCommand => ({ caller: 'ann', command: each });
const onFirstOrders = fc.oneof(following(firstOrders), said(firstOrders));

/** A paid order, a hold and an order without a price. */
const FIRST_ORDERS = [
  purchase({ passengers: ['p0', 'p1'], fares: [FARE, FARE], holdMs: 2 * STEP, to: 2 }, { requestId: 'r0' }),
  report('r0', { paid: { payment: 'p1', amount: 2 * FARE, currency: 'CNY' } }),
  purchase({ passengers: ['p2'], fares: [FARE], holdMs: 2 * STEP, from: 1 }, { requestId: 'r1' }),
  purchase({ passengers: ['p3'] }, { requestId: 'r2' }),
].map(byAnn);

/** Random entries that mix amendments, delays, sale times, blocks and chosen seats with all other commands. */
export const livesOfARun = fc
  .tuple(
    start,
    fc.array(
      entryOf(
        fc
          .oneof(
            { weight: 4, arbitrary: command },
            { weight: 4, arbitrary: onFirstOrders },
            { weight: 4, arbitrary: amending },
            { weight: 2, arbitrary: checking },
            { weight: 2, arbitrary: delaying },
            { weight: 1, arbitrary: timingSale },
            { weight: 1, arbitrary: suspending },
            { weight: 2, arbitrary: skipping },
            { weight: 4, arbitrary: blocking },
            { weight: 2, arbitrary: choosing },
          )
          .map(byAnn),
      ),
      { minLength: 4, maxLength: 20, size: 'max' },
    ),
  )
  .map(([startMs, drawn]) => entriesOf(startMs, FIRST_ORDERS, drawn));

const amendingLate = fc
  .tuple(amending, fc.constantFrom(0, 0, 0, FIRST_DEPARTURE_MS - 1, FIRST_DEPARTURE_MS + 12 * STEP))
  .map(([each, sinceMs]) => ({ ...each, amend: { ...each.amend, sinceMs } }));
const underWay = fc
  .oneof(
    { weight: 1, arbitrary: command },
    { weight: 2, arbitrary: onFirstOrders },
    { weight: 3, arbitrary: amendingLate },
    { weight: 3, arbitrary: delaying },
    { weight: 1, arbitrary: suspending },
    { weight: 1, arbitrary: backdating },
    { weight: 1, arbitrary: retiring },
  )
  .map(byAnn);
const afterArrival = fc.oneof(underWay, retiring.map(byAnn));
const DAY_STEPS = (24 * 60 * MINUTE) / STEP;

/**
 * A run from its departure to its retirement: it is delayed and amended while it travels, and sealed and retired days later. Those later
 * entries have one command each, because any command may first delete ended orders, and the model learns of that only between entries.
 */
export const journeysOfARun = fc
  .tuple(
    fc.array(entryOf(underWay, fc.constantFrom(0, 1, 1, 6, 12)), {
      minLength: 3,
      maxLength: 12,
      size: 'max',
    }),
    fc.array(entryOf(afterArrival, fc.constantFrom(0, 1, 2 * DAY_STEPS, 31 * DAY_STEPS)), {
      maxLength: 12,
      size: 'max',
    }),
    fc.boolean(),
  )
  .map(([travelling, arrived, notifies]) => {
    const short = byAnn(purchase({ passengers: ['p4'], to: 1 }, { requestId: 'r3' }));
    const single = arrived.map((entry) => ({ ...entry, fresh: entry.fresh.slice(0, 1), again: [] }));
    // Pending notifications block Seal, so half of the runs have none.
    return entriesOf(FIRST_DEPARTURE_MS - STEP, [...FIRST_ORDERS, short], [...travelling, ...single]).map(
      (entry) => ({ ...entry, notes: entry.notes && notifies }),
    );
  });
