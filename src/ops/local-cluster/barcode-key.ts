/** Creates the key pair with which the order service signs the barcodes of tickets. */

import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PUBLIC_FILE } from '../../env/private-files.js';
import { writeDurably } from '../../server/main/durable-file.js';
import { replaceFile } from './replace-file.js';

export const BARCODE_KEY_FILE = 'barcode.key';
export const BARCODE_PUBLIC_FILE = 'barcode.pub';

/** Returns a new private key in PEM form. */
export const newBarcodeKey = (): string =>
  generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();

export const publicPemOf = (privatePem: string): string =>
  createPublicKey(privatePem).export({ type: 'spki', format: 'pem' }).toString();

/**
 * Creates the two key files in a directory unless they exist. An existing key is kept, because its barcodes must stay valid.
 * @returns the path of the private key
 */
export function ensureBarcodeKey(directory: string): string {
  const path = join(directory, BARCODE_KEY_FILE);
  const publicPath = join(directory, BARCODE_PUBLIC_FILE);
  if (!existsSync(path)) {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const key = newBarcodeKey();
    // Append to the file of public keys, because it may hold earlier keys that must stay trusted.
    writeFileSync(publicPath, publicPemOf(key), { flag: 'a', flush: true });
    chmodSync(publicPath, PUBLIC_FILE);
    replaceFile(path, key);
  } else if (!existsSync(publicPath))
    writeDurably(publicPath, publicPemOf(readFileSync(path, 'utf8')), PUBLIC_FILE);
  return path;
}
