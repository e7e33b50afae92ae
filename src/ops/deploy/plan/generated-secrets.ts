/** The secrets that `railkv deploy` generates when the cluster file names none of its own. */
import { randomBytes } from 'node:crypto';
import { BARCODE_KEY_FILE, newBarcodeKey } from '../../local-cluster/barcode-key.js';

/** The file names in the authority folder. */
export const SECRETS = {
  barcode: BARCODE_KEY_FILE,
  passenger: 'passenger.key',
  bank: 'bank.secret',
  session: 'session.keys',
  name: 'name.key',
} as const;

export const isGeneratedName = (name: string): boolean => Object.values<string>(SECRETS).includes(name);

export function generateSecret(name: string): string {
  if (name === SECRETS.barcode) return newBarcodeKey();
  const bytes = randomBytes(32);
  return name === SECRETS.bank ? `whsec_${bytes.toString('base64')}\n` : `${bytes.toString('hex')}\n`;
}
