/** The rule by which a gRPC request selects passengers. Protobuf cannot tell an empty list from an absent one, so "all" has a field of its own. */
import { RailkvError } from '../../proto/errors.js';

export interface PassengerSelection {
  readonly allPassengers?: boolean | null;
  readonly passengerIds?: readonly string[] | null;
}

/** @throws RailkvError INVALID_REQUEST unless exactly one of the two fields is set. */
export function checkPassengerSelection({ allPassengers, passengerIds }: PassengerSelection): void {
  if (!allPassengers !== !passengerIds?.length) return;
  throw new RailkvError(
    'INVALID_REQUEST',
    `passenger_ids is ${allPassengers ? 'combined with all_passengers' : 'empty'}, so nothing was done: set either all_passengers or passenger_ids`,
    { metadata: { field: 'passenger_ids' } },
  );
}

/** The refusal of a passenger who is not in the order. ORDER_NOT_FOUND would make a program believe that the order's tickets are gone. It is stored, so a change needs a new entry format. */
export const noSuchPassenger = (passenger: string) =>
  ({
    reason: 'INVALID_REQUEST',
    message: `the order has no passenger ${passenger}: take the id from the order's tickets`,
    metadata: { field: 'passengers', passenger },
  }) as const;
