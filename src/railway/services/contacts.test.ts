import { describe, expect, it } from 'vitest';
import type { KvApi } from '../../client/api.js';
import type { KvInput } from '../../client/kv/kv-types.js';
import { VirtualClock } from '../../client/testing/virtual-clock.js';
import { seededRandom } from '../../env/seeded-random.js';
import { Contacts, secretBytes, signingSecrets } from './contacts.js';
import { WebhookAddresses } from './webhook-addresses.js';

/** Plain keys, in memory. */
function keys() {
  const values = new Map<string, string>();
  const text = (value: KvInput) => (typeof value === 'string' ? value : new TextDecoder().decode(value));
  const position = { group: 1, index: 1 };
  const asOf = { ...position, ageMs: 0, nodeId: 'n1' };
  const kv: Pick<KvApi, 'get' | 'delete' | 'compareAndSet'> = {
    async get(key) {
      const value = values.get(key);
      return value === undefined
        ? undefined
        : { value: new TextEncoder().encode(value), text: value, revision: 0, asOf };
    },
    async delete(key) {
      return { position, revision: 0, found: values.delete(key) };
    },
    async compareAndSet(key, { expected, value }) {
      const swapped = values.get(key) === (expected === null ? undefined : text(expected));
      if (swapped) values.set(key, text(value));
      const now = values.get(key);
      return {
        position,
        revision: 0,
        swapped,
        ...(now !== undefined && { value: new TextEncoder().encode(now) }),
      };
    },
  };
  const clock = new VirtualClock();
  const withdrawn = new Map<string, number>();
  return {
    withdrawn,
    values,
    clock,
    contacts: new Contacts(
      kv,
      { clock, random: seededRandom(1), withdrawals: () => withdrawn },
      new WebhookAddresses(),
      async () => 'zh',
    ),
  };
}

const HOOK = 'https://agency.example/tickets';

describe('a webhook', () => {
  it('is disabled while its setter is withdrawn, until it is set again', async () => {
    const { contacts, withdrawn } = keys();
    await contacts.set('1001', { webhook: HOOK }, 'south');
    await contacts.set('1002', { webhook: HOOK }, 'north');
    await contacts.set('1001', { language: 'en' }, 'north');
    // The withdrawal is older than the call, because it has taken time to arrive.
    withdrawn.set('south', 1);
    expect(await contacts.get('1001')).toMatchObject({ goneMs: 1 });
    expect([await contacts.isReachable('1001'), await contacts.isReachable('1002')]).toEqual([false, true]);
    expect(await contacts.set('1001', { language: 'zh' }, 'north')).toMatchObject({ goneMs: 1 });
    withdrawn.clear();
    expect(await contacts.isReachable('1001')).toBe(true);
    withdrawn.set('south', 2);
    await contacts.set('1001', { webhook: HOOK }, 'south');
    expect(await contacts.isReachable('1001')).toBe(true);
    withdrawn.set('south', 3);
    expect(await contacts.isReachable('1001')).toBe(false);
  });

  it('of release 0.9 is disabled by the withdrawal of its buyer or of its agency', async () => {
    const { contacts, withdrawn, values } = keys();
    const buyers = ['railkv:south:1001', 'alice', 'railkv:north:1001'];
    const stored = { webhook: HOOK, secret: `whsec_${Buffer.alloc(32).toString('base64')}` };
    for (const buyer of buyers) values.set(`railkv/contact/${buyer}`, JSON.stringify(stored));
    withdrawn.set('south', 1).set('alice', 1);
    expect(await Promise.all(buyers.map((buyer) => contacts.isReachable(buyer)))).toEqual([
      false,
      false,
      true,
    ]);
  });
});

describe('contacts', () => {
  it('have a new secret shown once, and keep it while the webhook stays', async () => {
    const { contacts } = keys();
    const made = await contacts.set('alice', { webhook: HOOK, language: 'en' });
    expect(secretBytes(made.secret ?? '')).toHaveLength(32);
    expect(await contacts.set('alice', { webhook: HOOK, language: 'zh' })).toEqual({
      webhook: HOOK,
      language: 'zh',
    });
    expect(await contacts.get('alice')).toMatchObject({ webhook: HOOK, language: 'zh', secret: made.secret });
    const moved = await contacts.set('alice', { webhook: `${HOOK}/2` });
    expect(moved.secret).not.toBe(made.secret);
  });

  it('keep their language until another is named', async () => {
    const { contacts } = keys();
    await contacts.set('alice', { email: 'alice@a.example', language: 'en' });
    expect(await contacts.set('alice', { email: 'alice@b.example' })).toMatchObject({ language: 'en' });
    expect(await contacts.set('alice', { webhook: HOOK })).toMatchObject({ language: 'en' });
    expect(await contacts.get('alice')).toMatchObject({ language: 'en' });
  });

  it('are deleted by an update that removes both addresses', async () => {
    const { contacts, values } = keys();
    await contacts.set('alice', { email: 'alice@例子.中国', webhook: '' });
    expect(await contacts.get('alice')).toEqual({ email: 'alice@例子.中国', language: 'zh' });
    await contacts.set('alice', { email: '', webhook: '' });
    expect([...values]).toEqual([]);
    expect(await contacts.get('alice')).toBeUndefined();
  });

  it('keep a language that is chosen before any address, or outlives the last one', async () => {
    const { contacts } = keys();
    await contacts.set('alice', { email: '', webhook: '', language: 'en' });
    await contacts.set('alice', { email: 'alice@a.example' });
    expect(await contacts.get('alice')).toEqual({ email: 'alice@a.example', language: 'en' });
    await contacts.set('alice', { email: '' });
    expect(await contacts.get('alice')).toEqual({ language: 'en' });
  });

  it('lose none of several concurrent changes', async () => {
    const { contacts } = keys();
    const updates = [{ email: 'alice@a.example' }, { webhook: HOOK }, { language: 'en' }];
    const [, made] = await Promise.all(updates.map((update) => contacts.set('alice', update)));
    expect(await contacts.get('alice')).toMatchObject(Object.assign({ secret: made?.secret }, ...updates));
    await Promise.all([contacts.set('alice', { language: 'zh' }), contacts.webhookGone('alice', HOOK, 5)]);
    expect(await contacts.get('alice')).toMatchObject({ language: 'zh', goneMs: 5 });
  });

  it('sign with a replaced secret for one more day, and never show it', async () => {
    const { contacts, clock } = keys();
    const { secret: old } = await contacts.set('alice', { webhook: HOOK });
    const secret = `whsec_${Buffer.alloc(32, 1).toString('base64')}`;
    expect(await contacts.set('alice', { secret })).toEqual({ webhook: HOOK, secret, language: 'zh' });
    await contacts.set('alice', { language: 'en' });
    const contact = (await contacts.get('alice'))!;
    expect(signingSecrets(contact, clock.wallMs() + 86_399_000)).toEqual([secret, old]);
    expect(signingSecrets(contact, clock.wallMs() + 86_400_000)).toEqual([secret]);
  });

  it.each(["d'arcy@a.example", 'seva@रेल.भारत', 'tua@รถไฟดี.example'])('accept %s', async (email) => {
    const { contacts } = keys();
    await contacts.set('alice', { email });
    expect(await contacts.get('alice')).toMatchObject({ email });
  });

  it('stay readable if an earlier release stored an address with a control character', async () => {
    const { contacts, values } = keys();
    values.set('railkv/contact/alice', JSON.stringify({ email: 'a\u0001b@a.example', language: 'en' }));
    expect(await contacts.get('alice')).toMatchObject({ language: 'en' });
  });

  it('disable a webhook after 410 Gone, until it is set again', async () => {
    const { contacts } = keys();
    await contacts.set('alice', { webhook: HOOK });
    await contacts.webhookGone('alice', `${HOOK}/old`, 5);
    expect(await contacts.get('alice')).not.toHaveProperty('goneMs');
    await contacts.webhookGone('alice', HOOK, 5);
    await contacts.set('alice', { email: 'alice@a.example' });
    expect(await contacts.get('alice')).toMatchObject({ goneMs: 5 });
    await contacts.set('alice', { webhook: HOOK });
    expect(await contacts.get('alice')).not.toHaveProperty('goneMs');
  });

  it.each([
    [{ email: 'a\u0001b@a.example' }, 'contains an invisible character'],
    [{ email: '\u200balice@a.example' }, 'contains an invisible character'],
    [{ email: "'alice@a.example'" }, 'is not a valid e-mail address'],
    [{ email: 'alice' }, "email: 'alice' is not a valid e-mail address"],
    [{ email: 'a@b.example\nBcc: c@d.example' }, 'is not a valid e-mail address'],
    [{ email: 'a@b.example,c@d.example' }, 'is not a valid e-mail address'],
    [{ email: 'alice@b.example', language: 'fr' }, "language: 'fr' is not supported: use one of zh, en"],
    [{ webhook: HOOK, secret: 'whsec_c2hvcnQ=' }, 'secret: the value is not a valid signing secret'],
    [{ webhook: 'agency.example' }, 'is not a valid webhook address'],
    [{ webhook: 'http://agency.example/' }, 'begins with https://, not http:'],
    [{ webhook: 'https://alice:pw@agency.example/' }, 'must not contain a user name or password'],
    [{ webhook: 'https://127.1/' }, 'no webhook is sent to 127.0.0.1, which is no public address (loopback)'],
  ])('refuse %j', async (wish, message) => {
    const { contacts, values } = keys();
    await expect(contacts.set('alice', wish)).rejects.toThrow(message);
    expect(values.size).toBe(0);
  });

  it.each(['alice@example.com', '{"webhook":"example.com"}', `{"webhook":"${HOOK}"}`])(
    'report an invalid stored value as an error, and can be set again: %s',
    async (value) => {
      const { contacts, values } = keys();
      values.set('railkv/contact/alice', value);
      await expect(contacts.get('alice')).rejects.toThrow('the key railkv/contact/alice holds no contact');
      await contacts.set('alice', { webhook: HOOK });
      expect(await contacts.get('alice')).toMatchObject({ webhook: HOOK });
    },
  );
});

describe('addresses of webhooks', () => {
  it('must be public, in any notation', () => {
    const webhooks = new WebhookAddresses();
    expect(webhooks.refusal('1.1.1.1', 'https:')).toBeUndefined();
    const inside = ['10.0.0.1', '169.254.1.1', '::1', '::ffff:192.168.0.1', 'fe80::1', '0.0.0.0'];
    for (const ip of inside) expect(webhooks.refusal(ip, 'https:')).toContain('no public address');
  });

  it('may be in allowed networks, where plain http is accepted too', () => {
    const webhooks = new WebhookAddresses(['127.0.0.0/8']);
    expect(webhooks.check('http://127.0.0.1:8080/').port).toBe('8080');
    expect(webhooks.refusal('::ffff:127.0.0.1', 'http:')).toBeUndefined();
    expect(webhooks.refusal('::1', 'https:')).toContain('no public address');
    expect(webhooks.refusal('1.1.1.1', 'http:')).toContain('use https://');
    expect(() => new WebhookAddresses(['127.0.0.1'])).toThrow('use CIDR notation, such as 10.1.0.0/16');
  });
});
