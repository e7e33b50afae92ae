/** Quotes an argument of a suggested command, so that it is safe to paste into a shell. */
import { escapeControls } from './escape.js';

const PLAIN = /^[\p{L}\p{M}\p{N}_@%+=:,./-]+$/u;

/** Quotes `text` only if necessary. Control characters use the `$'...'` syntax of bash, zsh and ksh. */
export function shellWord(text: string): string {
  if (PLAIN.test(text)) return text;
  if (escapeControls(text) === text) return `'${text.replaceAll("'", "'\\''")}'`;
  return `$'${escapeControls(text.replace(/[\\']/g, '\\$&'))}'`;
}
