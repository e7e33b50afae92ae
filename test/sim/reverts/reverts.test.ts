import { expect, it } from 'vitest';
import { simulateRevert } from './reverts.js';

it('refuses or reports a node that was reverted to an image of its running disk, and refuses no other node', async () => {
  const outcomes = new Set<string>();
  for (const seed of [1, 2, 3, 4, 5, 6, 29, 33, 34, 857]) {
    const { failure, figures } = await simulateRevert(seed);
    expect(failure, `npm run sim -- --reverts --seed ${seed}`).toBeUndefined();
    for (const outcome of Object.keys(figures.happened)) outcomes.add(outcome);
  }
  expect([...outcomes]).toEqual(
    expect.arrayContaining([
      'met a witness first: refused, nothing lost',
      'no sure witness: a leader exited, and the replica that it named was stopped',
      'joined before a witness came: a witness stands aside, sales lost',
    ]),
  );
});
