import { expect, it } from 'vitest';
import { NO_FARES } from '../../../fares/fare-table.js';
import { readRules } from '../../../sales/rules/rules.js';
import { tariffStatus } from './tariff.js';

const statusOf = (rules: string, amount = 100, at = 'fares.csv:2') =>
  tariffStatus({
    fares: { ...NO_FARES, pairs: [{ at, line: '', from: 'a', to: 'b', class: 'second', amount }] },
    rules: readRules(rules, 'rules.yaml'),
  });

it('the hash of the fares changes with a price or a reduction, but not with the name of a file', () => {
  const { faresHash } = statusOf('{}');
  expect(statusOf('{}', 100, 'other.csv:2').faresHash).toBe(faresHash);
  expect(statusOf('{}', 101).faresHash).not.toBe(faresHash);
  expect(statusOf('reducedFares: { child: 50% }').faresHash).not.toBe(faresHash);
});
