/** The barcode key of simulated sites. It is fixed, so that a test gets the same barcodes, and pages of the same size, in every run. */
import { createPrivateKey, createPublicKey } from 'node:crypto';
import { BarcodeVerifier } from '../../../src/client/index.js';
import { BarcodeSigner } from '../../../src/rules/orders/barcode.js';

/** An Ed25519 key with a seed of zeros. */
const KEY = createPrivateKey({
  key: Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), Buffer.alloc(32)]),
  format: 'der',
  type: 'pkcs8',
});

export const SIGNER = new BarcodeSigner(KEY);
export const BARCODES = new BarcodeVerifier(
  createPublicKey(KEY).export({ type: 'spki', format: 'pem' }).toString(),
);
