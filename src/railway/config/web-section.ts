/** The schema of the `web` section of cluster.yaml. `railkv web` uses it, and nodes do not. */
import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { isLoopback } from '../../edge/address.js';
import { address, checked, file, limit, secretSource } from '../../server/config/field-schemas.js';

export const isLoopbackUrl = (url: string): boolean =>
  isLoopback(new URL(url).hostname.replace(/^\[|\]$/g, ''));

/** Whether the text is an https URL, or an http URL that does not leave this machine. */
const isSafeUrl = (text: string): boolean =>
  URL.canParse(text) && (text.startsWith('https://') || (text.startsWith('http://') && isLoopbackUrl(text)));

/** @returns An error message, or undefined if browsers can use the text as the address of a listener. */
export const publicUrlProblem = (text: string): string | undefined =>
  isSafeUrl(text) && /^https?:\/\/[^/?#@\\]+(\/[\w~-][\w.~-]*)*\/?$/.test(text)
    ? undefined
    : `must be an https URL with an optional path, such as https://tickets.example/shop (http is allowed only on loopback), not "${text}"`;

const publicUrl = checked('a URL', publicUrlProblem);

const proxy = checked('an IP address or a network', (text) =>
  ipaddr.isValidCIDR(text) || ipaddr.IPv4.isValidFourPartDecimal(text) || ipaddr.IPv6.isValid(text)
    ? undefined
    : `must be an IP address or a network, such as 10.0.0.7 or 10.1.0.0/16, not "${text}"`,
);

const count = (byDefault: number) => {
  const expected = 'must be a whole number from 1 to 1000000';
  return z.int(expected).min(1, expected).max(1_000_000, expected).default(byDefault);
};

const word = (what: string) => z.string(`must be ${what}`).regex(/^\S+$/, `must be ${what}`);

const oidc = z.strictObject({
  issuer: checked('the URL of the identity provider', (text) =>
    isSafeUrl(text) ? undefined : `must be the https URL of the identity provider, not "${text}"`,
  ),
  clientId: word('the client id that the identity provider has issued'),
  clientSecretFrom: secretSource('the client secret').optional(),
  clientAuth: z
    .enum(['client_secret_basic', 'client_secret_post'], 'must be client_secret_basic or client_secret_post')
    .optional(),
  subjectClaim: word('the name of a claim').optional(),
  emailVerifiedClaim: word('the name of a claim').optional(),
  prompt: z.enum(['login', 'select_account'], 'must be login or select_account').optional(),
  clockTolerance: limit({ kind: 'duration', default: 60_000, min: 1_000, max: 600_000 }),
  // Browsers drop a cookie of more than 4,096 bytes.
  idTokenBytes: limit({ kind: 'count', default: 1_500, min: 1, max: 4_000 }),
  scopes: z.array(word('a scope'), 'must be a list of scopes').default(['email']),
  require: z
    .preprocess(
      (value) => (typeof value === 'string' ? [value] : value),
      z.array(word('the name of a claim'), 'must be a claim or a list of claims'),
    )
    .default([]),
});

export const webSchema = z
  .strictObject({
    shop: address.optional(),
    console: address.optional(),
    staff: address.optional(),
    http: address.optional(),
    gateways: z.array(address, 'must be a list of metrics addresses').optional(),
    publicUrl: publicUrl.optional(),
    consoleUrl: publicUrl.optional(),
    staffUrl: publicUrl.optional(),
    barcodeKeys: file('the public keys that verify barcodes').optional(),
    cert: file('the certificate chain for HTTPS').optional(),
    key: file("the certificate's private key").optional(),
    shopCert: file('a certificate with the role shop').optional(),
    consoleCert: file('a certificate with the role reader').optional(),
    trustedProxies: z.array(proxy, 'must be a list of addresses or networks').default([]),
    plainKeys: z.boolean('must be true or false').default(false),
    oidc: oidc.optional(),
    sessionKeys: secretSource('the keys that sign session cookies').optional(),
    nameKey: secretSource('the key from which the names of buyers are derived').optional(),
    limits: z
      .strictObject({
        connections: count(10_000),
        requestsInProgress: count(2_000),
        requestsPerAddress: count(50),
        changesPerBuyer: count(1),
        changesPerSeller: count(100),
        viewMemory: limit({ kind: 'size', default: 256 * 2 ** 20, min: 2 ** 20, max: 2 * 2 ** 30 }),
        viewWait: limit({ kind: 'duration', default: 60_000, min: 1_000, max: 3_600_000 }),
        idle: limit({ kind: 'duration', default: 65_000, min: 1_000, max: 3_600_000 }),
      })
      .prefault({}),
  })
  .superRefine((section, context) => {
    const requires = (key: keyof typeof section, because: string): void => {
      if (section[key] === undefined) context.addIssue(`needs the key ${key}, because ${because}`);
    };
    if (section.cert ?? section.key)
      for (const key of ['cert', 'key'] as const) requires(key, 'the gateway is to use HTTPS');
    if (section.oidc === undefined) return;
    requires('publicUrl', 'the identity provider sends visitors back to it');
    requires('sessionKeys', 'every gateway must accept the sessions that the others began');
    requires('nameKey', "a buyer's name is derived from it");
  });

/** Paths are as written, relative to the cluster file. */
export type ConfiguredWeb = Readonly<z.output<typeof webSchema>>;

/** The listen addresses that apply if neither an option nor the cluster file sets them. */
export const WEB_ADDRESSES = {
  shop: '127.0.0.1:7500',
  console: '127.0.0.1:7501',
  http: '127.0.0.1:7502',
  staff: '127.0.0.1:7503',
} as const;
