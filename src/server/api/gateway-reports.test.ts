import { expect, it } from 'vitest';
import { FORGET_AFTER_MS, GATEWAYS_MAX, GATEWAYS_PER_CALLER_MAX, GatewayReports } from './gateway-reports.js';

it("keeps the latest report of each caller's gateway, and forgets a silent one", () => {
  const reports = new GatewayReports();
  reports.add('web-1', { name: 'a' }, 0);
  reports.add('web-2', { name: 'a', caller: 'web-1' }, 0);
  reports.add('web-2', { name: 'a' }, 1_000);
  expect(reports.list(1_000).map(({ caller }) => caller)).toEqual(['web-1', 'web-2']);
  expect(reports.list(FORGET_AFTER_MS)).toEqual([
    { name: 'a', caller: 'web-2', ageMs: FORGET_AFTER_MS - 1_000 },
  ]);
});

it('refuses a new gateway while the list or the share of its caller is full', () => {
  const reports = new GatewayReports();
  for (let at = 0; at < GATEWAYS_MAX; at++) {
    if (at === GATEWAYS_PER_CALLER_MAX) expect(() => reports.add('c0', { name: 'new' }, 0)).toThrow(/keeps/);
    reports.add(`c${Math.floor(at / GATEWAYS_PER_CALLER_MAX)}`, { name: `g${at}` }, 0);
  }
  expect(() => reports.add('other', { name: 'new' }, 1)).toThrow(/keeps/);
  reports.add('c0', { name: 'g0' }, 1);
  reports.add('other', { name: 'new' }, FORGET_AFTER_MS);
  expect(reports.list(FORGET_AFTER_MS)).toHaveLength(2);
});

it('refuses a malformed name and a large report', () => {
  const reports = new GatewayReports();
  expect(() => reports.add('c', { name: 'a\nb' }, 0)).toThrow(/name/);
  const credentials = { findings: [{ why: 'x'.repeat(9_000) }] };
  expect(() => reports.add('c', { name: 'a', credentials }, 0)).toThrow(/bytes/);
});
