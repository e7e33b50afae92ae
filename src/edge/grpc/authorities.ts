/**
 * Follows the removal of CAs. TLS verifies a certificate only during the handshake, but connections can stay open for weeks, and a CA
 * may be removed in that time.
 */
import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { certificatesOf } from '../../env/certificate-chain.js';

/** At most this many of the certificates that a peer sends are kept. */
const SENT_MAX = 16;

/** Returns the peer's certificate, followed by its chain. Call it once for each socket, because Node.js returns the chain only once. */
export function takeSentCertificates(socket: TLSSocket): X509Certificate[] {
  const sent: X509Certificate[] = [];
  for (
    let link = socket.getPeerX509Certificate();
    link && sent.length < SENT_MAX;
    link = link.issuerCertificate
  )
    sent.push(link);
  return sent;
}

/** Whether a CA in the PEM bundle `before` is missing from the PEM bundle `after`. */
export function someCaRemoved(before: string, after: string): boolean {
  const kept = new Set(certificatesOf(after).map(({ fingerprint256 }) => fingerprint256));
  return certificatesOf(before).some(({ fingerprint256 }) => !kept.has(fingerprint256));
}
