/** Prepares a stage whose payments go through the real SDK of Stripe or Alipay, to a fake of the provider on the loopback interface. */
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ALIPAY_APP_ID } from '../../../src/railway/services/payments/testing/fakes/fake-alipay.js';
import { STRIPE_SECRETS } from '../../../src/railway/services/payments/testing/fakes/fake-stripe.js';

export interface FakeSetup {
  readonly provider: 'stripe' | 'alipay';
  /** The folder of the keys and of the fake's state. */
  readonly directory: string;
  readonly port: number;
  /** The webhook URLs of the services. */
  readonly webhooks: readonly string[];
  /** The fault rate in percent. */
  readonly trouble: number;
}

/** The fakes have no rate limit here, and hundreds of passengers would wait long at the default. */
const CALLS_PER_SECOND = 500;

/** Writes the secrets to their files, and returns the value of `services.payments` for the cluster file. */
export function preparePayments({ provider, directory, port, webhooks }: FakeSetup): object {
  const file = (name: string, content: string): string => {
    writeFileSync(join(directory, name), content, { mode: 0o600 });
    return join(directory, name);
  };
  const keyFiles = (name: string) => {
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
    return {
      private: file(`${name}.key`, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()),
      public: file(`${name}.pub`, publicKey.export({ type: 'spki', format: 'pem' }).toString()),
    };
  };
  const credentials =
    provider === 'stripe'
      ? {
          secretKeyFrom: file('secret-key', STRIPE_SECRETS.secretKey),
          webhookSecretFrom: file('webhook-secret', STRIPE_SECRETS.webhookSecret),
        }
      : {
          appId: ALIPAY_APP_ID,
          privateKeyFrom: keyFiles('app').private,
          alipayPublicKeyFrom: keyFiles('alipay').public,
          notifyUrl: webhooks[0],
        };
  return {
    provider,
    returnUrl: 'http://shop.invalid/orders/{reference}',
    [provider]: { address: `http://127.0.0.1:${port}`, callsPerSecond: CALLS_PER_SECOND, ...credentials },
  };
}
