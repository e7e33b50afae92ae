/** Tests amendments of a train that has departed. `Train.amend` also checks that each preview predicts the result. */
import { describe, expect, it } from 'vitest';
import { amend, delayed, MINUTE, STOPS, setRunning, T0 } from '../testing/commands.js';
import { Train } from '../testing/train.js';

const ARRIVAL_MS = T0 + 1000 * STOPS[1]!.arrivalS!;
const DEPARTURE_MS = T0 + 1000 * STOPS[1]!.departureS!;
const CANCEL = { cancel: true };
const SWAP = { removeCoaches: [2], addCoaches: [{ number: 3, class: 'second', rows: 2, letters: 'A' }] };
const UNTOUCHED = 'sold, 2-1A';
const WITHDRAWN = 'refunded, 2-1A, refund 100, withdrawn: storm';

/** The order `short` ends at the second stop, and `long` at the last. Both board at the first. */
function trainAt(nowMs: number): Train {
  const train = new Train();
  train.sell('short', { to: 1 });
  train.sell('long');
  train.nowMs = nowMs;
  return train;
}

describe('an amendment during the journey', () => {
  it.each([
    ['a cancellation', CANCEL, 'refunded, 2-1B, refund 100, withdrawn: storm'],
    ['a swapped coach', SWAP, 'sold, 3-1A, reseated: storm'],
    ['new times', { stops: delayed(5) }, 'sold, 2-1B, retimed: storm'],
    ['dropping the stops that the train has left', { stops: STOPS.slice(2) }, 'sold, 2-1B'],
  ])('leaves a journey that has ended alone: %s', (_, change, long) => {
    const train = trainAt(DEPARTURE_MS + 10 * MINUTE);
    train.amend(change);
    train.replica.installSnapshot();
    expect([train.summary('short'), train.summary('long')]).toEqual([UNTOUCHED, long]);
  });

  it.each([
    [-1, WITHDRAWN],
    [0, UNTOUCHED],
  ])('decides by its own time, and not by that of its pass (%i ms after the arrival)', (afterMs, short) => {
    const train = trainAt(ARRIVAL_MS + afterMs);
    train.send(amend(CANCEL));
    train.replica.restart();
    train.nowMs += MINUTE;
    train.send();
    expect(train.summary('short')).toBe(short);
  });

  it('counts a reported delay, although the cancellation clears it', () => {
    const train = trainAt(DEPARTURE_MS);
    train.send(setRunning([0, 10, 10, 10]));
    train.amend(CANCEL);
    expect(train.summary('short')).toBe(WITHDRAWN);
  });

  it('retimes a journey whose new arrival is still to come', () => {
    const train = trainAt(DEPARTURE_MS);
    train.amend({ stops: delayed(60) });
    expect(train.summary('short')).toBe('sold, 2-1A, retimed: storm');
  });

  it('does not lose the refunds of a backdated amendment whose pass a cancellation replaces', () => {
    const train = trainAt(DEPARTURE_MS);
    train.send(amend({ stops: STOPS.filter((_, at) => at !== 1), sinceMs: T0 }));
    train.amend(CANCEL);
    expect(train.summary('short')).toBe(WITHDRAWN);
  });

  it('still leaves the journey alone in later amendments', () => {
    const train = trainAt(DEPARTURE_MS);
    for (const change of [SWAP, { stops: STOPS.slice(2) }, CANCEL]) train.amend(change);
    expect(train.summary('short')).toBe(UNTOUCHED);
  });

  it.each([
    ['earlier', T0, DEPARTURE_MS, WITHDRAWN],
    ['later, which counts as now', DEPARTURE_MS, T0, WITHDRAWN],
    ['after the arrival', ARRIVAL_MS, DEPARTURE_MS, UNTOUCHED],
  ])('can have taken effect %s', (_, sinceMs, nowMs, short) => {
    const train = trainAt(nowMs);
    train.amend({ ...CANCEL, sinceMs });
    expect(train.summary('short')).toBe(short);
  });
});
