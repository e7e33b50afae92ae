/**
 * Chooses the name of a station for a language. The station catalogue does not record the language of a translation, so a name is
 * chosen by its writing system (Latin or Chinese).
 */
import type { Station } from '../types/ticket-types.js';

const HAN = /\p{Script=Han}/u;
const NOT_LATIN = /(?![\p{Script=Latin}\p{Script=Common}])\p{L}/u;
/**
 * Matches a readable name such as `Xi'an North`, but not an alias that is an id or platform code, such as `EAY`, `xian_n` or
 * `Stop7`.
 */
const CAPITALISED_WORDS = /^\p{Lu}(?=.*\p{Ll})[^\d_:]*$/u;

/**
 * Returns the station's own name if it is written in the script of the language. Otherwise it returns the first alternative name in
 * that script, or the station's own name if there is none.
 */
export function stationName({ name, also = [] }: Station, language: 'en' | 'zh'): string {
  if (language === 'zh') return [name, ...also].find((each) => HAN.test(each)) ?? name;
  if (!NOT_LATIN.test(name)) return name;
  return also.find((each) => !NOT_LATIN.test(each) && CAPITALISED_WORDS.test(each)) ?? name;
}
