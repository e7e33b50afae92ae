/**
 * Detects the code page of a text that is not Unicode. Most byte sequences are valid in many code pages, so a page is chosen only
 * if all pages that give plausible text give the same text. Letter frequencies are not used, because station names are too short
 * for that.
 */
import { isUtf8 } from 'node:buffer';
import type Iconv from 'iconv-lite';
import { onDemand } from './on-demand.js';

export const iconv = onDemand<typeof Iconv>('iconv-lite');

/** The single-byte code pages in which Windows, macOS and their spreadsheets save files by default. */
const NARROW = [
  'windows-1252',
  'windows-1250',
  'windows-1251',
  'windows-1253',
  'windows-1254',
  'windows-1255',
  'windows-1256',
  'windows-1257',
  'windows-1258',
  'windows-874',
  'macroman',
];
/** The double-byte code pages. */
const WIDE = ['gb18030', 'big5', 'shift_jis', 'euc-kr'];
const READINGS_SHOWN = 4;
/** A Big5 text with at least this many bytes in double-byte characters is expected to have a character whose second byte is below 0x7f. */
const BIG5_BYTES = 32;
/**
 * Big5 characters whose first byte is BIG5_RARE_FROM or higher are rarely used. A text in which they exceed BIG5_RARE_SHARE_MAX
 * is not taken for Big5.
 */
const BIG5_RARE_FROM = 0xc7;
const BIG5_RARE_SHARE_MAX = 1 / 3;

/** The text cannot be decoded, or its encoding is ambiguous. */
export class EncodingError extends Error {
  override readonly name = 'EncodingError';

  constructor(
    /** The line number, starting at 1. */
    readonly line: number,
    message: string,
    /** The code pages in which the text is plausible. */
    readonly candidates: readonly string[] = [],
  ) {
    super(message);
  }
}

/** Maps fragments that contain non-ASCII bytes to the line where each first occurs. The keys hold the raw bytes as Latin-1. */
export type Samples = ReadonlyMap<string, number>;

/** Returns the code page of a text that is not UTF-8. @throws EncodingError if none fits, or if several give different texts */
export function codePageOf(samples: Samples): string {
  refuseMixture(samples, samples.size / 3);
  const pieces = [...samples.keys()];
  const all = pieces.join('\n');
  const pages = [...(pieces.some(isUnicode) ? [] : NARROW), ...WIDE.filter((page) => fitsWide(all, page))];
  const readings = new Map<string, string>();
  for (const page of pages) {
    const text = read(all, page);
    if (makesSense(text) && !readings.has(text)) readings.set(text, page);
  }
  const [only, ...others] = readings.values();
  if (only !== undefined && others.length === 0) return only;
  throw undecided(samples, [...readings.values()]);
}

/** Checks the samples against the code page that the user specified. @throws EncodingError if they are not valid in it */
export function checkCodePage(samples: Samples, page: string): void {
  if (!isWide(page)) refuseMixture(samples, 0);
  for (const [piece, line] of samples)
    if (read(piece, page).includes('\ufffd'))
      throw new EncodingError(line, `invalid ${page} byte in "${read(piece, page)}"`);
}

function read(bytes: string, page: string): string {
  return iconv().decode(Buffer.from(bytes, 'latin1'), page).normalize('NFC');
}

/**
 * Whether a code page is double-byte. A list of names would be unreliable, because one page has several (gbk, gb2312, cp936). The
 * test therefore encodes 中, which every double-byte page contains.
 */
const isWide = (page: string): boolean => iconv().encode('中', page).length > 1;

/** True if the bytes are plausible text in UTF-8. Some double-byte words are valid UTF-8 by chance, such as 泰山 in GBK. */
function isUnicode(piece: string): boolean {
  const bytes = Buffer.from(piece, 'latin1');
  return isUtf8(bytes) && !BY_CHANCE.test(bytes.toString('utf8'));
}

/**
 * Matches text that is probably valid UTF-8 only by chance: a lone accent, or a phonetic letter or modifier next to a non-ASCII
 * character.
 */
const BY_CHANCE =
  /(^|[^\p{L}\p{M}])[\u0300-\u036f]|[\u0180-\u02ff][\u0250-\u07ff]|[\u0080-\u00ff][\u0250-\u0258\u025a-\u02af]/u;

/**
 * Rejects a file that mixes UTF-8 with another encoding, because one of the two parts would be decoded wrongly.
 * @param chance How many samples may be valid UTF-8 by coincidence.
 */
function refuseMixture(samples: Samples, chance: number): void {
  if ([...samples.keys()].filter(isUnicode).length <= chance) return;
  const [piece, line] = [...samples].find(([each]) => !isUnicode(each)) ?? ['', 0];
  const shown = Buffer.from(piece, 'latin1').toString('utf8');
  throw new EncodingError(line, `invalid UTF-8 byte in "${shown}", although other lines are UTF-8`);
}

/** True if a double-byte code page is plausible. A single byte above 0x7f between two ASCII letters rules it out. */
function fitsWide(bytes: string, page: string): boolean {
  if (/[A-Za-z][\x80-\xff][A-Za-z]/.test(bytes)) return false;
  if (page !== 'big5') return true;
  const characters = bytes.match(/[\x81-\xfe]./gs) ?? [];
  const rare = characters.filter((pair) => pair.charCodeAt(0) >= BIG5_RARE_FROM).length;
  if (rare > 1 && rare > characters.length * BIG5_RARE_SHARE_MAX) return false;
  return characters.length * 2 < BIG5_BYTES || characters.some((pair) => pair.charCodeAt(1) < 0x7f);
}

const ALPHABETS = ['Latin', 'Cyrillic', 'Greek', 'Hebrew', 'scx=Arabic', 'Thai', 'Hangul'];
const NONSENSE: readonly RegExp[] = [
  // Characters that people do not type: unassigned, private use, controls, lone accents, ligatures and half-width katakana.
  /[\p{Cn}\p{Co}\ufffd\u0080-\u009f\u02c6-\u02dd\ufb00-\ufb06\uff61-\uff9f]/u,
  // A non-ASCII symbol or digit next to a letter, a combining mark without a base letter, or a capital inside a word.
  /[\p{L}\p{M}](?![°\p{ASCII}])[\p{S}\p{N}]|(?![°\p{ASCII}])[\p{S}\p{N}][\p{L}\p{M}]/u,
  // Punctuation inside a word. Chinese and Japanese have no spaces around their own punctuation.
  /\p{L}(?![’–·“”‘…—\u3000-\u3011\u30fb\uff01-\uff1f])[^\p{ASCII}\p{L}\p{M}]\p{L}/u,
  /(^|[^\p{L}\p{M}])\p{M}/u,
  /\p{Ll}(?![A-Z])\p{Lu}|[A-Z](?![A-Z])\p{Lu}\p{Ll}/u,
  // Letters from two scripts in one word.
  /[a-z]\p{Script=Han}(?!\p{Script=Han})|(?<!\p{Script=Han})\p{Script=Han}[a-z]/u,
  /\p{Script=Han}\p{Script=Hangul}|\p{Script=Hangul}\p{Script=Han}/u,
  new RegExp(
    ALPHABETS.flatMap((a) => ALPHABETS.filter((b) => b !== a).map((b) => `${script(a)}${script(b)}`)).join(
      '|',
    ),
    'u',
  ),
];

function script(name: string): string {
  return name.includes('=') ? `\\p{${name}}` : `\\p{Script=${name}}`;
}

const makesSense = (text: string): boolean => !NONSENSE.some((sign) => sign.test(text));

/** Builds the error for an unknown or ambiguous encoding. It shows the first sample on which the pages disagree, decoded in each. */
function undecided(samples: Samples, pages: readonly string[]): EncodingError {
  const [first = 'windows-1252', second = first] = pages;
  const [piece, line] = [...samples].find(
    ([each]) => pages.length === 0 || read(each, first) !== read(each, second),
  ) ?? ['', 0];
  if (pages.length === 0)
    return new EncodingError(
      line,
      `the text is not valid in any supported encoding, for example "${read(piece, first)}"`,
    );
  const readings = new Map([...pages].reverse().map((page) => [read(piece, page), page]));
  const shown = [...readings]
    .reverse()
    .slice(0, READINGS_SHOWN)
    .map(([text, page]) => `"${text.trim()}" in ${page}`);
  return new EncodingError(line, `the text is not UTF-8, and may be ${shown.join(', ')}`, pages);
}
