/** Reads the key with which the order service signs the barcodes of tickets. */
import { createPrivateKey } from 'node:crypto';
import { BarcodeSigner } from '../../../rules/orders/barcode.js';
import { UsageError } from '../../../text/usage-error.js';
import { readSecret, type SecretSources } from '../secret-source.js';

/**
 * @param flag the value of --barcode-key-from
 * @param configured the value of services.barcodeKeyFrom, which the flag overrides
 * @returns undefined if neither is set
 * @throws UsageError if the key cannot be read or is not a private Ed25519 key
 */
export function barcodeSignerOf(
  flag: string | undefined,
  configured: string | undefined,
  sources: SecretSources,
): BarcodeSigner | undefined {
  const source = flag ?? configured;
  if (source === undefined) return undefined;
  const setting = flag === undefined ? 'services.barcodeKeyFrom' : '--barcode-key-from';
  const pem = readSecret(source, setting, flag === undefined ? sources : { env: sources.env });
  try {
    const key = createPrivateKey(pem);
    if (key.asymmetricKeyType === 'ed25519') return new BarcodeSigner(key);
  } catch {
    // The library's message adds nothing to the one below.
  }
  throw new UsageError(
    `${setting} does not name a private Ed25519 key in PEM form`,
    'create one: railkv cert barcode',
  );
}
