/**
 * Detects the encoding of a file and decodes it. The checks are, in order: a byte order mark, the zero bytes of UTF-16, and valid
 * UTF-8. If all fail, it uses the code page that the user specified, or else the only plausible one.
 */
import { isAscii } from 'node:buffer';
import { checkCodePage, codePageOf, iconv } from './code-pages.js';

export { EncodingError } from './code-pages.js';

/** Detects the encoding of a file that is streamed through `write`. It keeps only a bounded number of samples in memory. */
export class EncodingDetector {
  readonly #named: string | undefined;
  readonly #utf8 = new TextDecoder('utf-8', { fatal: true });
  readonly #samples = new Map<string, number>();
  #marked: string | undefined;
  #isUtf8 = true;
  /** The bytes after the last newline so far. */
  #rest: Buffer = Buffer.alloc(0);
  #line = 1;
  #begun = false;

  /** @param named The code page to use if the file is not Unicode, as `encodingNamed` returns it. */
  constructor(named?: string) {
    this.#named = named;
  }

  write(chunk: Buffer): void {
    if (!this.#begun) this.#marked = markOf(chunk);
    this.#begun = true;
    if (this.#marked !== undefined) return;
    this.#try(() => this.#utf8.decode(chunk, { stream: true }));
    const lineEnd = chunk.lastIndexOf(0x0a) + 1;
    if (lineEnd === 0 && this.#rest.length < LINE_BYTES_MAX) {
      this.#rest = Buffer.concat([this.#rest, chunk]);
      return;
    }
    this.#sample(Buffer.concat([this.#rest, chunk.subarray(0, lineEnd)]));
    this.#rest = Buffer.from(chunk.subarray(lineEnd));
  }

  /** Returns the name of the detected encoding. @throws EncodingError if it is unknown or ambiguous */
  end(): string {
    if (this.#marked !== undefined) return this.#marked;
    this.#try(() => this.#utf8.decode());
    if (this.#isUtf8) return 'utf-8';
    this.#sample(this.#rest);
    if (this.#named === undefined) return codePageOf(this.#samples);
    checkCodePage(this.#samples, this.#named);
    return this.#named;
  }

  #try(decode: () => void): void {
    if (!this.#isUtf8) return;
    try {
      decode();
    } catch {
      this.#isUtf8 = false;
    }
  }

  #sample(lines: Buffer): void {
    const enough = this.#samples.size >= (this.#isUtf8 ? UNICODE_SAMPLES : SAMPLES_MAX);
    if (!enough && !isAscii(lines)) {
      let line = this.#line;
      for (const text of lines.toString('latin1').split('\n')) {
        // Splitting at these bytes is safe, because they are never part of a multi-byte character in any supported code page.
        for (const piece of text.split(/[\t\r",;]/))
          if (/[\x80-\xff]/.test(piece) && !this.#samples.has(piece)) this.#samples.set(piece, line);
        line += 1;
      }
    }
    for (let at = lines.indexOf(0x0a); at !== -1; at = lines.indexOf(0x0a, at + 1)) this.#line += 1;
  }
}

const LINE_BYTES_MAX = 1 << 20;
/**
 * The maximum number of non-ASCII samples to keep while the file is still valid UTF-8. This many are enough to distinguish a file
 * in another encoding from a UTF-8 file with one wrongly encoded line.
 */
const UNICODE_SAMPLES = 100;
const SAMPLES_MAX = 5_000;

function markOf(start: Buffer): string | undefined {
  const [a, b, c, d] = start;
  if (a === 0xff && b === 0xfe) return c === 0 && d === 0 ? 'utf-32le' : 'utf-16le';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  if (a === 0 && b === 0 && c === 0xfe && d === 0xff) return 'utf-32be';
  if (a !== undefined && a !== 0 && b === 0 && c !== 0 && d === 0) return 'utf-16le';
  if (a === 0 && b !== undefined && b !== 0 && c === 0 && d !== 0) return 'utf-16be';
  return undefined;
}

export interface Decoder {
  write(chunk: Buffer): string;
  end(): string | undefined;
}

/** Returns a streaming decoder that strips the byte order mark. @param encoding The result of `EncodingDetector.end`. */
export function decoderOf(encoding: string): Decoder {
  return iconv().getDecoder(encoding);
}

/** Detects the encoding of a file that fits in memory and decodes it. @throws EncodingError if it is unknown or ambiguous */
export function decodeText(bytes: Buffer, named?: string): string {
  const search = new EncodingDetector(named);
  search.write(bytes);
  const encoding = search.end();
  return encoding === 'utf-8' ? new TextDecoder().decode(bytes) : iconv().decode(bytes, encoding);
}

/** Normalises the name of a code page. @returns undefined if it is unknown, a Unicode encoding, or not a text encoding */
export function encodingNamed(text: string): string | undefined {
  const name = text.trim().toLowerCase();
  return /^(utf|ucs|base64|hex|binary)/.test(name) || !iconv().encodingExists(name) ? undefined : name;
}
