/** Tests the return address of a payment with every provider. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { pb } from '../../../proto/index.js';
import type { Caller } from '../../../proto/principal.js';
import { checkReturnUrl } from './return-url.js';
import { RIGS, type Rig } from './testing/fakes/provider-rigs.js';
import { Scene } from './testing/fakes/provider-scene.js';
import { SkippingClock } from './testing/fakes/skipping-clock.js';

const SELLER: Caller = { id: 'kiosk', role: 'seller' };
const SHOP = 'https://shop.invalid/zh/orders/a?b=c&d';
const APP = 'https://app.invalid/done';

describe.each(RIGS)('the return address at %s', (name, open) => {
  let rig: Rig;
  let scene: Scene;
  let reference: string;
  beforeEach(async () => {
    const clock = new SkippingClock();
    rig = await open(clock);
    scene = new Scene(clock, [rig.provider]);
    reference = scene.orders.place('o1').reference;
  });
  afterEach(() => rig.close());

  const begin = (returnUrl: string) =>
    scene.service.begin(SELLER, new pb.GetPlacedRequest({ reference, buyer: 'alice', returnUrl }));
  const returnedTo = async ({ url }: { url?: string | null }): Promise<string | undefined> =>
    (await rig.pay({ url: url ?? '' })).headers['location'];

  it('replaces the configured one, also in a link that is fetched again', async () => {
    await begin(SHOP);
    expect(await returnedTo(await begin(SHOP))).toBe(SHOP);
  });

  it('does not cause a second payment when another channel asks later', async () => {
    const [first, second] = [await begin(SHOP), await begin(APP)];
    expect(second.payment).toBe(first.payment);
    expect(await returnedTo(second)).toBe(name === 'alipay' ? APP : SHOP);
  });

  it('leads to one payment when two channels ask concurrently', async () => {
    const [first, second] = await Promise.all([begin(SHOP), begin(APP)]);
    expect(second.payment).toBe(first.payment);
    expect([SHOP, APP]).toContain(await returnedTo(second));
    expect((await scene.service.payments.look(reference, 'alice')).state).toBe('sold');
  });
});

describe('a return address', () => {
  it('may not be set by a buyer', () => {
    const buyer: Caller = { id: 'alice', role: 'buyer' };
    expect(() => checkReturnUrl(buyer, SHOP)).toThrow('a buyer may not');
    expect(checkReturnUrl(buyer, '')).toBeUndefined();
  });

  it.each([
    '/orders/1',
    'javascript:alert(1)',
    'https://shop.invalid@other.invalid/',
    `${APP}/${'x'.repeat(1_000)}`,
  ])('is rejected as %s', (text) =>
    expect(() => checkReturnUrl(SELLER, text)).toThrow('the return address is invalid'),
  );

  it('is encoded, so that it is safe in a header', () => {
    expect(checkReturnUrl(SELLER, 'https://shop.invalid/订单\r\n')).toBe(
      'https://shop.invalid/%E8%AE%A2%E5%8D%95',
    );
  });
});
