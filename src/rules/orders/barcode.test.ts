import { createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { BarcodeSigner, BarcodeVerifier } from './barcode.js';

const TICKET = {
  run: { line: '京沪', train: 'G1', date: '2026-12-02' },
  buyer: 'alice',
  orderId: 'order-1',
  createdMs: 1_795_000_000_000,
  ticket: 0,
  fromStation: 'VNP',
  toStation: 'AOH',
  class: 'second',
};
const pemOf = (key: KeyObject): string =>
  createPublicKey(key).export({ type: 'spki', format: 'pem' }).toString();
const newKey = (): KeyObject => generateKeyPairSync('ed25519').privateKey;

describe('a barcode', () => {
  const [old, current] = [newKey(), newKey()];
  const verifier = new BarcodeVerifier(`${pemOf(old)}# since 2027\n${pemOf(current)}`);

  it('is accepted if any trusted key signed it', () => {
    for (const key of [old, current])
      expect(verifier.verify(`${new BarcodeSigner(key).sign(TICKET)}\r\n`)).toEqual({ ticket: TICKET });
    expect(verifier.verify(new BarcodeSigner(newKey()).sign(TICKET))).toEqual({ fault: 'unknown-key' });
  });

  it('is rejected if any byte is changed or its end is missing', () => {
    const code = new BarcodeSigner(current).sign(TICKET);
    const bytes = Buffer.from(code.slice(4), 'base64url');
    for (const at of bytes.keys()) {
      const altered = Buffer.from(bytes);
      altered[at]! ^= 1;
      expect(verifier.verify(`RK1.${altered.toString('base64url')}`).fault, `byte ${at}`).toBeDefined();
      expect(verifier.verify(code.slice(0, at)).fault).toBeDefined();
    }
  });

  it('cannot be verified with a private key or a key of another kind', () => {
    expect(() => new BarcodeVerifier(current.export({ type: 'pkcs8', format: 'pem' }).toString())).toThrow(
      'no public key',
    );
    expect(() => new BarcodeVerifier(pemOf(generateKeyPairSync('ed448').privateKey))).toThrow('not ed25519');
  });
});
