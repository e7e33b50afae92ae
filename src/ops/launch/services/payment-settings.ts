/** Resolves the payment providers of a services process, and reads their secrets. */
import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import type { ConfiguredPayments } from '../../../railway/config/payments-section.js';
import type { WebhookListenerOptions } from '../../../railway/services/http/webhook-listener.js';
import type { ProviderSettings } from '../../../railway/services/main/make-providers.js';
import { UsageError } from '../../../text/usage-error.js';
import { readSecret, type SecretSources } from '../secret-source.js';

const SECTION = 'services.payments';

/** @throws UsageError if a secret is missing or has the wrong form. The message never quotes it. */
export function providersOf(
  section: ConfiguredPayments | undefined,
  sources: SecretSources,
): ProviderSettings {
  const { stripe, alipay, returnUrl = '' } = section ?? {};
  const stripeSecret = (source: string, key: string, shape: RegExp, expected: string): string => {
    const secret = readSecret(source, `${SECTION}.stripe.${key}`, sources);
    if (shape.test(secret)) return secret;
    throw new UsageError(
      `${SECTION}.stripe.${key} does not name ${expected}`,
      "copy it from Stripe's dashboard, with nothing around it",
    );
  };
  const alipayKey = (source: string, key: string, kind: KeyKind): KeyObject => {
    const parsed = parseRsaKey(readSecret(source, `${SECTION}.alipay.${key}`, sources), kind);
    if (parsed !== undefined) return parsed;
    throw new UsageError(
      `${SECTION}.alipay.${key} does not name an RSA ${kind} key`,
      "save the key without a passphrase, as PEM or as the base64 text that Alipay's key tool shows",
    );
  };
  return {
    stripe: stripe && {
      ...stripe,
      returnUrl,
      secretKey: stripeSecret(
        stripe.secretKeyFrom,
        'secretKeyFrom',
        /^[rs]k_\w+$/,
        'a secret key (sk_... or rk_...)',
      ),
      webhookSecret: stripeSecret(
        stripe.webhookSecretFrom,
        'webhookSecretFrom',
        /^whsec_\S+$/,
        'a signing secret (whsec_...)',
      ),
    },
    alipay: alipay && {
      ...alipay,
      returnUrl,
      privateKey: alipayKey(alipay.privateKeyFrom, 'privateKeyFrom', 'private'),
      alipayPublicKey: alipayKey(alipay.alipayPublicKeyFrom, 'alipayPublicKeyFrom', 'public'),
    },
  };
}

export function webhookListenerOf(
  section: ConfiguredPayments | undefined,
  place: (path: string | undefined) => string | undefined,
): WebhookListenerOptions | undefined {
  if (section?.listen === undefined) return undefined;
  const [cert, key] = [place(section.cert), place(section.key)];
  return {
    address: section.listen,
    tls: cert === undefined || key === undefined ? undefined : { cert, key },
  };
}

type KeyKind = 'private' | 'public';

/** Reads a key in PEM or in bare base64. Alipay's key tool writes private keys as PKCS #8 or as PKCS #1, and does not mark which. */
function parseRsaKey(text: string, kind: KeyKind): KeyObject | undefined {
  const key = Buffer.from(text.replace(/-----[^-]+-----/g, ''), 'base64');
  const readers =
    kind === 'public'
      ? [() => createPublicKey({ key, format: 'der', type: 'spki' })]
      : (['pkcs8', 'pkcs1'] as const).map((type) => () => createPrivateKey({ key, format: 'der', type }));
  for (const read of readers)
    try {
      const parsed = read();
      if (parsed.asymmetricKeyType === 'rsa') return parsed;
    } catch {
      // The key is not in this format, so the next one is tried.
    }
  return undefined;
}
