/** A group as a person names it on the command line. */
import { CommandFailed } from './output/errors.js';
import { UsageError } from './usage-error.js';

/** @throws UsageError */
export function groupNumber(text: string): number {
  if (!/^\d{1,15}$/.test(text))
    throw new UsageError(
      `'${text}' is no group`,
      'give its number: railkv group list, or railkv group locate KEY',
    );
  return Number(text);
}

/** For a group that a person named. Unlike GROUP_NOT_FOUND it is not worth asking again. */
export const unknownGroup = (group: number): CommandFailed =>
  new CommandFailed('NO_SUCH_GROUP', `the cluster has no group ${group}`);
