/** The *profiles* of the connection scan: the best ways from a station to the destination, for each time of departure. */

/** The best continuation for a passenger on a run. */
export interface Exit {
  /** The hop after which the passenger alights. */
  readonly hop: number;
  /** The arrival at the destination. */
  readonly arrivalS: number;
  /** The number of changes between different stations that follow. It decides between exits with the same arrival. */
  readonly moves: number;
  readonly transferS: number;
  readonly next: Boarding | undefined;
}

export interface Departure {
  readonly hop: number;
  readonly run: number;
  readonly departureS: number;
}

export interface Boarding extends Departure {
  readonly exit: Exit;
}

/** Both the departures and the arrivals of a profile fall strictly. */
export type Profile = readonly Boarding[];

/** Later than any time of an index. It is an integer, because Infinity would slow the arithmetic of the scan. */
export const NEVER_S = 2 ** 29;

/** Sorts in the order of `DayIndex.byStation`. */
export const latestFirst = (a: Departure, b: Departure): number =>
  b.departureS - a.departureS || b.hop - a.hop;

/** Adds a boarding to a list that is sorted latest first. It searches from the end, because most boardings belong there. */
export function insert(boardings: Boarding[], boarding: Boarding): void {
  let at = boardings.length;
  for (; at > 0 && latestFirst(boardings[at - 1]!, boarding) > 0; at -= 1) boardings[at] = boardings[at - 1]!;
  boardings[at] = boarding;
}

/** Keeps the boardings that no other one beats. Of equally good ones, the first is kept. @param boardings Latest first. */
export function profileOf(boardings: readonly Boarding[]): Profile {
  const profile: Boarding[] = [];
  let earliest: Boarding | undefined;
  for (const boarding of boardings) {
    if (earliest !== undefined && earliest.exit.arrivalS <= boarding.exit.arrivalS) continue;
    if (earliest?.departureS === boarding.departureS) profile.pop();
    profile.push(boarding);
    earliest = boarding;
  }
  return profile;
}

/** Returns the first boarding at or after a time, which is also the one that arrives first. */
export function firstFrom(profile: Profile, timeS: number): Boarding | undefined {
  const at = positionFrom(profile, timeS);
  return at < 0 ? undefined : profile[at];
}

/** Returns the position of the first boarding at or after a time, or -1. @param boardings Latest first. */
export function positionFrom(boardings: readonly Boarding[], timeS: number): number {
  let found = -1;
  for (let low = 0, high = boardings.length - 1; low <= high;) {
    const middle = (low + high) >>> 1;
    if (boardings[middle]!.departureS < timeS) high = middle - 1;
    else {
      found = middle;
      low = middle + 1;
    }
  }
  return found;
}
