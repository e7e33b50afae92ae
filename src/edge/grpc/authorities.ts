/**
 * Parses CA bundles and checks whether a certificate still chains to a trusted CA. TLS verifies a certificate only during the
 * handshake, but connections can stay open for weeks, and a CA may be removed in that time.
 */
import { X509Certificate } from 'node:crypto';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g;
/** The maximum number of certificates that are followed in a chain. */
const CHAIN_MAX = 8;

/**
 * Parses concatenated PEM certificates.
 * @throws Error if one of them is malformed.
 */
export function certificatesOf(pem: string): X509Certificate[] {
  return (pem.match(CERTIFICATE) ?? []).map((each) => new X509Certificate(each));
}

/**
 * Whether the certificate, or one of its issuers, was signed by one of the given CAs.
 * @param certificate The peer's certificate, with the chain that was verified during the handshake.
 */
export function chainsToCa(authorities: readonly X509Certificate[], certificate: X509Certificate): boolean {
  let link: X509Certificate | undefined = certificate;
  for (let at = 0; link !== undefined && at < CHAIN_MAX; at += 1) {
    const held: X509Certificate = link;
    if (authorities.some((authority) => held.checkIssued(authority) && held.verify(authority.publicKey)))
      return true;
    link = held.issuerCertificate;
  }
  return false;
}

/** Whether a CA in the PEM bundle `before` is missing from the PEM bundle `after`. */
export function someCaRemoved(before: string, after: string): boolean {
  const kept = new Set(certificatesOf(after).map(({ fingerprint256 }) => fingerprint256));
  return certificatesOf(before).some(({ fingerprint256 }) => !kept.has(fingerprint256));
}
