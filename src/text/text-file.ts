/**
 * Reads hand-written text files such as cluster.yaml and seat layouts. It accepts any detectable encoding, any line endings, and
 * the no-break spaces that come with text copied from a web page.
 */
import { readFileSync } from 'node:fs';
import { decodeText, EncodingError } from './encoding.js';
import { whyUnreadable } from './why-unreadable.js';

/**
 * @param encoding The code page to use if the file is not Unicode, as `encodingNamed` returns it.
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
 * Reads a certificate, key or token file, which some shells write as UTF-16. Undecodable content is returned as UTF-8, so that
 * the caller's parser reports the problem.
 * @throws the file system's error if the file cannot be read
 */
export function readKeyFile(path: string): string {
  const bytes = readFileSync(path);
  try {
    return decodeText(bytes);
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    return bytes.toString('utf8');
  }
}

/** Matches no-break spaces where YAML needs ordinary ones: in indentation and after a separator. */
const NO_BREAK = /^[ \u00a0]+|(?<=[-:,[{] *)\u00a0+/gm;

function textOf(bytes: Buffer, path: string, encoding: string | undefined): string {
  try {
    return decodeText(bytes, encoding);
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    const text = bytes.toString('utf8');
    if (!withoutComments(text).includes('\ufffd')) return text;
    throw new TextFileError(`${path}:${error.line}: ${error.message}: save the file as UTF-8`);
  }
}

/** Strips YAML comments. Undecodable bytes inside a comment are harmless, so they do not make the file invalid. */
const withoutComments = (text: string): string => text.replace(/(^|\s)#.*$/gm, '');

/** A text file cannot be read or decoded. The message names the file and the cause. */
export class TextFileError extends Error {
  override readonly name = 'TextFileError';
}
