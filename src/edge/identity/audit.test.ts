import { expect, it } from 'vitest';
import { pb } from '../../proto/index.js';
import { auditedCommand } from './audit.js';

const run = { line: 'jinghu', train: 'G1', date: '2026-12-01' };

it.each([
  [{ amend: { run, baseVersion: 2, reason: 'storm', removeCoaches: [4] } }, 'amend', 'from version 2: storm'],
  [{ amend: { run, reason: 'storm', cancel: true } }, 'amend', 'cancelled: storm'],
  [{ setSale: { run, sale: { closesBeforeS: 300 } } }, 'setSale', 'times {"opensMs":[],"closesBeforeS":300}'],
])('the audit record of %j names the run and the change', (body, act, change) => {
  const command = pb.Command.encode({ requestId: 'r', ...body }).finish();
  expect(auditedCommand({ id: 'olga', role: 'railway' }, '', command, '')).toMatchObject({
    caller: 'olga',
    act,
    on: `jinghu/G1/2026-12-01 ${change}`,
  });
});
