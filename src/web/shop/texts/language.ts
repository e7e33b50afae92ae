/** The shop's languages, and the type of a table that has every text in each of them. */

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
