/** Resolves the settings of a gateway. Command-line options override the `web` section of the cluster file. */
import { randomBytes } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { isLoopback, parseAddress } from '../../../edge/address.js';
import {
  type ConfiguredWeb,
  isLoopbackUrl,
  publicUrlProblem,
  WEB_ADDRESSES,
  webSchema,
} from '../../../railway/config/web-section.js';
import type { GatewayOptions } from '../../../railway/web/main/run-gateway.js';
import { addressProblem } from '../../../server/config/field-schemas.js';
import { UsageError } from '../../../text/usage-error.js';
import type { ClusterFile } from '../../local-cluster/cluster-file.js';
import { brandOf } from '../brand.js';
import { readSecret, type SecretSources } from '../secret-source.js';

export interface WebValues {
  readonly only?: readonly Site[];
  readonly shop?: string;
  readonly console?: string;
  readonly staff?: string;
  readonly http?: string;
  readonly publicUrl?: string;
  readonly consoleUrl?: string;
  readonly staffUrl?: string;
  readonly barcodeKeys?: string;
  readonly shopCert?: string;
  readonly consoleCert?: string;
  readonly cluster?: string;
  readonly config?: string;
}

export type Site = 'shop' | 'console' | 'staff';

export interface SiteSettings {
  readonly address: string;
  readonly publicUrl: string | undefined;
  /** The path of the certificate with which the site connects to a secure cluster, unless it is the default. */
  readonly cert: string | undefined;
}

export interface WebSettings
  extends Pick<
    GatewayOptions,
    'http' | 'gateways' | 'trustedProxies' | 'limits' | 'oidc' | 'sessionKeys' | 'brand'
  > {
  readonly shop: SiteSettings | undefined;
  readonly console: SiteSettings | undefined;
  readonly staff: SiteSettings | undefined;
  /** The path of the public keys with which the staff site verifies barcodes. */
  readonly barcodeKeys: string | undefined;
  /** The paths of the HTTPS certificate and its key. */
  readonly tls: { readonly cert: string; readonly key: string } | undefined;
}

export const SITES = {
  shop: { name: 'shop', url: 'publicUrl', urlOption: '--public-url', cert: 'shopCert' },
  console: { name: 'console', url: 'consoleUrl', urlOption: '--console-url', cert: 'consoleCert' },
  staff: { name: 'staff site', url: 'staffUrl', urlOption: '--staff-url', cert: 'consoleCert' },
} as const;

const KEY_LENGTH_MIN = 32;

/** @throws UsageError for a setting that is invalid or unsafe */
export function webSettingsOf(
  values: WebValues,
  file: Pick<ClusterFile, 'path' | 'config'>,
  env: SecretSources['env'],
): WebSettings {
  const section = file.config.web ?? webSchema.parse({});
  const place = (path: string): string => resolve(dirname(file.path), path);
  const secrets = { env, place };
  const isServed = (site: Site): boolean =>
    values.only?.includes(site) ?? (site !== 'staff' || (values.staff ?? section.staff) !== undefined);
  const siteOf = (site: Site): SiteSettings | undefined => {
    if (!isServed(site)) return undefined;
    const { url, urlOption, cert } = SITES[site];
    const address =
      checked(`--${site}`, values[site], addressProblem) ?? section[site] ?? WEB_ADDRESSES[site];
    const written = checked(urlOption, values[url], publicUrlProblem) ?? section[url];
    const publicUrl = written && new URL(written).href.replace(/\/$/, '');
    checkExposure(site, address, publicUrl, file.config.security !== undefined);
    return { address, publicUrl, cert: values[cert] ?? (section[cert] && place(section[cert])) };
  };
  const { cert, key, sessionKeys, trustedProxies, limits } = section;
  return {
    shop: siteOf('shop'),
    console: siteOf('console'),
    staff: siteOf('staff'),
    barcodeKeys: values.barcodeKeys ?? (section.barcodeKeys && place(section.barcodeKeys)),
    http: checked('--http', values.http, addressProblem) ?? section.http ?? WEB_ADDRESSES.http,
    tls: cert === undefined || key === undefined ? undefined : { cert: place(cert), key: place(key) },
    gateways: section.gateways,
    brand: brandOf(file),
    trustedProxies,
    limits,
    oidc: isServed('shop') ? oidcOf(section, secrets) : undefined,
    // Without configured keys, a session is valid only at this process.
    sessionKeys:
      sessionKeys === undefined
        ? [randomBytes(32).toString('hex')]
        : keysIn(sessionKeys, 'web.sessionKeys', secrets),
  };
}

function checked(
  option: string,
  value: string | undefined,
  problemOf: (text: string) => string | undefined,
): string | undefined {
  const problem = value === undefined ? undefined : problemOf(value);
  if (problem === undefined) return value;
  throw new UsageError(`${option} ${problem}`, 'see railkv web --help');
}

/**
 * A cluster without TLS trusts any name that a caller claims. Its gateway must therefore not be reachable from other machines,
 * not even through a proxy.
 */
function checkExposure(site: Site, address: string, publicUrl: string | undefined, isSecure: boolean): void {
  const isLocal = isLoopback(parseAddress(address)?.host ?? '');
  if (isLocal && (publicUrl === undefined || isLoopbackUrl(publicUrl))) return;
  const { name, url, urlOption } = SITES[site];
  if (!isSecure)
    throw new UsageError(
      `other machines could reach the ${name} at ${isLocal ? publicUrl : address}, but this cluster authenticates no caller`,
      'use 127.0.0.1, [::1] or localhost, or give the cluster certificates: docs/security.md',
    );
  if (publicUrl?.startsWith('https:') !== true)
    throw new UsageError(
      `other machines can reach the ${name} at ${address}, so it needs an https URL`,
      `set ${urlOption} or web.${url} to the URL that browsers use, and terminate TLS with web.cert and web.key or in a proxy`,
    );
}

function oidcOf({ oidc, nameKey }: ConfiguredWeb, secrets: SecretSources): WebSettings['oidc'] {
  if (oidc === undefined || nameKey === undefined) return undefined;
  const { clientSecretFrom, ...rest } = oidc;
  const [key, ...more] = keysIn(nameKey, 'web.nameKey', secrets);
  if (more.length > 0)
    throw new UsageError(
      'web.nameKey names several keys',
      'keep only the original key, because a new one renames every buyer',
    );
  const clientSecret = clientSecretFrom && readSecret(clientSecretFrom, 'web.oidc.clientSecretFrom', secrets);
  return { ...rest, clientSecret, nameKey: key };
}

/** Reads one or more keys that are separated by white space. */
function keysIn(source: string, setting: string, secrets: SecretSources): WebSettings['sessionKeys'] {
  const [first = '', ...more] = readSecret(source, setting, secrets).split(/\s+/);
  if ([first, ...more].every((key) => key.length >= KEY_LENGTH_MIN)) return [first, ...more];
  throw new UsageError(
    `${setting} has a key of fewer than ${KEY_LENGTH_MIN} characters`,
    'create a key with: openssl rand -hex 32',
  );
}
