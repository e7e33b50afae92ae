/** Tests that a ticket is either checked or refunded by its buyer, whichever the log has first. */
import { describe, expect, it } from 'vitest';
import { check, RUN, T0 } from '../testing/commands.js';
import { FARE, Train } from '../testing/train.js';

const checking = check({ buyer: 'ann', orderId: 'o', createdMs: T0, ticket: 1 });
const refund = (requestId: string, passengerIds: string[] = [], evenIfChecked = false) => ({
  requestId,
  refund: { order: { run: RUN, orderId: 'o' }, passengerIds, owed: FARE, evenIfChecked },
});

function sold(): Train {
  const train = new Train();
  train.sell('o', { passengers: ['p0', 'p1'] });
  return train;
}

describe('a ticket check and a refund', () => {
  it('refuse the refund if the check comes first, even in the same entry', () => {
    const train = sold();
    expect(train.send(checking, refund('all'), refund('one', ['p1']))).toBe('done,ALREADY_CHECKED');
    expect(train.summary('o')).toBe('sold, 2-1A, 2-1B');
  });

  it('record no check if the refund comes first', () => {
    const train = sold();
    expect(train.send(refund('one', ['p1']), checking)).toBe('done');
    expect(train.order('o').tickets?.[1]?.checked).toBeUndefined();
  });

  it('let the buyer refund the other tickets, and staff the checked one', () => {
    const train = sold();
    expect(train.send(checking, refund('other', ['p0']), refund('staff', ['p1'], true))).toBe('done');
    expect(train.order('o').state).toBe('refunded');
  });
});

describe('undoing a check', () => {
  const undo = (requestId: string, passengerId = 'p1', reason = 'wrong day') => ({
    requestId,
    undoCheck: { run: RUN, buyer: 'ann', orderId: 'o', passengerId, reason },
  });

  it.each([true, false])('keeps the reason and allows the refund (notifications: %s)', (notes) => {
    const train = new Train();
    train.replica.notes = notes;
    train.sell('o', { passengers: ['p0', 'p1'] });
    expect(train.send(checking, undo('u'))).toBe('done');
    train.replica.installSnapshot();
    expect(train.order('o').changes?.at(-1)).toMatchObject({
      kind: 'check undone',
      reason: 'wrong day',
      passengerIds: ['p1'],
    });
    expect(train.send(refund('one', ['p1']))).toBe('done');
  });

  it('leaves a later check alone when it is retried', () => {
    const train = sold();
    expect(train.send(checking, undo('u'), { ...checking, requestId: 'again' }, undo('u'))).toBe('done');
    expect(train.order('o').tickets?.[1]?.checked).toBeDefined();
  });

  it('is not reversed by another upload of the offline check, but by a later offline check', () => {
    const train = sold();
    const offline = (requestId: string, atMs: number) => ({
      ...check({ buyer: 'ann', orderId: 'o', createdMs: T0, ticket: 1, atMs }),
      requestId,
    });
    expect(train.send(offline('first', T0), undo('u'), offline('again', T0))).toBe('done');
    expect(train.order('o').tickets?.[1]?.checked).toBeUndefined();
    train.send(offline('later', T0 + 3_600_000));
    expect(train.order('o').tickets?.[1]?.checked).toMatchObject({ atMs: T0 + 3_600_000 });
  });

  it('needs a checked ticket and a reason', () => {
    const train = sold();
    train.send(checking);
    expect(train.send(undo('a', 'p0'), undo('b', 'p1', ''))).toBe('INVALID_REQUEST');
    expect(train.send(undo('c', 'p9'))).toBe('INVALID_REQUEST');
  });
});
