/** Parses whole numbers as spreadsheets write them: 1, 1.0, 2.0261224E+07 and 20,261,224. An ambiguous text is rejected. */
import { plainDigits } from './decimal.js';

/**
 * @returns undefined if the text is not a whole number, is ambiguous (1,000 and 1.000 may mean one or a thousand), or has lost
 *   digits through rounding (2.03E+07)
 */
export function wholeNumber(text: string): number | undefined {
  const digits = /^\d+$/.test(text) ? text : digitsOf(plainDigits(text).trim());
  const value = digits === undefined ? Number.NaN : Number(digits);
  return Number.isSafeInteger(value) ? value : undefined;
}

function digitsOf(text: string): string | undefined {
  const grouped = /^\d{1,3}(?:([ '’])\d{3})(?:\1\d{3})*$|^\d{1,3}(?:([.,])\d{3})(?:\2\d{3})+$/;
  if (grouped.test(text)) return text.replace(/\D/g, '');
  const [, whole = '', zeros = ''] = /^(\d+)(?:[.,](0*))?$/.exec(text) ?? [];
  if (whole !== '') return zeros.length === 3 && whole.length <= 3 ? undefined : whole;
  const [, first = '', rest = '', power = ''] = /^(\d)(?:[.,](\d*))?e\+?(\d{1,2})$/i.exec(text) ?? [];
  const exponent = Number(power);
  if (first === '' || rest.length < exponent || /[1-9]/.test(rest.slice(exponent))) return undefined;
  return `${first}${rest.slice(0, exponent)}`;
}
