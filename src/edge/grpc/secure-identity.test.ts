import { generateKeyPairSync, sign } from 'node:crypto';
import { Metadata } from '@grpc/grpc-js';
import { expect, it } from 'vitest';
import { SecureIdentity } from './secure-identity.js';

const { publicKey, privateKey } = generateKeyPairSync('ed25519');
const part = (claims: object): string => Buffer.from(JSON.stringify(claims)).toString('base64url');
const signed = `${part({ alg: 'EdDSA' })}.${part({ sub: 'kiosk-7', role: 'seller', aud: 'main', exp: 2_000 })}`;
const token = `${signed}.${sign(null, Buffer.from(signed), privateKey).toString('base64url')}`;

it.each(['Bearer', 'bearer', 'BEARER'])('a token is taken as %s, as HTTP has it', (scheme) => {
  const identity = new SecureIdentity({
    cluster: 'main',
    tokenKeys: () => [publicKey],
    withdrawals: () => new Map(),
    nowMs: () => 1_000_000,
  });
  const metadata = new Metadata();
  metadata.set('authorization', `${scheme} ${token}`);
  const call = { metadata, getPeer: () => '', getPath: () => '', getDeadline: () => 0 };
  const caller = identity.of(() => undefined).identify(call);
  expect(caller).toEqual({ id: 'kiosk-7', role: 'seller' });
});

it('refuses a token whose exp is in milliseconds', () => {
  const nowMs = 1_800_000_000_000;
  const identity = new SecureIdentity({
    cluster: 'main',
    tokenKeys: () => [publicKey],
    withdrawals: () => new Map(),
    nowMs: () => nowMs,
  });
  const present = (exp: number) => {
    const text = `${part({ alg: 'EdDSA' })}.${part({ sub: 'kiosk', role: 'seller', aud: 'main', exp })}`;
    return identity.claimsOf(`${text}.${sign(null, Buffer.from(text), privateKey).toString('base64url')}`);
  };
  expect(present(nowMs / 1_000 + 100 * 365 * 86_400).caller).toBe('kiosk');
  for (const exp of [nowMs + 2_000, nowMs - 2_000, nowMs * 1_000])
    expect(() => present(exp)).toThrow(/would never expire.*not milliseconds/);
});

it('logs the use of a withdrawn certificate or token, once a minute for each holder', () => {
  let nowMs = 1_000_000;
  const warned: unknown[] = [];
  const identity = new SecureIdentity({
    cluster: 'main',
    tokenKeys: () => [publicKey],
    withdrawals: () => new Map(['kiosk-7', 'ana'].map((name) => [name, 500_000])),
    nowMs: () => nowMs,
    log: { warn: ({ caller, credential }) => void warned.push(`${credential} of ${caller}`) },
  });
  const call = { metadata: new Metadata(), getPeer: () => '', getPath: () => '', getDeadline: () => 0 };
  const principal = { kind: 'caller', cluster: 'main', role: 'operator', caller: 'ana' } as const;
  const show = (startsMs: number) =>
    identity.of(() => ({ principal, startsMs, expiresMs: Infinity })).identify(call);
  show(500_000);
  for (const waitMs of [0, 59_000, 1_000]) {
    nowMs += waitMs;
    expect(() => identity.claimsOf(token)).toThrow(/withdrawn/);
    expect(() => show(0)).toThrow(/withdrawn/);
  }
  expect(warned).toEqual([
    'token of kiosk-7',
    'certificate of ana',
    'token of kiosk-7',
    'certificate of ana',
  ]);
});
