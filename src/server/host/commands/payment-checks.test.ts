import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import type { CallerRole } from '../../../proto/principal.js';
import { NO_FARES } from '../../../shard/fare-record.js';
import { PlacementView } from '../../../shard/placement-view.js';
import { PaymentChecks, VIEW_AGE_MS_MAX } from './payment-checks.js';

type World = Partial<PlacementView> & {
  readonly viewAgeMs?: number;
  readonly tookPayments?: boolean;
  readonly hasLedger?: boolean;
};

function checksOf({
  revision = 7,
  level = 32,
  viewAgeMs = 0,
  tookPayments = false,
  ...fields
}: World): PaymentChecks {
  const fares = { ...NO_FARES, withFares: new Set(['priced']) };
  const view = Object.assign(new PlacementView(), { fares }, fields);
  view.setRevision(revision);
  view.setLevel(level);
  return new PaymentChecks(
    { view, agent: { viewAgeMs }, tookPayments },
    { consumers: { addresses: ['a:1', 'b:1'] } },
    () => new RailkvError('NO_LEADER', 'not yet'),
  );
}

/** Every role but the buyer acts for a customer. */
const asker = (role: CallerRole, soldBy = '', caller = 'c') => ({
  role,
  caller,
  seller: role === 'buyer' ? '' : 'north',
  soldBy,
});

function verdictOf(
  world: World,
  ...[sender, noPrice, command]: [ReturnType<typeof asker>, boolean, pb.Command.$Properties]
): string {
  try {
    return (
      checksOf(world).refusal(world.hasLedger ?? false, sender, noPrice, new pb.Command(command))?.reason ??
      'allowed'
    );
  } catch (error) {
    return (error as RailkvError).reason;
  }
}

/** Returns the verdict on a sale without a price, which must be the same for a purchase and a confirmation. */
function verdict(world: World, role: CallerRole, line: string, noPrice = false): string {
  const run = { line };
  const bought = verdictOf(world, asker(role), noPrice, { purchase: { run } });
  expect(verdictOf(world, asker(role), noPrice, { confirm: { order: { run } } })).toBe(bought);
  return bought;
}

describe.each(['open', 'notify', 'paid'] as const)('on a line with fares in the mode %s', (sales) => {
  it.each(['buyer', 'seller', 'agency', 'operator', 'service'] as const)('a %s pays', (role) => {
    expect(verdict({ sales, trustedAgencies: ['north'] }, role, 'priced')).toBe('PAYMENT_REQUIRED');
  });

  it.each([
    ['buyer', undefined, 'PERMISSION_DENIED'],
    ['seller', undefined, 'allowed'],
    ['operator', undefined, 'allowed'],
    ['service', undefined, 'allowed'],
    ['agency', undefined, 'PAYMENT_REQUIRED'],
    ['agency', ['south'], 'PAYMENT_REQUIRED'],
    ['agency', ['north'], 'allowed'],
  ] as const)('noPrice of a %s with the list %j gives %s', (role, trustedAgencies, expected) => {
    expect(verdict({ sales, trustedAgencies }, role, 'priced', true)).toBe(expected);
  });

  it('a purchase with a price needs no knowledge of group 0', () => {
    const purchase = { run: { line: 'priced' }, currency: 'EUR', fares: [5] };
    const world = { sales, revision: 0, viewAgeMs: Infinity };
    expect(verdictOf(world, asker('service'), false, { purchase })).toBe('allowed');
  });
});

it('a line whose fares are assumed sells nothing for free', () => {
  const fares = { ...NO_FARES, withoutFares: new Set(['free']), othersAssumed: true };
  expect(verdict({ fares }, 'seller', 'new')).toBe('PAYMENT_REQUIRED');
  expect(verdict({ fares }, 'seller', 'free')).toBe('allowed');
});

it('the refusal names the order services, and noPrice only to a role that may use it', () => {
  const refusal = (role: CallerRole) =>
    checksOf({}).refusal(true, asker(role), false, new pb.Command({ purchase: { run: { line: 'priced' } } }));
  expect(refusal('buyer')?.metadata).toEqual({ services: 'a:1,b:1' });
  expect(refusal('buyer')?.message).not.toContain('noPrice');
  expect(refusal('agency')?.message).not.toContain('noPrice');
  expect(refusal('seller')?.message).toContain('noPrice');
});

describe('a line without fares', () => {
  it.each(['buyer', 'seller', 'agency'] as const)(
    'sells to a %s, even without contact with group 0',
    (role) => {
      expect(verdict({ sales: 'notify', viewAgeMs: Infinity }, role, 'free')).toBe('allowed');
    },
  );

  it('sells only to staff and listed agencies in the mode paid', () => {
    const sales = 'paid';
    expect(verdict({ sales }, 'buyer', 'free')).toBe('PAYMENT_REQUIRED');
    expect(verdict({ sales }, 'agency', 'free')).toBe('PAYMENT_REQUIRED');
    expect(verdict({ sales, trustedAgencies: ['north'] }, 'agency', 'free')).toBe('allowed');
    expect(verdict({ sales }, 'seller', 'free')).toBe('allowed');
  });
});

describe.each(['open', 'notify', 'paid'] as const)('from level 33, in the mode %s', (sales) => {
  const world = {
    sales,
    level: 33,
    fares: { ...NO_FARES, withFares: new Set(['priced']), free: new Set(['free']) },
  };

  it.each(['buyer', 'agency'] as const)(
    'a %s gets a ticket without a price only on a line that is declared free',
    (role) => {
      expect(['priced', 'new', 'free'].map((line) => verdict(world, role, line))).toEqual([
        'PAYMENT_REQUIRED',
        'PAYMENT_REQUIRED',
        'allowed',
      ]);
    },
  );

  it('staff and listed agencies sell on a line that lacks fares', () => {
    expect(verdict(world, 'seller', 'new')).toBe('allowed');
    expect(verdict({ ...world, trustedAgencies: ['north'] }, 'agency', 'new')).toBe('allowed');
  });
});

it('a node without the state of group 0 sells for free only if nothing shows that the cluster charges', () => {
  expect(verdict({ revision: 0 }, 'buyer', 'free')).toBe('allowed');
  expect(verdict({ revision: 0, tookPayments: true }, 'buyer', 'free')).toBe('NO_LEADER');
  expect(verdict({ revision: 0, hasLedger: true }, 'buyer', 'free')).toBe('NO_LEADER');
});

it('an old view stops the sales that depend on the agencies or the waiting rooms', () => {
  const old = { viewAgeMs: VIEW_AGE_MS_MAX + 1, trustedAgencies: ['north'] };
  expect(verdict({ ...old, sales: 'paid' }, 'seller', 'free', true)).toBe('NO_LEADER');
  expect(verdict({ ...old, sales: 'open' }, 'agency', 'priced', true)).toBe('NO_LEADER');
  expect(verdict({ ...old, sales: 'open' }, 'seller', 'priced', true)).toBe('allowed');
});

it('confines the commands that a service sends for an agency, even if an older service names no seller', () => {
  const checks = checksOf({ sales: 'paid', trustedAgencies: ['south'] });
  expect(checks.confines(asker('service', 'agency:north'))).toBe(true);
  expect(checks.confines(asker('service', '', 'railkv:north:1001'))).toBe(true);
  expect(checks.confines(asker('service', 'agency:south'))).toBe(false);
  expect(checks.confines(asker('service', 'clerk:desk', 'railkv:north:1001'))).toBe(false);
  expect(checks.confines(asker('operator', '', 'railkv:north:1001'))).toBe(false);
  expect(checksOf({ sales: 'paid' }).confines(asker('service', 'agency:south'))).toBe(true);
});
