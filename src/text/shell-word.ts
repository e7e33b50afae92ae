/** Quotes an argument of a suggested command, so that it is safe to paste into a shell. */
import { escapeControls } from './escape.js';

const PLAIN = /^[\p{L}\p{M}\p{N}_@%+=:,./-]+$/u;

/** A word in either of the two quoted forms that `shellWord` produces. */
export const QUOTED_WORD = /(?<=^|\s)(?:\$'(?:\\.|[^'\\\n])*'|'[^'\n]*'(?:\\''[^'\n]*')*)/g;
/** The start of a suggested command in a sentence. */
export const COMMAND_START = /(?<![\w/.-])railkv (?=[a-z])/g;

/** Quotes `text` only if necessary. Control characters use the `$'...'` syntax of bash, zsh and ksh. */
export function shellWord(text: string): string {
  if (PLAIN.test(text)) return text;
  if (escapeControls(text) === text) return `'${text.replaceAll("'", "'\\''")}'`;
  return `$'${escapeControls(text.replace(/[\\']/g, '\\$&'))}'`;
}
