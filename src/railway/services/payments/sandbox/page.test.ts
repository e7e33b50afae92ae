import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../client/testing/virtual-clock.js';
import { BankInMemory } from '../testing/bank-in-memory.js';
import { termsOf } from '../testing/terms.js';
import { pageLanguage } from './page-texts.js';

const BACK = 'https://shop.invalid/zh/orders/1';

async function payment(returnUrl?: string, reference = 'jinghu/G1/2026-12-01/o1') {
  const bank = new BankInMemory(new VirtualClock());
  const terms = { ...termsOf({ cluster: 'main', reference, buyer: 'alice' }), returnUrl };
  const { id, url } = await bank.provider.create(terms, 'k');
  return {
    close: () => bank.provider.close(id),
    get: (query = '') => bank.call({ method: 'GET', url: url + query, headers: {}, body: '' }),
    post: (card: string) => bank.call({ method: 'POST', url, headers: {}, body: `card=${card}` }),
  };
}

describe('the payment page', () => {
  it('takes its language from the payer, then the shop, then the browser', async () => {
    const { get } = await payment(BACK);
    expect((await get()).body).toContain('这是测试银行');
    expect((await get('?lang=en')).body).toContain('This is a test bank');
    expect(pageLanguage('xx', 'https://shop.invalid/', 'de, zh-CN;q=0.8, en;q=0.5')).toBe('zh');
    expect(pageLanguage(null)).toBe('en');
  });

  it('links back to the shop while it is open, after a declined card, and when it is closed', async () => {
    const { get, post, close } = await payment(BACK);
    const pages = [await get(), await post('declined')];
    await close();
    pages.push(await post('good'));
    for (const { body } of pages) expect(body).toContain(`href="${BACK}"`);
    expect(
      pages.map(({ status, body }) => [status, body.includes('role="alert"'), body.includes('<form')]),
    ).toEqual([
      [200, false, true],
      [200, true, true],
      [409, false, false],
    ]);
  });

  it('confirms a payment itself if there is no return address', async () => {
    const { status, body } = await (await payment()).post('good');
    expect(status).toBe(200);
    expect(body).toContain('Payment received');
    expect(body).not.toMatch(/Return to the shop|false|undefined/);
  });

  it('shows an order reference as text', async () => {
    const { body } = await (await payment(BACK, 'l/<img src=x>/2026-12-01/"')).get();
    expect(body).toContain('l/&lt;img src=x&gt;/2026-12-01/&quot;');
  });
});
