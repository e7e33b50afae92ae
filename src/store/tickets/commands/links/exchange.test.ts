/** Tests changes on the same run, and the order in which a full train gives away its only seat. */
import { describe, expect, it } from 'vitest';
import { check, follow, RUN, report, setBlock, T0 } from '../../testing/commands.js';
import {
  DEPARTURE_MS,
  here,
  hold,
  OTHER,
  pay,
  primary,
  secondary,
  stateOf,
  wait,
} from '../../testing/linked-orders.js';
import { FARE, Train } from '../../testing/train.js';

const coach = (number: number) => ({ number, class: 'second', rows: 1, letters: 'A' });
const refund = { requestId: 'refund', refund: { order: { run: RUN, orderId: 'a' }, owed: FARE } };
const change = (share: number) =>
  hold('b', {
    passengers: ['a'],
    links: [{ ...secondary('change', here('a'), share), refund: share ? 0 : 90 }],
  });

function full(): Train {
  const train = new Train({ coaches: [coach(1)] });
  train.sell('a', { from: 1, to: 2 });
  return train;
}

function seatsOf(train: Train): string {
  train.replica.installSnapshot();
  const { held, sold } = train.run.inventory[0]!;
  return `held ${held.join('')}, sold ${sold.join('')}`;
}

describe('a change on a full train', () => {
  it('that the old fare covers is complete in one entry, and no waiter gets the seat', () => {
    const train = full();
    expect(train.send(wait('w'), pay('w'), change(FARE))).toBe('done');
    expect(['a', 'b', 'w'].map((id) => stateOf(train, id))).toEqual([
      'refunded, paid 0, link 100',
      'sold, paid 100, link 0',
      'place 1, paid 100',
    ]);
    expect(seatsOf(train)).toBe('held 000, sold 111');
  });

  it('that costs more takes the seat and the check with its payment', () => {
    const train = full();
    expect(train.send(change(0), check({ buyer: 'ann', orderId: 'a', createdMs: T0 }))).toBe('done');
    expect(seatsOf(train)).toBe('held 101, sold 010');
    train.send(pay('b'));
    expect(train.summary('a')).toBe('refunded, 1-1A, refund 90');
    expect(train.order('b').tickets).toMatchObject([{ state: 'sold', checked: { atMs: T0 } }]);
    expect(seatsOf(train)).toBe('held 000, sold 111');
  });

  it.each([
    ['held 000, sold 010', follow('cancel', 'b')],
    ['held 111, sold 000', refund],
  ])('leaves the seat with the order that remains: %s', (seats, command) => {
    const train = full();
    expect(train.send(change(0), wait('w', { from: 1, to: 2 }), command)).toBe('done');
    expect(seatsOf(train)).toBe(seats);
  });

  it('survives the removal of the shared seat', () => {
    const train = full();
    train.send(change(0));
    train.amend({ removeCoaches: [1], addCoaches: [coach(2), coach(3)] });
    expect(seatsOf(train)).toBe('held 111, sold 010');
  });

  it('is sold out if another passenger has the seat on an added segment', () => {
    const train = full();
    train.sell('other', { from: 2 });
    expect(train.send(change(0))).toBe('SOLD_OUT');
  });
});

describe('a freed seat', () => {
  it.each([
    [wait('late'), pay('late')],
    [
      wait('late', { links: [secondary('choice')] }),
      report('late', { linked: { reference: OTHER, prepaid: true } }),
    ],
  ])('goes to a paid request before an earlier unpaid one (%#)', (joins, pays) => {
    const train = full();
    expect(train.send(wait('early'), joins, pays)).toBe('done');
    train.replica.installSnapshot();
    expect(train.order('early').waiting).toMatchObject({ place: 2, unpaid: true });
    train.send(refund);
    expect(train.order('late').tickets).toMatchObject([{ seat: '1A' }]);
  });

  it('of a block that an amendment releases goes to the displaced passenger before a waiter', () => {
    const train = full();
    train.amend({ addCoaches: [coach(2)] });
    expect(train.send(setBlock({}, { count: 1 }), wait('w'), pay('w'))).toBe('done');
    train.amend({ removeCoaches: [1], releaseBlocks: ['crew'] });
    expect([train.summary('a'), stateOf(train, 'w')]).toEqual([
      'sold, 2-1A, reseated: storm',
      'place 1, paid 100',
    ]);
  });
});

it('a run is kept for the latest train that the money of its orders has reached', () => {
  const train = new Train();
  const news = (afterMs: number) =>
    report('a', { linked: { reference: OTHER, lastDepartureMs: DEPARTURE_MS + afterMs } });
  expect(train.send(hold('a', { links: [primary('leg')] }), pay('a', FARE + 30), news(9), news(5))).toBe(
    'done',
  );
  train.replica.restart();
  expect(train.replica.run().linkedMs).toBe(DEPARTURE_MS + 9);
  expect(stateOf(train, 'a')).toBe('sold, paid 100, link 30 pending');
});
