/** Every command that chooses seats keeps a party together from entry format 21, and on one side of the aisle from 22. Older entries replay as they did. */
import { describe, expect, it } from 'vitest';
import type { pb } from '../../../proto/index.js';
import { trainKey } from '../../../proto/keys.js';
import { AISLES_ENTRY_FORMAT, PARTIES_ENTRY_FORMAT, TTL_ENTRY_FORMAT } from '../../../proto/versions.js';
import { MINUTE, RUN, setBlock } from '../testing/commands.js';
import { cut } from '../testing/cut.js';
import { hold, pay, wait } from '../testing/linked-orders.js';
import { Train } from '../testing/train.js';

const coach = (number: number, more: pb.Coach.$Properties = {}): pb.Coach.$Properties => ({
  number,
  class: 'second',
  rows: 3,
  letters: 'ABC',
  windows: 'A',
  aisles: 'C',
  ...more,
});
const seated = (...seats: string[]) => seats.map((seat) => ({ passengerId: seat, seat }));
const FAMILY = ['adult', 'child', 'baby'];
const SCATTERED = ['1-3A', '2-2C', '3-1B'];

/** A train in which three scattered seats fit a journey from the second stop best. */
function scattered(format: number): Train {
  const train = new Train({ coaches: [coach(1), coach(2), coach(3)] }, format);
  train.sell('first-leg', { to: 1, passengers: seated(...SCATTERED) });
  return train;
}

const seatsOf = (train: Train, orderId: string): string =>
  (train.order(orderId).tickets ?? []).map((ticket) => `${ticket.coach}-${ticket.seat}`).join(' ');

describe.each([
  [TTL_ENTRY_FORMAT, false],
  [PARTIES_ENTRY_FORMAT, true],
  [AISLES_ENTRY_FORMAT, true],
])('in entries of format %i', (format, isTogether) => {
  it('seats a purchase', () => {
    const train = scattered(format);
    train.sell('family', { from: 1, passengers: FAMILY });
    expect(seatsOf(train, 'family')).toBe(isTogether ? '1-3A 1-3B 1-3C' : SCATTERED.join(' '));
  });

  it('gives a single passenger the best fit', () => {
    const train = scattered(format);
    train.sell('single', { from: 1 });
    expect(seatsOf(train, 'single')).toBe('1-3A');
  });

  it('seats a passenger whom a correction adds', () => {
    const train = scattered(format);
    train.send(hold('old', { from: 1, passengers: seated('3-3A') }));
    train.send(hold('new', { from: 1, corrects: 'old', passengers: ['3-3A', 'child'] }));
    expect(seatsOf(train, 'new')).toBe(isTogether ? '3-3A 3-3B' : '3-3A 1-3A');
  });

  it('moves a passenger whose correction has a new preference', () => {
    const train = scattered(format);
    train.send(hold('old', { from: 1, passengers: seated('3-3A', '3-3B') }));
    train.send(
      hold('new', {
        from: 1,
        corrects: 'old',
        passengers: [{ passengerId: '3-3A', preference: 'aisle' }, '3-3B'],
      }),
    );
    expect(seatsOf(train, 'new')).toBe(isTogether ? '3-3C 3-3B' : '2-2C 3-3B');
  });

  it('sells a quota first, and seats the rest of the party', () => {
    const train = scattered(format);
    expect(train.send(setBlock({ quota: true, fromStop: 1, seats: ['3-3A'] }))).toBe('done');
    train.sell('pair', { from: 1, passengers: ['a', 'b'] });
    expect(seatsOf(train, 'pair')).toBe(isTogether ? '3-3A 3-3B' : '3-3A 1-3A');
  });

  it('chooses among the seats of a quota', () => {
    const train = scattered(format);
    expect(train.send(setBlock({ quota: true, fromStop: 1, seats: ['1-1C', '2-3A', '2-3B'] }))).toBe('done');
    train.sell('pair', { from: 1, passengers: ['a', 'b'] });
    expect(seatsOf(train, 'pair')).toBe(isTogether ? '2-3A 2-3B' : '1-1C 2-3A');
  });

  it.each<[string, (train: Train) => void]>([
    ['a restart', (train) => train.replica.restart()],
    ['a snapshot', (train) => train.replica.installSnapshot()],
    [
      'a split',
      (train) => void Object.assign(train, { replica: cut(train.replica, trainKey(RUN.line, 'G1')).right }),
    ],
  ])('seats waiters in an entry that only ends a block, after %s', (_, interrupt) => {
    const train = scattered(format);
    expect(train.send(setBlock({ fromStop: 2, untilMs: train.nowMs + MINUTE }, { count: 27 }))).toBe('done');
    const waiter = wait('w', { from: 1, passengers: FAMILY });
    expect(train.send(waiter, pay('w', 300))).toBe('done');
    interrupt(train);
    train.tick();
    expect(seatsOf(train, 'w')).toBe(isTogether ? '1-3A 1-3B 1-3C' : SCATTERED.join(' '));
  });

  it('moves a passenger whose seat an amendment removes', () => {
    const train = scattered(format);
    train.sell('pair', { from: 1, passengers: seated('3-3A', '3-3B') });
    train.amend({ removeCoaches: [3], addCoaches: [coach(3, { missing: ['3A'] })] });
    expect(seatsOf(train, 'pair')).toBe(isTogether ? '3-3C 3-3B' : '1-3A 3-3B');
  });
});

describe.each([
  [PARTIES_ENTRY_FORMAT, '1-1B 1-1C'],
  [AISLES_ENTRY_FORMAT, '1-1C 1-1D'],
])('in a coach of AB|CD whose first seat is sold, entries of format %i', (format, expected) => {
  const wide = (number: number) => coach(number, { letters: 'ABCD', windows: 'AD', aisles: 'BC' });
  const PAIR = { passengers: ['a', 'b'] };

  /** The run is published before the upgrade. */
  function upgraded(): Train {
    const train = new Train({ coaches: [wide(1), wide(2)] }, PARTIES_ENTRY_FORMAT);
    train.replica.format = format;
    train.sell('single', { passengers: seated('1-1A') });
    return train;
  }

  it('seat a pair, also if a restarted leader then writes an older format', () => {
    const train = upgraded();
    train.replica.installSnapshot();
    train.replica.format = PARTIES_ENTRY_FORMAT;
    train.sell('pair', PAIR);
    expect(seatsOf(train, 'pair')).toBe(expected);
  });

  it('seat a waiting pair in an entry that only ends a block', () => {
    const train = upgraded();
    expect(train.send(setBlock({ untilMs: train.nowMs + MINUTE }, { count: 23 }))).toBe('done');
    expect(train.send(wait('pair', PAIR), pay('pair', 200))).toBe('done');
    train.replica.restart();
    train.tick();
    expect(seatsOf(train, 'pair')).toBe(expected);
  });

  it('seat a pair in a quota', () => {
    const train = upgraded();
    expect(train.send(setBlock({ quota: true, seats: ['1-1B', '1-1C', '1-1D'] }))).toBe('done');
    train.sell('pair', PAIR);
    expect(seatsOf(train, 'pair')).toBe(expected);
  });

  it('move a pair whose coach an amendment removes', () => {
    const train = upgraded();
    train.sell('pair', { passengers: seated('2-1B', '2-1C') });
    train.amend({ removeCoaches: [2] });
    expect(seatsOf(train, 'pair').split(' ').sort().join(' ')).toBe(expected);
  });
});
