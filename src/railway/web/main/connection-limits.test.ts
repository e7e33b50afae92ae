import { expect, it } from 'vitest';
import { siteConnections } from './connection-limits.js';

it.each([65_536, Infinity])('a limit of %d open files lowers no default', (limit) => {
  expect(siteConnections(10_000, 3, limit)).toEqual({ first: 10_000, other: 10_000 });
});

it('the sites share a low limit, and the shop gets the most', () => {
  expect(siteConnections(10_000, 1, 4_096).first).toBe(3_264);
  expect(siteConnections(10_000, 3, 4_096)).toEqual({ first: 1_632, other: 816 });
});
