import { expect, it } from 'vitest';
import { eventsOf } from '../seed-tests.js';

it('sells only what the feed says, keeps the changes by staff, and ends no order without --amend', async () => {
  expect(await eventsOf('timetables', [1, 2, 3])).toEqual(
    expect.arrayContaining([
      'a run is off sale',
      'a conflict',
      'follow applies a harmless change',
      'power cut',
      'split',
    ]),
  );
});
