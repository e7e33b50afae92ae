import { expect, it } from 'vitest';
import { simulateRepeats } from './repeats.js';

it('a write that is repeated within a day has its first result, through splits, moves and restarts', async () => {
  const events = new Set<string>();
  for (const seed of [1, 2]) {
    const { failure, figures } = await simulateRepeats(seed);
    expect(failure, `npm run sim -- --repeats --seed ${seed}`).toBeUndefined();
    for (const event of Object.keys(figures.happened)) events.add(event);
  }
  expect([...events]).toEqual(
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
