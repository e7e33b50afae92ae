import { expect, it } from 'vitest';
import { CALLER_SHAPE } from '../../proto/principal.js';
import { agencyBuyerId, isAgencyBuyerId } from './agency-buyers.js';

it('keeps the ids that orders are stored under', () => {
  expect(agencyBuyerId('north', '1001')).toBe('railkv:north:1001');
  expect(agencyBuyerId('a:b', 'c')).toBe('railkv::3df2467efdc45cda28227b8d39649e09a2717c44dd0d11b0');
});

it('gives each pair of names its own valid and reserved id', () => {
  const long = 'x'.repeat(63);
  const names = [
    'a',
    'b',
    'a:b',
    'b:a',
    ':',
    ':a',
    'a:',
    long.slice(8),
    long.slice(7),
    `${long}1`,
    `${long}2`,
  ];
  const ids = names.flatMap((agency) => names.map((customer) => agencyBuyerId(agency, customer)));
  expect(new Set(ids).size).toBe(names.length ** 2);
  expect(ids.filter((id) => !CALLER_SHAPE.test(id) || !isAgencyBuyerId(id))).toEqual([]);
});
