/** The bytes of database keys that both the storage layer and the state machines know. They are part of the storage format. */
import type { RowKey } from './bucket.js';

// --- the first byte of a bucket's id. That of a run is SPACE_LINES of proto/keys.ts ---

/** Rows that belong to the group itself, such as its clock. They are part of its snapshots, and a split copies or divides them. */
export const BUCKET_GROUP = 0x01;
/** All of group 0's state. */
export const BUCKET_PLACEMENT = 0x02;
/** The index of a line. It stays in memory once it is loaded. */
export const BUCKET_LINE = 0x11;
export const BUCKET_REQUEST_TREE = 0x12;
/** A hash bucket of plain keys. */
export const BUCKET_PLAIN = 0x21;
export const BUCKET_KEY_TREE = 0x22;
/** The events of a group. The bucket is append-only, never loaded, and not part of the digest. */
export const BUCKET_EVENTS = 0x31;

/** The first byte of the key of a run's row that holds several orders. */
export const ORDERS_ROW_PREFIX = 'o';

// --- the rows of BUCKET_GROUP ---

export const ROW_CLOCK: RowKey = 'c';
/** The group has orders with a price or notifications. */
export const ROW_LEDGER: RowKey = 'm';
/** The group keeps its plain keys in a key tree. */
export const ROW_KEYS: RowKey = 'k';
/** The group's orders may have refund terms. */
export const ROW_TERMS: RowKey = 't';
/** The group's runs may have sale times and amendments. */
export const ROW_LIFE_CYCLE: RowKey = 'y';
/** The group applies corrections. */
export const ROW_CORRECTIONS: RowKey = 'z';
/** The group counts revisions. */
export const ROW_REVISIONS: RowKey = 'v';
/** The group has had a linked or waiting order. */
export const ROW_LINKS: RowKey = 'n';
/** A key of the group has had the holder or queue of a lock. */
export const ROW_LOCKS: RowKey = 'q';
/** The group is shared by several lines, or was before a split. */
export const ROW_SHARED: RowKey = 's';
/** The group records the facts of bookings. */
export const ROW_FACTS: RowKey = 'f';
/** Disruptions reach the group's ticket changes and waiters. */
export const ROW_DISRUPTIONS: RowKey = 'u';
/** The group seats parties together. */
export const ROW_PARTIES: RowKey = 'p';
/** The group keeps parties on one side of an aisle, and the separators of its key tree short. */
export const ROW_AISLES: RowKey = 'a';
/** The group applies the rules of cluster level 32. */
export const ROW_LEVEL_32: RowKey = 'b';
/** The group applies the rules of cluster level 33. */
export const ROW_LEVEL_33: RowKey = 'd';

/** A marker is an empty row, which only records that the group has begun to use a feature. */
export const MARKER_ROWS: ReadonlySet<RowKey> = new Set([
  ROW_TERMS,
  ROW_LIFE_CYCLE,
  ROW_CORRECTIONS,
  ROW_LINKS,
  ROW_LOCKS,
  ROW_SHARED,
  ROW_FACTS,
  ROW_DISRUPTIONS,
  ROW_PARTIES,
  ROW_AISLES,
  ROW_LEVEL_32,
  ROW_LEVEL_33,
]);
