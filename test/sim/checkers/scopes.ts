/** Maps the names that checkers use to positions in the key space: `line/train/date` for runs and `key …` for plain keys. */
import { compareKeys, lineKey, plainKey, runKey } from '../../../src/proto/keys.js';

/** Parses `line/train/date`. It splits at the first and the last slash, because a train's name may contain slashes. */
export function runNamed(name: string): { line: string; train: string; date: string } {
  const first = name.indexOf('/');
  const last = name.lastIndexOf('/');
  return { line: name.slice(0, first), train: name.slice(first + 1, last), date: name.slice(last + 1) };
}

/** Whether a split at this key moves the run to the child group. */
export const startsAt = (key: Uint8Array, run: string): boolean => compareKeys(key, scopeKey(run)) <= 0;

const isPlain = (scope: string): boolean => scope.startsWith('key ');

export function scopeKey(scope: string): Uint8Array {
  if (isPlain(scope)) return plainKey(scope.slice(4));
  const { line, train, date } = runNamed(scope);
  return runKey(line, train, date);
}

/** Returns the part of the key space that starts out as one group: the scope's railway line, or all plain keys. */
export const spaceOf = (scope: string): string =>
  isPlain(scope) ? 'key' : Buffer.from(lineKey(runNamed(scope).line)).toString('latin1');
