import { expect, it } from 'vitest';
import { simulateFloor } from './floor.js';

it('the disks of older releases reach the floor under faults, and lose nothing', async () => {
  const events = new Set<string>();
  for (const seed of [1, 2, 3, 4, 5, 6, 7, 8]) {
    const { failure, figures } = await simulateFloor(seed);
    expect(failure, `npm run sim -- --floor --seed ${seed}`).toBeUndefined();
    for (const event of Object.keys(figures.happened)) events.add(event);
  }
  expect([...events]).toEqual(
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
