import { expect, it } from 'vitest';
import { DAY_MS } from '../../rules/dates.js';
import type { SalesView } from '../sales/sales.js';
import { withdrawalProblems } from '../withdrawals.js';
import { gatewayCredentialProblems } from './credentials.js';

const NOW_MS = 1_000 * DAY_MS;
const withdrawn = { holders: 1, latestMs: 1_000, checksum: 11 };

const report = (days: number, more = {}) => ({
  name: 'web/10.0.0.5:7502',
  caller: 'web-1',
  ageMs: 0,
  withdrawn,
  credentials: {
    certificates: [{ use: 'https', file: 'web.crt', notAfterMs: NOW_MS + days * DAY_MS, limitedBy: '' }],
    findings: [],
  },
  ...more,
});

function found(...atNodes: object[][]) {
  const nodes = atNodes.map((gateways, at) => ({
    node: { nodeId: `n${at}` },
    status: { withdrawn, gateways, wallClockMs: NOW_MS },
  }));
  const view = { nodes, services: [] } as unknown as SalesView;
  return [...gatewayCredentialProblems(view), ...withdrawalProblems(view)];
}

it("reports a gateway's expiring certificate once, by its youngest report", () => {
  expect(found([report(3)], [report(3)], [])).toMatchObject([
    { kind: 'gateway-certificate', subject: 'web/10.0.0.5:7502', next: expect.stringContaining('issuer') },
  ]);
  expect(found([report(90)], [report(3, { ageMs: 8_000 })])).toEqual([]);
});

it('reports a gateway that lacks a withdrawal, or has refused a file', () => {
  const findings = [{ use: 'https', file: 'web.crt', state: 'refused', why: 'wrong key' }];
  const faulty = {
    withdrawn: { holders: 0, latestMs: 0, checksum: 10 },
    credentials: { certificates: [], findings },
  };
  expect(found([report(90, faulty)])).toMatchObject([
    { kind: 'credential-refused', subject: 'web/10.0.0.5:7502' },
    { kind: 'withdrawals-differ', subject: 'web/10.0.0.5:7502' },
  ]);
});
