/** Tests the reversible first stage of a cancellation on the state machine. */

import { describe, expect, it } from 'vitest';
import { pb } from '../../../../proto/index.js';
import { LIFE_CYCLE_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { SUSPENSION_MESSAGES_MAX } from '../../limits.js';
import { listRuns } from '../../reads/line-reads.js';
import { follow, MINUTE, purchase, RUN, STOPS, suspend, T0 } from '../../testing/commands.js';
import { Train } from '../../testing/train.js';

const ARRIVAL_MS = T0 + 1000 * STOPS[1]!.arrivalS!;
const buy = (id: string, holdMs = 0) => purchase({ passengers: [id], holdMs }, { requestId: id });

/** Sends a command, and lets its pass notify the buyers after a restart. */
function act(train: Train, ...args: Parameters<typeof suspend>): void {
  expect(train.send(suspend(...args))).toBe('done');
  train.replica.restart();
  while (train.replica.run().hasPass) train.tick();
}

const messages = (train: Train, id: string): string[] =>
  (train.order(id).changes ?? [])
    .map(({ kind }) => kind ?? '')
    .filter((kind) => /suspended|resumed/.test(kind));

describe('a suspension', () => {
  it('stops the sale and notifies the buyers, and so does its end', () => {
    const train = new Train();
    train.send(buy('sold'), buy('held', 10 * MINUTE));
    act(train, 'suspend');
    act(train, 'suspend');
    expect(train.send(buy('late'), follow('confirm', 'held'))).toBe('SALE_CLOSED');
    expect(train.offers('VNP', 'AOH')).toMatchObject([{ open: false, suspension: { reason: 'storm' } }]);
    expect(train.order('sold')).toMatchObject({ state: 'sold', suspension: { atMs: T0 } });
    const listed = () =>
      listRuns(train.replica.machine, new pb.ListRunsRequest({ line: RUN.line, onlySuspended: true })).runs;
    expect(listed()).toMatchObject([{ suspended: true }]);

    act(train, 'resume');
    expect(train.send(buy('later'), follow('confirm', 'held'))).toBe('done');
    expect([train.order('sold').suspension, listed(), messages(train, 'later')]).toEqual([undefined, [], []]);
    for (const id of ['sold', 'held']) expect(messages(train, id)).toEqual(['suspended', 'resumed']);
  });

  it('stays lifted until its source takes it back', () => {
    const train = new Train();
    const states = (['suspend', 'lift', 'suspend', 'resume', 'suspend'] as const).map((action) => {
      act(train, action);
      return train.run.open;
    });
    expect(states).toEqual([false, true, true, true, false]);
  });

  it.each([
    [T0, 'refunded', 1],
    [ARRIVAL_MS, 'sold', 0],
  ])(
    'is confirmed from its own time %i, however late the cancellation is entered',
    (sinceMs, state, told) => {
      const train = new Train();
      train.sell('short', { to: 1 });
      train.nowMs = ARRIVAL_MS + MINUTE;
      act(train, 'suspend', sinceMs);
      train.nowMs += 600 * MINUTE;
      train.amend({ cancel: true });
      expect([train.order('short').state, messages(train, 'short').length]).toEqual([state, told]);
      expect([train.run.suspension, train.send(suspend('resume'))]).toEqual([null, 'RUN_CANCELLED']);
    },
  );

  it('leaves room for the message about the refund, however often the feed changes its mind', () => {
    const train = new Train();
    train.sell('o');
    for (let turn = 0; turn < 2 * SUSPENSION_MESSAGES_MAX + 4; turn += 1)
      act(train, turn % 2 === 0 ? 'suspend' : 'resume');
    train.amend({ cancel: true });
    expect(messages(train, 'o')).toHaveLength(2 * SUSPENSION_MESSAGES_MAX);
    expect(train.summary('o')).toContain('withdrawn');
  });

  it('is invalid in an entry of an older format', () => {
    const train = new Train({}, LIFE_CYCLE_ENTRY_FORMAT);
    expect([train.send(suspend('suspend')), train.run.open]).toEqual(['INVALID_REQUEST', true]);
  });
});
