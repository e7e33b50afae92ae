import { generateKeyPairSync } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { projectRoot } from '../../../../test/cluster/project-root.js';
import { parseClusterConfig } from '../../config/cluster-config.js';
import { settingsOf } from './settings.js';

const PATH = '/etc/railkv/cluster.yaml';
const RETURN = "returnUrl: 'https://shop.invalid/o/{reference}'";
const stripe = (address = 'http://127.0.0.1:1', key = 'env:KEY'): string =>
  `provider: stripe, ${RETURN}, stripe: { address: '${address}', secretKeyFrom: '${key}', webhookSecretFrom: 'env:HOOK' }`;
const ALIPAY = `provider: alipay, ${RETURN}, alipay: { address: 'http://127.0.0.1:1', appId: '1', privateKeyFrom: 'env:KEY', alipayPublicKeyFrom: 'env:PUBLIC', notifyUrl: 'https://shop.invalid/webhooks/alipay' }`;
const SECRETS = { KEY: 'sk_test_hidden\n', HOOK: 'whsec_hidden' };

function settings(payments: string, env: Record<string, string> = SECRETS, values = {}) {
  const file = `cluster: { name: main, replicas: 1 }
insecure: true
dataDirectory: data
nodes: [{ id: n1, peer: 127.0.0.1:1, client: 127.0.0.1:2, http: 127.0.0.1:3 }]
services:
  payments: { ${payments} }`;
  const { services } = parseClusterConfig(file, PATH);
  return settingsOf(
    { only: 'payments', ...values },
    services,
    PATH,
    join(projectRoot, 'examples', 'messages'),
    env,
  );
}

describe('the settings of payment providers', () => {
  it('need no sandbox bank with a real provider, and read secrets from the environment', () => {
    expect(settings(`${stripe()}, listen: '0.0.0.0:8443', cert: web.crt, key: web.key`)).toMatchObject({
      bank: undefined,
      provider: 'stripe',
      providers: { stripe: { secretKey: 'sk_test_hidden', methods: ['card'], callsPerSecond: 20 } },
      webhookListener: { address: '0.0.0.0:8443', tls: { cert: '/etc/railkv/web.crt' } },
    });
  });

  it('read no secret in a process that only sends notifications', () => {
    expect(settings(stripe(), {}, { only: 'notifications' }).providers).toEqual({});
  });

  it("take Alipay's keys as PEM or bare base64, in PKCS #1 or PKCS #8, but not swapped", () => {
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 1_024 });
    const PUBLIC = publicKey.export({ type: 'spki', format: 'der' }).toString('base64');
    for (const type of ['pkcs1', 'pkcs8'] as const)
      for (const KEY of [
        privateKey.export({ type, format: 'pem' }).toString().replaceAll('\n', '\r\n'),
        privateKey.export({ type, format: 'der' }).toString('base64'),
      ])
        expect(settings(ALIPAY, { KEY, PUBLIC }).providers.alipay?.privateKey.equals(privateKey)).toBe(true);
    expect(() => settings(ALIPAY, { KEY: PUBLIC, PUBLIC })).toThrow('does not name an RSA private key');
  });

  it.each<[string, string, Record<string, string>?]>([
    ['provider: stripe', 'needs the key stripe'],
    ['provider: paypal', 'must name the provider that takes new payments'],
    ['provider: sandbox', 'payments need a bank'],
    [stripe().replace(`${RETURN}, `, ''), 'needs the key returnUrl'],
    [stripe().replace('{reference}', ''), 'must contain {reference}'],
    [stripe().replace("address: 'http://127.0.0.1:1', ", ''), 'stripe.address'],
    [stripe('http://gateway.invalid'), 'must be the https address'],
    [`${stripe()}, cert: web.crt`, 'needs the key listen'],
    [stripe(undefined, 'sk_test_hidden'), 'secretKeyFrom names a file that does not exist'],
    [stripe(), 'does not name a secret key', { ...SECRETS, KEY: 'pk_test_hidden' }],
  ])('refuse %s without showing a secret', (payments, message, env = SECRETS) => {
    expect(() => settings(payments, env)).toThrow(message);
    expect(() => settings(payments, env)).not.toThrow('hidden');
  });
});
