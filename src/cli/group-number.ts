/** Parses group numbers on the command line. */

import { CommandFailed } from '../text/command-failed.js';
import { UsageError } from '../text/usage-error.js';

/** @throws UsageError */
export function groupNumber(text: string): number {
  if (!/^\d{1,15}$/.test(text))
    throw new UsageError(
      `'${text}' is not a valid group number`,
      'find the number with railkv group list, or railkv group locate KEY',
    );
  return Number(text);
}

/** The error for a group number that the user gave and that does not exist. Unlike GROUP_NOT_FOUND, it is not retryable. */
export const unknownGroup = (group: number): CommandFailed =>
  new CommandFailed('NO_SUCH_GROUP', `the cluster has no group ${group}`);
