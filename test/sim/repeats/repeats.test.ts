import { expect, it } from 'vitest';
import { eventsOf } from '../seed-tests.js';

it('a write that is repeated within a day has its first result, through splits, moves and restarts', async () => {
  expect(await eventsOf('repeats', [1, 2])).toEqual(
    expect.arrayContaining([
      'split',
      'move',
      'power cut',
      'a repeat after 23 hours or more',
      'a write was settled as never',
      'an unknown outcome was resolved by a repeat',
      'a generated id was refused as expired',
    ]),
  );
});
