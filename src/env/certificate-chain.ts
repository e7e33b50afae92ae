/**
 * Parses PEM certificates, and builds the chain from a certificate to a trusted root CA as OpenSSL does in a handshake. A process
 * uses it to check a file before it presents it, and to check open connections after its CAs have changed.
 */
import { X509Certificate } from 'node:crypto';

const BLOCK_START = /(?=-----BEGIN )/;
const CERTIFICATE = /^-----BEGIN (TRUSTED |X509 )?CERTIFICATE-----/;

/** Parses concatenated PEM certificates. `isComplete` is false if a block is truncated or malformed. */
export function parseCertificates(pem: string): {
  readonly certificates: X509Certificate[];
  readonly isComplete: boolean;
} {
  const certificates: X509Certificate[] = [];
  let isComplete = true;
  for (const block of pem.split(BLOCK_START)) {
    if (block.startsWith('-----BEGIN ') && !block.includes('-----END ')) isComplete = false;
    else if (CERTIFICATE.test(block))
      try {
        certificates.push(new X509Certificate(block));
      } catch {
        isComplete = false;
      }
  }
  return { certificates, isComplete };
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

/**
 * @param sent The certificates that follow `certificate` in its file or in the handshake, in any order.
 * @param authorities The certificates of the CA file.
 * @param nowMs If a CA exists in several versions, one that is valid at this time is preferred.
 */
export function chainOf(
  certificate: X509Certificate,
  sent: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
  nowMs: number,
): Chain {
  const rank = (each: X509Certificate): number => (notBeforeMs(each) <= nowMs ? notAfterMs(each) : 0);
  const best = (all: readonly X509Certificate[]): X509Certificate[] =>
    all.toSorted((a, b) => rank(b) - rank(a));
  // Each issuer is tried once, which bounds the search even if certificates sign each other.
  const untried = new Set([...best(authorities), ...best(sent)]);
  const from = (link: X509Certificate): Chain => {
    if (isRoot(link))
      return { links: [link], isTrusted: authorities.some(({ raw }) => raw.equals(link.raw)) };
    let partial: Chain | undefined;
    for (const issuer of untried) {
      if (!link.checkIssued(issuer) || !link.verify(issuer.publicKey)) continue;
      untried.delete(issuer);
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

/** The DER of the extension basicConstraints with a path length, which Node.js does not expose. */
const PATH_LENGTH = /0603551d13(?:0101ff)?040830060101ff0201(..)/;

/** Returns an issuer that may not sign the links below it, because it is not a CA or allows fewer intermediate CAs. */
export function overreachingIssuer({ links }: Chain): X509Certificate | undefined {
  const issuers = links.slice(1);
  return issuers.find((issuer, at) => {
    const below = issuers.slice(0, at).filter(({ subject, issuer: signer }) => subject !== signer).length;
    const [, limit = 'ff'] = PATH_LENGTH.exec(issuer.raw.toString('hex')) ?? [];
    return (!issuer.ca && !isRoot(issuer)) || below > Number.parseInt(limit, 16);
  });
}
