/** The languages of the shop and of tickets, and the type of a table that has every text in each of them. */
import { isolate } from '../../../text/isolate.js';

export const LANGUAGES = ['en', 'zh'] as const;
export type Language = (typeof LANGUAGES)[number];

/** The language tags for HTML and `Intl`, and the name by which each language's readers know it. */
export const LOCALES: Readonly<Record<Language, { readonly tag: string; readonly name: string }>> = {
  en: { tag: 'en-GB', name: 'English' },
  zh: { tag: 'zh-CN', name: '中文' },
};

export const isLanguage = (text: string | undefined): text is Language =>
  LANGUAGES.some((language) => language === text);

export type Translated<T> = Readonly<Record<Language, T>>;

/** Pairs an English text with its Chinese one. If the English text is a function, the compiler requires the same parameters of both. */
export function both(en: string, zh: string): Translated<string>;
export function both<Values extends unknown[]>(
  en: (...values: Values) => string,
  zh: NoInfer<(...values: Values) => string>,
): Translated<(...values: Values) => string>;
export function both(en: unknown, zh: unknown): Translated<unknown> {
  return { en, zh };
}

export type InOneLanguage<Table extends Record<string, Translated<unknown>>> = {
  readonly [Name in keyof Table]: Table[Name][Language];
};

/** Makes a text isolate the values that are put into it, because any of them may be a name from the timetable. */
const isolating = (text: unknown): unknown =>
  typeof text === 'function'
    ? (...values: unknown[]): unknown =>
        text(...values.map((value) => (typeof value === 'string' ? isolate(value) : value)))
    : text;

/** Turns a table of translated texts into one table for each language. */
export function byLanguage<Table extends Record<string, Translated<unknown>>>(
  table: Table,
): Translated<InOneLanguage<Table>> {
  const pick = (language: Language) =>
    Object.fromEntries(
      Object.entries(table).map(([name, text]) => [name, isolating(text[language])]),
    ) as InOneLanguage<Table>;
  return { en: pick('en'), zh: pick('zh') };
}

/** Returns the first supported language of an Accept-Language header, in which browsers list the most preferred language first. */
export const acceptedLanguage = (header = ''): Language | undefined =>
  header
    .toLowerCase()
    .split(',')
    .map((tag) => tag.trim().split(/[-;]/)[0])
    .find(isLanguage);
