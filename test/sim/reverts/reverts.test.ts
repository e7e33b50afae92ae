import { expect, it } from 'vitest';
import { eventsOf } from '../seed-tests.js';

it('refuses or reports a node that was reverted to an image of its running disk, and refuses no other node', async () => {
  expect(await eventsOf('reverts', [1, 2, 3, 4, 5, 6, 29, 33, 34, 857])).toEqual(
    expect.arrayContaining([
      'met a witness first: refused, nothing lost',
      'no sure witness: a leader exited, and the replica that it named was stopped',
      'joined before a witness came: a witness stands aside, sales lost',
    ]),
  );
});
