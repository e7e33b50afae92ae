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
