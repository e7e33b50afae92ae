/**
 * Decodes a file by its byte order mark, else by the encoding that the user names, else as UTF-8. It never guesses an encoding,
 * because most bytes are valid in many, and a wrong guess would publish garbled names. Bytes that do not fit are refused.
 */
import { isAscii, isUtf8 } from 'node:buffer';
import { relative, resolve, sep } from 'node:path';
import type Iconv from 'iconv-lite';
import { onDemand } from './on-demand.js';
import { shellWord } from './shell-word.js';
import { UsageError } from './usage-error.js';

const iconv = onDemand<typeof Iconv>('iconv-lite');

/** The environment variable that names the encodings of files and folders, as in `fares=gb18030,rules.yaml=windows-1252`. */
const ENCODING_VARIABLE = 'RAILKV_ENCODING';

export interface TextOrigin {
  /** The path of the file. For a file in a zip archive, it begins with the path of the archive. */
  readonly path: string;
  /** The encoding that an option names, as `encodingNamed` returns it. `ENCODING_VARIABLE` takes precedence. */
  readonly encoding?: string | undefined;
}

/** The message has the cause and the ways out. The caller puts the file and the line before it. */
export class EncodingError extends Error {
  override readonly name = 'EncodingError';

  /** @param line The line number, starting at 1. */
  constructor(
    readonly line: number,
    message: string,
  ) {
    super(message);
  }
}

const UNICODE = ['utf-8', 'utf-16le', 'utf-16be'];

/** Normalises the name of an encoding. @param setting The option or variable that has it. @throws UsageError if it is unknown */
export function encodingNamed(text: string, setting: string): string {
  const name = text
    .trim()
    .toLowerCase()
    .replace(/^utf-?/, 'utf-');
  const isCodePage = (): boolean =>
    !/^(utf|ucs|unicode|base64|hex|binary)/.test(name) && iconv().encodingExists(name);
  if (UNICODE.includes(name) || /^utf-32[lb]e$/.test(name) || isCodePage()) return name;
  throw new UsageError(
    `${setting} names ${text}, which is not a supported encoding`,
    'use one such as utf-8, utf-16le, gb18030, windows-1252 or windows-1250',
  );
}

/** Returns the entries of `ENCODING_VARIABLE` with absolute paths, the longest first. @throws UsageError if it is malformed */
function namedEncodings(): (readonly [path: string, encoding: string])[] {
  const entries = (process.env[ENCODING_VARIABLE] ?? '')
    .split(/(?<==[\w -]+),/)
    .filter((each) => each !== '');
  return entries
    .map((entry) => {
      const [, path, name] = /^(.+)=([\w -]+)$/.exec(entry.trim()) ?? [];
      if (path !== undefined && name !== undefined)
        return [resolve(path), encodingNamed(name, ENCODING_VARIABLE)] as const;
      throw new UsageError(
        `${ENCODING_VARIABLE} has '${entry}', which is not PATH=ENCODING`,
        `name each file or folder, as in ${ENCODING_VARIABLE}=cluster.yaml=gb18030,fares=windows-1252`,
      );
    })
    .sort(([a], [b]) => b.length - a.length);
}

/** Returns the encoding that `ENCODING_VARIABLE` names for a file, or for the nearest folder above it. */
export const encodingOfPath = (path: string): string | undefined =>
  namedEncodings().find(([named]) => relative(named, path).split(sep)[0] !== '..')?.[1];

const MARKS = [
  ['\xef\xbb\xbf', 'utf-8'],
  ['\xff\xfe\0\0', 'utf-32le'],
  ['\0\0\xfe\xff', 'utf-32be'],
  ['\xff\xfe', 'utf-16le'],
  ['\xfe\xff', 'utf-16be'],
] as const;

/** The first bytes of a zip archive, such as .xlsx and .ods, and of a compound file, such as .xls. */
const WORKBOOK_STARTS = ['PK\x03\x04', '\xd0\xcf\x11\xe0\xa1\xb1'];

export interface Decoder {
  write(chunk: Buffer): string;
  end(): string | undefined;
}

/** Returns a streaming decoder that strips the byte order mark, and returns U+FFFD for invalid bytes. */
export function decoderOf(encoding: string): Decoder {
  if (!UNICODE.includes(encoding)) return iconv().getDecoder(encoding);
  const decoder = new TextDecoder(encoding);
  return { write: (chunk) => decoder.decode(chunk, { stream: true }), end: () => decoder.decode() };
}

const isInvalid = (text: string): boolean => text.includes('\ufffd');

/** A gap in a code page decodes to a C1 control character, which no text has. */
const isUndefined = (text: string): boolean => /[\x80-\x9f\ufffd]/.test(text);

/** The decoder takes ASCII for windows-1252, as browsers do, so it would accept any byte. */
function invalidTextTest(encoding: string): (text: string) => boolean {
  if (/ascii|^ansi.?x3/.test(encoding)) return (text) => /\P{ASCII}/u.test(text);
  return encoding.startsWith('utf') ? isInvalid : isUndefined;
}

/** Matches words that a code page is unlikely to produce by chance. Two characters of GBK, such as 泰山, can be valid UTF-8. */
const UTF8_WORD = /[a-z][\u00c0-\u017f]|[\u00c0-\u017f][a-z]|[\u0400-\u04ff]{4}|[\u0800-\ufffc]{2}/;

/**
 * Checks that a file is valid in its encoding. It takes the file in chunks, so that a large one needs little memory.
 * @param onText Receives the decoded chunks.
 */
export async function checkedEncoding(
  chunks: AsyncIterable<Buffer>,
  origin: TextOrigin,
  onText?: (text: string) => void,
): Promise<string> {
  let check: EncodingCheck | undefined;
  for await (const chunk of chunks) {
    check ??= new EncodingCheck(chunk, origin);
    const text = check.write(chunk);
    onText?.(text);
  }
  return check?.end() ?? 'utf-8';
}

/** Decodes a file that fits in memory. @throws EncodingError */
export function decodeText(bytes: Buffer, origin: TextOrigin): string {
  const check = new EncodingCheck(bytes, origin);
  check.write(bytes);
  const decoder = decoderOf(check.end());
  return decoder.write(bytes) + (decoder.end() ?? '');
}

class EncodingCheck {
  readonly #path: string;
  readonly #marked: string | undefined;
  readonly #encoding: string;
  /** Whether the first line has zero bytes, as it has in UTF-16. */
  readonly #hasZeros: boolean;
  readonly #invalid: LineSearch;
  /** Finds a line in UTF-8 in a file that is said to have a code page. */
  readonly #foreign: LineSearch | undefined;
  #isAscii = true;
  #isUtf8 = true;
  /** The bytes of a character that the last chunk may have cut. */
  #cut: Buffer = Buffer.alloc(0);

  constructor(firstChunk: Buffer, { path, encoding }: TextOrigin) {
    const start = firstChunk.toString('latin1', 0, 4_096);
    if (WORKBOOK_STARTS.some((mark) => start.startsWith(mark)))
      throw new EncodingError(
        1,
        'the file is a workbook, an office document or a zip archive, but only plain text is read here: save it as text ("CSV UTF-8" in a spreadsheet)',
      );
    const named = encodingOfPath(path) ?? encoding;
    this.#path = path;
    this.#marked = MARKS.find(([mark]) => start.startsWith(mark))?.[1];
    this.#encoding = this.#marked ?? named ?? 'utf-8';
    this.#hasZeros = /^[^\n]*\n?\0/.test(start);
    this.#invalid = new LineSearch(this.#encoding, invalidTextTest(this.#encoding));
    this.#foreign = this.#encoding.startsWith('utf')
      ? undefined
      : new LineSearch('utf-8', (text) => UTF8_WORD.test(text), isInvalid);
  }

  /** @returns the decoded chunk */
  write(chunk: Buffer): string {
    const text = this.#invalid.write(chunk);
    this.#foreign?.write(chunk);
    this.#isAscii &&= isAscii(chunk);
    if (this.#isAscii || !this.#isUtf8) return text;
    const bytes = Buffer.concat([this.#cut, chunk]);
    const last = bytes.subarray(-3);
    const lead = last.findLastIndex((byte) => byte >= 0xc0);
    this.#cut = last.subarray(lead < 0 ? last.length : lead);
    this.#isUtf8 = isUtf8(bytes.subarray(0, bytes.length - this.#cut.length));
    return text;
  }

  /** @returns the encoding @throws EncodingError */
  end(): string {
    const encoding = this.#encoding;
    const isValidUtf8 = this.#isUtf8 && isUtf8(this.#cut);
    if (this.#marked === undefined && this.#hasZeros) {
      if (!/^utf-(16|32)/.test(encoding))
        throw this.#refusal(
          1,
          'the file is not plain text, or is UTF-16 without a byte order mark',
          'utf-16le',
        );
    } else if (isValidUtf8) {
      if (encoding === 'utf-8' || this.#isAscii) return 'utf-8';
      throw new EncodingError(
        this.#foreign?.end() || 1,
        `the file is UTF-8, but its encoding is named as ${encoding}: name no encoding, or save the file with a byte order mark, or set ${this.#setting('utf-8')}`,
      );
    }
    const foreign = this.#foreign?.end();
    if (foreign)
      throw new EncodingError(
        foreign,
        `this line is UTF-8 and others are not, probably because two files were joined: correct them, and save the whole file as UTF-8 or as ${encoding}`,
      );
    const line = this.#invalid.end();
    if (line === 0) return encoding;
    if (this.#marked !== undefined)
      throw new EncodingError(
        line,
        `the line is not valid ${encoding}, which the file's byte order mark names, probably because it was pasted or cut off: correct it, and save the file as UTF-8`,
      );
    const cause =
      encoding === 'utf-8'
        ? 'the text is not UTF-8, probably because a spreadsheet or an editor saved it in a local code page'
        : `the text is not valid ${encoding}, probably because the file has another encoding`;
    throw this.#refusal(line, cause, encoding === 'gb18030' ? 'windows-1252' : 'gb18030');
  }

  #refusal(line: number, cause: string, example: string): EncodingError {
    const ways = `save the file as UTF-8 ("CSV UTF-8" in a spreadsheet), or name its encoding, as in ${this.#setting(example)}`;
    return new EncodingError(line, `${cause}: ${ways}`);
  }

  #setting(encoding: string): string {
    return `${ENCODING_VARIABLE}=${shellWord(this.#path)}=${encoding}`;
  }
}

const LINE_CHARACTERS_MAX = 1 << 20;

/** Finds the first line of a stream that passes a test and is not excepted. The test must also hold for a text that has such a line. */
class LineSearch {
  readonly #decoder: Decoder;
  /** The text after the last line end so far, and the number of its line. */
  #rest = '';
  #line = 1;
  #found = 0;

  constructor(
    encoding: string,
    private readonly test: (text: string) => boolean,
    private readonly isExcepted?: (line: string) => boolean,
  ) {
    this.#decoder = decoderOf(encoding);
  }

  /** @returns the decoded chunk */
  write(chunk: Buffer): string {
    const decoded = this.#decoder.write(chunk);
    if (this.#found > 0) return decoded;
    const text = this.#rest + decoded;
    const end = text.lastIndexOf('\n') + 1 || (text.length > LINE_CHARACTERS_MAX ? text.length : 0);
    this.#rest = text.slice(end);
    this.#search(text.slice(0, end));
    return decoded;
  }

  /** @returns the line number, or 0 if there is no such line */
  end(): number {
    if (this.#found === 0) this.#search(this.#rest + (this.#decoder.end() ?? ''));
    return this.#found;
  }

  #search(text: string): void {
    const isWanted = (line: string): boolean => this.test(line) && !this.isExcepted?.(line);
    const index = this.test(text) ? text.split(/\r\n?|\n/).findIndex(isWanted) : -1;
    if (index >= 0) this.#found = this.#line + index;
    for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) this.#line += 1;
  }
}
