/**
 * Detects passenger ids with stray spaces or invisible characters, which usually come from copying and pasting. Ids are compared
 * byte for byte, so `P1` and `P1` with a trailing space would be two passengers who could both get a seat on one train.
 *
 * Only new purchases are checked, before they are proposed. The state machine never uses this check, because the Unicode
 * categories differ between Node.js versions, and because stored ids must stay valid.
 */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';

/** Nearly every id is visible ASCII, which needs no further check. */
const VISIBLE_ASCII = /^[!-~]*$/;
/** Control and zero-width characters, every space except U+0020, the blank Braille cell, and the marks of lost characters. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}\u2800\uFFFC\uFFFD]|[^\S ]/u;

function faultOf(id: string): string | undefined {
  if (VISIBLE_ASCII.test(id)) return undefined;
  const invisible = INVISIBLE.exec(id)?.[0];
  if (invisible !== undefined) return `contains the invisible or unreadable character ${codeOf(invisible)}`;
  if (id !== id.trim()) return 'begins or ends with a space';
  if (id.includes('  ')) return 'has two spaces in a row';
  return id === id.normalize('NFC') ? undefined : 'is not in the Unicode normal form NFC';
}

const codeOf = (character: string): string =>
  `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;

/** Returns an INVALID_REQUEST error for the first id with stray spaces or invisible characters, or undefined if there is none. */
export function passengerIdRefusal(
  passengers: readonly pb.Passenger.$Properties[] | null | undefined,
): RailkvError | undefined {
  for (const passenger of passengers ?? []) {
    const id = passenger.passengerId ?? '';
    const fault = faultOf(id);
    if (fault === undefined) continue;
    const shown = id.slice(0, 64).replace(new RegExp(INVISIBLE, 'gu'), (each) => `<${codeOf(each)}>`);
    return new RailkvError(
      'INVALID_REQUEST',
      `the passenger id "${shown}" ${fault}, which usually comes from pasting: type the id again`,
      { metadata: { field: 'passengers' } },
    );
  }
  return undefined;
}
