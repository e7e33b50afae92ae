import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../../proto/errors.js';
import type { CallerRole } from '../../../proto/principal.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import { PaymentChecks } from './payment-checks.js';

const checksOf = (view: Partial<PlacementView>): PaymentChecks =>
  new PaymentChecks(
    {
      view: { revision: 7, sales: 'paid', ...view } as PlacementView,
      host: { get: () => undefined, replicas: () => [] },
    },
    { consumers: { addresses: ['a:1', 'b:1'] } },
    () => new RailkvError('NO_LEADER', 'not yet'),
  );

const asker = (role: CallerRole, soldBy = '', caller = 'c') => ({ role, caller, seller: 'north', soldBy });
const BUYER = { role: 'buyer', caller: 'alice', seller: '' } as const;
const NORTH = asker('agency', 'agency:north');
const BUY = { purchase: {} };

function verdict(
  view: Partial<PlacementView>,
  ...[notes, by, noPrice, command]: Parameters<PaymentChecks['check']>
) {
  try {
    checksOf(view).check(notes, by, noPrice, command);
    return 'allowed';
  } catch (error) {
    return (error as RailkvError).reason;
  }
}

describe('a leader', () => {
  it('sells to buyers only if no payment is required, and waits until it knows that', () => {
    expect(verdict({ sales: 'told' }, true, BUYER, false, BUY)).toBe('allowed');
    expect(() => checksOf({}).check(true, BUYER, false, { confirm: {} })).toThrow(
      expect.objectContaining({ reason: 'PAYMENT_REQUIRED', metadata: { services: 'a:1,b:1' } }),
    );
    expect(verdict({}, true, BUYER, false, { cancel: {} })).toBe('allowed');
    expect(verdict({}, true, asker('seller'), false, BUY)).toBe('allowed');
    expect(verdict({ revision: 0, sales: 'open' }, true, BUYER, false, BUY)).toBe('NO_LEADER');
    expect(verdict({ revision: 0, sales: 'open' }, false, BUYER, false, BUY)).toBe('allowed');
  });

  it.each([
    [{}, 'allowed'],
    [{ trustedAgencies: ['north'] }, 'allowed'],
    [{ trustedAgencies: [], sales: 'told' }, 'allowed'],
    [{ trustedAgencies: [] }, 'PAYMENT_REQUIRED'],
    [{ trustedAgencies: ['south'] }, 'PAYMENT_REQUIRED'],
    [{ revision: 0 }, 'NO_LEADER'],
  ] as const)("with %j answers an agency's purchase and confirmation with %s", (view, expected) => {
    for (const command of [BUY, { confirm: {} }])
      for (const noPrice of [false, true])
        expect(verdict(view, true, NORTH, noPrice, command)).toBe(expected);
  });

  it('confines the commands that a service sends for an agency, even if an older service names no seller', () => {
    const checks = checksOf({ trustedAgencies: ['south'] });
    expect(checks.confines(asker('service', 'agency:north'))).toBe(true);
    expect(checks.confines(asker('service', '', 'railkv:north:1001'))).toBe(true);
    expect(checks.confines(asker('service', 'agency:south'))).toBe(false);
    expect(checks.confines(asker('service', 'clerk:desk', 'railkv:north:1001'))).toBe(false);
    expect(checks.confines(asker('operator', '', 'railkv:north:1001'))).toBe(false);
  });
});
