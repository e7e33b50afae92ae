// test/node/paid-orders.test.ts crashes the service at each point that the table in crash-table.ts lists.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { CRASH_TABLE } from './crash-table.js';

it('the README of the services shows the table', () => {
  const text = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  for (const { dies, left, wayOut } of CRASH_TABLE)
    expect(text).toContain(`| ${dies} | ${left} | ${wayOut} |`);
});
