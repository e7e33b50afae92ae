/** Reads the host names and IP addresses for which a server's certificate is valid. */
import { X509Certificate } from 'node:crypto';
import { isWildcardHost, parseAddress } from '../../edge/address.js';
import { coversHost as covers } from '../../env/certificate-faults.js';

/** Lists the host names and IP addresses among the subject alternative names of a certificate in PEM form. */
export function hostsOf(certificate: string): string[] {
  const names = new X509Certificate(certificate).subjectAltName?.split(', ') ?? [];
  return names.flatMap((name) => /^(?:DNS|IP Address):(.+)$/.exec(name)?.[1] ?? []);
}

export function coversHost(certificate: string, host: string): boolean {
  return covers(new X509Certificate(certificate), host);
}

/**
 * Returns the host of `address` if a client that dials this address would reject the certificate. A wildcard address passes,
 * because no client dials it.
 */
export function uncoveredHost(certificate: string, address: string): string | undefined {
  const host = parseAddress(address)?.host ?? '';
  return isWildcardHost(host) || coversHost(certificate, host) ? undefined : host;
}
