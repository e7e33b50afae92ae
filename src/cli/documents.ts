/** `--document`: names a passenger by the number of an identity document, as the shop does, instead of by a passenger id. */
import { Option } from '@commander-js/extra-typings';
import { normalizeDocument, type Passenger } from '../client/index.js';
import { DOCUMENT_SHAPE } from '../rules/orders/passenger-document.js';
import { UsageError } from '../text/usage-error.js';
import type { Invocation } from './invocation.js';

export const documentOption = <Value extends string>(value: Value, description: string) =>
  new Option(`--document ${value}`, `instead of --passenger: ${description}`).conflicts('passenger');

/**
 * Asks the order service for the passenger id of each document.
 * @throws UsageError, before it connects, if a number is invalid or given twice.
 */
export async function passengerIdsOf(
  documents: readonly string[],
  invocation: Invocation,
): Promise<string[]> {
  const seen = new Set<string>();
  for (const text of documents) {
    const document = normalizeDocument(text);
    if (document === undefined)
      throw new UsageError(`'${text}' is not a valid document number`, `write ${DOCUMENT_SHAPE}`);
    if (seen.has(document))
      throw new UsageError(`document '${text}' is named twice`, 'name each passenger once');
    seen.add(document);
  }
  return [...(await (await invocation.client()).orders.passengerIds(documents, invocation.call))];
}

/** Replaces the `id` of each passenger, which holds a document number, with the passenger id. */
export async function identified(
  passengers: readonly Passenger[],
  invocation: Invocation,
): Promise<Passenger[]> {
  const ids = await passengerIdsOf(
    passengers.map(({ id }) => id),
    invocation,
  );
  return passengers.map((passenger, at) => ({ ...passenger, id: ids[at] ?? '' }));
}
