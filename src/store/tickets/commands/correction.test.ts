import { describe, expect, it } from 'vitest';
import { SeededRandom } from '../../../../test/sim/seeded-random.js';
import type { pb } from '../../../proto/index.js';
import { trainKey } from '../../../proto/keys.js';
import { DISRUPTIONS_ENTRY_FORMAT } from '../../../proto/versions.js';
import {
  follow,
  MINUTE,
  type PurchaseOptions,
  RUN,
  report,
  setBlock,
  setSale,
  T0,
} from '../testing/commands.js';
import { cut } from '../testing/cut.js';
import { here, hold, pay, stateOf, wait } from '../testing/linked-orders.js';
import { opened } from '../testing/sale.js';
import { Train } from '../testing/train.js';

const correct = (options: PurchaseOptions = {}): pb.Command.$Properties =>
  hold('new', { corrects: 'old', ...options });
const seated = (passengerId: string, seat: string): pb.Passenger.$Properties => ({
  passengerId,
  seat: `2-${seat}`,
});

function withHold(options: PurchaseOptions = {}): Train {
  const train = new Train();
  expect(train.send(hold('old', { passengers: [seated('a', '2B'), seated('b', '1B')], ...options }))).toBe(
    'done',
  );
  return train;
}

function fullWithWaiter(): Train {
  const train = withHold();
  train.sell('others', { passengers: ['x', 'y', 'z'] });
  expect(train.send(wait('w'), pay('w'))).toBe('done');
  return train;
}

describe('a correction on a full train with a waiter', () => {
  it.each<[string, (train: Train) => void]>([
    ['a restart', (train) => train.replica.restart()],
    ['a snapshot', (train) => train.replica.installSnapshot()],
    [
      'a split',
      (train) => void Object.assign(train, { replica: cut(train.replica, trainKey(RUN.line, 'G1')).right }),
    ],
  ])('keeps the seats and the deadline, and is not repeated after %s', (_, interrupt) => {
    const train = fullWithWaiter();
    train.replica.restart();
    train.nowMs += MINUTE;
    const command = correct({ passengers: ['b', 'c'] });
    expect(train.send(command)).toBe('done');
    interrupt(train);
    expect(train.send(command)).toBe('done');
    expect(train.order('old')).toMatchObject({ state: 'cancelled', correctedBy: here('new') });
    expect(train.send(hold('third', { corrects: 'new', passengers: ['d', 'c'] }))).toBe('done');
    expect(train.summary('third')).toBe('held, 2-1B, 2-2B');
    expect(stateOf(train, 'w')).toBe('place 1, paid 100');
    train.tick();
    expect([train.nowMs, train.order('w').state]).toEqual([T0 + 10 * MINUTE, 'sold']);
  });

  it('gives the waiter only the seat that it no longer needs', () => {
    const train = fullWithWaiter();
    expect(train.send(correct({ passengers: ['b'] }))).toBe('done');
    expect([train.summary('new'), train.summary('w')]).toEqual(['held, 2-1B', 'sold, 2-2B']);
  });

  it.each<[string, PurchaseOptions, pb.Command.$Properties[]]>([
    ['SOLD_OUT', { passengers: ['a', 'b', 'c'] }, []],
    ['SEAT_TAKEN', { passengers: [seated('a', '1A')] }, []],
    ['PASSENGER_HOLDS_TRAIN', { passengers: ['x'] }, []],
    ['SALE_CLOSED', {}, [setSale(false)]],
    ['NOT_A_HOLD', { passengers: ['a'] }, [pay('old', 200)]],
    ['ALREADY_CANCELLED', {}, [hold('first', { corrects: 'old' })]],
    ['ORDER_NOT_FOUND', { corrects: 'new' }, []],
    ['LINKED_ORDER', { corrects: 'w' }, []],
    ['INVALID_REQUEST', { waitUntilMs: T0 + MINUTE }, []],
  ])('changes nothing if it is refused with %s', (reason, options, before) => {
    const train = fullWithWaiter();
    train.send(...before);
    const state = (): unknown => [train.order('old'), train.order('w'), train.run.inventory];
    const was = state();
    expect(train.send(correct(options))).toBe(reason);
    expect(state()).toEqual(was);
  });
});

describe('a correction', () => {
  it.each<[string, PurchaseOptions, string]>([
    ['adds a passenger', { passengers: ['c', 'a', 'b'] }, '2-1A, 2-2B, 2-1B'],
    ['swaps its seats', { passengers: [seated('a', '1B'), seated('b', '2B')] }, '2-1B, 2-2B'],
    ['follows a preference', { passengers: [{ passengerId: 'a', preference: 'aisle' }, 'b'] }, '2-1C, 2-1B'],
    ['changes the class', { class: 'business' }, '1-1A'],
  ])('%s', (_, options, seats) => {
    const train = withHold();
    expect(train.send(correct(options))).toBe('done');
    expect(train.summary('new')).toBe(`held, ${seats}`);
  });

  it('moves only the passenger whose seat is taken on an added segment', () => {
    const train = withHold({ to: 1 });
    train.sell('x', { from: 2, passengers: [seated('x', '1B')] });
    train.send(correct({ passengers: ['a', 'b'] }));
    expect(train.summary('new')).toBe('held, 2-2B, 2-2A');
  });

  it('has a later payment for the old order refunded', () => {
    const train = withHold();
    expect(train.send(report('old', opened), correct(), pay('old', 200))).toBe('done');
    expect([train.summary('old'), train.summary('new')]).toEqual([
      'cancelled, 2-2B, 2-1B, refund 200',
      'held, 2-2B',
    ]);
  });

  it('is refused while the payment of an overdue hold is being closed', () => {
    const train = withHold();
    train.send(report('old', opened));
    train.tick();
    expect([train.send(correct()), stateOf(train, 'old')]).toEqual(['HOLD_EXPIRED', 'held, closing 0']);
  });

  it('cannot name the hold of another buyer', () => {
    expect(withHold().replica.one(T0, correct(), 'bob').refusal?.reason).toBe('ORDER_NOT_FOUND');
  });

  it('is a plain hold in the entry of an older leader', () => {
    const train = new Train({}, DISRUPTIONS_ENTRY_FORMAT);
    expect([train.send(hold('old'), correct()), train.order('old').state]).toEqual(['done', 'held']);
  });

  it('among quotas and other journeys succeeds exactly if a cancellation and a new hold would', () => {
    const outcomes = new Set<string>();
    for (let seed = 1; seed <= 200; seed += 1) {
      const random = new SeededRandom(seed);
      const journey = (name: string): { from: number; to: number; passengers: string[] } => {
        const from = random.between(0, 2);
        const passengers = ['1', '2', '3'].slice(random.between(0, 2)).map((at) => name + at);
        return { from, to: random.between(from + 1, 3), passengers };
      };
      const quotas = ['q', 'r'].map((name) => {
        const { from, to } = journey(name);
        return setBlock({ name, quota: true, fromStop: from, toStop: to }, { count: 1 });
      });
      const before = [...quotas, ...['old', 'x', 'y'].map((name) => hold(name, journey(name)))];
      const [train, twin, wanted] = [new Train(), new Train(), journey('old')];
      train.send(...before);
      twin.send(...before, follow('cancel', 'old'));
      const outcome = train.send(correct(wanted));
      expect(outcome, `seed ${seed}`).toBe(twin.send(hold('new', wanted)));
      outcomes.add(outcome);
      const { inventory } = train.run;
      train.replica.installSnapshot();
      expect(train.run.inventory).toEqual(inventory);
    }
    expect(outcomes).toEqual(new Set(['done', 'SOLD_OUT']));
  });
});
