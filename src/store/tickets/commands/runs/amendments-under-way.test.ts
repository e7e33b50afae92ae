/** Tests amendments of a train that has departed. `Train.amend` also checks that each preview predicts the result. */
import { describe, expect, it } from 'vitest';
import { LIFE_CYCLE_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { amend, delayed, MINUTE, STOPS, setRunning, suspend, T0 } from '../../testing/commands.js';
import { Train } from '../../testing/train.js';

const ARRIVAL_MS = T0 + 1000 * STOPS[1]!.arrivalS!;
const DEPARTURE_MS = T0 + 1000 * STOPS[1]!.departureS!;
const CANCEL = { cancel: true };
const SWAP = { removeCoaches: [2], addCoaches: [{ number: 3, class: 'second', rows: 2, letters: 'A' }] };
const WITHOUT_SECOND = STOPS.filter((_, at) => at !== 1);
const UNTOUCHED = 'sold, 2-1A';
const WITHDRAWN = 'refunded, 2-1A, refund 100, withdrawn: storm';

/** The order `short` ends at the second stop, and `long` at the last. Both board at the first. */
function trainAt(nowMs: number, format?: number): Train {
  const train = new Train({}, format);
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
    train.send(amend({ ...CANCEL, sinceMs: train.nowMs }));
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

  it('retimes a journey that was due to have ended only if the new times took effect before that', () => {
    const summaries = [0, T0].map((sinceMs) => {
      const train = trainAt(DEPARTURE_MS);
      train.amend({ stops: delayed(60), sinceMs });
      return train.summary('short');
    });
    expect(summaries).toEqual([UNTOUCHED, 'sold, 2-1A, retimed: storm']);
  });

  it('keeps the times of a journey that had ended, so that neither a delay nor a cancellation reopens it', () => {
    const train = trainAt(DEPARTURE_MS);
    train.amend({ stops: delayed(600) });
    train.send(setRunning([90, 90, 90, 90]));
    expect(train.order('short').arrivalMs).toBe(ARRIVAL_MS);
    expect([train.order('short').boughtArrivalMs, train.order('short').delay]).toEqual([
      undefined,
      undefined,
    ]);
    train.amend(CANCEL);
    expect(train.summary('short')).toBe(UNTOUCHED);
  });

  it('judges each change by its own time, even if a later amendment took effect earlier', () => {
    const train = trainAt(DEPARTURE_MS);
    train.amend({ stops: STOPS.slice(2) });
    train.amend({ addCoaches: SWAP.addCoaches, sinceMs: T0 });
    expect([train.summary('short'), train.summary('long')]).toEqual([UNTOUCHED, 'sold, 2-1B']);
  });

  it('needs a time to cancel the run or drop a stop, unless a delay shows that the train has not left', () => {
    const train = trainAt(ARRIVAL_MS);
    const undated = [amend(CANCEL), amend({ stops: WITHOUT_SECOND }), suspend('suspend')];
    expect(train.send(...undated)).toBe('INVALID_AMENDMENT');
    expect(train.send(setRunning([600, 600, 600, 600]), amend(CANCEL))).toBe('done');
  });

  it('has the same result whether a delay is entered before or after it', () => {
    const summaries = [true, false].map((isDelayFirst) => {
      const train = trainAt(DEPARTURE_MS);
      const commands = [
        setRunning([180, 180, 180, 180]),
        amend({ stops: WITHOUT_SECOND, sinceMs: train.nowMs }),
      ];
      for (const command of isDelayFirst ? commands : commands.toReversed()) {
        train.send(command);
        while (train.run.adjusting) train.tick();
      }
      return train.summary('short');
    });
    expect(summaries).toEqual([WITHDRAWN, WITHDRAWN]);
  });

  it('keeps the delay of a waiting train when a later stop is retimed', () => {
    const train = trainAt(DEPARTURE_MS);
    train.send(setRunning([180, 180, 180, 180]));
    train.amend({ stops: delayed(5, 3) });
    expect(train.run.delays?.arrivalS?.map((delayS) => delayS / 60)).toEqual([180, 180, 180, 175]);
    train.amend(CANCEL);
    expect(train.summary('short')).toBe(WITHDRAWN);
  });

  it.each([
    ['a dropped stop', { stops: WITHOUT_SECOND }, { stops: WITHOUT_SECOND }],
    ['a cancellation', CANCEL, CANCEL],
    ['a cancellation by its version', CANCEL, { backdatedVersion: 2 }],
  ])('can be backdated afterwards: %s', (_, change, correction) => {
    const train = trainAt(DEPARTURE_MS + 60 * MINUTE);
    train.send(setRunning([30, 30, 30, 30]));
    train.amend(change);
    expect(train.summary('short')).toBe(UNTOUCHED);
    train.replica.installSnapshot();
    train.amend({ ...correction, sinceMs: ARRIVAL_MS + 29 * MINUTE });
    expect([train.summary('short'), train.run.planVersion]).toEqual([WITHDRAWN, 2]);
  });

  it('follows the rules of the older format until the group uses the newer one', () => {
    const train = trainAt(DEPARTURE_MS, LIFE_CYCLE_ENTRY_FORMAT);
    train.send(setRunning([0, 0, 90, 90]));
    train.amend({ stops: delayed(60) });
    expect([train.summary('short'), train.run.delays?.arrivalS]).toEqual(['sold, 2-1A, retimed: storm', []]);
    train.amend(CANCEL);
    expect(train.send(amend({ ...CANCEL, baseVersion: 0, sinceMs: T0 }))).toBe('RUN_CANCELLED');
    expect(train.send(amend({ baseVersion: 0, backdatedVersion: 2, sinceMs: T0 }))).toBe('INVALID_REQUEST');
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
