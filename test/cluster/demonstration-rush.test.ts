/** The rush demonstration in its short form. */
import { expect, it } from 'vitest';
import { play } from './play-demo.js';

it('sells out fairly through a waiting room while a gateway and a leader are killed', {
  tags: ['campaign'],
}, async () => {
  const said = await play('rush', '--short');
  expect(said.out).toMatch(/kill -9 gateway-1/);
  expect(said.out).toMatch(/kill -9 n\d, the leader/);
  expect(said.out).toMatch(/bypass: purchase at a node: PAYMENT_REQUIRED/);
  expect(said.out).toMatch(/audit: 150 of 150 seats sold/);
  expect(said.out).toMatch(/demo: passed\n$/);
  expect(said.code).toBe(0);
});
