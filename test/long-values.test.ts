/** Gives hand-written formats long runs of one character, on which a backtracking pattern would run into the test's timeout. */
import { expect, it } from 'vitest';
import { classOfHeading, headingOf } from '../src/railway/fares/fare-columns.js';
import { readRules } from '../src/railway/sales/rules/rules.js';
import { parseTemplate } from '../src/railway/services/notifications/template-text.js';

const run = (character: string): string => character.repeat(1_000_000);

it.each([
  ['letters', `${run('o')} {`, 'has a brace without its pair'],
  ['line ends', `${run('\r')}{`, 'has a brace without its pair'],
  ['spaces in a field', `{a${run(' ')}b}`, 'there is no field'],
])('a template with a million %s is refused', (_what, text, message) => {
  expect(parseTemplate('sold.txt', `Subject\n${text}`).diagnostics[0]).toContain(message);
});

it('a duration with a million digits is refused', () => {
  expect(() => readRules(`timeToPay: [{ before: '${run('1')}', time: 10m }]`, 'rules.yaml')).toThrow(
    'timeToPay.0.before: ',
  );
});

it('a heading with a million underscores names no currency', () => {
  const heading = headingOf(`first${run('_')}x`);
  expect([heading.sign, classOfHeading(heading)?.length]).toEqual(['', 1_000_006]);
});
