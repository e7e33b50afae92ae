/**
 * Decodes a message template file to text. railkv's general encoding detection is not used, because it is designed for short
 * names in any language and misjudges sentences that contain template fields. A template's language is known, so the only code
 * pages considered are those in which Windows saves that language.
 */
import { isAscii, isUtf8 } from 'node:buffer';
import { decodeText, EncodingError } from '../../../text/encoding.js';
import type { Language } from '../contacts.js';

/** The byte order mark of UTF-16 or UTF-32. */
const WIDE_UNICODE = /^(\xff\xfe|\xfe\xff)/;
const DOUBLE_BYTE = /[\x80-\xff][^\r\n]?/g;
/** The punctuation and the common characters of simplified Chinese, which GBK takes over from GB 2312. */
const COMMON_IN_GBK = /^[\xa1-\xa3\xb0-\xf7][\xa1-\xfe]$/;
/** A text counts as GBK only if at least this fraction of its characters match COMMON_IN_GBK. In Big5, only about two thirds do. */
const COMMON_SHARE_MIN = 0.9;
/**
 * Matches a windows-1252 byte that is unusual in English text. Quotes, dashes, currency signs and accented letters count as
 * usual.
 */
const UNUSUAL_IN_ENGLISH =
  /(?![\x80\x85\x91-\x97\x99\xa0\xa3\xa5\xa9\xae\xb0\xb7\xe0-\xfc])[\x80-\xff]|[\xe0-\xfc]{3}/;

/** @throws EncodingError if the file is in none of the expected encodings */
export function decodeTemplate(bytes: Buffer, language: Language): string {
  const raw = bytes.toString('latin1');
  if (isUtf8(bytes) || WIDE_UNICODE.test(raw)) return decodeText(bytes);
  const lines = raw.split(/\r\n?|\n/);
  const isUnicode = (line: string): boolean => isUtf8(Buffer.from(line, 'latin1'));
  const refusal = (cause: string) =>
    new EncodingError(lines.findIndex((line) => !isUnicode(line)) + 1, cause);
  if (raw.includes('\0')) throw refusal('the file is not plain text, or is UTF-16 without a byte order mark');
  // A short line in GBK can be valid UTF-8 by coincidence.
  if (lines.some((line) => !isAscii(Buffer.from(line, 'latin1')) && isUnicode(line) && !isGbk(line)))
    throw refusal('the line is not UTF-8, although other lines are');
  const hasAccentedWord = /[a-z][\xc0-\xff]{2}|[\xc0-\xff]{2}[a-z]/i.test(raw);
  if (isGbk(raw) && (language === 'zh' || !hasAccentedWord)) return decodeText(bytes, 'gb18030');
  if (language === 'en' && !UNUSUAL_IN_ENGLISH.test(raw)) return decodeText(bytes, 'windows-1252');
  throw refusal(
    `the text is neither UTF-8 nor ${language === 'zh' ? 'simplified Chinese in GBK' : 'English in windows-1252'}`,
  );
}

function isGbk(raw: string): boolean {
  const characters = raw.match(DOUBLE_BYTE) ?? [];
  return characters.filter((each) => COMMON_IN_GBK.test(each)).length >= COMMON_SHARE_MIN * characters.length;
}
