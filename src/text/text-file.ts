/**
 * Reads hand-written text files such as cluster.yaml and seat layouts. It accepts any line endings, and the no-break spaces that
 * come with text copied from a web page.
 */
import { readFileSync } from 'node:fs';
import { decodeText, EncodingError } from './encoding.js';
import { whyUnreadable } from './why-unreadable.js';

/**
 * @param encoding The encoding that an option names, as `encodingNamed` returns it.
 * @returns the text with LF line endings
 * @throws TextFileError if the file cannot be read or decoded
 */
export function readTextFile(path: string, encoding?: string): string {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw new TextFileError(`cannot read ${path}: ${whyUnreadable(error)}`, { cause: error });
  }
  return textOf(bytes, path, encoding)
    .replace(/\r\n?/g, '\n')
    .replace(NO_BREAK, (run) => ' '.repeat(run.length));
}

/**
 * Reads a certificate, key or token file, which some shells write as UTF-16. PEM is ASCII, so the encoding of any remark around it
 * does not matter.
 * @throws TextFileError if the file cannot be decoded, or the file system's error if it cannot be read
 */
export function readKeyFile(path: string): string {
  const bytes = readFileSync(path);
  return bytes.includes('-----BEGIN')
    ? new TextDecoder().decode(bytes).replace(/\r(?!\n)/g, '\n')
    : textOf(bytes, path);
}

/**
 * Reads a file that railkv has written for a person, who may have saved it again, and leaves its text as it is.
 * @throws like `readKeyFile`
 */
export const readDecoded = (path: string): string => textOf(readFileSync(path), path);

/** Matches no-break spaces where YAML needs ordinary ones: in indentation and after a separator. */
const NO_BREAK = /^[ \u00a0]+|(?<=[-:,[{] *)\u00a0+/gm;

function textOf(bytes: Buffer, path: string, encoding?: string): string {
  try {
    return decodeText(bytes, { path, encoding });
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    throw new TextFileError(`${path}:${error.line}: ${error.message}`, { cause: error });
  }
}

/** A text file cannot be read or decoded. The message names the file and the cause. */
export class TextFileError extends Error {
  override readonly name = 'TextFileError';
}
