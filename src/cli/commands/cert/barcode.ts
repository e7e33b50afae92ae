/** `railkv cert barcode`: creates the key pair that signs and verifies the barcodes of tickets. */
import { join } from 'node:path';
import type { Command } from '@commander-js/extra-typings';
import { DEFAULT_DIRECTORY } from '../../../ops/deploy/pki/authority.js';
import { keepReplacedKeys } from '../../../ops/deploy/pki/replacing.js';
import { writeNewFiles } from '../../../ops/deploy/pki/secret-files.js';
import {
  BARCODE_KEY_FILE,
  BARCODE_PUBLIC_FILE,
  newBarcodeKey,
  publicPemOf,
} from '../../../ops/local-cluster/barcode-key.js';
import { shellWord } from '../../../text/shell-word.js';
import { addExamples, type Cli } from '../../cli.js';
import { outputOption } from '../../options.js';
import { keptNote, REPLACES_KEYS } from './cert-options.js';

const NOTES = `Give barcode.key to the order service only, because it can sign any ticket. Give barcode.pub to the staff who check tickets. To change the key, create a second pair in another directory and give the staff both public keys before the service uses the new one.`;

export function addCertBarcode(parent: Command, cli: Cli): void {
  const command = parent
    .command('barcode')
    .description('Create the key pair that signs the barcodes of tickets.')
    .option('--dir <directory>', 'directory for barcode.key and barcode.pub', DEFAULT_DIRECTORY)
    .option('--force', REPLACES_KEYS);
  addExamples(command, ['railkv cert barcode', 'railkv cert barcode --dir keys/2027'], NOTES);
  outputOption(command).action(({ dir, force }) =>
    cli.run(command, 'reads', async () => {
      const text = newBarcodeKey();
      const [key, publicKey] = [join(dir, BARCODE_KEY_FILE), join(dir, BARCODE_PUBLIC_FILE)];
      const files = [
        { path: key, text, secret: true },
        { path: publicKey, text: publicPemOf(text), secret: false },
      ];
      const aside = keptNote(keepReplacedKeys(files, force === true));
      writeNewFiles(files, force === true);
      return {
        aside,
        human: `  ${key}  signs barcodes; secret, 0600\n  ${publicKey}  verifies them\n`,
        next: `railkv services --barcode-key-from ${shellWord(key)} ...`,
        json: { key, publicKey },
      };
    }),
  );
}
