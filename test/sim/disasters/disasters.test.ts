import { expect, it } from 'vitest';
import { eventsOf } from '../seed-tests.js';

const SEEDS = [2, 3, 5, 8, 9, 10, 18, 25, 50, 102, 1_799_071_398, 1_799_074_181, 1_799_078_997];

it('keeps the guarantees when disks are lost during a change, and an operator follows the manual', async () => {
  expect(await eventsOf('disasters', SEEDS)).toEqual(
    expect.arrayContaining([
      'cluster: takes payments',
      'the sale is resumed without payments',
      'moment: split, in progress',
      'way back: recover apply',
      'way back: recover placement',
      'way back: disk images',
      'way back: a restore',
      'outcome: sales were lost, as announced',
    ]),
  );
});
