/** Tests the stop of the sale at skipped stops on the state machine. */
import { describe, expect, it } from 'vitest';
import type { pb } from '../../../../proto/index.js';
import { LEVEL_32_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { SKIPPED_REASON } from '../../../../rules/trains/source-record.js';
import { amend, delayed, follow, purchase, STOPS, skipStops, suspend } from '../../testing/commands.js';
import { Train } from '../../testing/train.js';

let passengers = 0;
/** The results of buying from the first stop to the second, from there to the last, and past it. */
const sales = (train: Train): string[] =>
  [
    [0, 1],
    [1, 3],
    [0, 2],
  ].map(([from, to]) => train.send(purchase({ passengers: [`p${passengers++}`], from: from!, to: to! })));
const [OPEN, SKIPPED] = [
  ['done', 'done', 'done'],
  ['SALE_CLOSED', 'SALE_CLOSED', 'done'],
];

const without = (...dropped: number[]): pb.StopTime.$Properties[] =>
  STOPS.filter((_, at) => !dropped.includes(at));

describe('a skipped stop', () => {
  it('stops the sale to and from it until it is taken back, and changes no order', () => {
    const train = new Train();
    train.sell('a', { to: 1 });
    const order = train.order('a');
    expect(train.offers('VNP', 'JNK')).toMatchObject([{ open: true }]);
    train.send(skipStops([1]));
    expect(train.offers('VNP', 'JNK')).toMatchObject([{ open: false, skipsStop: true }]);
    expect(train.offers('VNP', 'NKH')).toMatchObject([{ open: true, skipsStop: false }]);
    train.replica.restart();
    expect([sales(train), train.order('a')]).toEqual([SKIPPED, order]);
    train.send(skipStops([]));
    expect([sales(train), train.run.skips]).toEqual([OPEN, null]);
  });

  it('lets no hold to or from it become a sale until it is taken back', () => {
    const train = new Train();
    const journeys = { to: [0, 1], from: [1, 3], past: [0, 2] } as const;
    for (const [id, [from, to]] of Object.entries(journeys))
      train.send(purchase({ passengers: [id], from, to, holdMs: 600_000 }, { requestId: id }));
    const confirm = (id: string): string => train.send(follow('confirm', id));
    train.send(skipStops([1]));
    expect(['to', 'from', 'past'].map(confirm)).toEqual(SKIPPED);
    train.send(skipStops([]));
    expect(['to', 'from'].map(confirm)).toEqual(['done', 'done']);
  });

  it('stays on sale after a person has lifted it, until it is taken back and reported again', () => {
    const train = new Train();
    train.send(skipStops([1]), suspend('suspend'), suspend('lift'));
    expect(train.run.skips).toMatchObject({ stops: [1] });
    train.send(suspend('lift'), skipStops([1, 2]));
    expect(train.run.skips).toMatchObject({ stops: [2], lifted: [1] });
    train.send(skipStops([]), skipStops([1]));
    expect(sales(train)).toEqual(SKIPPED);
  });

  it('stays with its station when a stop is added, and ends when it is dropped', () => {
    const train = new Train();
    const stops = [{ station: 'NEW', name: 'New', arrivalS: 3600, departureS: 3600 }, ...STOPS];
    train.send(skipStops([1, 2]));
    train.amend({ stops });
    expect(train.run.skips?.stops).toEqual([2, 3]);
    expect(train.send(skipStops([1]))).toBe('PLAN_CHANGED');
    train.amend({ stops: stops.toSpliced(2, 1) });
    expect(train.run.skips?.stops).toEqual([3]);
  });

  it('is refused if the run lacks it, or below level 33', () => {
    expect(new Train().send(skipStops([4]))).toBe('INVALID_REQUEST');
    expect(new Train({}, LEVEL_32_ENTRY_FORMAT).send(skipStops([1]))).toBe('INVALID_REQUEST');
  });
});

describe('an amendment that relies on a stop being off sale', () => {
  it.each<[string, pb.Command.$Properties[], pb.Amend.$Properties, string]>([
    ['drops it', [], {}, 'done'],
    ['follows a time on sale', [skipStops([]), skipStops([1])], {}, 'PLAN_CHANGED'],
    ['follows a lift', [suspend('lift')], {}, 'PLAN_CHANGED'],
    ['drops another stop too', [], { stops: without(1, 2) }, 'PLAN_CHANGED'],
    ['changes times too', [], { stops: delayed(5).toSpliced(1, 1) }, 'PLAN_CHANGED'],
    ['removes a coach too', [], { removeCoaches: [1] }, 'PLAN_CHANGED'],
  ])('%s', (_, meanwhile, change, result) => {
    const train = new Train();
    train.send(skipStops([1]));
    const sourceRevision = train.run.sourceRecord?.revision ?? 0;
    train.send(...meanwhile);
    expect(train.send(amend({ stops: without(1), reason: SKIPPED_REASON, sourceRevision, ...change }))).toBe(
      result,
    );
  });
});
