/** Recognises currencies as people write them beside an amount: as a code (EUR), a sign (€, ¥) or a word (euros, 元). */
import { currencyDigits, knownCurrencies } from '../../client/currency.js';
import { type DecimalMark, plainDigits } from '../../text/decimal.js';

/** Signs and words that neither ISO 4217 nor the runtime's English locale has. */
const LOCAL_WORDS: Readonly<Record<string, readonly string[]>> = {
  CNY: ['元', '圆', '块', '人民币', '人民币元', 'rmb', 'yuan', 'renminbi'],
  TWD: ['元', '新台幣', '新臺幣', 'ntd'],
  HKD: ['元', '港币', '港幣', '港元'],
  JPY: ['円', '日元', '日圆'],
  KRW: ['원', '韩元'],
  EUR: ['欧元'],
  USD: ['美元', 'us$'],
  GBP: ['pound', '英镑'],
  CHF: ['fr', 'sfr', 'franken'],
  INR: ['rs'],
  RUB: ['руб', 'р'],
  UAH: ['грн'],
  KWD: ['kd'],
  BHD: ['bd'],
  JOD: ['jd'],
  TND: ['dt'],
  THB: ['บาท'],
  VND: ['đ'],
};

let bySign: Map<string, Set<string>> | undefined;

const fold = (sign: string): string => sign.normalize('NFKC').toLowerCase().replace(/\.$/, '').trim();

/** Returns the codes of the currencies that a code, sign or word can mean. The result is empty if it is none of these. */
export function currenciesCalled(text: string): readonly string[] {
  const sign = fold(text);
  // 5k is more likely five thousand than five kyats.
  if (sign === 'k') return [];
  if (currencyDigits(sign.toUpperCase()) !== undefined) return [sign.toUpperCase()];
  bySign ??= signs();
  return [...(bySign.get(sign) ?? bySign.get(sign.replace(/(?<=[a-z]{3})s$/, '')) ?? [])];
}

function signs(): Map<string, Set<string>> {
  const found = new Map<string, Set<string>>();
  for (const { code, name } of knownCurrencies()) {
    const symbols = (['symbol', 'narrowSymbol'] as const).flatMap((currencyDisplay) =>
      new Intl.NumberFormat('en', { style: 'currency', currency: code, currencyDisplay })
        .formatToParts(1)
        .flatMap(({ type, value }) => (type === 'currency' ? [value] : [])),
    );
    for (const sign of [...symbols, name, name.split(' ').at(-1) ?? name, ...(LOCAL_WORDS[code] ?? [])])
      found.set(fold(sign), (found.get(fold(sign)) ?? new Set<string>()).add(code));
  }
  return found;
}

/** Returns the decimal mark of the currency's country, or undefined for a currency that several countries share. */
export function homeDecimalMark(code: string): DecimalMark | undefined {
  if (/^(EU|X)/.test(code)) return undefined;
  const locale = new Intl.Locale('und', { region: code.slice(0, 2) }).maximize().baseName;
  return new Intl.NumberFormat(locale, { numberingSystem: 'latn' }).format(0.5).includes(',') ? ',' : '.';
}

/** Splits a cell such as `¥1,748.00`, `12,50 €` or `Fr. 12.–` into its number and the signs around it. */
export function splitAmount(text: string): { readonly number: string; readonly signs: readonly string[] } {
  const unsplit = { number: text, signs: [] };
  // Each character can belong to only one part of the pattern, so that it does not backtrack over long runs of spaces.
  const [, minus = '', before = '', sign = '', digits, after = ''] =
    /^([-−]?)([^\d\-−+]*)(?:([-−+])\s*)?(\d(?:[.,'’ ]*\d)*)(?:[.,][-–—]{1,2})?(?!\d)(\D*)$/.exec(
      plainDigits(text),
    ) ?? [];
  if (digits === undefined || endsWithDecimalPoint(before)) return unsplit;
  const signs = [before.trim(), after.trim()].filter((each) => each !== '');
  if (signs.some((each) => /\p{No}/u.test(each) || currenciesCalled(each).length === 0)) return unsplit;
  return { number: minus + sign + digits, signs };
}

/**
 * Whether a point directly before the digits may be a decimal point, as in `$.50`. It is not if it ends a usual abbreviation, as
 * in `Rs.120`.
 */
const endsWithDecimalPoint = (before: string): boolean =>
  before.endsWith('.') && !/^\s*(s?fr|rs|kr|rp|руб|р|грн)\.$/i.test(before);
