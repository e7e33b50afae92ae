/** Validates order references on the command line. */
import { formatOrderReference, parseOrderReference } from '../client/index.js';
import { UsageError } from '../text/usage-error.js';

/** Turns a reference as a ticket prints it into the form that orders have. Any other text stays as it is. */
export function canonicalReference(text: string): string {
  const address = parseOrderReference(text);
  return address === undefined ? text : formatOrderReference(address);
}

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
