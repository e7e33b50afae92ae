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
