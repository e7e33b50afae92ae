/**
 * Scores how well a group's replicas are isolated from each other's failures. The score is called colocation: lower is better, and
 * 0 is best. Sharing a zone and sharing a host both add to the score. One pair of replicas in the same zone adds more than all
 * shared hosts together, as in the isolation score of TiKV's Placement Driver.
 */

export interface Place {
  readonly zone: string;
  /** '' if the node counts as a separate host. */
  readonly host: string;
}

const SAME_ZONE = 1_000;

/** Returns the colocation that a replica at `place` adds to the replicas at `others`. */
export function colocation(place: Place, others: readonly Place[]): number {
  let sum = 0;
  for (const other of others) {
    if (other.zone === place.zone) sum += SAME_ZONE;
    if (place.host !== '' && other.host === place.host) sum += 1;
  }
  return sum;
}

/** Returns the total colocation of all replicas of a group. */
export function colocationOf(places: readonly Place[]): number {
  let sum = 0;
  for (const [at, place] of places.entries()) sum += colocation(place, places.slice(at + 1));
  return sum;
}

export const sharesZone = (sum: number): boolean => sum >= SAME_ZONE;
