/** Finds the reasons why the other side of a connection would reject a process's certificate. */
import type { KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import {
  type Chain,
  firstToExpire,
  notAfterMs,
  notBeforeMs,
  overreachingIssuer,
  subjectOf,
} from './certificate-chain.js';

export interface CertificateFault {
  readonly check: 'key' | 'holder' | 'trust' | 'usage' | 'expired' | 'early' | `host ${string}`;
  /** A sentence that names the file, and the next step. */
  readonly why: string;
}

/** The paths of a certificate with its chain, and of its key. */
export interface KeyPairPaths {
  readonly cert: string;
  readonly key: string;
}

/** What a certificate must be good for. */
export interface CertificateNeeds {
  /** The host names and IP addresses that clients dial. */
  readonly hosts?: readonly string[];
  readonly usages?: readonly ('server' | 'client')[];
  /** Returns the end of a sentence about the certificate, if it belongs to another holder than this process. */
  readonly wrongHolder?: ((certificate: X509Certificate) => string | undefined) | undefined;
}

const USAGE_OIDS = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' } as const;

/** A name in a certificate never has the final dot of an absolute DNS name. */
export const withoutFinalDot = (host: string): string => host.replace(/\.$/, '');

/** Removes a wildcard that TLS libraries accept: the whole first label, before at least two others. */
export const withoutWildcard = (host: string): string => host.replace(/^\*\.(?=[^.]+\.[^.])(?![\d.]+$)/, '');

export const coversHost = (certificate: X509Certificate, host: string): boolean =>
  (isIP(host) === 0 ? certificate.checkHost(withoutFinalDot(host)) : certificate.checkIP(host)) !== undefined;

/** Returns advice if the PEM text is an encrypted key, because OpenSSL's own errors do not mention encryption. */
export const encryptedKeyFault = (pem: string, name: string): string | undefined =>
  /BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(pem)
    ? `${name} is encrypted, and railkv cannot ask for a passphrase: write an unencrypted copy with openssl pkey -in ENCRYPTED -out PLAIN, and protect it with mode 0600`
    : undefined;

/** TLS presents the first certificate of the file. OpenSSL does not notice a mismatch if the key is of another type. */
export function keyFault(
  [first, ...others]: readonly X509Certificate[],
  key: KeyObject,
  paths: KeyPairPaths,
): string | undefined {
  if (first?.checkPrivateKey(key)) return undefined;
  return others.some((each) => each.checkPrivateKey(key))
    ? `${paths.cert} is in the wrong order: put the certificate of ${paths.key} first, and the intermediate CAs after it`
    : `${paths.key} is not the key of ${paths.cert}`;
}

/** @param ca The path of the CA file. Without one the chain is not verified, because its clients have their own CAs. */
export function chainFaults(
  chain: Chain,
  { hosts = [], usages = [], wrongHolder }: CertificateNeeds,
  path: string,
  ca: string | undefined,
): CertificateFault[] {
  const [certificate] = chain.links;
  const faults: CertificateFault[] = [];
  const add = (check: CertificateFault['check'], fault: string | undefined): void => {
    if (fault !== undefined) faults.push({ check, why: `${path} ${fault}` });
  };
  add('holder', wrongHolder?.(certificate));
  if (ca !== undefined) add('trust', trustFault(chain, ca));
  // Despite its name, `keyUsage` lists the extended key usages. It is undefined if any usage is allowed.
  const lacking = usages.find((usage) =>
    chain.links.some((link) => link.keyUsage?.includes(USAGE_OIDS[usage]) === false),
  );
  add(
    'usage',
    lacking &&
      `is not valid for ${lacking} authentication: issue it with the extended key usage ${lacking}Auth`,
  );
  for (const host of hosts.filter((each) => !coversHost(certificate, each)))
    add(
      `host ${host}`,
      `is not valid for ${host}, so clients that dial it would reject it: ${ca === undefined ? 'get one with that name from its issuer, or restart the process if you have dropped the name on purpose' : `issue it again for that host (--host ${host})`}`,
    );
  return faults;
}

function trustFault(chain: Chain, ca: string): string | undefined {
  if (!chain.isTrusted) {
    const last = chain.links.at(-1)!;
    const end =
      chain.links.length === 1
        ? ''
        : `. Its chain ends at ${subjectOf(last)}: if that CA is cross-signed, keep only the version that leads to your root`;
    return `was not signed by a CA in ${ca}: add its root CA to that file, and put any intermediate CAs after the certificate${end}`;
  }
  const issuer = overreachingIssuer(chain);
  return (
    issuer &&
    `has a chain that its issuer ${subjectOf(issuer)} does not allow (basicConstraints): get it from another CA`
  );
}

export function dateFaults(chain: Chain, path: string, nowMs: number): CertificateFault[] {
  const describeLink = (link: X509Certificate): string =>
    link === chain.links[0] ? path : `the CA ${subjectOf(link)} in the chain of ${path}`;
  const time = (ms: number): string => new Date(ms).toISOString();
  const last = firstToExpire(chain);
  if (notAfterMs(last) <= nowMs)
    return [
      { check: 'expired', why: `${describeLink(last)} expired at ${time(notAfterMs(last))}: renew it` },
    ];
  const early = chain.links.find((link) => notBeforeMs(link) > nowMs);
  if (early === undefined) return [];
  const why = `${describeLink(early)} is not valid before ${time(notBeforeMs(early))}: wait until then, or correct the clock of this machine or of the issuer`;
  return [{ check: 'early', why }];
}
