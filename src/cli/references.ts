/** Validates order references on the command line. */
import { parseOrderReference } from '../client/index.js';
import { UsageError } from '../text/usage-error.js';

/**
 * @returns `text` unchanged.
 * @throws UsageError if it is not a valid order reference.
 */
export function checkReference(text: string): string {
  if (parseOrderReference(text) === undefined) {
    throw new UsageError(
      `'${text}' is not a valid order reference`,
      'give the reference as buy and hold printed it: LINE/TRAIN/DATE/ID',
    );
  }
  return text;
}
