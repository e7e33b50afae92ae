/** The file format of the sandbox bank's ledger: each line has a CRC-32C checksum and a JSON document. */
import { crc32c } from 'node:zlib';
import { Book, type Line } from './book.js';

/** The ledger file is corrupt. */
export class LedgerDamaged extends Error {
  override readonly name = 'LedgerDamaged';
  readonly code = 'DAMAGED';
}

const NEWLINE = 0x0a;

const sumOf = (json: string): string => crc32c(json).toString(16).padStart(8, '0');

export function writeLine(line: Line): string {
  const json = JSON.stringify(line);
  return `${sumOf(json)} ${json}\n`;
}

/**
 * Replays a ledger.
 * @returns The bank's state, and the length of the complete lines. Any bytes after them are a torn write that was never
 *   acknowledged.
 * @throws LedgerDamaged
 */
export function readLedger(bytes: Uint8Array): { readonly book: Book; readonly wholeBytes: number } {
  const text = new TextDecoder();
  const book = new Book();
  let from = 0;
  for (let end = bytes.indexOf(NEWLINE); end !== -1; end = bytes.indexOf(NEWLINE, from)) {
    const line = text.decode(bytes.subarray(from, end));
    const json = line.slice(9);
    if (line.slice(0, 9) !== `${sumOf(json)} `)
      throw new LedgerDamaged(
        `line ${book.lines + 1} of the ledger is corrupt (checksum mismatch): check the disk, and start a new ledger in another directory`,
      );
    book.apply(JSON.parse(json) as Line);
    from = end + 1;
  }
  return { book, wholeBytes: from };
}
