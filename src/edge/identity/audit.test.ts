import { expect, it } from 'vitest';
import { pb } from '../../proto/index.js';
import { ORDERS, TICKETS } from '../../proto/services.js';
import { auditedCommand, auditedRequest, isOrderLine, reportedLine } from './audit.js';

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

const CLERK = { id: 'carl', role: 'clerk' } as const;
const AGENCY = { id: 'north', role: 'agency' } as const;
const REFERENCE = 'jinghu/G1/2026-12-01/o-1';

it.each([
  [TICKETS.getOrder, { routed: { buyer: 'alice' }, order: { run, orderId: 'o-1' } }],
  [TICKETS.listOrders, { run, orderId: 'o-1' }],
  [ORDERS.get, { buyer: 'alice', reference: REFERENCE }],
])('names the order that a clerk reads (%#)', ({ path }, request) => {
  const act = auditedRequest(path, CLERK, '', request);
  expect(act).toMatchObject({ caller: 'carl', on: REFERENCE });
  expect(act && isOrderLine({ ...act, result: 'DONE' })).toBe(true);
});

it('records no read by a seller, a gateway or a caller without TLS', () => {
  const claimed = { id: 'web', role: 'operator', isClaimed: true } as const;
  for (const caller of [AGENCY, { id: 'web', role: 'shop' } as const, claimed])
    expect(auditedRequest(ORDERS.get.path, caller, '', { buyer: 'alice' })).toBeUndefined();
});

it('records who changed a contact and for whom, without the address', () => {
  const request = { buyer: '1001', email: 'a@example.org', keepWebhook: true, auditSeller: 'south' };
  expect(auditedRequest(ORDERS.setContact.path, AGENCY, 'here', request)).toEqual({
    caller: 'north',
    role: 'agency',
    from: 'here',
    act: 'Orders/SetContact',
    buyer: 'railkv:north:1001',
    on: 'email',
  });
  expect(auditedRequest(ORDERS.setContact.path, { id: 'web', role: 'shop' }, '', request)?.seller).toBe(
    'south',
  );
});

it("names the buyer id of an agency's customer in a command", () => {
  const command = pb.Command.encode({ requestId: 'r', purchase: { run } }).finish();
  expect(auditedCommand(AGENCY, '', command, 'north')?.buyer).toBe('railkv:north:north');
});

it("omits a clerk's refund at a node, but not a clerk's purchase", () => {
  const encoded = (body: pb.Command.$Properties): Uint8Array => pb.Command.encode(body).finish();
  expect(auditedCommand(CLERK, '', encoded({ refund: { order: { run } } }), 'alice')).toBeUndefined();
  expect(auditedCommand(CLERK, '', encoded({ purchase: { run } }), 'alice')?.act).toBe('purchase');
});

it('names the service that reported a record, and ignores an impossible time', () => {
  const line = reportedLine(
    { id: 'services', role: 'service' },
    new pb.AuditRecord({ caller: 'carl', from: 'here', timeMs: 2 ** 60 }),
  );
  expect(line).toMatchObject({ caller: 'carl', from: 'here through service services' });
  expect(line).not.toHaveProperty('time');
});
