/**
 * Creates the TLS credentials for connections to nodes. A node's certificate must be signed by the cluster's CA and must name the
 * address that the client dials.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkServerIdentity, createSecureContext, type SecureContext } from 'node:tls';
import { type ChannelCredentials, type ChannelOptions, credentials } from '@grpc/grpc-js';
import { certificatesOf } from '../../env/certificate-chain.js';
import { encryptedKeyFault, keyFault } from '../../env/certificate-faults.js';
import type { ConnectionFault } from '../../proto/connection-faults.js';
import { RailkvError } from '../../proto/errors.js';
import type { TlsOptions } from '../options.js';

/** The server name (SNI) for connections to an IP address. Node warns when an address is used as a name. */
const NAME_FOR_ADDRESSES = 'client.railkv';

export interface SecureChannel {
  readonly credentials: ChannelCredentials;
  readonly options: ChannelOptions;
}

export class SecureChannels {
  readonly #context: SecureContext;

  /** @throws RailkvError INVALID_REQUEST if a PEM text is invalid or the key does not match the certificate. */
  constructor({ ca, key, certificate }: TlsOptions) {
    if ((key === undefined) !== (certificate === undefined))
      throw new RailkvError(
        'INVALID_REQUEST',
        'tls: only one of certificate and key is set: pass both or neither',
      );
    const bytes = (pem: string | Uint8Array): Buffer => Buffer.from(pem);
    try {
      new X509Certificate(bytes(ca)); // OpenSSL would accept an invalid CA and then trust no server.
      this.#context = createSecureContext({
        ca: bytes(ca),
        ...(key === undefined ? {} : { key: bytes(key) }),
        ...(certificate === undefined ? {} : { cert: bytes(certificate) }),
        minVersion: 'TLSv1.2',
      });
    } catch (cause) {
      const encrypted = encryptedKeyFault(bytes(key ?? '').toString(), 'the key');
      const why = encrypted ?? (Error.isError(cause) ? cause.message : String(cause));
      throw new RailkvError(
        'INVALID_REQUEST',
        `tls: a certificate or the key is not valid PEM, or they do not match: ${why}`,
        {
          cause,
        },
      );
    }
  }

  to(address: string): SecureChannel {
    const host = address.slice(0, address.lastIndexOf(':')).replaceAll(/[[\]]/g, '');
    if (isIP(host) === 0)
      return { credentials: credentials.createFromSecureContext(this.#context), options: {} };
    return {
      credentials: credentials.createFromSecureContext(this.#context, {
        checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
      }),
      options: { 'grpc.ssl_target_name_override': NAME_FOR_ADDRESSES },
    };
  }
}

/** Returns a warning if the options are accepted, but no certificate would be sent because it does not match the key. */
export function mismatchOf({ certificate, key }: TlsOptions): string | undefined {
  if (certificate === undefined || key === undefined) return undefined;
  const names = { cert: 'tls.certificate', key: 'tls.key' };
  try {
    return keyFault(
      certificatesOf(Buffer.from(certificate).toString()),
      createPrivateKey(Buffer.from(key)),
      names,
    );
  } catch {
    return undefined; // `SecureChannels` rejects a malformed key.
  }
}

/** @param details The error text from OpenSSL or grpc-js. */
export function certificateFault(details: string): ConnectionFault | undefined {
  if (/altnames|does not match certificate/i.test(details)) return 'certificate_mismatch';
  return /certificate has expired/i.test(details) ? 'certificate_expired' : undefined;
}

/**
 * Returns advice to append to the message of a failed TLS connection, or an empty string.
 * @param details The error text from OpenSSL or grpc-js.
 */
export function connectionHint(details: string, isSecure: boolean): string {
  if (!isSecure) return '';
  const fault = certificateFault(details);
  if (fault === 'certificate_mismatch')
    return '; its certificate is not valid for this address: create one with railkv cert node NODE --host ADDRESS, or for a service process with railkv cert client NAME --role service --host ADDRESS';
  if (fault === 'certificate_expired')
    return '; its certificate has expired: renew it with railkv cert node NODE --force, or for a service process with railkv cert client NAME --role service --force';
  if (/certificate is not yet valid/i.test(details))
    return '; its certificate is not valid yet: compare the clocks of this machine and of the machine that issued it';
  if (/self.signed|unable to (verify|get)|certificate/i.test(details))
    return '; its certificate was not signed by the CA that this client was given: check --ca, which must contain the root CA, and that its certificate file includes any intermediate CAs';
  if (/wrong version number|packet length too long|record/i.test(details))
    return '; it does not seem to use TLS: connect without --ca, or add a security section to the cluster file';
  return '';
}
