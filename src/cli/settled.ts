/** Explains how to find out whether a write with an unknown outcome was applied. */
import { RailkvError } from '../proto/errors.js';
import { isGeneratedId } from '../proto/generated-ids.js';
import { CommandFailed } from '../text/command-failed.js';
import { shellWord } from '../text/shell-word.js';

/**
 * Awaits a write. If its outcome is unknown, throws an error that explains how to check whether the write was applied.
 * @param buyer The buyer on whose behalf the request was sent.
 */
export async function settled<T>(work: Promise<T>, buyer?: string): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof RailkvError && error.retry === 'same-id') throw howToSettle(error, buyer);
    throw error;
  }
}

function howToSettle(error: RailkvError, buyer: string | undefined): CommandFailed {
  const { reference, key, requestId } = error.metadata;
  const steps: string[] = [];
  if (reference !== undefined)
    steps.push(
      `find out whether it succeeded: railkv order ${shellWord(reference)} --settle${buyer === undefined ? '' : ` --buyer ${shellWord(buyer)}`}`,
    );
  else if (key !== undefined && requestId !== undefined) {
    steps.push(`find out whether it succeeded: railkv kv settle ${shellWord(key)} ${shellWord(requestId)}`);
  }
  if (requestId !== undefined) {
    const when = isGeneratedId(requestId) ? ' within a minute' : '';
    steps.push(
      `repeat the same command${when} with --request-id ${shellWord(requestId)}: it is applied at most once`,
    );
  }
  return new CommandFailed(error.reason, `the request may or may not have been applied: ${error.message}`, {
    ...(steps.length === 0 ? {} : { next: steps.join(', or ') }),
    metadata: error.metadata,
    cause: error,
  });
}
