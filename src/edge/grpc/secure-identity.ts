/**
 * Identifies callers in a cluster with TLS: by the bearer token if the call has one, and otherwise by the client certificate. A
 * name that the caller merely claims in the metadata is ignored.
 */
import { createPublicKey, hash, type KeyObject, verify } from 'node:crypto';
import type { Logger } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import { type Caller, describePrincipal } from '../../proto/principal.js';
import { TOKEN_METADATA } from '../../proto/services.js';
import { timeInDoubt } from '../identity/peer-time.js';
import type { TlsSource } from '../identity/tls-source.js';
import { expired, readToken, type TokenClaims } from '../identity/token.js';
import { isWithdrawn, refuseWithdrawn, type Withdrawals } from '../identity/withdrawals.js';
import type { CallerIdentity, IncomingCall } from './call-context.js';
import { isDateFault, type PresentedCertificate, type TlsPolicy } from './tls-terminator.js';

export interface SecureIdentityParts {
  /** The name of this cluster. */
  readonly cluster: string;
  /** Returns the current public keys for verifying tokens. If there are none, every token is rejected. */
  readonly tokenKeys: () => readonly KeyObject[];
  /** Returns the current list of withdrawn holders. */
  readonly withdrawals: () => Withdrawals;
  /** The wall clock. */
  readonly nowMs: () => number;
  /** Returns the peers' time if it contradicts the wall clock. A credential must then be valid at both times. */
  readonly dissentingMs?: (() => number | undefined) | undefined;
  readonly log?: Pick<Logger, 'warn'>;
}

export interface VerifiedToken extends TokenClaims {
  /** Identifies the key that has signed the token. */
  readonly keyId: string;
}

/** What a session keeps of the token with which it began. A session of release 0.7 has only the name. */
export interface TokenTrace {
  readonly caller: string;
  readonly issuedMs?: number | undefined;
  readonly keyId?: string | undefined;
}

const KEY_IDS = new WeakMap<KeyObject, string>();

function idOf(key: KeyObject): string {
  return KEY_IDS.getOrInsertComputed(key, () =>
    hash('sha256', key.export({ type: 'spki', format: 'der' }), 'base64url').slice(0, 16),
  );
}

/** The scheme name is case-insensitive (RFC 9110, section 11.1). */
const SCHEME = /^Bearer +/i;
/**
 * The size of the cache of verified tokens, because verifying a signature takes 0.1 ms or more. The buyers in a waiting room poll in turn,
 * so all of them miss a cache that is smaller than their number. A larger crowd therefore costs a verification for each poll.
 */
const REMEMBERED_MAX = 50_000;
const WARNING_INTERVAL_MS = 60_000;

export class SecureIdentity {
  readonly #verified = new Map<string, VerifiedToken>();
  #verifiedBy: readonly KeyObject[] = [];
  /** When each withdrawn holder was last logged. Only listed names enter it. */
  readonly #refusedMs = new Map<string, number>();

  constructor(private readonly parts: SecureIdentityParts) {}

  /** @param shownBy Returns the certificate that was presented on the connection from a given address. */
  of(shownBy: (peer: string) => PresentedCertificate | undefined): CallerIdentity {
    return { identify: (call) => this.#fromToken(call) ?? this.#fromCertificate(shownBy(call.getPeer())) };
  }

  #fromToken({ metadata }: IncomingCall): Caller | undefined {
    const values = metadata.get(TOKEN_METADATA);
    if (values.length === 0) return undefined;
    const [value] = values;
    if (values.length > 1 || typeof value !== 'string' || !SCHEME.test(value))
      throw new RailkvError(
        'UNAUTHENTICATED',
        `the metadata ${TOKEN_METADATA} must occur once and have the form "Bearer TOKEN"`,
      );
    const { caller, role, prefixes } = this.claimsOf(value.replace(SCHEME, ''));
    return { id: caller, role, prefixes };
  }

  /** @throws RailkvError UNAUTHENTICATED, TOKEN_EXPIRED, or UNREACHABLE if the result depends on which clock is right */
  claimsOf(token: string): VerifiedToken {
    const claims = this.#verify(token);
    this.#refuseWithdrawn(claims.caller, claims.issuedMs, 'token');
    return claims;
  }

  /** Whether the holder of a token that was once verified has been withdrawn, or its key has been removed. */
  isRevoked({ caller, issuedMs = 0, keyId }: TokenTrace): boolean {
    const hasKey = keyId === undefined || this.parts.tokenKeys().some((key) => idOf(key) === keyId);
    return !hasKey || isWithdrawn(this.parts.withdrawals(), caller, issuedMs);
  }

  /** The attempt is logged, because it shows that a leaked credential is in use, or that a program has not got its new one. */
  #refuseWithdrawn(caller: string, issuedMs: number, credential: 'certificate' | 'token'): void {
    try {
      refuseWithdrawn(this.parts.withdrawals(), caller, issuedMs, credential);
    } catch (error) {
      const nowMs = this.parts.nowMs();
      if (Math.abs(nowMs - (this.#refusedMs.get(caller) ?? Infinity)) >= WARNING_INTERVAL_MS) {
        this.#refusedMs.set(caller, nowMs);
        this.parts.log?.warn({ caller, credential }, 'a withdrawn credential was refused');
      }
      throw error;
    }
  }

  #verify(token: string): VerifiedToken {
    const keys = this.parts.tokenKeys();
    if (keys.length === 0)
      throw new RailkvError(
        'UNAUTHENTICATED',
        'this process accepts no tokens, because it has no token key: set security.tokens to token.pub in its cluster file, or use a client certificate',
      );
    if (keys !== this.#verifiedBy) {
      this.#verified.clear();
      this.#verifiedBy = keys;
    }
    const nowMs = this.parts.nowMs();
    const readAt = (timeMs: number): VerifiedToken => {
      let keyId = '';
      const claims = readToken(token, this.parts.cluster, timeMs, (signed, signature) => {
        const signer = keys.find((key) => verify(null, Buffer.from(signed), key, signature));
        if (signer !== undefined) keyId = idOf(signer);
        return signer !== undefined;
      });
      return { ...claims, keyId };
    };
    const peersMs = this.parts.dissentingMs?.();
    if (peersMs !== undefined) {
      if (succeeds(() => readAt(nowMs)) !== succeeds(() => readAt(peersMs))) throw timeInDoubt('token');
      return readAt(peersMs);
    }
    const known = this.#verified.get(token);
    if (known !== undefined) {
      if (known.expiresMs > nowMs) return known;
      this.#verified.delete(token);
      throw expired(known);
    }
    const claims = readAt(nowMs);
    if (this.#verified.size >= REMEMBERED_MAX) this.#verified.clear();
    this.#verified.set(token, claims);
    return claims;
  }

  #fromCertificate(shown: PresentedCertificate | undefined): Caller {
    const principal = shown?.principal;
    if (shown === undefined || principal?.kind !== 'caller')
      throw new RailkvError(
        'UNAUTHENTICATED',
        'this cluster requires authentication: send a token (--token FILE) or connect with a certificate (--cert FILE --key FILE)',
      );
    if (shown.distrusted)
      throw new RailkvError(
        'UNAUTHENTICATED',
        `the certificate of ${principal.caller} was signed by a CA that has been removed from this cluster: create a new certificate with railkv cert client`,
      );
    const nowMs = this.parts.nowMs();
    const peersMs = this.parts.dissentingMs?.();
    const isValidAt = (timeMs: number): boolean => shown.startsMs <= timeMs && timeMs < shown.expiresMs;
    if (peersMs !== undefined && isValidAt(nowMs) !== isValidAt(peersMs)) throw timeInDoubt('certificate');
    if (shown.expiresMs <= Math.max(nowMs, peersMs ?? nowMs))
      throw new RailkvError(
        'UNAUTHENTICATED',
        `the certificate of ${principal.caller} has expired since this connection was opened: reconnect with a new certificate`,
      );
    this.#refuseWithdrawn(principal.caller, shown.startsMs, 'certificate');
    return { id: principal.caller, role: principal.role };
  }
}

function succeeds(check: () => unknown): boolean {
  try {
    check();
    return true;
  } catch (error) {
    if (error instanceof RailkvError) return false;
    throw error;
  }
}

/** The TLS policy of the client listener. It accepts a caller certificate of this cluster from any trusted CA, or no certificate. */
export function clientTlsPolicy(
  source: TlsSource,
  cluster: string,
  failed: TlsPolicy['failed'],
  dissentingMs?: SecureIdentityParts['dissentingMs'],
): TlsPolicy {
  return {
    source,
    minVersion: 'TLSv1.2',
    failed,
    check(shown) {
      if (shown === undefined) return undefined; // Each call must then carry a token.
      const { principal } = shown;
      if (principal?.kind === 'caller' && principal.cluster === cluster) return undefined;
      const whose =
        principal === undefined ? 'names no railkv principal' : `belongs to ${describePrincipal(principal)}`;
      return new RailkvError(
        'UNAUTHENTICATED',
        `the client's certificate ${whose}: use one that railkv cert client made for cluster ${cluster}`,
      );
    },
    unaccepted: (why) =>
      isDateFault(why) && dissentingMs?.() !== undefined
        ? timeInDoubt('certificate')
        : new RailkvError(
            'UNAUTHENTICATED',
            `the client's certificate ${why}: create one with railkv cert client, using the CA of cluster ${cluster}`,
          ),
  };
}

/**
 * Parses concatenated PEM public keys.
 * @throws Error if there is no key, or if one is not an Ed25519 key.
 */
export function tokenKeysOf(pem: string): readonly KeyObject[] {
  const parts = pem.match(/-----BEGIN PUBLIC KEY-----[\s\S]*?-----END PUBLIC KEY-----/g) ?? [];
  if (parts.length === 0) throw new Error('contains no public key (BEGIN PUBLIC KEY)');
  return parts.map((part) => {
    const key = createPublicKey(part);
    if (key.asymmetricKeyType !== 'ed25519')
      throw new Error(
        `contains a key of type ${key.asymmetricKeyType ?? '?'}, but tokens need an ed25519 key`,
      );
    return key;
  });
}
