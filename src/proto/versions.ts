/**
 * Every protocol, format and level number of this program, with its history. No such number is defined anywhere else.
 * The README of this folder says when to raise each. A number never changes its meaning once it is assigned.
 */

// --- peer protocol ---

/**
 * The range of peer protocol versions that this program supports. Versions 1 to 5 belonged to the releases before 0.10.
 * - 6: Raft messages, heartbeats, digests, reports, placement steps, and forwarded calls with their cancellation.
 * - 7: the same messages. Every release has its own number, because a node recognises the previous release by it.
 */
export const PREVIOUS_PROTOCOL = 6;
const PROTOCOL = 7;

// --- log entries ---

/**
 * The entry formats of a ticket group (CommandEntry.format). A format is a point in the history, and its name is only a label, so
 * one format can bring unrelated changes. `entry-rules.ts`, `group-rules.ts` and `legacy/command-formats.ts` in `store/tickets/` name each.
 * - 1: commands, hold expiry and digest requests.
 * - 2: splits.
 * - 3: GetOutcome keeps the row of the queried request id for as long as a duplicate of that request may arrive.
 * - 4: Publish can restrict boarding and alighting at a stop, and set its time zone.
 * - 5: an entry can set back a group's replicated time if that time is ahead of the clocks of all nodes.
 * - 6: runs of more than 64 stops or 7 days.
 * - 7: the orders of a run share rows.
 * - 8: purchases are encoded in columns.
 * - 9: payment and notification commands, and the flag that makes orders record their change history.
 * - 10: no event rows are written, plain keys are stored in a key tree, entries migrate the hash buckets to that tree, and a
 *   group can be split at a plain key.
 * - 11: an order stores its refund terms, a hold cannot be confirmed or begin a payment after departure, and refunded orders are
 *   kept for 180 days.
 * - 12: the life cycle of a run: sale times, amendments, and plan hashes in the index of a line.
 * - 13: corrections: a run can be suspended and resumed, the time of an amendment can be corrected, amendments follow the expected
 *   times and reseat sold tickets before holds, and an operator can correct the payment records of an order.
 * - 14: keys, runs and orders have revisions, plain keys have transactions, expiry and tombstones, and no split divides a tag.
 * - 15: linked orders and the waitlist.
 * - 16: a plain key has a queue of waiters, and passes to the first of them when it is deleted or expires. A compare-and-set
 *   can keep or set a TTL.
 * - 17: a group that several lines share stores the removal mark of orders by line.
 * - 18: recorded facts: every order with a price has a history, refund records have their tickets, and tickets have waivers.
 *   Runs with orders gain stops, checks can be undone, a change on one run is an exchange, and paid waiters go first.
 * - 19: change fees can be refunded, a forced change is recorded, a wait follows new times, and a waitlist request outlives its dearest choice.
 * - 20: keys and waiters store their TTL, which restarts when the group's time is set back. A purchase can correct a hold.
 *   Stops store the train's display name, and the index of a line stores the opening times of its runs.
 *   It has no directory format, so release 0.6 opens such a directory, and exits when it reads the cluster level.
 * - 21: a party gets the seats that are closest together, and the fit decides only among those.
 * - 22: seats on one side of an aisle are closer than seats that it divides, an order stores its seller, and a
 *   compare-and-set of a buyer's list leaves no request record.
 *   An entry can sweep the key tree, whose leaves are divided by the shortest separators.
 * - 23: the format of level 32. It has the rules of `ROW_LEVEL_32`, which concern notifications, retention, request ids and answers,
 *   and `keepsChecksUndone`. A hold can be extended, an order can have its seller's own reference and amount, a run can have a source,
 *   and one command can delete a page of plain keys.
 * - 24: the format of level 33. A run records what its source last said, and is off sale while a change of that is not applied.
 *   An order's history marks the tickets that a chargeback has ended. An entry's work is bounded. Coaches have plans and compartments,
 *   blocks have an access, and an order can count against a named limit.
 *
 * Every release writes format 1 for timers and digest points, and 2 or 10 for splits, so these numbers also name a kind of entry.
 */
export const ENTRY_FORMAT = 1;
export const SPLIT_ENTRY_FORMAT = 2;
export const OUTCOME_ENTRY_FORMAT = 3;
export const STOP_RULES_ENTRY_FORMAT = 4;
export const TIME_ENTRY_FORMAT = 5;
export const LONG_RUNS_ENTRY_FORMAT = 6;
export const SHARED_ROWS_ENTRY_FORMAT = 7;
export const COLUMNS_ENTRY_FORMAT = 8;
export const LEDGER_ENTRY_FORMAT = 9;
export const KEY_RANGES_ENTRY_FORMAT = 10;
export const TERMS_ENTRY_FORMAT = 11;
export const LIFE_CYCLE_ENTRY_FORMAT = 12;
export const CORRECTIONS_ENTRY_FORMAT = 13;
export const REVISIONS_ENTRY_FORMAT = 14;
export const LINKS_ENTRY_FORMAT = 15;
export const LOCKS_ENTRY_FORMAT = 16;
export const SHARED_GROUPS_ENTRY_FORMAT = 17;
export const FACTS_ENTRY_FORMAT = 18;
export const DISRUPTIONS_ENTRY_FORMAT = 19;
export const TTL_ENTRY_FORMAT = 20;
export const PARTIES_ENTRY_FORMAT = 21;
export const AISLES_ENTRY_FORMAT = 22;
export const SWEEPS_ENTRY_FORMAT = 22;
export const LIST_SWAPS_ENTRY_FORMAT = 22;
export const LEVEL_32_ENTRY_FORMAT = 23;
export const LEVEL_33_ENTRY_FORMAT = 24;
/** The newest entry format that this program can apply. */
export const ENTRY_FORMAT_MAX = 24;

/**
 * The newest entry format of group 0 (PlacementEntry.format).
 * - 1: bootstrap, lines and group reports.
 * - 2: nodes and their health, operators, settings and levels; a bootstrap above level 1; lines and reports after a recovery;
 *   reports of recovered groups with their previous ack quorum.
 * - 3: node address changes; removing a lost node before it has a replacement, or giving its addresses to the replacement.
 * - 4: alternative station names.
 * - 5: the sales mode.
 * - 6: the record of which lines have fares.
 * - 7: waiting rooms.
 * - 8: the cities, spellings and coordinates of stations.
 * - 9: preferred zones for leaders.
 * - 10: the wanted state of groups, requests of administrators, and changes of the default replication.
 * - 11: several new lines can share a group.
 * - 12: whether a continuous backup is expected, and the end of the stop of sales after a restore.
 * - 13: the transfers of stations, and whether a city is listed.
 * - 14: a waiting room can be extended and postponed, and a pause moves its end.
 * - 15: a command for all groups always allows the driver to lower their ack quorums, and a recovery of group 0 ends that permission.
 *   A waiting room can cover single runs of other service dates.
 *   Stations store their language, and the translations of their name, their city and the signs of their trains.
 * - 16: the reports of groups can redraw the routing table after a recovery. A recovery may allow that below level 31.
 *   The settings can list the trusted agencies. A line stores the date until which it serves each station.
 * - 17: a waiting room can replace another that has the same id.
 * - 18: the format of level 33. The settings record that the sales mode `open` was chosen, and how gateways name buyers.
 *   A line can be declared free.
 */
export const LOWERING_PLACEMENT_FORMAT = 15;
export const LEVEL_33_PLACEMENT_FORMAT = 18;
export const PLACEMENT_FORMAT = 18;

/** Returns which rules hold in a format, given the first format of each rule. */
export function rulesAt<Rule extends string>(format: number, firstFormatOf: Record<Rule, number>) {
  const rules = Object.entries<number>(firstFormatOf).map(([rule, first]) => [rule, format >= first]);
  return Object.fromEntries(rules) as Record<Rule, boolean>;
}

/** Computes a frozen value for each format in advance, so that a look-up allocates nothing. A format above `newest` gets the last. */
export function byFormat<T>(newest: number, compute: (format: number) => T): (format: number) => Readonly<T> {
  const table = Array.from({ length: newest + 1 }, (_, format) => Object.freeze(compute(format)));
  return (format) => table[Math.min(format, newest)]!;
}

// --- stored data ---

/** The format of the rows of tickets, plain keys and placement. There has been only one. */
export const ROWS_FORMAT = 1;
/** The format of a replica's state when it is sent to another node or written to a file. There has been only one. */
export const STATE_FORMAT = 1;
/**
 * The formats of a node's data directory: its files, tables and records. A node raises an older directory to 17 when it
 * opens it.
 * - 1: the initial format.
 * - 2: records of a recovery from lost quorum.
 * - 3: rows shared by several orders.
 * - 4: orders with a price or with pending notifications.
 * - 5: plain keys in a key tree.
 * - 6: orders with refund terms.
 * - 7: runs with sale times or amendments.
 * - 8: runs and orders with the fields of entry format 13.
 * - 9: revisions, and plain keys with an expiry or a tombstone.
 * - 10: linked orders and waitlists.
 * - 11: the holders and queues of locks.
 * - 12: groups that several lines share.
 * - 13: runs and orders with the fields of entry format 18.
 * - 14: orders with the fields of entry format 19.
 * - 15: the cluster level is at least 30. An older version checks the level only after it has written to the directory.
 * - 16: the cluster level is at least 31, or the node has taken part in a recovery that changes key ranges.
 * - 17: the cluster level is at least 32, or a release whose floor is 32 has opened the directory.
 * - 18: the cluster level is at least 33.
 */
export const DIRECTORY_FORMAT = 18;
/** The lowest format of a directory whose node knows of this cluster level. Every new level needs a new directory format. */
export const directoryFormatOf = (level: number): number => formatsOf(Math.max(FLOOR_LEVEL, level)).directory;
/**
 * The format of a node's local index of each run (one train on one date). Changing it needs no new cluster level, because a node
 * rebuilds an index that has any other format.
 */
export const RUN_INDEX_FORMAT = 1;
/**
 * The format of the manifest in a cluster snapshot's folder.
 * - 1: the initial format.
 * - 2: rows may contain boarding and alighting restrictions, which older versions would drop on restore.
 * - 3: orders may share rows, which older versions would not recognise as orders.
 * - 4: orders may have a price and pending refunds, which older versions would lose.
 * - 5: plain keys may be stored in key trees, and in several groups.
 * - 6: orders may have refund terms, which older versions would lose.
 * - 7: runs may have sale times and amendments, which older versions would ignore.
 * - 8: runs and orders may have the fields of entry format 13, such as a suspension, which older versions would lose.
 * - 9: rows may have revisions, expiry times and tombstones. Older versions would take a tombstone for a key with an empty value.
 * - 10: orders may have links or wait for seats, which older versions would lose or take for damage.
 * - 11: plain keys may have the holder and queue of a lock, which older versions would lose.
 * - 12: several lines may share a group, in which older versions would sell unregistered lines and lose the removal marks.
 * - 13: the manifest may list pending erasures, which older versions would not repeat.
 * - 14: runs and orders may have the fields of entry format 18, such as waivers, which older versions would lose.
 * - 15: a waiting order may have left its run's waitlist, which older versions would take for damage.
 * - 16: the cluster level is at least 29. Older versions do not check the level, and would restore a cluster that they cannot run.
 * - 17: the cluster level is at least 32.
 * - 18: the cluster level is at least 33.
 */
export const MANIFEST_FORMAT = 18;
/** A cluster whose level is held can return to the older release, which must then be able to restore its snapshots. */
export const manifestFormatOf = (level: number): number => formatsOf(Math.max(FLOOR_LEVEL, level)).manifest;
/**
 * The formats of a recovery plan. A plan has the lowest format that covers its contents.
 * - 1: each group continues from one replica.
 * - 2: key ranges change, or running groups are repaired.
 */
export const FIRST_RECOVERY_PLAN_FORMAT = 1;
export const RECOVERY_PLAN_FORMAT = 2;
/** The format of a file that `railkv archive` writes. There has been only one. */
export const ARCHIVE_FORMAT = 1;
/** The format of the list that `railkv check --save` writes for offline ticket checks. There has been only one. */
export const TICKET_LIST_FORMAT = 1;
/** The format of the machine.json that `railkv deploy` writes into a machine's folder. There has been only one. */
export const MACHINE_FORMAT = 1;
/** The format of the deployment.json in which `railkv deploy` records its decisions. There has been only one. */
export const DEPLOYMENT_FORMAT = 1;
/**
 * The formats of the Secret in which the Helm chart records its nodes. A record keeps the format with which it was created.
 * - 1: the initial format.
 * - 2: the files of the initial data are compressed with gzip, and a record can describe a restore.
 */
export const FIRST_NODE_RECORD_FORMAT = 1;
export const NODE_RECORD_FORMAT = 2;

// --- cluster levels, which enable features ---

/**
 * A cluster has one level, which is stored in group 0 and never decreases. The leader of group 0 raises it once every node that
 * has not been removed supports the next level. An entry of a newer format is proposed only after the cluster has reached its
 * level.
 */
export const FIRST_LEVEL = 1;
/** The level of the previous release. This program reads what every level stored, but writes only from this one on. */
export const FLOOR_LEVEL = 32;

/** The formats that each level writes, starting with the floor. */
const LEVELS: readonly LevelFormats[] = [
  { entry: 23, placement: 17, directory: 17, manifest: 17 },
  { entry: 24, placement: 18, directory: 18, manifest: 18 },
];

/** The cluster level that introduced a feature. Those below the floor only decide how the stored entries of group 0 are applied. */
export const LEVEL_OF = {
  lateLearners: 9,
  intents: 22,
  orderedRequests: 27,
  lastAckQuorumWins: 30,
  undoneRequestsStay: 30,
  /** A run records what its source last said. */
  sources: 33,
  /** One line's fares end the free sale on all lines, and a notification service ends the sales mode `open` unless it was chosen. */
  safeSales: 33,
  /** The cluster stores how gateways name buyers. */
  buyerNaming: 33,
  /** Coaches have plans and compartments, and blocks have an access. */
  places: 33,
  /** A group's list of requests keeps the one that was running when group 0 adopted four others. */
  stoppedRequestsStay: 33,
} as const;

/** The peer protocol versions and cluster level that one program supports. */
export interface Versions {
  readonly protocolMin: number;
  readonly protocolMax: number;
  /** The highest supported cluster level. */
  readonly level: number;
}

export const VERSIONS: Versions = {
  protocolMin: PREVIOUS_PROTOCOL,
  protocolMax: PROTOCOL,
  level: FLOOR_LEVEL + LEVELS.length - 1,
};

export interface LevelFormats {
  readonly entry: number;
  readonly placement: number;
  readonly directory: number;
  readonly manifest: number;
}

/**
 * Returns the formats that a level writes. For a level above this program's, it returns the newest formats that it knows.
 */
export function formatsOf(level: number): LevelFormats {
  const formats = LEVELS[Math.min(level, VERSIONS.level) - FLOOR_LEVEL];
  if (formats === undefined) throw new RangeError(`level ${level} is below the floor`);
  return formats;
}

/** Encodes level 1 as 0 (absent), so that its rows and messages are identical to those of versions that predate levels. */
export const levelToWire = (level: number): number => (level === FIRST_LEVEL ? 0 : level);
export const levelFromWire = (wire: number | null | undefined): number => Math.max(FIRST_LEVEL, wire ?? 0);

const FORMAT_TAG = 0x08; // The protobuf tag of `format` (field 1, varint). It is the first byte of every entry that has a format.

/** Reads the format of any group's entry without decoding it, so that an undecodable entry can still be recognised as too new. */
export function entryFormat(data: Uint8Array): number {
  if (data[0] !== FORMAT_TAG) return 0;
  let format = 0;
  let factor = 1;
  for (let at = 1; at <= 5; at += 1) {
    const byte = data[at] ?? 0;
    format += (byte % 128) * factor;
    if (byte < 128) return format;
    factor *= 128;
  }
  return format;
}

/** The format of the objects of a continuous backup: their encryption, the segments and the bases. */
export const BACKUP_FORMAT = 1;
