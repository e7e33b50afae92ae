/**
 * Parses decimal numbers as spreadsheets write them in different locales: 553, 553.00, 553,00, 1,748.00, 1.748,00 and 1 748,00.
 * An ambiguous text is rejected.
 */

const PLAIN = /^\d+$/;
const WITH_POINT = /^(\d+)[.,](\d+)$/;
/** Matches digits with thousands separators, optionally followed by a different separator and the fraction. */
const GROUPED = /^(\d{1,3}([ '’.,])\d{3}(?:\2\d{3})*)(?:(?!\2)[.,](\d+))?$/;

/**
 * Normalises a number to digits with an optional decimal point and minus sign.
 * @returns undefined if the text is not a number or is ambiguous. In 1,748 and 1.748, the separator could mark decimals or
 *   thousands.
 */
export function decimalNumber(text: string): string | undefined {
  const [, sign = '', digits = ''] = /^([-−+]?)\s*(.*)$/.exec(text.normalize('NFKC').trim()) ?? [];
  const value = unsigned(digits);
  return value !== undefined && sign !== '' && sign !== '+' ? `-${value}` : value;
}

function unsigned(digits: string): string | undefined {
  if (PLAIN.test(digits)) return digits;
  const [, whole = '', fraction = ''] = WITH_POINT.exec(digits) ?? [];
  if (whole !== '')
    return fraction.length === 3 && /^[1-9]\d{0,2}$/.test(whole) ? undefined : `${whole}.${fraction}`;
  const [, groups, , rest] = GROUPED.exec(digits) ?? [];
  if (groups === undefined) return undefined;
  const joined = groups.replace(/\D/g, '');
  return rest === undefined ? joined : `${joined}.${rest}`;
}
