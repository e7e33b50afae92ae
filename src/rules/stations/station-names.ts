/**
 * Normalises station names for searches, ignoring case, accents, full-width forms, hyphens and brackets. Use it only for reads
 * and never for replicated state, because its results depend on the runtime's Unicode version.
 */

/** The maximum number of alternative names that the catalogue stores for a station. */
export const ALTERNATIVE_NAMES_MAX = 32;
/** The maximum number of stations that are suggested for one text. */
export const SUGGESTIONS_MAX = 50;

/**
 * The combining accents of the Latin, Greek and Cyrillic scripts. Marks of other scripts are kept, because they distinguish
 * letters.
 */
const ACCENTS = /[\u0300-\u036f]/g;
const SPECIAL_LETTERS: ReadonlyMap<string, string> = new Map([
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
const SPECIAL_LETTER_PATTERN = new RegExp(`[${[...SPECIAL_LETTERS.keys()].join('')}]`, 'g');
const BETWEEN_WORDS = /[^\p{L}\p{M}\p{N}]+/gu;

/** Removes the differences of case, accents and width, and keeps spaces and punctuation. */
export function foldLetters(name: string): string {
  return name
    .normalize('NFKD')
    .replace(ACCENTS, '')
    .toLowerCase()
    .replace(SPECIAL_LETTER_PATTERN, (letter) => SPECIAL_LETTERS.get(letter) ?? letter)
    .normalize('NFC');
}

/** Normalises a name. `Köln Hbf`, `KOLN HBF` and `Ｋｏｌｎ－Ｈｂｆ` all become `koln hbf`. */
export function foldName(name: string): string {
  return foldLetters(name).replace(BETWEEN_WORDS, ' ').trim();
}

const TWO_LETTERS: ReadonlyMap<string, string> = new Map([
  ['ä', 'ae'],
  ['ö', 'oe'],
  ['ü', 'ue'],
  ['å', 'aa'],
  ['ø', 'oe'],
]);

/** Returns the normalised spellings of a name. For example, `Zürich` is typed as both `zurich` and `zuerich`. */
export function foldedSpellings(name: string): readonly string[] {
  const twoLetters = name
    .normalize('NFC')
    .toLowerCase()
    .replace(/[äöüåø]/g, (letter) => TWO_LETTERS.get(letter) ?? letter);
  return [...new Set([foldName(name), foldName(twoLetters)])].filter((text) => text !== '');
}

const APOSTROPHES = /['’‘ʼʻ`´＇׳״]/g;
/** The vowel marks of Hebrew and Arabic, the hamza on a letter, and the stroke that stretches an Arabic word. */
const OPTIONAL_MARKS = /[\u0591-\u05c7\u0640\u064b-\u065f\u0670]/g;
const KATAKANA = /[\u30a1-\u30f6]/g;
const KATAKANA_OFFSET = 0x60;
/** Arabic letters that are commonly typed for each other, also because Persian keyboards have their own forms. */
const ARABIC_VARIANTS: Readonly<Record<string, string>> = {
  '\u0671': '\u0627', // alef wasla
  '\u0629': '\u0647', // teh marbuta
  '\u0649': '\u064a', // alef maksura
  '\u06cc': '\u064a', // Persian yeh
  '\u06a9': '\u0643', // Persian kaf
};

/**
 * Normalises a name further than `foldName`: it drops apostrophes and optional marks, and writes katakana as hiragana. Only searches
 * use it, because an import identifies stations by `foldName`, and must not merge two that it has kept apart.
 */
export function looseName(name: string): string {
  return foldName(name.replace(APOSTROPHES, ''))
    .normalize('NFD')
    .replace(OPTIONAL_MARKS, '')
    .normalize('NFC')
    .replace(KATAKANA, (letter) => String.fromCharCode(letter.charCodeAt(0) - KATAKANA_OFFSET))
    .replace(/\p{Script=Arabic}/gu, (letter) => ARABIC_VARIANTS[letter] ?? letter);
}

/** Returns every form under which a search finds a name. */
export const searchKeys = (name: string): readonly string[] =>
  [...new Set([...foldedSpellings(name), looseName(name)])].filter((text) => text !== '');

/** Returns the forms in which a typed text is looked up, the stricter one first. */
export const typedKeys = (text: string): readonly string[] =>
  [...new Set([foldName(text), looseName(text)])].filter((key) => key !== '');

/** Scripts that are written without spaces. */
const UNSPACED = /^[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Script=Thai}]/u;

/**
 * Returns true if a normalised name starts with `beginning` followed by a word boundary: `koln` matches `koln hbf` but not
 * `kolner ring`.
 */
export function beginsWith(name: string, beginning: string): boolean {
  if (!name.startsWith(beginning) || [...beginning].length < 2) return false;
  const rest = name.slice(beginning.length);
  return rest === '' || rest.startsWith(' ') || UNSPACED.test(rest);
}

/** Returns true if a normalised name contains `part` as whole words: `hongqiao` in `shanghai hongqiao`, and 虹桥 in 上海虹桥. */
export function containsWords(name: string, part: string): boolean {
  return part.length > 1 && (UNSPACED.test(part) ? name.includes(part) : ` ${name} `.includes(` ${part} `));
}

/** Returns true if two names may refer to the same station, because one contains the other, like `Ulm` and `Ulm Hbf`. */
export function isAlike(a: string, b: string): boolean {
  const [shorter, longer] = [a, b]
    .map((name) => foldName(name).replaceAll(' ', ''))
    .sort((one, other) => one.length - other.length) as [string, string];
  return shorter !== '' && longer.includes(shorter);
}
