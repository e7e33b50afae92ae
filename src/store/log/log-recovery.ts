/**
 * Reads and verifies the `log` database at start-up.
 *
 * LevelDB can silently lose data, and a replica that has forgotten a vote or an acknowledged entry would break Raft's safety.
 * There are two kinds of check:
 * - The head row holds the number of the latest batch and a digest of all metadata records. A separate file (the slot file) holds
 *   a copy of a head that was durable. If the digest is wrong, or the head row is older than that copy, data was lost. It is
 *   unknown which groups lost it, so the whole store counts as damaged.
 * - Each group's entries form a checksum chain. If a chain is broken, only that group's replica counts as damaged.
 */
import type { GroupId } from '../../raft/ids.js';
import { verifyChecksum } from '../checksum.js';
import type { Engine, Pair } from '../engine.js';
import { scanAll } from '../scan-all.js';
import { formatDigest, sameDigest } from '../state/digest.js';
import { StoreError } from '../store-error.js';
import type { GroupLog } from './group-log.js';
import {
  decodeEntry,
  decodeEntryKey,
  decodeGroupRecord,
  decodeHead,
  decodeHeadRow,
  decodeRecordKey,
  ENTRIES,
  type GroupRecord,
  HEAD_KEY,
  type Head,
  RECORDS,
  type RecordKind,
} from './log-layout.js';
import { RecordTable } from './record-table.js';

export interface RecoveredRecords {
  readonly head: Head;
  /** The sequence number of the batch recorded in the slot file. */
  readonly slotSeq: number;
  readonly table: RecordTable;
  readonly groups: ReadonlyMap<GroupId, GroupRecord>;
  /** The metadata records other than those of kind `group`, such as tombstones. They are verified but not decoded. */
  readonly others: readonly {
    readonly kind: RecordKind;
    readonly group: GroupId;
    readonly value: Uint8Array;
  }[];
}

function damaged(what: string): StoreError {
  return new StoreError(
    'DAMAGED',
    `the log of this node is damaged: ${what}. The node must not take part in Raft elections again. Keep the directory for investigation, remove the node ` +
      'from the cluster, and let it join as a new one with an empty directory',
  );
}

/** @param slot the newest payload of the slot file
 *  @throws StoreError DAMAGED */
export async function recoverRecords(
  engine: Engine,
  slot: Uint8Array,
  bytesMax: number,
): Promise<RecoveredRecords> {
  const [headValue] = await engine.getMany([HEAD_KEY]);
  if (headValue === undefined) throw damaged('its head is missing');
  const head = decodeHeadRow(headValue);
  if (head === undefined) throw damaged('its head is corrupt');
  const recorded = decodeHead(slot);
  if (recorded === undefined) throw damaged('the slot file has no valid head');
  if (head.seq < recorded.seq)
    throw damaged(`it ends at batch ${head.seq}, but batch ${recorded.seq} was durable`);
  if (head.seq === recorded.seq && !sameDigest(head.digest, recorded.digest))
    throw damaged(`batch ${head.seq} is not the one that was durable`);

  const table = new RecordTable();
  const groups = new Map<GroupId, GroupRecord>();
  const others: { kind: RecordKind; group: GroupId; value: Uint8Array }[] = [];
  for await (const pairs of scanAll(engine, RECORDS, bytesMax)) {
    for (const { key, value: sealed } of pairs) {
      const of = decodeRecordKey(key);
      const value = verifyChecksum(key, sealed);
      if (of === undefined || value === undefined)
        throw damaged(`record ${Buffer.from(key).toString('hex')} is corrupt`);
      table.put(of.kind, of.group, value);
      if (of.kind !== 'group') others.push({ ...of, value: value.slice() });
      else {
        const record = decodeGroupRecord(value);
        if (record === undefined) throw damaged(`the record of group ${of.group} cannot be read`);
        groups.set(of.group, record);
      }
    }
  }
  if (!sameDigest(table.digest, head.digest))
    throw damaged(
      `its records' digest is ${formatDigest(table.digest)}, the head says ${formatDigest(head.digest)}`,
    );
  return { head, slotSeq: recorded.seq, table, groups, others };
}

/** The result of one pass over all entries. */
export interface RecoveredEntries {
  /** The reason for each group whose log is corrupt. */
  readonly damaged: ReadonlyMap<GroupId, string>;
  /** Obsolete entries that an interrupted clean-up left on disk: those before the start of their log, and those of removed groups. */
  readonly leftovers: readonly { readonly group: GroupId; readonly to: number }[];
}

/** Verifies the checksum chain of one group, and appends the verified entries to its in-memory log. */
class ChainVerifier {
  #next: number;
  #chain: number;
  leftover = 0;
  problem: string | undefined;

  constructor(
    private readonly record: GroupRecord,
    private readonly log: GroupLog | undefined,
  ) {
    this.#next = record.start.index + 1;
    this.#chain = record.start.chain;
  }

  take(index: number, { key, value }: Pair): void {
    if (index <= this.record.start.index) {
      this.leftover = index;
      return;
    }
    if (this.problem !== undefined) return;
    if (index > this.record.last)
      this.problem = `entry ${index} lies beyond the last index ${this.record.last}`;
    else if (index !== this.#next) this.problem = `entry ${this.#next} is missing`;
    else {
      const decoded = decodeEntry(key, value, this.#chain);
      if (decoded === undefined) {
        this.problem = `entry ${index} is corrupt or does not follow entry ${index - 1}`;
        return;
      }
      this.#chain = decoded.chain;
      this.#next += 1;
      this.log?.append([decoded.entry], [decoded.chain]);
    }
  }

  finish(): string | undefined {
    if (this.problem !== undefined) return this.problem;
    if (this.#next <= this.record.last) return `entry ${this.#next} is missing`;
    return this.#chain === this.record.chain
      ? undefined
      : `the last entry ${this.record.last} does not have the recorded checksum`;
  }
}

/**
 * Reads and verifies the entries of all groups.
 * @param logOf returns the in-memory log that receives a group's entries. Each log keeps at most `bytesPerGroup` bytes of them.
 */
export async function recoverEntries(
  engine: Pick<Engine, 'scan'>,
  groups: ReadonlyMap<GroupId, GroupRecord>,
  logOf: (group: GroupId) => GroupLog | undefined,
  bytesMax: number,
  bytesPerGroup: number,
): Promise<RecoveredEntries> {
  const verifiers = new Map<GroupId, ChainVerifier>();
  for (const [group, record] of groups) verifiers.set(group, new ChainVerifier(record, logOf(group)));
  const leftovers = new Map<GroupId, number>();
  for await (const pairs of scanAll(engine, ENTRIES, bytesMax)) {
    for (const pair of pairs) {
      const at = decodeEntryKey(pair.key);
      if (at === undefined) continue; // not an entry key, so it is never read
      const verifier = verifiers.get(at.group);
      if (verifier === undefined) leftovers.set(at.group, at.index);
      else {
        verifier.take(at.index, pair);
        if (verifier.leftover > 0) leftovers.set(at.group, verifier.leftover);
      }
    }
    for (const group of new Set(pairs.map(({ key }) => decodeEntryKey(key)?.group))) {
      const log = group === undefined ? undefined : logOf(group);
      if (log !== undefined && log.memoryBytes > bytesPerGroup)
        log.dropOlder(log.memoryBytes - bytesPerGroup);
    }
  }
  const problems = new Map<GroupId, string>();
  for (const [group, verifier] of verifiers) {
    const problem = verifier.finish();
    if (problem !== undefined) problems.set(group, problem);
  }
  return { damaged: problems, leftovers: [...leftovers].map(([group, to]) => ({ group, to })) };
}
