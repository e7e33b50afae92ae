/** The schema of the `services` section of cluster.yaml. `railkv services` uses it, and nodes do not. */
import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { DAY_MS } from '../../rules/dates.js';
import {
  address,
  checked,
  file,
  limit,
  secretSource,
  webAddress,
} from '../../server/config/field-schemas.js';
import { senderProblem } from '../../text/mail-sender.js';
import { paymentsSchema } from './payments-section.js';

const network = z.string('must be a network').refine((text) => ipaddr.isValidCIDR(text), {
  error: ({ input }) => `must be a network, such as 10.1.0.0/16 or fd00::/8, not "${String(input)}"`,
});

/** An unescaped separator in a password ends the URL's host early, so that a part of the password would be taken for the host. */
const passwordAdvice = (key: string): string =>
  `. If it has a password, percent-encode the characters / ? # , and space in it (/ is %2F), or move it to a file and name that in ${key}`;

const hasHost = (url: string): boolean => URL.canParse(url) && new URL(url).hostname !== '';

/**
 * @returns An error message, or undefined for a valid NATS address. The message omits the address, because it may contain a
 *   password.
 */
export const queueProblem = (text: string): string | undefined =>
  text.split(',').every((each) => /^(nats|tls):\/\/[^\s/?#]+\/?$/.test(each) && hasHost(each))
    ? undefined
    : `must be the address of a NATS server, such as nats://127.0.0.1:4222, or several with commas between them${passwordAdvice('services.queuePasswordFrom')}`;

/** Like `queueProblem`, for the address of a mail server. */
export const mailServerProblem = (text: string): string | undefined =>
  /^smtps?:\/\/[^\s/?#]+([/?][^\s@#]*)?$/.test(text) && hasHost(text)
    ? undefined
    : `must be the address of a mail server, such as smtps://NAME@mail.example.com or smtp://mail.example.com:587${passwordAdvice('services.mail.passwordFrom')}`;

export { senderProblem };

export const BANK_URL_RULE = 'must be an http or https URL without a path, such as http://localhost:7600';

export const isBankUrl = (text: string): boolean =>
  /^https?:\/\/[\w.:[\]-]+\/?$/.test(text) && URL.canParse(text);

const CONNECTIONS = 'must be a number of connections from 1 to 100';

/**
 * Detects a mail server address that YAML has split at a comma, which happens to an unquoted value inside `{ ... }`. YAML reads
 * the rest of the address as another key. The usual error for an unknown key would print that key, and with it a part of the
 * password.
 */
const withoutSplitAddress = (value: unknown, context: z.RefinementCtx): unknown => {
  if (Object.keys(value ?? {}).some((key) => key.includes('@')))
    context.addIssue('has a value with a comma: put the value in quotes');
  return value;
};

const mail = z.preprocess(
  withoutSplitAddress,
  z.strictObject({
    server: checked('the address of a mail server', mailServerProblem),
    from: checked('the sender of e-mails', senderProblem),
    passwordFrom: secretSource('the password of the mail server').optional(),
    connections: z.int(CONNECTIONS).min(1, CONNECTIONS).max(100, CONNECTIONS).optional(),
  }),
);

const clusterId = z.string('must be the id of a cluster').min(1, 'must be the id of a cluster');

export const servicesSchema = z.strictObject({
  clusterId: clusterId.optional(),
  formerly: z.array(clusterId, 'must be a list of cluster ids').default([]),
  chargebacks: z.enum(['keep-tickets', 'end-tickets'], 'must be keep-tickets or end-tickets').optional(),
  client: address.default('127.0.0.1:7401'),
  advertise: address.optional(),
  http: address.default('127.0.0.1:7402'),
  cert: file('a certificate with the role service').optional(),
  key: file("the certificate's private key").optional(),
  fares: file('files with fares').optional(),
  fareProducts: z.array(z.string().min(1)).min(1).optional(),
  fareMedium: z.string().min(1).optional(),
  rules: file('the rules for orders').optional(),
  barcodeKeyFrom: secretSource('the private key that signs barcodes').optional(),
  passengerKeyFrom: secretSource('the secret from which passenger ids are derived').optional(),
  bank: z
    .strictObject({
      address: webAddress('the address of the sandbox bank'),
      secret: file('the secret of the sandbox bank'),
      webhooks: z
        .array(webAddress('a URL that the bank posts webhooks to'), 'must be a list of addresses')
        .optional(),
    })
    .optional(),
  payments: paymentsSchema.optional(),
  messages: file('a folder of message templates').optional(),
  mail: mail.optional(),
  shopUrl: webAddress('the public URL of the shop').optional(),
  webhookNetworks: z.array(network, 'must be a list of networks').default([]),
  retryPauseMax: limit({ kind: 'duration', default: DAY_MS, min: 1_000, max: DAY_MS }),
  queue: checked('the address of a NATS server', queueProblem).optional(),
  queuePasswordFrom: secretSource('the password or token of the NATS server').optional(),
  console: z.boolean('must be true or false').default(false),
});

/** Paths are as written, relative to the cluster file. */
export type ConfiguredServices = Readonly<z.output<typeof servicesSchema>>;
