/** Checks single arguments that a call needs. Each error names the argument. */
import { RailkvError } from '../../proto/errors.js';

export const invalidArgument = (field: string, message: string): RailkvError =>
  new RailkvError('INVALID_REQUEST', message, { metadata: { field } });

/** A string is not quoted in the message, because it may be long or secret. */
export function wrongType(name: string, value: unknown, expected: string): RailkvError {
  const isShown = value === undefined || value === null || ['number', 'boolean'].includes(typeof value);
  const type = Array.isArray(value) ? 'array' : typeof value;
  return invalidArgument(
    name,
    `${name} must be ${expected}, but it is ${isShown ? value : withArticle(type)}`,
  );
}

const withArticle = (type: string): string => `${/^[ao]/.test(type) ? 'an' : 'a'} ${type}`;

export function checkString(value: unknown, name: string): string {
  if (typeof value !== 'string') throw wrongType(name, value, 'a string');
  return value;
}

export function checkInteger(value: unknown, name: string): number {
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value;
  throw wrongType(name, value, 'an integer below 2^53');
}

export function checkList<T>(value: readonly T[], name: string): readonly T[] {
  if (!Array.isArray(value)) throw wrongType(name, value, 'an array');
  return value;
}

export function checkObject(value: unknown, name: string, expected = 'an object'): void {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw wrongType(name, value, expected);
}
