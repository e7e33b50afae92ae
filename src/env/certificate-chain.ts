/**
 * Parses PEM certificates, and builds the chain from a certificate to a trusted root CA as OpenSSL does in a handshake. A process
 * uses it to check a file before it presents it, and to check open connections after its CAs have changed.
 */
import { X509Certificate } from 'node:crypto';

/** OpenSSL skips a block that does not begin its line, such as one that is indented or commented out. */
const BLOCK_START = /(?<=^|-----)(?=-----BEGIN )/m;
/** The result of concatenating a file that lacks its last line break. OpenSSL stops reading there. */
const JOINED_BLOCKS = '----------BEGIN ';
const CERTIFICATE = /^-----BEGIN (TRUSTED |X509 )?CERTIFICATE-----/;

/** Parses concatenated PEM certificates. `isComplete` is false if a block is truncated or malformed. */
export function parseCertificates(pem: string): {
  readonly certificates: X509Certificate[];
  readonly isComplete: boolean;
} {
  const certificates: X509Certificate[] = [];
  let isComplete = !pem.includes(JOINED_BLOCKS);
  for (const block of pem.replaceAll('\ufeff', '').split(BLOCK_START)) {
    if (block.startsWith('-----BEGIN ') && !block.includes('-----END ')) isComplete = false;
    else if (CERTIFICATE.test(block))
      try {
        certificates.push(wholeCertificate(block));
      } catch {
        isComplete = false;
      }
  }
  return { certificates, isComplete };
}

/** Reads the parts that OpenSSL decodes only when they are used, so that none fails later. @throws Error if one is malformed */
function wholeCertificate(block: string): X509Certificate {
  const certificate = new X509Certificate(block);
  for (const part of ['publicKey', 'subject', 'issuer', 'subjectAltName', 'keyUsage'] as const)
    void certificate[part];
  if (Number.isNaN(notAfterMs(certificate) - notBeforeMs(certificate))) throw new Error('invalid validity');
  return certificate;
}

export const certificatesOf = (pem: string): X509Certificate[] => parseCertificates(pem).certificates;

export const notBeforeMs = ({ validFrom }: X509Certificate): number => Date.parse(validFrom);
export const notAfterMs = ({ validTo }: X509Certificate): number => Date.parse(validTo);

/** The subject on one line, such as `O=Railway, CN=issuing`. */
export const subjectOf = ({ subject = '' }: X509Certificate): string => subject.replaceAll('\n', ', ');

/** Whether the certificate is self-signed. TLS trusts a chain only if it ends in such a certificate of the CA file. */
export const isRoot = (certificate: X509Certificate): boolean =>
  certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);

export interface Chain {
  /** The certificate, followed by as many of its issuers as were found. */
  readonly links: readonly [X509Certificate, ...X509Certificate[]];
  /** Whether the last link is a root among the trusted CAs. Dates are not considered. */
  readonly isTrusted: boolean;
}

const isIssuedBy = (link: X509Certificate, issuer: X509Certificate): boolean =>
  link.checkIssued(issuer) && link.verify(issuer.publicKey);

const latestFirst = (all: readonly X509Certificate[]): X509Certificate[] =>
  all.toSorted((a, b) => notAfterMs(b) - notAfterMs(a));

/**
 * Returns the chain that a handshake would use. If a CA has several certificates, because it was renewed or cross-signed, OpenSSL takes
 * the first valid one and never tries another. It looks in the CA file first, and only there once the chain has reached that file.
 * @param sent The certificates that follow `certificate` in its file.
 * @param authorities The certificates of the CA file.
 */
export function chainOf(
  certificate: X509Certificate,
  sent: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
  nowMs: number,
): Chain {
  return follow(certificate, authorities, (link) => {
    const among = (all: readonly X509Certificate[]): X509Certificate | undefined => {
      const issuers = all.filter((each) => isIssuedBy(link, each));
      return (
        issuers.find((each) => notBeforeMs(each) <= nowMs && nowMs < notAfterMs(each)) ??
        latestFirst(issuers)[0]
      );
    };
    const issuer = among(authorities) ?? (authorities.includes(link) ? undefined : among(sent));
    return issuer === undefined ? [] : [issuer];
  });
}

/** Returns any trusted chain if there is one, and prefers long-lived CAs. It is for connections whose handshake has succeeded. */
export function anyChainOf(
  certificate: X509Certificate,
  sent: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): Chain {
  const all = [...latestFirst(authorities), ...latestFirst(sent)];
  return follow(certificate, authorities, (link) => all.filter((each) => isIssuedBy(link, each)));
}

function follow(
  certificate: X509Certificate,
  authorities: readonly X509Certificate[],
  issuersOf: (link: X509Certificate) => readonly X509Certificate[],
): Chain {
  // Each issuer is tried once, which bounds the search even if certificates sign each other.
  const tried = new Set<X509Certificate>();
  const from = (link: X509Certificate): Chain => {
    if (isRoot(link))
      return { links: [link], isTrusted: authorities.some(({ raw }) => raw.equals(link.raw)) };
    let partial: Chain | undefined;
    for (const issuer of issuersOf(link)) {
      if (tried.has(issuer)) continue;
      tried.add(issuer);
      const { links, isTrusted } = from(issuer);
      if (isTrusted) return { links: [link, ...links], isTrusted };
      partial ??= { links: [link, ...links], isTrusted };
    }
    return partial ?? { links: [link], isTrusted: false };
  };
  return from(certificate);
}

/** Returns the link whose expiry ends the chain. */
export const firstToExpire = ({ links }: Chain): X509Certificate =>
  links.reduce((first, link) => (notAfterMs(link) < notAfterMs(first) ? link : first));

const BASIC_CONSTRAINTS = '2.5.29.19';
/** The DER of `cA: true` and the head of a one-byte `pathLenConstraint`, whose value follows (RFC 5280, 4.2.1.9). */
const CA_WITH_PATH_LENGTH = Buffer.from('30060101ff0201', 'hex');

/** How many intermediate CAs a certificate allows below itself. */
function pathLengthOf(certificate: X509Certificate): number {
  // @types/node lacks this property.
  const { extensions } = certificate as X509Certificate & { extensions?: { oid: string; value: Buffer }[] };
  const value = extensions?.find(({ oid }) => oid === BASIC_CONSTRAINTS)?.value;
  return value?.subarray(0, -1).equals(CA_WITH_PATH_LENGTH) ? value.at(-1)! : Infinity;
}

/** Returns an issuer that may not sign the links below it, because it is not a CA or allows fewer intermediate CAs. */
export function overreachingIssuer({ links }: Chain): X509Certificate | undefined {
  const issuers = links.slice(1);
  return issuers.find((issuer, at) => {
    const below = issuers.slice(0, at).filter(({ subject, issuer: signer }) => subject !== signer).length;
    return (!issuer.ca && !isRoot(issuer)) || below > pathLengthOf(issuer);
  });
}
