/**
 * A replica that lacks at most this many entries counts as caught up, so it may become a voter or the leader. The number is about as
 * many entries as are in flight under heavy load.
 */
export const CAUGHT_UP_ENTRIES = 128;
