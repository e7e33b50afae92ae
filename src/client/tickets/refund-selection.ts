/** Encodes which passengers of an order are refunded. */
import { RailkvError } from '../../proto/errors.js';

/**
 * Returns the `passenger_ids` of a refund request. Protobuf cannot tell an empty list from an absent one, and an absent one means all
 * passengers. An empty selection is therefore rejected before it is sent.
 * @throws RailkvError INVALID_REQUEST.
 */
export function selectedPassengers({ passengers }: { readonly passengers?: readonly string[] }): string[] {
  if (passengers === undefined) return [];
  // A JavaScript caller can pass null, as a database returns it for an empty aggregate.
  if (passengers?.length) return [...passengers];
  throw new RailkvError(
    'INVALID_REQUEST',
    'passengers is empty, so nothing was refunded: name at least one passenger, or omit passengers to refund all tickets',
    { metadata: { field: 'passengers' } },
  );
}

/** Returns the fields with which a request to the order service selects passengers. @throws RailkvError INVALID_REQUEST. */
export function passengerSelection(options: { readonly passengers?: readonly string[] }): {
  passengerIds: string[];
  allPassengers: boolean;
} {
  const passengerIds = selectedPassengers(options);
  return { passengerIds, allPassengers: passengerIds.length === 0 };
}
