/** When two spellings are one name to whoever looks for a station: capitals, accents, full-width letters, hyphens and
 *  brackets make no difference. For reads, never for what replicas keep: Unicode grows. */

/** Names of one station besides its own; the catalogue keeps no more. */
export const ALSO_MAX = 32;

/** Accents of the Latin, Greek and Cyrillic scripts. Marks of other scripts are letters to their readers. */
const ACCENTS = /[\u0300-\u036f]/g;
const NO_ACCENT_BUT_OWN_LETTER: ReadonlyMap<string, string> = new Map([
  ['ß', 'ss'],
  ['ø', 'o'],
  ['æ', 'ae'],
  ['œ', 'oe'],
  ['ł', 'l'],
  ['đ', 'd'],
  ['ð', 'd'],
  ['þ', 'th'],
  ['ı', 'i'],
]);
const OWN_LETTERS = new RegExp(`[${[...NO_ACCENT_BUT_OWN_LETTER.keys()].join('')}]`, 'g');
const BETWEEN_WORDS = /[^\p{L}\p{M}\p{N}]+/gu;

/** `Köln Hbf`, `KOLN HBF` and `Ｋｏｌｎ－Ｈｂｆ` are all `koln hbf`. */
export function foldName(name: string): string {
  return name
    .normalize('NFKD')
    .replace(ACCENTS, '')
    .toLowerCase()
    .replace(OWN_LETTERS, (letter) => NO_ACCENT_BUT_OWN_LETTER.get(letter) ?? letter)
    .normalize('NFC')
    .replace(BETWEEN_WORDS, ' ')
    .trim();
}

const TWO_LETTERS: ReadonlyMap<string, string> = new Map([
  ['ä', 'ae'],
  ['ö', 'oe'],
  ['ü', 'ue'],
  ['å', 'aa'],
  ['ø', 'oe'],
]);

/** What a name may be folded to: `Zürich` is typed as `zurich` and as `zuerich`. */
export function foldedSpellings(name: string): readonly string[] {
  const twoLetters = name
    .normalize('NFC')
    .toLowerCase()
    .replace(/[äöüåø]/g, (letter) => TWO_LETTERS.get(letter) ?? letter);
  return [...new Set([foldName(name), foldName(twoLetters)])].filter((text) => text !== '');
}

/** Scripts that are written without spaces. */
const UNSPACED = /^[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Script=Thai}]/u;

/** Whether a folded name begins with another one and goes on with a new word: `koln` begins `koln hbf`, not `kolner ring`. */
export function beginsWith(name: string, beginning: string): boolean {
  if (!name.startsWith(beginning) || [...beginning].length < 2) return false;
  const rest = name.slice(beginning.length);
  return rest === '' || rest.startsWith(' ') || UNSPACED.test(rest);
}

/** Whether two names may mean one station. One may say more than the other: `Ulm` and `Ulm Hbf`. */
export function isAlike(a: string, b: string): boolean {
  const [shorter, longer] = [a, b]
    .map((name) => foldName(name).replaceAll(' ', ''))
    .sort((one, other) => one.length - other.length) as [string, string];
  return shorter !== '' && longer.includes(shorter);
}
