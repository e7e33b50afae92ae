import { expect, it } from 'vitest';
import { RailkvError } from '../client/index.js';
import { askPlacement } from './placement.js';

it.each([
  [1, 'nodes'],
  [2, 'silence'],
])('after %i calls to a silent address, the result has the member %s', async (silent, member) => {
  let calls = 0;
  const operations = {
    nodes: async () => {
      if (calls++ < silent) throw new RailkvError('DEADLINE_EXCEEDED', 'n3 did not respond');
      return { nodes: [] };
    },
    operators: async () => ({ operators: [], more: false }),
  };
  expect(await askPlacement({ operations } as never, {})).toHaveProperty(member);
});
