/** Tests how a listener with TLS judges tokens and certificates while its clock differs from its peers' clocks. */
import { generateKeyPairSync, sign } from 'node:crypto';
import { Metadata } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import type { RailkvError } from '../../proto/errors.js';
import { PeerTime } from '../identity/peer-time.js';
import type { TlsSource } from '../identity/tls-source.js';
import { clientTlsPolicy, SecureIdentity } from './secure-identity.js';

const HOUR = 3_600_000;
const NOW = 1_000 * HOUR;
const { publicKey, privateKey } = generateKeyPairSync('ed25519');
const part = (claims: object): string => Buffer.from(JSON.stringify(claims)).toString('base64url');

/** A listener whose peers have reported the true time. Its clock can step before their next report. */
function listener() {
  const own = { errorMs: 0 };
  const clock = { monotonicMs: () => 7, wallMs: () => NOW + own.errorMs };
  const peerTime = new PeerTime(clock);
  peerTime.report(NOW);
  const { dissentingMs } = peerTime;
  const identity = new SecureIdentity({
    cluster: 'main',
    withdrawals: () => new Map(),
    tokenKeys: (
      (keys) => () =>
        keys
    )([publicKey]),
    nowMs: clock.wallMs,
    dissentingMs,
  });
  const present = (kind: 'token' | 'certificate', startsMs: number, expiresMs: number): string => {
    const metadata = new Metadata();
    const claims = {
      sub: 'kiosk',
      role: 'seller',
      aud: 'main',
      nbf: startsMs / 1_000,
      exp: expiresMs / 1_000,
    };
    const signed = `${part({ alg: 'EdDSA' })}.${part(claims)}`;
    const signature = sign(null, Buffer.from(signed), privateKey).toString('base64url');
    if (kind === 'token') metadata.set('authorization', `Bearer ${signed}.${signature}`);
    const principal = { kind: 'caller', cluster: 'main', caller: 'kiosk', role: 'seller' } as const;
    const call = { metadata, getPeer: () => '', getPath: () => '', getDeadline: () => 0 };
    try {
      identity.of(() => ({ principal, startsMs, expiresMs })).identify(call);
      return 'accepted';
    } catch (error) {
      return (error as RailkvError).retry;
    }
  };
  return { own, present, policy: clientTlsPolicy({} as TlsSource, 'main', () => {}, dissentingMs) };
}

describe.each(['token', 'certificate'] as const)('a %s', (kind) => {
  it.each([
    { errorH: 8, fromH: -24, toH: 24, result: 'accepted' },
    { errorH: -8, fromH: -24, toH: 24, result: 'accepted' },
    { errorH: 8, fromH: -1, toH: 1, result: 'elsewhere' },
    { errorH: -8, fromH: -1, toH: 1, result: 'elsewhere' },
    { errorH: -8, fromH: -24, toH: -1, result: 'elsewhere' },
    { errorH: 8, fromH: 1, toH: 24, result: 'elsewhere' },
    { errorH: 8, fromH: -24, toH: -1, result: 'never' },
    { errorH: -8, fromH: -24, toH: -9, result: 'never' },
    { errorH: 0, fromH: -24, toH: -1, result: 'never' },
  ])(
    'for the hours $fromH to $toH, at a clock that is $errorH hours off: $result',
    ({ errorH, fromH, toH, result }) => {
      const { own, present } = listener();
      const ask = (): string => present(kind, NOW + fromH * HOUR, NOW + toH * HOUR);
      ask(); // A token that was verified before the step must be checked again.
      own.errorMs = errorH * HOUR;
      expect(ask()).toBe(result);
    },
  );
});

it('a handshake that rejects the dates of a certificate sends the client elsewhere only if the clock is in doubt', () => {
  const { own, policy } = listener();
  const retries = () =>
    ['has expired', 'is not valid yet', 'was not signed by a CA'].map((why) => policy.unaccepted(why).retry);
  expect(retries()).toEqual(['never', 'never', 'never']);
  own.errorMs = 8 * HOUR;
  expect(retries()).toEqual(['elsewhere', 'elsewhere', 'never']);
});
