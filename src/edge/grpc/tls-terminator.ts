/**
 * Terminates TLS for a listener: it performs handshakes, checks peer certificates, and rejects a connection with an explanatory
 * error instead of a bare reset. It runs in front of the grpc-js server, because with the TLS support of grpc-js the listener
 * could not count connections, reload certificates or report why a client was rejected.
 */
import { constants, type X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import {
  anyChainOf,
  type Chain,
  certificatesOf,
  notAfterMs,
  notBeforeMs,
} from '../../env/certificate-chain.js';
import { RailkvError } from '../../proto/errors.js';
import { type Principal, principalOfNames } from '../../proto/principal.js';
import type { TlsSource } from '../identity/tls-source.js';
import { takeSentCertificates } from './authorities.js';

/** The verified certificate that the peer presented. */
export interface PresentedCertificate {
  /** Undefined if the certificate has no railkv URI among its subject alternative names. */
  readonly principal: Principal | undefined;
  /** When it or one of the intermediate CAs that came with it expires, in milliseconds since the epoch. */
  readonly expiresMs: number;
  /** When the certificate becomes valid. */
  readonly startsMs: number;
  /** Set if the certificate's CA was removed after the handshake. */
  readonly distrusted?: true;
}

export interface TlsPolicy {
  readonly source: TlsSource;
  readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
  /**
   * Returns the error with which to reject a connection, or undefined to accept it. `shown` is undefined if no certificate was
   * sent.
   */
  check(shown: PresentedCertificate | undefined): RailkvError | undefined;
  /**
   * Builds the error for a certificate that failed verification. `why` completes the sentence "the certificate ...", as in "has
   * expired".
   */
  unaccepted(why: string): RailkvError;
  /** Logs a failed handshake or a rejected connection. */
  failed(from: string, why: string): void;
}

export interface TlsEvents {
  welcome(socket: TLSSocket, shown: PresentedCertificate | undefined): void;
  /** The connection is rejected. Its first call should fail with the given error. */
  refuse(socket: Socket, error: RailkvError): void;
  /** The connection was accepted earlier, but the CA of its certificate has since been removed. */
  distrust(socket: TLSSocket): void;
}

/** The expiry of a CA in the CA file does not count, because that file can be renewed while the connection is open. */
function presented({ links }: Chain, authorities: readonly X509Certificate[]): PresentedCertificate {
  const [certificate] = links;
  return {
    principal: principalOfNames(certificate.subjectAltName),
    startsMs: notBeforeMs(certificate),
    expiresMs: Math.min(...links.filter((link) => !authorities.includes(link)).map(notAfterMs)),
  };
}

const TLS_HANDSHAKE = 0x16;
const HTTP2_PREFACE = 0x50; // the P of PRI * HTTP/2.0

export class TlsTerminator {
  readonly #server: Server;
  /** The open, accepted connections that presented a certificate, each with the certificates that it sent. */
  readonly #accepted = new Map<TLSSocket, readonly X509Certificate[]>();
  #authorities: readonly X509Certificate[];

  constructor(
    private readonly policy: TlsPolicy,
    private readonly events: TlsEvents,
    handshakeTimeoutMs: number,
  ) {
    this.#authorities = certificatesOf(policy.source.current.ca);
    this.#server = createServer({
      ...this.#context(),
      requestCert: true,
      rejectUnauthorized: false, // `#secured` checks the certificate, because it can report the reason to the client.
      ALPNProtocols: ['h2'],
      handshakeTimeout: handshakeTimeoutMs,
    });
    this.#server.on('secureConnection', (socket) => this.#secured(socket));
    this.#server.on('tlsClientError', (error, socket) => {
      policy.failed(formatPeer(socket), error.message);
      socket.destroy();
    });
    policy.source.onChange(() => {
      this.#server.setSecureContext(this.#context());
      this.#authorities = certificatesOf(policy.source.current.ca);
      this.#recheckConnections();
    });
  }

  /** Takes a new TCP connection, and uses its first byte to distinguish TLS from plain text. */
  accept(socket: Socket): void {
    socket.on('error', () => {}); // A close event follows every error, and the listener handles that.
    socket.once('readable', () => {
      const first: unknown = socket.read();
      if (!Buffer.isBuffer(first)) return;
      socket.unshift(first);
      if (first[0] === TLS_HANDSHAKE) this.#server.emit('connection', socket);
      else if (first[0] === HTTP2_PREFACE) this.events.refuse(socket, PLAIN_TEXT);
      else {
        this.policy.failed(formatPeer(socket), 'neither TLS nor gRPC');
        socket.destroy();
      }
    });
  }

  #secured(socket: TLSSocket): void {
    socket.on('error', () => {}); // A close event follows every error, and the listener handles that.
    const sent = takeSentCertificates(socket);
    // The chain of a rejected certificate is not followed, because anyone can send one that is costly to verify.
    const isRejected = sent.length > 0 && !socket.authorized;
    const chain = isRejected ? undefined : this.#chainOf(sent);
    const shown = chain && presented(chain, this.#authorities);
    const error = isRejected
      ? this.policy.unaccepted(why(socket.authorizationError))
      : chain?.isTrusted === false // The CA was removed during the handshake.
        ? this.policy.unaccepted('was signed by a CA that has been removed')
        : this.policy.check(shown);
    if (error === undefined) {
      if (shown !== undefined) {
        this.#accepted.set(socket, sent);
        socket.once('close', () => this.#accepted.delete(socket));
      }
      this.events.welcome(socket, shown);
      return;
    }
    this.policy.failed(formatPeer(socket), error.message);
    this.events.refuse(socket, error);
  }

  #chainOf([certificate, ...issuers]: readonly X509Certificate[]): Chain | undefined {
    return certificate && anyChainOf(certificate, issuers, this.#authorities);
  }

  /** Checks all open connections against the current CAs, because TLS verifies a certificate only during the handshake. */
  #recheckConnections(): void {
    for (const [socket, sent] of this.#accepted) {
      if (this.#chainOf(sent)?.isTrusted) continue;
      this.#accepted.delete(socket);
      this.policy.failed(
        formatPeer(socket),
        'the CA of its certificate has been removed, so the connection is being closed',
      );
      this.events.distrust(socket);
    }
  }

  /** Session tickets are disabled, because a resumed session would not be checked against CAs that have changed in the meantime. */
  #context() {
    const { ca, cert, key } = this.policy.source.current;
    const { minVersion } = this.policy;
    return { ca, cert, key, minVersion, secureOptions: constants.SSL_OP_NO_TICKET };
  }
}

const PLAIN_TEXT = new RailkvError(
  'TLS_REQUIRED',
  'this port requires TLS, but the client sent plain text: give the client the CA of the cluster (--ca FILE), and replace any token that was sent unencrypted',
);

/** Formats a socket's remote address in the same way as `getPeer()` of grpc-js. */
export function formatPeer(socket: Pick<Socket, 'remoteAddress' | 'remotePort'>): string {
  return `${socket.remoteAddress ?? ''}:${socket.remotePort ?? ''}`;
}

const EXPIRED = 'has expired';
const NOT_YET_VALID = 'is not valid yet';

/** Whether the reason that `TlsPolicy.unaccepted` receives depends on this machine's clock. */
export const isDateFault = (reason: string): boolean => reason === EXPIRED || reason === NOT_YET_VALID;

function why(code: unknown): string {
  switch (String(code)) {
    case 'CERT_HAS_EXPIRED':
      return EXPIRED;
    case 'CERT_NOT_YET_VALID':
      return NOT_YET_VALID;
    case 'INVALID_PURPOSE':
      return 'is not valid for client authentication';
    default:
      return `was not signed by a CA that this port trusts (${String(code)})`;
  }
}
