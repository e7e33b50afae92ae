/**
 * Makes untrusted text (keys, values, names and messages that quote them) safe to print. Control characters and bidirectional
 * marks are escaped, because they could change the terminal's colours, set its title or hide text.
 */

const CONTROL = /[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029]/gu;

const escaped = (character: string): string => {
  const named = JSON.stringify(character).slice(1, -1);
  return named === character ? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}` : named;
};

/** Escapes all control characters, including line breaks. */
export const escapeControls = (text: string): string => text.replace(CONTROL, escaped);

/** Matches a control character, unless it is a tab or part of a line break. CSV ends its lines with CR LF. */
const CONTROL_IN_LINE = new RegExp(`(?![\\n\\t]|\\r\\n)${CONTROL.source}`, 'gu');

/** Escapes control characters except line breaks and tabs. */
export const escapeControlsInLines = (text: string): string => text.replace(CONTROL_IN_LINE, escaped);

/** Escapes like `escapeForTerminal`, but also line breaks and tabs, so that the text stays in its cell of a table. */
export const escapeForCell = (text: string): string => escapeForTerminal(text).replace(/[\n\r\t]/g, escaped);

/** Escapes a command's whole output, but keeps the colour codes that railkv itself uses. */
export const escapeForTerminal = (text: string): string =>
  text
    .split(COLOUR)
    .map((part, at) => (at % 2 === 1 ? part : escapeControlsInLines(part)))
    .join('');

/** Matches the codes that `styleText` writes for bold, dim, red, green, yellow, cyan and their resets. Other codes could hide text. */
const COLOUR = new RegExp(`(${String.fromCharCode(27)}\\[(?:1|2|22|31|32|33|36|39)m)`);
