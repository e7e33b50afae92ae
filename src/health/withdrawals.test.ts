import { expect, it } from 'vitest';
import type { SalesView } from './sales/sales.js';
import { withdrawalProblems } from './withdrawals.js';

const none = { holders: 0, latestMs: 0, checksum: 10 };
const one = { holders: 1, latestMs: 1_000, checksum: 11 };
const two = { holders: 2, latestMs: 2_000, checksum: 12 };
const withoutAna = { holders: 1, latestMs: 2_000, checksum: 13 };

type List = typeof none | undefined;

const found = (nodes: List[], service: List, callerWithdrawals?: List): string[] =>
  withdrawalProblems({
    nodes: nodes.map((withdrawn, at) => ({ node: { nodeId: `n${at + 1}` }, status: { withdrawn } })),
    services: [{ address: 's:1', status: { withdrawn: service } }],
    callerWithdrawals,
  } as unknown as SalesView).map(({ subject }) => subject);

it('finds nothing while nobody is withdrawn', () => {
  expect(found([none, none], none, none)).toEqual([]);
});

it('names the processes that lack the newest list, even if they are the majority', () => {
  expect(found([one, two, none], one)).toEqual(['n1', 'n3', 's:1']);
});

it('names the process from whose list a holder was removed', () => {
  expect(found([withoutAna, two, two], two)).toEqual(['n1']);
});

it('notices a list that has reached no process, and ignores an outdated list of the caller', () => {
  expect(found([none, none], none, one)).toEqual(['n1', 'n2', 's:1']);
  expect(found([two, two], two, one)).toEqual([]);
});

it('names the process that has missed a lift, also of the last withdrawal', () => {
  const lifted = { holders: 0, latestMs: 3_000, checksum: 14 };
  expect(found([lifted, one, one], lifted, one)).toEqual(['n2', 'n3']);
  expect(found([lifted, lifted], lifted, one)).toEqual([]);
});
