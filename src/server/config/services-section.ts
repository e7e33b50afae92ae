/** The schema of the `services` section of cluster.yaml. `railkv services` uses it, and nodes do not. */
import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { parseAddress } from '../../edge/address.js';
import { DAY_MS } from '../../proto/dates.js';
import { type LimitRow, parseLimit } from './limits.js';

/** @returns An error message, or undefined if the text is a valid listen address. */
export const addressProblem = (text: string): string | undefined =>
  parseAddress(text) ? undefined : `must be host:port, such as 127.0.0.1:7201 or [::1]:7201, not "${text}"`;

export const address = z.string('must be host:port').superRefine((text, context) => {
  const problem = addressProblem(text);
  if (problem !== undefined) context.addIssue(problem);
});

export const file = (what: string) =>
  z.string(`must be the path of ${what}`).min(1, `must be the path of ${what}`);

export const limit = (row: LimitRow) =>
  z
    .unknown()
    .transform((value, context) => {
      const parsed = parseLimit(row, value);
      if (typeof parsed === 'number') return parsed;
      context.addIssue(parsed);
      return z.NEVER;
    })
    .optional();

const webAddress = (what: string) =>
  z.string(`must be ${what}`).refine((text) => /^https?:\/\//.test(text) && URL.canParse(text), {
    error: ({ input }) => `must be ${what}, such as http://127.0.0.1:7500, not "${String(input)}"`,
  });

const network = z.string('must be a network').refine((text) => ipaddr.isValidCIDR(text), {
  error: ({ input }) => `must be a network, such as 10.1.0.0/16 or fd00::/8, not "${String(input)}"`,
});

/**
 * @returns An error message, or undefined for a valid NATS address. The message omits the address, because it may contain a
 *   password.
 */
export const queueProblem = (text: string): string | undefined =>
  text.split(',').every((each) => /^(nats|tls):\/\/[^\s/]+\/?$/.test(each) && URL.canParse(each))
    ? undefined
    : 'must be the address of a NATS server, such as nats://127.0.0.1:4222, or several with commas between them';

const queue = z.string('must be the address of a NATS server').superRefine((text, context) => {
  const problem = queueProblem(text);
  if (problem !== undefined) context.addIssue(problem);
});

const clusterId = z.string('must be the id of a cluster').min(1, 'must be the id of a cluster');

export const servicesSchema = z.strictObject({
  clusterId: clusterId.optional(),
  formerly: z.array(clusterId, 'must be a list of cluster ids').default([]),
  client: address.default('127.0.0.1:7401'),
  advertise: address.optional(),
  http: address.default('127.0.0.1:7402'),
  cert: file('a certificate with the role service').optional(),
  key: file("the certificate's private key").optional(),
  fares: file('files with fares').optional(),
  rules: file('the rules for orders').optional(),
  bank: z
    .strictObject({
      address: webAddress('the address of the sandbox bank'),
      secret: file('the secret of the sandbox bank'),
      webhooks: z
        .array(webAddress('a URL that the bank posts webhooks to'), 'must be a list of addresses')
        .optional(),
    })
    .optional(),
  messages: file('a folder of message templates').optional(),
  mail: z
    .strictObject({
      server: z
        .string('must be the address of a mail server')
        .regex(/^smtps?:\/\/\S+$/, 'must be the address of a mail server, such as smtp://mail.example:587'),
      from: z
        .string('must be the sender of e-mails')
        .includes('@', 'must be the sender of e-mails, with an e-mail address'),
    })
    .optional(),
  webhookNetworks: z.array(network, 'must be a list of networks').default([]),
  retryPauseMax: limit({ kind: 'duration', default: DAY_MS, min: 1_000, max: DAY_MS }),
  queue: queue.optional(),
  console: z.boolean('must be true or false').default(false),
});

/** Paths are as written, relative to the cluster file. */
export type ConfiguredServices = Readonly<z.output<typeof servicesSchema>>;
