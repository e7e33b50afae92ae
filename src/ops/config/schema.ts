/** The schema of cluster.yaml, which validates each value separately. `cross-checks.ts` validates the relations between keys. */

import { z } from 'zod';
import { SALES_MODES } from '../../proto/placement-names.js';
import { CALLER_SHAPE } from '../../proto/principal.js';
import { brandSchema } from '../../railway/config/brand-section.js';
import { servicesSchema } from '../../railway/config/services-section.js';
import { webSchema } from '../../railway/config/web-section.js';
import { TRUSTED_AGENCIES_MAX } from '../../rules/orders/sellers.js';
import { address, file, limit } from '../../server/config/field-schemas.js';
import { LIMIT_NAMES, LIMITS, type LimitName } from '../../server/config/limits.js';
import { LOG_LEVELS } from '../../server/config/store-config.js';
import { REPLICAS_MAX } from '../../shard/placement-check.js';
import { backupSchema } from './backup-section.js';

const name = (what: string) =>
  z
    .string(`must be ${what}`)
    .regex(
      /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/,
      `must be ${what}: letters, digits, ".", "_" and "-", at most 63`,
    );

const whole = (min: number, max: number) =>
  z
    .int(`must be a whole number from ${min} to ${max}`)
    .min(min, `must be at least ${min}`)
    .max(max, `must be at most ${max}`);

const listenerTls = (whom: string) =>
  z.strictObject({
    ca: file(`the CA certificates that verify ${whom}`),
    cert: file("the node's certificate"),
    key: file("the certificate's private key"),
  });

const securitySchema = z.strictObject({
  peer: listenerTls('other nodes'),
  client: listenerTls('clients'),
  tokens: file('the public keys of tokens').optional(),
});

const LISTEN = 'must be an IP address without a port, such as 0.0.0.0 or "::"';

const nodeSchema = z.strictObject({
  id: name('the id of a node'),
  peer: address,
  client: address,
  http: address,
  listen: z
    .string(LISTEN)
    .refine((text) => z.union([z.ipv4(), z.ipv6()]).safeParse(text).success, LISTEN)
    .optional(),
  zone: name('the name of a zone').optional(),
  host: name('the name of a host').optional(),
  placement: z.boolean('must be true or false').optional(),
});

const limitsSchema = z.strictObject(
  Object.fromEntries(LIMIT_NAMES.map((key) => [key, limit(LIMITS[key])])) as {
    [key in LimitName]: ReturnType<typeof limit>;
  },
);

const AGENCY_NAME = 'must be the name of an agency: 1 to 64 printable ASCII characters without spaces';

export const clusterSchema = z.strictObject({
  cluster: z.strictObject({
    name: name('the name of the cluster'),
    replicas: whole(1, REPLICAS_MAX).default(3),
    ackQuorum: whole(1, 9).optional(),
    sales: z.enum(SALES_MODES, 'must be one of open, notify, paid').optional(),
    trustedAgencies: z
      .array(
        z.string(AGENCY_NAME).regex(CALLER_SHAPE, AGENCY_NAME),
        'must be a list of agency names, or [] for none',
      )
      .max(TRUSTED_AGENCIES_MAX, `must list at most ${TRUSTED_AGENCIES_MAX} agencies`)
      .optional(),
  }),
  insecure: z.literal(true, 'must be true, or absent where there is a security section').optional(),
  security: securitySchema.optional(),
  dataDirectory: z.string('must be the path of a directory').min(1, 'must be the path of a directory'),
  logLevel: z.enum(LOG_LEVELS, `must be one of ${LOG_LEVELS.join(', ')}`).default('info'),
  nodes: z
    .array(nodeSchema, 'must be a list of nodes')
    .min(1, 'must list at least one node')
    .max(256, 'must list at most 256 nodes'),
  limits: limitsSchema.default({}),
  services: servicesSchema.optional(),
  web: webSchema.optional(),
  brand: brandSchema.optional(),
  backup: backupSchema.optional(),
});

export type RawCluster = z.output<typeof clusterSchema>;
