import { describe, expect, it } from 'vitest';
import type { OrderContact } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { FakeTerminal, runWith } from '../testing/fakes.js';

function contacts(known: OrderContact, answer: Partial<OrderContact> = {}) {
  const set: unknown[] = [];
  const updated: unknown[] = [];
  const orders = {
    contact: async () => known,
    updateContact: async (changes: OrderContact) => {
      updated.push(changes);
      return { ...known, ...changes, ...answer };
    },
    setContact: async (wish: Partial<OrderContact>) => {
      set.push(wish);
      return { ...wish, ...answer };
    },
  };
  return { set, updated, apis: { orders } };
}

describe('a contact', () => {
  it('is shown, also that its webhook was switched off', async () => {
    const known = {
      webhook: 'https://a.example/',
      language: 'en',
      webhookGoneMs: Date.parse('2026-12-01T01:00:00Z'),
    };
    const { apis, set } = contacts(known);
    const ran = await runWith(['contact'], apis);
    expect(ran.stdout).toMatch(
      /https:\/\/a.example\/ {2}disabled: it returned HTTP 410.* at 2026-12-01 01:00/s,
    );
    expect(set).toEqual([]);
  });

  it('is changed in part, and shows a new secret once', async () => {
    const { apis, set, updated } = contacts(
      { email: 'alice@a.example', language: 'en' },
      { secret: 'whsec_AAAA' },
    );
    const ran = await runWith(['contact', '--webhook', 'https://a.example/'], apis);
    expect(updated).toEqual([{ webhook: 'https://a.example/' }]);
    expect(ran.stdout).toContain('whsec_AAAA');
    expect(ran.stderr).toContain('the secret is shown only once');
    await runWith(['contact', '--remove'], apis);
    expect(set).toEqual([{}]);
    expect(await runWith(['contact', '--remove', '--email', 'a@b.example'], apis)).toMatchObject({
      code: EXIT.usage,
    });
  });

  it('says that mail waits where there is no mail server', async () => {
    const { apis } = contacts({}, { mailWaits: true });
    const ran = await runWith(['contact', '--email', 'alice@a.example'], apis);
    expect(ran.stdout).toContain('alice@a.example  waiting: the railway has no mail server yet');
  });

  it.each([
    [{}, undefined, 'en'],
    [{}, 'zh_CN.UTF-8', 'zh'],
    [{ language: 'zh' }, 'en_GB.UTF-8', undefined],
  ])('that is %j gets, with LANG=%s, the language %s for a new address', async (known, locale, language) => {
    const { apis, updated } = contacts(known);
    const terminal = new FakeTerminal();
    Object.assign(terminal.env, { LANG: locale });
    await runWith(['contact', '--email', 'alice@a.example'], apis, terminal);
    expect(updated).toEqual([{ email: 'alice@a.example', language }]);
  });

  it('reports that none is set', async () => {
    const ran = await runWith(['contact'], contacts({}).apis);
    expect(ran).toMatchObject({ code: EXIT.ok, stdout: '' });
    expect(ran.stderr).toBe(
      'no contact is set, so no notifications are sent\n next: railkv contact --email ADDRESS\n',
    );
  });
});
