/**
 * Isolates text that is written from right to left (Unicode Standard Annex 9), because it would otherwise reorder the numbers, names and
 * brackets around it. The characters U+2068 and U+2069 act like `<bdi>`, but also work in titles, options and plain text.
 *
 * Use it only for text that people read, and never for JSON, CSV, addresses or the values of form fields.
 */
import { escapeControls } from './escape.js';

/** The blocks that Unicode reserves for right-to-left scripts. */
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
const ISOLATED = /\u2068([^\u2068\u2069]*)\u2069/gu;

/** Whether the text has right-to-left letters that are not isolated yet. */
export const needsIsolation = (text: string): boolean =>
  RIGHT_TO_LEFT.test(text) && RIGHT_TO_LEFT.test(text.replace(ISOLATED, ''));

/** Other text is returned unchanged, because every language of railkv is written from left to right. */
export const isolate = (text: string): string => (needsIsolation(text) ? `\u2068${text}\u2069` : text);

/** Escapes all control characters except complete isolates, which cannot affect the text around them, and isolates the result. */
export const escapeAndIsolate = (text: string): string =>
  isolate(
    text
      .split(ISOLATED)
      .map((part, at) => (at % 2 === 0 ? escapeControls(part) : isolate(escapeControls(part))))
      .join(''),
  );
