/** The limits of the search for itineraries, which the service enforces and its callers state. */

export const CHANGES_MAX = 2;
/** The size of a page of results. */
export const ITINERARIES_MAX = 200;
/** The most stations at each end of a search. */
export const END_STATIONS_MAX = 256;
/** The most late or excluded runs that one request may name. */
export const OBSTACLES_MAX = 2_000;
/** A longer wait between two trains is marked, because it usually means a night at the station. */
export const LONG_WAIT_MS = 4 * 3_600_000;
