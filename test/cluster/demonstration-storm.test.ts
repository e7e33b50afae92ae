/** The storm demonstration in its short form. */
import { expect, it } from 'vitest';
import { play } from './play-demo.js';

it('refunds and re-seats to the cent when trains change while the leader and the services are killed', {
  tags: ['campaign'],
}, async () => {
  const said = await play('storm', '--short');
  expect(said.out).toMatch(/audit: previews, bank, orders, report and messages agree to the cent/);
  expect(said.out).toMatch(/demo: passed\n$/);
  expect(said.code).toBe(0);
});
