/** Tests that the staff site shows the money of a whole booking, and names the cause when it cannot do its work. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FARE, JOURNEY, staffSiteOf } from '../../../../test/web/sim-gateway.js';
import { ALICE, rideOn, SimSites, staffPath } from '../../../../test/web/sim-sites.js';
import { RailkvError } from '../../../client/index.js';
import { notReadyError } from '../../../proto/not-ready.js';
import { bookingCode } from '../../sales/booking-code.js';
import type { BuyerOrder } from '../sales/sales.js';
import { Visitor } from '../shop/testing/visitor.js';

let sites: SimSites;
let clerk: Visitor;
let isExpired: boolean;
let order: BuyerOrder;
beforeEach(async () => {
  sites = await SimSites.start();
  isExpired = false;
  const site = staffSiteOf(sites.sim, () => {
    if (isExpired) throw new RailkvError('TOKEN_EXPIRED', 'the token has expired');
  });
  clerk = await (await new Visitor(site).open('/')).press('Sign in', { token: 'clerk' });
  order = await sites.buy(2);
});
afterEach(() => sites.stop());

const openTrain = (page: string, train = 'G1'): Promise<Visitor> =>
  clerk.open(`/en/trains/${page}?${new URLSearchParams({ ...order.order.run, train })}`);

describe('after a change with a fee', () => {
  let changed: BuyerOrder;
  beforeEach(async () => {
    changed = await sites.pay(await sites.change(order, rideOn('G5')));
  });

  it('a cancellation shows the money that goes out, without the fee that a refund has forfeited', async () => {
    await sites.refund(changed, [changed.tickets[0]!.passengerId]);
    const before = sites.bankBalance();
    expect((await (await openTrain('run', 'G5')).press('Preview', { reason: 'Storm' })).text).toContain(
      'Refund ¥608.30',
    );
    await clerk.press('Cancel G5');
    await sites.settle();
    expect((await openTrain('run', 'G5')).text).toContain('Refund ¥608.30');
    expect(before - sites.bankBalance()).toBe(60_830);
  });

  it('a cancellation counts that fee after a second, forced change too', async () => {
    const stops = Array.from({ length: 4 }, () => ({ arrivalS: 9_000, departureS: 9_000 }));
    await sites.sim.railway.tickets.setDelays(changed.order.run, { stops });
    await sites.change(changed, rideOn('G9'));
    const before = sites.bankBalance();
    expect((await (await openTrain('run', 'G9')).press('Preview', { reason: 'Storm' })).text).toContain(
      'Refund ¥1,216.60',
    );
    await sites.cancelTrain('G9');
    expect(before - sites.bankBalance()).toBe(121_660);
  });

  it('both orders show that the refunds of their booking equal its payments', async () => {
    await (await clerk.open(staffPath(changed, 0, 1))).press('in full', { reason: 'Goodwill' });
    await sites.settle();
    expect(sites.bankBalance()).toBe(0);
    for (const each of [order, changed]) {
      expect((await clerk.open(staffPath(each))).text).toContain(
        'The whole booking (2 orders) Paid ¥2,212.00 Refund paid ¥2,212.00',
      );
      expect((await new Visitor(sites.shop).open(`/en/orders/${each.id}`)).text).toContain(
        'Paid ¥2,212.00 Refunded −¥2,212.00',
      );
    }
  });
});

it('shows staff who has waived a fee and why, and does not show the buyer', async () => {
  const { sim } = sites;
  const { text } = await (await clerk.open(staffPath(order, 1))).press('in full', {
    reason: 'Broken <seat>',
  });
  expect(text).toMatch(/The refund fee for •••• 2222 was waived on .* by .?gateway: Broken <seat>/);
  expect(JSON.stringify(await sim.sales.order(ALICE, order.id))).not.toContain('Broken');
});

it('lists a late train with its expected times', async () => {
  await (await openTrain('run')).press('Save the delay', { minutes: '25' });
  expect((await clerk.open(`/en/trains?date=${JOURNEY.date}`)).text).toContain(
    'G1 18:02 – 21:00 25 min late Expected 18:27 – 21:25',
  );
});

it('refuses a delay with which the train would arrive before it leaves, as the SDK and the CLI do', async () => {
  const { sim } = sites;
  const { run } = order.order;
  await (await openTrain('run')).press('Save the delay', { minutes: '480' });
  expect((await clerk.press('Save the delay', { minutes: '10', stop: '3' })).text).toContain(
    'would run backwards',
  );
  const { delays } = await sim.railway.tickets.run(run);
  const stops = delays!.stops.with(3, { arrivalS: 600, departureS: 600 });
  await expect(sim.railway.tickets.setDelays(run, { stops })).rejects.toThrow('before it leaves');
  const { err } = await sim.cli(
    ['run', 'delay', '--train', 'G1', '--date', run.date, '--by', 'AOH=10m'],
    sim.railway,
  );
  expect(err).toContain('before it leaves');
});

it('says that nothing was refunded if the session has ended, and returns to the refund', async () => {
  await clerk.open(staffPath(order, 0));
  isExpired = true;
  expect((await clerk.press('Refund ¥497.70')).text).toContain(
    'Your session had ended, so nothing was refunded',
  );
  expect(sites.bankBalance()).toBe(2 * FARE);
  isExpired = false;
  expect((await clerk.press('Sign in', { token: 'clerk' })).text).toContain('Refund ¥497.70');
});

describe.each([
  ['The cluster is unavailable', new RailkvError('NO_LEADER', 'group 2 has no leader')],
  ['The cluster is unavailable', notReadyError('nodes', 'it reaches no node')],
  ['The cluster is unavailable', new RailkvError('DEADLINE_EXCEEDED', 'no response')],
  [
    'The order service is unavailable',
    new RailkvError('DEADLINE_EXCEEDED', 'no response', { metadata: { unresponsive: 'service' } }),
  ],
])('"%s" (%s) has status 503, and a button that repeats', (cause, error) => {
  async function expectRetry(result: string): Promise<void> {
    expect([clerk.status, clerk.text]).toEqual([503, expect.stringContaining(cause)]);
    expect(clerk.text).not.toContain(error.reason);
    expect((await clerk.press('Try again')).text).toContain(result);
  }

  it('a check', async () => {
    await openTrain('check');
    vi.spyOn(sites.sim.gateway.railkv.tickets, 'run').mockRejectedValueOnce(error);
    await clerk.press('Check', { code: order.barcodes![0]!.code });
    await expectRetry('Valid');
  });

  it('a search', async () => {
    await clerk.open('/en/orders');
    vi.spyOn(sites.sim.gateway.railkv.orders, 'passengerIds').mockRejectedValueOnce(error);
    await clerk.press('Find', { by: 'byDocument', text: 'E11111111', date: JOURNEY.date });
    await expectRetry(`Order ${bookingCode(order.order.orderId)}`);
  });

  it('a delay', async () => {
    await openTrain('run');
    vi.spyOn(sites.sim.gateway.railkv.tickets, 'setDelays').mockRejectedValueOnce(error);
    await clerk.press('Save the delay', { minutes: '25' });
    await expectRetry('The delay is saved');
  });
});
