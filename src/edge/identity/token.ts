/**
 * Validates caller tokens, which are JSON Web Tokens (RFC 7519) that any JWT library can create. Only Ed25519 signatures are
 * accepted, so a token's header cannot choose how it is verified. The function that verifies the signature is a parameter.
 */

import { Buffer } from 'node:buffer';
import { parseJson } from '../../env/json.js';
import { RailkvError } from '../../proto/errors.js';
import {
  CALLER_SHAPE,
  type CallerRole,
  isRole,
  prefixesProblem,
  TOKEN_LENGTH_MAX,
} from '../../proto/principal.js';

export interface TokenClaims {
  readonly caller: string;
  readonly role: CallerRole;
  /** The prefixes to which the caller's plain keys are limited, if they are. */
  readonly prefixes?: readonly string[] | undefined;
  readonly cluster: string;
  /** The time of issue in milliseconds since the epoch. It is 0 if the token does not state it, so that a withdrawal covers it. */
  readonly issuedMs: number;
  /** The expiry time in milliseconds since the epoch. */
  readonly expiresMs: number;
}

/** Returns whether `signature` is a valid signature of `signed` by one of the cluster's token keys. */
export type CheckSignature = (signed: string, signature: Uint8Array) => boolean;

/** The tolerance for clock skew in `nbf`, so that a new token from a machine with a fast clock is accepted. */
const EARLY_MS_MAX = 60_000;

/** A later time in seconds lies after the year 5000, so its issuer has counted milliseconds. */
const SECONDS_MAX = 1e11;

const NEXT_STEP = 'make a new one with railkv cert token';

/**
 * Verifies a token and returns its claims.
 * @param cluster The name of this cluster, which must be in the token's audience.
 * @param nowMs The wall-clock time.
 * @throws RailkvError UNAUTHENTICATED or TOKEN_EXPIRED
 */
export function readToken(token: string, cluster: string, nowMs: number, check: CheckSignature): TokenClaims {
  if (token.length > TOKEN_LENGTH_MAX)
    throw bad(`has ${token.length} characters, more than ${TOKEN_LENGTH_MAX}`);
  const [header, payload, signature, ...more] = token.split('.');
  if (header === undefined || payload === undefined || signature === undefined || more.length > 0)
    throw bad('does not consist of three parts separated by dots');
  const { alg, crit } = fields(header);
  // RFC 9864 gives EdDSA with this curve the name Ed25519.
  if (alg !== 'EdDSA' && alg !== 'Ed25519')
    throw bad(`is signed with ${shown(alg)}, but only EdDSA is accepted`);
  // railkv knows no extension, so it must reject every critical one (RFC 7515, section 4.1.11).
  if ([crit ?? []].flat().length > 0) throw bad(`needs the unknown extensions ${shown(crit)} in \`crit\``);
  if (!check(`${header}.${payload}`, Buffer.from(signature, 'base64url')))
    throw bad('was not signed by a key of this cluster');
  const { sub, role, aud, exp, nbf, iat, prefixes } = fields(payload);
  if (typeof sub !== 'string' || !CALLER_SHAPE.test(sub)) throw bad('has no valid caller name in `sub`');
  if (!isRole(role)) throw bad('has no valid railkv role in `role`');
  const audience: readonly unknown[] = Array.isArray(aud) ? aud : [aud];
  if (!audience.includes(cluster))
    throw bad(`is for cluster ${audience.map(shown).join(', ')}, and this is ${cluster}`);
  if (typeof exp !== 'number' || !Number.isFinite(exp)) throw bad('never expires: give it an `exp`');
  if (exp > SECONDS_MAX)
    throw bad(
      `would never expire: its \`exp\` is ${exp}, but must count seconds since 1970, not milliseconds`,
    );
  if (typeof (nbf ?? 0) !== 'number') throw bad('has an `nbf` that is not a number of seconds');
  if (typeof nbf === 'number' && nbf * 1_000 > nowMs + EARLY_MS_MAX)
    throw bad('is not valid yet: check the clocks');
  const fault = prefixes === undefined ? undefined : prefixesProblem(role, prefixes);
  if (fault !== undefined) throw bad(`has an invalid claim \`prefixes\`: ${fault}`);
  const claims: TokenClaims = {
    caller: sub,
    role,
    prefixes: prefixes as TokenClaims['prefixes'],
    cluster,
    issuedMs: issuedMsOf(iat, exp),
    expiresMs: exp * 1_000,
  };
  if (claims.expiresMs <= nowMs) throw expired(claims);
  return claims;
}

/** An `iat` in milliseconds would lie after every withdrawal, so one that is later than `exp` counts as missing. */
const issuedMsOf = (iat: unknown, exp: number): number =>
  typeof iat === 'number' && iat <= exp ? iat * 1_000 : 0;

/** The error for an expired token. It is used for new calls, and for streams that outlive their token. */
export function expired({ caller, expiresMs }: Pick<TokenClaims, 'caller' | 'expiresMs'>): RailkvError {
  const at = new Date(Math.max(0, expiresMs)).toISOString();
  return new RailkvError('TOKEN_EXPIRED', `the token of ${caller} expired at ${at}: ${NEXT_STEP}`, {
    metadata: { expired: at },
  });
}

/** `String` is not used, because it throws for a JSON object with a member called toString. */
const shown = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value ?? null));

function bad(what: string): RailkvError {
  return new RailkvError('UNAUTHENTICATED', `the token ${what}; ${NEXT_STEP}`);
}

function fields(part: string): Readonly<Record<string, unknown>> {
  const value = parseJson(Buffer.from(part, 'base64url').toString('utf8'));
  if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  throw bad('is not a valid JSON Web Token');
}
