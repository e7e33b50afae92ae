/**
 * Reads hand-written text files such as cluster.yaml and seat layouts. It accepts any line endings, and the no-break spaces that
 * come with text copied from a web page.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { decodeText, EncodingError } from './encoding.js';
import { InputError } from './file-error.js';
import { FILE_LIMITS, type FileLimit, statedLimit } from './file-limits.js';
import { whyUnreadable } from './why-unreadable.js';

const CHUNK_BYTES = 1 << 16;

/**
 * Reads a whole file. It counts the bytes as it reads, because a pipe or a device states no size.
 * @throws TextFileError if the file is too large, or the file system's error if it cannot be read
 */
export function readWithin(path: string, limit: FileLimit): Buffer {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    const chunks: Buffer[] = [];
    for (let total = 0; Math.max(size, total) <= limit.max;) {
      const chunk = Buffer.allocUnsafe(Math.max(size - total, CHUNK_BYTES));
      const count = readSync(file, chunk);
      if (count === 0) return Buffer.concat(chunks);
      chunks.push(chunk.subarray(0, count));
      total += count;
    }
    throw new TextFileError(`${path}: the file is too large, because ${statedLimit(limit)}`);
  } finally {
    closeSync(file);
  }
}

/**
 * @param encoding The encoding that an option names, as `encodingNamed` returns it.
 * @returns the text with LF line endings
 * @throws TextFileError if the file cannot be read or decoded
 */
export function readTextFile(path: string, encoding?: string): string {
  let bytes: Buffer;
  try {
    bytes = readWithin(path, FILE_LIMITS.textBytes);
  } catch (error) {
    if (error instanceof TextFileError) throw error;
    throw new TextFileError(`cannot read ${path}: ${whyUnreadable(error)}`, { cause: error });
  }
  return textOf(bytes, path, encoding)
    .replace(/\r\n?/g, '\n')
    .replace(NO_BREAK, (run) => ' '.repeat(run.length));
}

/**
 * Reads a certificate, key or token file, which some shells write as UTF-16. PEM is ASCII, so the encoding of any remark around it
 * does not matter.
 * @throws TextFileError if the file is too large or cannot be decoded, or the file system's error if it cannot be read
 */
export function readKeyFile(path: string): string {
  const bytes = readWithin(path, FILE_LIMITS.credentialBytes);
  return bytes.includes('-----BEGIN')
    ? new TextDecoder().decode(bytes).replace(/\r(?!\n)/g, '\n')
    : textOf(bytes, path);
}

/**
 * Reads a file that railkv has written for a person, who may have saved it again, and leaves its text as it is.
 * @throws like `readKeyFile`
 */
export const readDecoded = (path: string): string => textOf(readWithin(path, FILE_LIMITS.savedBytes), path);

/** Matches no-break spaces where YAML needs ordinary ones: in indentation and after a separator. */
const NO_BREAK = /^[ \u00a0]+|(?<=[-:,[{])[ \u00a0]+/gm;

function textOf(bytes: Buffer, path: string, encoding?: string): string {
  try {
    return decodeText(bytes, { path, encoding });
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    throw new TextFileError(`${path}:${error.line}: ${error.message}`, { cause: error });
  }
}

/** A text file cannot be read or decoded. The message names the file and the cause. */
export class TextFileError extends InputError {
  override readonly name = 'TextFileError';
}
