/** Tests who gets the remaining seats when an amendment removes a coach. */
import { describe, expect, it } from 'vitest';
import { CORRECTIONS_ENTRY_FORMAT, LIFE_CYCLE_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { amend, follow, MINUTE, purchase, STOPS } from '../../testing/commands.js';
import { Train } from '../../testing/train.js';

const coach = (number: number, rows: number) => ({ number, class: 'second', rows, letters: 'AB' });
const COUNT = 300;
/** Coach 1 is full, with holds before sold tickets. Coach 2 has a seat for each sold ticket, but half of them only up to the end. */
const CHANGE = { removeCoaches: [1], stops: STOPS.slice(0, 3) };

function crowdedTrain(format?: number): Train {
  const train = new Train({ coaches: [coach(1, COUNT / 2), coach(2, COUNT / 4)] }, format);
  const buy = (kind: string, count: number, holdMs: number, to: number) =>
    Array.from({ length: count }, (_, at) =>
      purchase({ passengers: [`${kind}${at}`], holdMs, to }, { requestId: `${kind}${at}` }),
    );
  const orders = [
    ...buy('held', COUNT / 2, 10 * MINUTE, 2),
    ...buy('sold', COUNT / 2, 0, 2),
    ...buy('far', COUNT / 4, 0, 3),
  ];
  expect(train.send(...orders)).toBe('done');
  return train;
}

function liveOf(train: Train, kind: string): number {
  const states = Array.from({ length: COUNT / 2 }, (_, at) => train.order(`${kind}${at}`).state);
  return states.filter((state) => state === 'held' || state === 'sold').length;
}

describe('the seats that are left', () => {
  it.each<[string, (train: Train) => void]>([
    ['a restart follows every entry', (train) => train.replica.restart()],
    ['a hold is confirmed meanwhile', (train) => train.send(follow('confirm', 'held0'))],
  ])('go to sold tickets before holds, with those of withdrawn journeys, also if %s', (_, meanwhile) => {
    const train = crowdedTrain();
    const command = amend(CHANGE);
    const { effects } = train.preview(command.amend ?? {});
    train.send(command);
    for (meanwhile(train); train.run.adjusting; meanwhile(train)) train.tick();
    expect([liveOf(train, 'sold'), liveOf(train, 'held')]).toEqual([COUNT / 2, 0]);
    expect(train.replica.run().effects?.describe()).toEqual(effects);
  });

  it('are given out in the order of the rows by a pass that began below the level', () => {
    const [steady, rising] = [LIFE_CYCLE_ENTRY_FORMAT, CORRECTIONS_ENTRY_FORMAT].map((format) => {
      const train = crowdedTrain(LIFE_CYCLE_ENTRY_FORMAT);
      const command = amend(CHANGE);
      train.send(command);
      train.tick();
      expect(train.run.adjusting).toBe(true);
      train.replica.format = format;
      train.send();
      while (train.run.adjusting) train.tick();
      return [liveOf(train, 'sold'), liveOf(train, 'held')];
    });
    expect([steady, rising]).toEqual([
      [0, COUNT / 4],
      [0, COUNT / 4],
    ]);
  });
});
