/** Parses decimal numbers as spreadsheets write them in different locales: 553, 553.00, 553,00, 1,748.00, 1.748,00 and 1 748,00. */

export type DecimalMark = '.' | ',';

const PLAIN = /^\d+$/;
const WITH_FRACTION = /^(\d+)([.,])(\d+)$/;
/** Matches digits with thousands separators, optionally followed by a different separator and the fraction. */
const GROUPED = /^([1-9]\d{0,2}([ '’.,])\d{3}(?:\2\d{3})*)(?:(?!\2)([.,])(\d+))?$/;
/** Matches the Indian grouping, as in 1,23,456.00. */
const LAKHS = /^([1-9]\d?(,)(?:\d{2},)+\d{3})(?:(\.)(\d+))?$/;
const AMBIGUOUS = /^[1-9]\d{0,2}([.,])\d{3}$/;

/**
 * Normalises a number to digits with an optional decimal point and minus sign.
 * @param mark The decimal mark, if it is known. It is used only for a text that is ambiguous without it.
 * @returns undefined if the text is not a number or is ambiguous. In 1,748 and 1.748, the separator could mark decimals or
 *   thousands.
 */
export function decimalNumber(text: string, mark?: DecimalMark): string | undefined {
  const { isNegative, digits } = split(text);
  const value = unsigned(digits, mark)?.value;
  return value !== undefined && isNegative ? `-${value}` : value;
}

/** Returns the separator of a number such as 1,748 or 1.748, which has two readings. */
export function ambiguousSeparator(text: string): DecimalMark | undefined {
  return AMBIGUOUS.exec(split(text).digits)?.[1] as DecimalMark | undefined;
}

/** Returns the decimal mark that the unambiguous numbers among `texts` imply, or undefined if they imply none or both. */
export function decimalMarkOf(texts: readonly string[]): DecimalMark | undefined {
  const [mark, other] = new Set(texts.flatMap((text) => unsigned(split(text).digits)?.mark ?? []));
  return other === undefined ? mark : undefined;
}

export const otherMark = (mark: DecimalMark): DecimalMark => (mark === '.' ? ',' : '.');

/**
 * Converts full-width characters and special spaces to ASCII. Superscripts, circled digits and fractions stay as they are, because
 * 553¹ is a number with a footnote mark, and not 5531.
 */
export const plainDigits = (text: string): string =>
  text.replace(/\P{No}+/gu, (part) => part.normalize('NFKC'));

function split(text: string): { readonly isNegative: boolean; readonly digits: string } {
  const [, sign = '', digits = ''] = /^([-−+]?)\s*(.*)$/.exec(plainDigits(text).trim()) ?? [];
  return { isNegative: sign !== '' && sign !== '+', digits };
}

/** Returns the normalised number, and the decimal mark that its spelling implies. */
function unsigned(
  digits: string,
  known?: DecimalMark,
): { value: string; mark?: DecimalMark | undefined } | undefined {
  if (PLAIN.test(digits)) return { value: digits };
  const [, whole, point, fraction] = WITH_FRACTION.exec(digits) ?? [];
  if (AMBIGUOUS.test(digits) && known === undefined) return undefined;
  if (whole !== undefined && (!AMBIGUOUS.test(digits) || point === known))
    return { value: `${whole}.${fraction}`, mark: point as DecimalMark };
  const [, groups, separator, mark, rest] = GROUPED.exec(digits) ?? LAKHS.exec(digits) ?? [];
  if (groups === undefined) return undefined;
  const joined = groups.replace(/\D/g, '');
  if (rest !== undefined) return { value: `${joined}.${rest}`, mark: mark as DecimalMark };
  return { value: joined, mark: separator === '.' || separator === ',' ? otherMark(separator) : undefined };
}
