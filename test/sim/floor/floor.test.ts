import { expect, it } from 'vitest';
import { eventsOf } from '../seed-tests.js';

it('the disks of older releases reach the floor under faults, and lose nothing', async () => {
  expect(await eventsOf('floor', [1, 2, 3, 4, 5, 6, 7, 8])).toEqual(
    expect.arrayContaining([
      'release 0.2',
      'release 0.4',
      'release 0.8',
      'a dead node returned after the rise',
      'a crash was set for just after a migration',
      'an unanswered command had been applied',
    ]),
  );
});
