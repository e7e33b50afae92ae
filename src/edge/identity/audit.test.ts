import { expect, it } from 'vitest';
import { pb } from '../../proto/index.js';
import { auditedCommand, isOrderLine } from './audit.js';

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

it('names the seller that called the order service, and lets no seller name another', () => {
  const command = pb.Command.encode({ requestId: 'r', purchase: { run } }).finish();
  const declared = { auditSeller: 'web-1' };
  const act = auditedCommand({ id: 'services', role: 'service' }, '', command, 'alice', declared);
  expect(act).toMatchObject({ caller: 'services', seller: 'web-1', buyer: 'alice' });
  expect(act && isOrderLine({ ...act, result: 'DONE' })).toBe(true);
  expect(auditedCommand({ id: 'kiosk', role: 'seller' }, '', command, 'alice', declared)).not.toHaveProperty(
    'seller',
  );
});
