/**
 * Turns the number in a workbook's cell into text. A format matters only if it changes what the number means, as that of a date or a
 * percentage does. Decimal places that a format hides are kept, so that no amount is rounded silently.
 */
import { DAY_MS, DAY_S } from '../rules/dates.js';

/** @param epochMs The time of the serial number 0. */
export type NumberFormat = (number: number, epochMs: number) => string;

/**
 * Rounds to the 15 digits that spreadsheets show, which removes floating-point error. It writes 1.748 as 1.7480, so that the point
 * cannot be mistaken for a thousands separator.
 */
export const asNumber = (number: number): string =>
  String(Number(number.toPrecision(15))).replace(/\.\d{3}$/, '$&0');

const asPercentage: NumberFormat = (number) => `${asNumber(100 * number)}%`;

/** Writes a time of day or a duration, such as 1:30 or 26:00:30. */
function asTime(days: number): string {
  const seconds = Math.round(Math.abs(days) * DAY_S);
  const sixtieths = [Math.floor(seconds / 60) % 60, ...(seconds % 60 === 0 ? [] : [seconds % 60])];
  const parts = [Math.floor(seconds / 3_600), ...sixtieths.map((each) => String(each).padStart(2, '0'))];
  return `${days < 0 ? '-' : ''}${parts.join(':')}`;
}

/** A spreadsheet fills a cell with # if its number is no date. */
const asDate: NumberFormat = (days, epochMs) => {
  if (Math.abs(days) < 1) return asTime(days);
  const date = new Date(epochMs + days * DAY_MS);
  return Number.isNaN(date.getTime()) ? '###' : date.toISOString().slice(0, 10);
};

/** The first and the last id of the predefined formats, including those of East Asia and Thailand (ECMA-376, section 18.8.30). */
const BUILT_IN: readonly (readonly [number, number, NumberFormat])[] = [
  [9, 10, asPercentage],
  [18, 21, asTime],
  [45, 47, asTime],
  [14, 22, asDate],
  [27, 36, asDate],
  [50, 58, asDate],
  [71, 81, asDate],
];

export const builtInFormat = (id: number): NumberFormat =>
  BUILT_IN.find(([first, last]) => first <= id && id <= last)?.[2] ?? asNumber;

/** A format has at most this many characters. */
const CODE_LENGTH_MAX = 255;
/** Literal text, colours, locales and fractions of a second. */
const NO_PLACEHOLDERS = /[\\_*].|"[^"]*"|\[(?![hms]+\])[^\]]*\]|(?<=s)[.,]0+|general/gi;
/** A decimal mark that is literal text, with which the format 0"."00 shows 1250 as 12.50. */
const LITERAL_MARK = /[0#]("[.,]"|\\[.,])[0#]{1,2}[^0#]*(;|$)/;
/** A comma after the last digit divides by 1,000. */
const IN_THOUSANDS = /[0#],+[^0#?,]*(;|$)/;

export function customFormat(wholeCode: string): NumberFormat {
  const code = wholeCode.slice(0, CODE_LENGTH_MAX);
  const placeholders = code.replace(NO_PLACEHOLDERS, '');
  if (/[ymdhs]/i.test(placeholders) && !/[0#?]/.test(placeholders))
    return /[hs]/i.test(placeholders) && !/[yd]/i.test(placeholders) ? asTime : asDate;
  if (placeholders.includes('%')) return asPercentage;
  // The result is no number, so a table that needs one here is refused.
  if (LITERAL_MARK.test(code) || IN_THOUSANDS.test(placeholders.replace(/,-+/g, '')))
    return (number) => `${asNumber(number)}, which the format ${code} shows as another number`;
  // Codes such as 007 keep their leading zeros.
  if (/^0+$/.test(code))
    return (number) =>
      Number.isInteger(number) && number >= 0
        ? asNumber(number).padStart(code.length, '0')
        : asNumber(number);
  return asNumber;
}

/** Shortens the ISO 8601 value of a cell in the Strict format. A time may have the date of the serial number 0, or none. */
export function isoText(value: string): string {
  const [, hours, rest] = /^(?:1899-12-3[01])?T?(\d\d)(:\d\d(?::(?!00)\d\d)?)/.exec(value) ?? [];
  return rest === undefined ? (/^\d{4}-\d\d-\d\d/.exec(value)?.[0] ?? value) : `${Number(hours)}${rest}`;
}
