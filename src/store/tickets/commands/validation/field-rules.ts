/** Validation of single fields: names (of lines, trains, stations, classes and passengers), dates, counts, ids, keys and values. */

import type { pb } from '../../../../proto/index.js';
import type { Problem } from '../../../../proto/kv-txn.js';
import { memoiseLastRun } from '../../../../rules/trains/last-run.js';
import { NAME_LENGTH_MAX } from '../../limits.js';

export { keyProblem, valueProblem } from '../../../../proto/kv-txn.js';

export type { Problem };

export function countProblem(
  field: string,
  value: number | null | undefined,
  min: number,
  max: number,
): Problem | undefined {
  const count = value ?? 0;
  if (Number.isSafeInteger(count) && count >= min && count <= max) return undefined;
  return { field, message: `must be ${min} to ${max}` };
}

/**
 * A valid name has 1 to 64 characters, so it fits in the 256 bytes of UTF-8 that a key component may have. It contains no control
 * characters. It contains no lone surrogates either, because two names with them could encode to the same key. Unicode never
 * changes these two categories, so all Node.js versions accept the same names.
 */
const NAME = /^[^\p{Cc}\p{Cs}]{1,64}$/u;
const DATE = /^\d{4}-\d{2}-\d{2}$/;
const ZERO = 0x30;
const DAYS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

export const isName = (text: string | null | undefined): text is string => NAME.test(text ?? '');

const twoDigits = (text: string, at: number): number =>
  10 * (text.charCodeAt(at) - ZERO) + text.charCodeAt(at + 1) - ZERO;

export function isDate(text: string | null | undefined): text is string {
  if (!text || !DATE.test(text)) return false;
  const year = 100 * twoDigits(text, 0) + twoDigits(text, 2);
  const month = twoDigits(text, 5);
  const day = twoDigits(text, 8);
  const leap = month === 2 && year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return day >= 1 && day <= (DAYS[month - 1] ?? 0) + (leap ? 1 : 0);
}

export function nameProblem(field: string, text: string | null | undefined): Problem | undefined {
  if (isName(text)) return undefined;
  return { field, message: `must be 1 to ${NAME_LENGTH_MAX} printable characters` };
}

const isRun = memoiseLastRun((line, train, date) => isName(line) && isName(train) && isDate(date));

export function runProblem(field: string, run: pb.RunKey | null | undefined): Problem | undefined {
  if (!run) return { field, message: 'is missing' };
  if (isRun(run.line, run.train, run.date)) return undefined;
  if (!isName(run.line)) return nameProblem(`${field}.line`, run.line);
  if (!isName(run.train)) return nameProblem(`${field}.train`, run.train);
  return { field: `${field}.date`, message: 'must be a date such as 2026-12-01' };
}

const REQUEST_ID = /^[\x21-\x7e]{1,64}$/;
type Maybe<T> = T | null | undefined;

export function requestIdProblem(field: string, text: Maybe<string>): Problem | undefined {
  if (REQUEST_ID.test(text ?? '')) return undefined;
  return { field, message: 'must be 1 to 64 printable ASCII characters without spaces' };
}

export function orderProblem(order: Maybe<pb.OrderRef>): Problem | undefined {
  if (!order) return { field: 'order', message: 'is missing' };
  return runProblem('order.run', order.run) ?? requestIdProblem('order.order_id', order.orderId);
}
