/** Tests `Books` with valid and invalid logs of sales. */
import { beforeEach, describe, expect, it } from 'vitest';
import { Books } from './books.js';
import {
  buy,
  confirm,
  entriesOf,
  type Given,
  LATER,
  publish,
  RUN,
  refund,
  setSale,
  worldWith,
} from './sample-log.js';
import { applied, type FakeWorld } from './testing.js';

let world: FakeWorld;

beforeEach(() => {
  world = worldWith((fail) => [new Books(fail)]);
});

const log = (...commands: readonly Given[]): string | undefined => world.see(...entriesOf(...commands));

describe('the books', () => {
  it('find nothing wrong with a correct sale', () => {
    expect(
      log(
        publish,
        buy('o1', '1A'),
        buy('o2', '1B'),
        buy('o3', undefined),
        refund('r1', 'o1', '1A'),
        buy('o4', '1A'),
      ),
    ).toBeUndefined();
  });

  it('D2: find a seat with two owners on one segment, and none where segments do not meet', () => {
    expect(log(publish, buy('o1', '1A', { to: 1 }), buy('o2', '1A', { from: 1 }))).toBeUndefined();
    expect(world.see(applied(9, 9, [buy('o3', '1A', { from: 1 })]))).toBe('D2Exclusivity');
  });

  it('D1: find SOLD_OUT where a seat is free', () => {
    expect(log(publish, buy('o1', '1A'), buy('o2', undefined))).toBe('D1Conservation');
  });

  it('D8: find a nonexistent seat, a journey that was not requested, and a passenger who was not named', () => {
    expect(log(publish, buy('o1', '9Z'))).toBe('D8NoPhantom');
    const other = buy('o2', '1A');
    expect(
      world.see(applied(7, 7, [{ ...other, answer: { order: { ...other.answer.order, toStop: 1 } } }])),
    ).toBe('D8NoPhantom');
    const stranger = buy('o3', '1A', { passenger: 'x' });
    expect(world.see(applied(8, 8, [{ ...buy('o3', '1A'), answer: stranger.answer }]))).toBe('D8NoPhantom');
  });

  it('D9: find a sale after the sale was closed', () => {
    expect(log(publish, setSale('s1', false), buy('o1', '1A'))).toBe('D9ClosedSellsNothing');
  });

  it('D5: find a second refund, and a confirmation of what was confirmed', () => {
    expect(log(publish, buy('o1', '1A'), refund('r1', 'o1', '1A'), refund('r2', 'o1', '1A'))).toBe(
      'D5EndsOnce',
    );
    const held = buy('o2', '1B', { holdMs: 100, nowMs: 10 });
    expect(world.see(applied(10, 10, [held]), applied(11, 11, [confirm('c1', 'o2')]))).toBeUndefined();
    expect(world.see(applied(12, 12, [confirm('c2', 'o2')]))).toBe('D5EndsOnce');
  });

  it('D6: find a hold that is confirmed after its deadline', () => {
    const held = buy('o1', '1A', { holdMs: 5, nowMs: 1 });
    expect(world.see(applied(2, 0, [publish]), applied(3, 1, [held]))).toBeUndefined();
    expect(world.see(applied(4, 6, [confirm('c1', 'o1')]))).toBe('D6ExpiresByEntryTime');
  });

  it('D4: find the same id with two answers', () => {
    expect(log(publish, buy('o1', '1A'))).toBeUndefined();
    const again = buy('o1', '1B');
    expect(world.see(applied(9, 9, [{ ...again, answer: { ...again.answer, repeated: true } }]))).toBe(
      'D4Idempotency',
    );
  });

  it('D4: find an id that runs twice, and one that is accepted for another command', () => {
    expect(log(publish, buy('o1', '1A'), buy('o1', '1B'))).toBe('D4Idempotency');
    const other = buy('o1', '1B', { to: 1 });
    expect(world.see(applied(9, 9, [{ ...other, answer: { ...other.answer, repeated: true } }]))).toBe(
      'D4Idempotency',
    );
  });

  it('D4: accept that an id that is refused again after it may be forgotten gets that refusal (seed 10000264)', () => {
    const at = (index: number, notAfterMs: number, more = {}): Given => {
      const refused = buy('o3', undefined);
      return {
        command: { ...refused.command, notAfterMs },
        answer: { ...refused.answer, position: { group: 2, index }, ...more },
      };
    };
    expect(log(publish, buy('o1', '1A'), buy('o2', '1B'), at(4, 10))).toBeUndefined();
    expect(world.see(applied(10, 11, [at(10, 30)]))).toBeUndefined();
    expect(world.see(applied(11, 12, [at(10, 30, { repeated: true })]))).toBeUndefined();
    expect(world.see(applied(12, 13, [at(4, 30, { repeated: true })]))).toBe('D4Idempotency');
  });

  it('D4: find a command that runs after it was declared abandoned, or later than its notAfter', () => {
    const asked: Given = {
      command: { requestId: 'q1', notAfterMs: LATER, getOutcome: { run: RUN, askedRequestId: 'o1' } },
      answer: { asked: { refusal: { reason: 'ABANDONED' } } },
    };
    expect(log(publish, asked, buy('o1', '1A'))).toBe('D4Idempotency');
    expect(world.see(applied(20, LATER + 1, [buy('o2', '1B')]))).toBe('D4Idempotency');
  });
});
