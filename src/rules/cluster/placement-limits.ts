/** The limits of the placement driver that an import or a lookup can reach. The importer checks them before it registers any line. */

/**
 * The maximum number of stations of a railway line. Every station that was ever registered counts, because the catalogue removes
 * none.
 */
export const STATIONS_PER_LINE_MAX = 4_096;
export const GROUPS_MAX = 131_072;
/** The most lines that one registration puts into a new group. */
export const LINES_PER_GROUP_MAX = 64;
/** The longest display name of a line or station, in bytes of UTF-8. */
export const NAME_BYTES_MAX = 256;
/** The most stations that one lookup may name. */
export const STATIONS_PER_QUERY_MAX = 64;
