import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  capabilitiesOf,
  faultRowsOf,
  HEALTHY,
  NODE_FAULTS,
  type NodeFaultReason,
  sellsAsLeader,
} from './node-faults.js';

const having = (...reasons: string[]) => ({
  faults: reasons.map((reason) => ({ reason: reason as NodeFaultReason })),
});

it('a node with two faults has the worse value of each ability, in either order', () => {
  const both = {
    acknowledges: 'no new data',
    votes: true,
    leads: 'slowly',
    forwards: 'badly',
    keepsReplicas: false,
  };
  expect(capabilitiesOf(having('disk-full', 'node-slow'))).toMatchObject(both);
  expect(capabilitiesOf(having('node-slow', 'disk-full'))).toMatchObject(both);
});

it('a slow node sells as a leader, unless its disk is full too', () => {
  expect(sellsAsLeader(capabilitiesOf(having('disk-slow')))).toBe(true);
  expect(sellsAsLeader(capabilitiesOf(having('disk-slow', 'disk-full')))).toBe(false);
});

it('names the most serious fault first', () => {
  expect(faultRowsOf(having('clock', 'disk-hung')).map(({ votes }) => votes)).toEqual([false, true]);
});

it('counts a node without a statement, and a fault that only a newer node knows, as healthy', () => {
  expect(capabilitiesOf(undefined)).toEqual(HEALTHY);
  expect(capabilitiesOf(having('cosmic-rays'))).toEqual(HEALTHY);
});

it('ARCHITECTURE.md shows the same table', () => {
  const page = readFileSync('ARCHITECTURE.md', 'utf8');
  const cell = (value: string | boolean) => (value === true ? 'yes' : value || 'no');
  for (const [reason, { phrase: _phrase, ...can }] of Object.entries(NODE_FAULTS))
    expect(page).toContain(`| \`${reason}\` | ${Object.values(can).map(cell).join(' | ')} |`);
});
