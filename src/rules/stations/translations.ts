/**
 * The translations that the catalogue stores with a station, and the choice of a name for a reader's language. Only
 * `mergeTranslations` may be used for replicated state, because the other functions depend on the runtime's Unicode version.
 */

/** A station's name in another language, or a text that is shown with the station. */
export interface Translation {
  /** A BCP 47 tag, such as `en` or `zh-Latn`. */
  readonly language: string;
  /** The translated text. */
  readonly text: string;
  /** The original text: the name of the station's city, or a line name or headsign of its trains. Absent for the station's name. */
  readonly of?: string;
}

/** The fields of a station that decide how it is shown. */
export interface Translatable {
  readonly name: string;
  readonly also?: readonly string[];
  readonly language?: string;
  readonly translations?: readonly Translation[];
}

/** The maximum number of translations that the catalogue stores for a station. */
export const TRANSLATIONS_MAX = 128;
export const LANGUAGE_TAG = /^[A-Za-z0-9-]{2,35}$/;
/** The languages for which a name is guessed from its script, because the shop has them. */
export const GUESSED_LANGUAGES = ['en', 'zh'] as const;

const HAN = /\p{Script=Han}/u;
export const NOT_LATIN = /(?![\p{Script=Latin}\p{Script=Common}])\p{L}/u;
/** Matches a readable name such as `Xi'an North`, but not an id or platform code, such as `EAY`, `xian_n` or `Stop7`. */
const CAPITALISED_WORDS = /^\p{Lu}(?=.*\p{Ll})[^\d_:]*$/u;

const keyOf = ({ language, of = '' }: Translation): string => `${language} ${of}`;

/**
 * Adds translations to the held ones, because an import of other lines or dates has only some of them. The first one of each text
 * and language wins. Returns `held` itself if nothing is new.
 */
export function mergeTranslations(
  held: readonly Translation[],
  given: readonly Translation[],
): readonly Translation[] {
  if (given.length === 0) return held;
  const merged = new Map<string, Translation>();
  for (const each of [...given, ...held]) if (!merged.has(keyOf(each))) merged.set(keyOf(each), each);
  // The station's own names come first, so that the limit never drops them for a headsign.
  const kept = [...merged.values()]
    .sort((a, b) => Number(a.of !== undefined) - Number(b.of !== undefined))
    .slice(0, TRANSLATIONS_MAX);
  const heldTexts = new Map(held.map((each) => [keyOf(each), each.text]));
  return kept.every((each) => heldTexts.get(keyOf(each)) === each.text) ? held : kept;
}

interface Writing {
  readonly language: string;
  /** The ISO 15924 code, such as `Latn`. It is empty for a tag that names no known language, such as `mul`. */
  readonly script: string;
}

const WRITINGS_MAX = 256;
const writings = new Map<string, Writing>();

/** Returns the language and the script of a tag: `zh-TW` is Chinese in traditional characters. */
export function writingOf(tag: string): Writing {
  let writing = writings.get(tag);
  if (writing !== undefined) return writing;
  try {
    const { language, script = '' } = new Intl.Locale(tag).maximize();
    writing = /^und\b/i.test(tag) ? { language: 'und', script: '' } : { language, script };
  } catch {
    writing = { language: tag, script: '' }; // The tag is malformed.
  }
  if (writings.size >= WRITINGS_MAX) writings.clear();
  writings.set(tag, writing);
  return writing;
}

/** The scripts that have Han characters, but do not read them as Chinese. */
const OTHER_READINGS: readonly string[] = ['Jpan', 'Kore'];

export const isChinese = ({ name, language = 'zh' }: Pick<Translatable, 'name' | 'language'>): boolean =>
  /^\p{Script=Han}/u.test(name) && !OTHER_READINGS.includes(writingOf(language).script);

/**
 * Returns the translation of a text that is shown with the station, or undefined if the text is best shown as it is. A reader of Latin
 * letters whose language has none gets the English or romanised form of a text in another script.
 */
export function translationOf(station: Translatable, original: string, language: string): string | undefined {
  const fitting = (station.translations ?? []).filter(({ of = station.name }) => of === original);
  if (fitting.length === 0) return undefined;
  const reader = writingOf(language);
  const find = (fits: (writing: Writing, tag: string) => boolean): string | undefined =>
    fitting.find((each) => fits(writingOf(each.language), each.language))?.text;
  const exact = find((each) => each.language === reader.language && each.script === reader.script);
  if (exact !== undefined) return exact;
  if (reader.script === 'Latn')
    return NOT_LATIN.test(original)
      ? (find((each) => each.language === 'en') ?? find((_, tag) => /-Latn\b/i.test(tag)))
      : undefined;
  // Traditional characters help a reader of simplified ones only with a name that is not Chinese itself.
  if (writingOf(station.language ?? 'und').language === reader.language) return undefined;
  return find((each) => each.language === reader.language && each.script !== 'Latn');
}

/**
 * Returns a station's name in a language. Without a translation, a name in a foreign script gives way to an alias in the reader's
 * script whose language is unknown, because older imports and some feeds record none.
 */
export function nameIn(station: Translatable, language: string): string {
  const { name, also = [], translations = [] } = station;
  const translated = translationOf(station, name, language);
  if (translated !== undefined) return translated;
  const unknown = also.filter((alias) => !translations.some(({ text }) => text === alias));
  const { script } = writingOf(language);
  if (script.startsWith('Han')) return [name, ...unknown].find((each) => HAN.test(each)) ?? name;
  if (script !== 'Latn' || !NOT_LATIN.test(name)) return name;
  return unknown.find((each) => !NOT_LATIN.test(each) && CAPITALISED_WORDS.test(each)) ?? name;
}
