/**
 * The offline audit: verifies everything that can be verified in the data directory of a stopped node, and refuses a directory
 * that is in use. The audit itself writes nothing, but LevelDB has no read-only mode and replays its write-ahead log into tables
 * when it opens.
 */
import type { GroupId, LogIndex, ReplicaId, Term } from '../raft/ids.js';
import { type NodeIdentity, readIdentity } from './directory/identity.js';
import type { Disk, Engine } from './engine.js';
import { GroupLog } from './log/group-log.js';
import { type RecoveredRecords, recoverEntries, recoverRecords } from './log/log-recovery.js';
import { SLOTS_FILE, SlotFile } from './log/slot-file.js';
import { judge, type Verdict } from './node-recovery.js';
import { decodeDamage, decodeRecovery, decodeTombstone, type RecoveryRecord } from './replica-records.js';
import { scanAll } from './scan-all.js';
import { decodeIntent } from './snapshot/snapshot-install.js';
import { readRows, readStaged, type Staged, stagedGroups } from './snapshot/staging.js';
import { type Digest, formatDigest } from './state/digest.js';
import type { GroupMeta } from './state/group-meta.js';
import {
  ownedSpans,
  type Span,
  subtract,
  TABLE_DIGESTS,
  TABLE_ROWS,
  tableRange,
} from './state/physical-key.js';
import { verifiedRows } from './state/snapshot-export.js';
import { recoverMetas } from './state/state-recovery.js';
import { StoreError } from './store-error.js';

const CHUNK_BYTES = 1 << 20;

interface Verified {
  readonly rows: number;
  readonly problem: string | undefined;
}

export interface AuditedGroup {
  readonly kind: 'group';
  readonly group: GroupId;
  readonly replica: ReplicaId;
  readonly state: Exclude<Verdict['kind'], 'nothing'>;
  readonly term: Term;
  readonly commit: LogIndex;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly applied: LogIndex;
  /** The number of rows read, digest rows included. */
  readonly rows: number;
  /** The digest of the rows at index `applied`, in hex. It is equal on all replicas that have applied up to that index. */
  readonly digest: string;
  /**
   * The log's running checksum (each entry's CRC is seeded with the previous one) at index `applied`, in hex. It is equal on all
   * replicas that have applied that entry.
   */
  readonly chain: string;
}

export type AuditFinding =
  | { readonly kind: 'identity'; readonly identity: NodeIdentity }
  | AuditedGroup
  | { readonly kind: 'tombstone'; readonly group: GroupId; readonly leastReplica: ReplicaId }
  /** Corrupt or inconsistent data. */
  | { readonly kind: 'problem'; readonly where: string; readonly what: string }
  /** Harmless leftovers, or an interrupted operation that the next start will finish. */
  | { readonly kind: 'note'; readonly where: string; readonly what: string };

/** @throws StoreError LOCKED while a node runs there, NOT_FOUND, NEWER_FORMAT */
export async function* audit(disk: Disk): AsyncGenerator<AuditFinding, void> {
  const { identity, file } = await readIdentity(disk);
  await file.close();
  yield { kind: 'identity', identity };
  const engines: Engine[] = [];
  try {
    const broken = yield* brokenFiles(disk);
    if (broken) return; // LevelDB may abort the process if it reads a corrupt table
    for (const name of ['log', 'state'] as const)
      engines.push(await disk.openEngine(name, { create: false }));
    const [log, state] = engines;
    if (log !== undefined && state !== undefined) yield* new Audit(disk, log, state).run();
  } catch (error) {
    // LevelDB itself could not read the data, so the audit cannot continue.
    yield { kind: 'problem', where: 'store', what: damageOf(error) };
  } finally {
    for (const engine of engines) await engine.close();
  }
}

/** Reports the corrupt files of both databases. @throws StoreError LOCKED if a node is running */
async function* brokenFiles(disk: Disk): AsyncGenerator<AuditFinding, boolean> {
  const findings: AuditFinding[] = [];
  for (const where of ['log', 'state'] as const)
    for (const what of (await disk.damagedFiles?.(where)) ?? [])
      findings.push({ kind: 'problem', where, what });
  yield* findings;
  return findings.length > 0;
}

const damageOf = (error: unknown): string => {
  if (error instanceof StoreError && error.code === 'DAMAGED') return error.message;
  throw error;
};

class Audit {
  readonly #logs = new Map<GroupId, GroupLog>();

  constructor(
    private readonly disk: Disk,
    private readonly logEngine: Engine,
    private readonly stateEngine: Engine,
  ) {}

  async *run(): AsyncGenerator<AuditFinding, void> {
    const slot = yield* this.#slots();
    let records: RecoveredRecords | undefined;
    if (slot !== undefined) {
      try {
        records = await recoverRecords(this.logEngine, slot, CHUNK_BYTES);
      } catch (error) {
        yield { kind: 'problem', where: 'log', what: damageOf(error) };
      }
    }
    if (records === undefined) yield* this.#rowsAlone();
    else yield* this.#groups(records);
  }

  async *#slots(): AsyncGenerator<AuditFinding, Uint8Array | undefined> {
    try {
      const file = await SlotFile.open(this.disk, SLOTS_FILE);
      await file.close();
      if (!file.readable.every(Boolean))
        yield { kind: 'note', where: SLOTS_FILE, what: 'one slot is torn, and the other is intact' };
      return file.payload;
    } catch (error) {
      if (!(error instanceof StoreError) || error.code === 'UNUSABLE') throw error;
      yield { kind: 'problem', where: SLOTS_FILE, what: error.message };
      return undefined;
    }
  }

  /** Verifies the rows against their own digests, which is still possible when the log database is corrupt. */
  async *#rowsAlone(): AsyncGenerator<AuditFinding, void> {
    for (const { group, meta, problem } of await recoverMetas(this.stateEngine, () => false, CHUNK_BYTES)) {
      const where = `group ${group}`;
      if (problem !== undefined) yield { kind: 'problem', where, what: problem };
      if (meta === undefined) continue;
      const what = (await this.#verifyRows(meta)).problem;
      if (what !== undefined) yield { kind: 'problem', where, what };
    }
  }

  #verifyRows(meta: GroupMeta): Promise<Verified> {
    return this.#verify(verifiedRows(this.stateEngine, meta, CHUNK_BYTES));
  }

  #verifyStaged(staged: Staged): Promise<Verified> {
    return this.#verify(readRows(this.stateEngine, staged, CHUNK_BYTES));
  }

  async #verify(chunks: AsyncIterable<readonly unknown[]>): Promise<Verified> {
    let rows = 0;
    try {
      for await (const chunk of chunks) rows += chunk.length;
      return { rows, problem: undefined };
    } catch (error) {
      return { rows, problem: damageOf(error) };
    }
  }

  async *#groups(records: RecoveredRecords): AsyncGenerator<AuditFinding, void> {
    for (const [group, record] of records.groups)
      this.#logs.set(
        group,
        new GroupLog(group, record, this.logEngine, CHUNK_BYTES, () => Promise.resolve()),
      );
    const logOf = (group: GroupId) => this.#logs.get(group);
    const entries = await recoverEntries(this.logEngine, records.groups, logOf, CHUNK_BYTES, 0);
    for (const { group, to } of entries.leftovers)
      yield {
        kind: 'note',
        where: `group ${group}`,
        what: `entries up to ${to} are obsolete and will be deleted at the next start`,
      };
    const of = <T>(kind: string, decode: (value: Uint8Array) => T): Map<GroupId, T> =>
      new Map(
        records.others
          .filter((other) => other.kind === kind)
          .map(({ group, value }) => [group, decode(value)]),
      );
    const tombstones = of('tombstone', decodeTombstone);
    const intents = of('intent', decodeIntent);
    const marked = of('damage', decodeDamage);
    const recoveries = of('recovery', decodeRecovery);
    for (const [group, leastReplica] of tombstones) yield { kind: 'tombstone', group, leastReplica };

    const metas = await recoverMetas(this.stateEngine, (group) => intents.has(group), CHUNK_BYTES);
    const claimed: Span[] = [];
    for (const { meta } of metas) if (meta !== undefined) claimed.push(...ownedSpans(meta.group, meta.range));
    for (const [group, { range }] of intents) claimed.push(...ownedSpans(group, range));

    const byGroup = new Map(metas.map((row) => [row.group, row]));
    const all = [...new Set([...records.groups.keys(), ...byGroup.keys(), ...intents.keys()])].sort(
      (a, b) => a - b,
    );
    for (const group of all) {
      const broken = entries.damaged.get(group);
      const found = byGroup.get(group);
      yield* this.#group(group, records, {
        meta: found?.meta,
        intent: intents.get(group),
        staged: intents.has(group) ? await readStaged(this.stateEngine, group) : undefined,
        leastReplica: tombstones.get(group) ?? 0,
        problem: marked.get(group) ?? broken ?? found?.problem,
        recovery: recoveries.get(group),
        chainBroken: broken !== undefined,
      });
    }
    for (const group of await stagedGroups(this.stateEngine))
      if (!intents.has(group))
        yield {
          kind: 'note',
          where: `group ${group}`,
          what: 'an obsolete or incomplete staged snapshot will be deleted at the next start',
        };
    yield* this.#unowned(claimed);
  }

  async *#group(
    group: GroupId,
    records: RecoveredRecords,
    found: {
      meta: GroupMeta | undefined;
      intent: ReturnType<typeof decodeIntent> | undefined;
      staged: Staged | undefined;
      leastReplica: ReplicaId;
      problem: string | undefined;
      recovery: RecoveryRecord | undefined;
      chainBroken: boolean;
    },
  ): AsyncGenerator<AuditFinding, void> {
    const where = `group ${group}`;
    const record = records.groups.get(group);
    const log = found.chainBroken ? undefined : this.#logs.get(group);
    const verdict = await judge({ ...found, group, record, log });
    if (verdict.kind === 'nothing') return;
    // After a lost quorum, the group was recovered from another node's replica. This replica was abandoned, so its damage is only
    // a note.
    const ended = found.recovery !== undefined && found.recovery.takeover === undefined;
    if (verdict.kind === 'damaged') yield { kind: ended ? 'note' : 'problem', where, what: verdict.reason };
    const installs = verdict.kind === 'finishInstall';
    if (installs)
      yield {
        kind: 'note',
        where,
        what: `the next start will finish installing the snapshot at index ${verdict.staged.meta.applied.index}`,
      };
    if (['startLog', 'finishRemoval', 'finishRecovery'].includes(verdict.kind))
      yield { kind: 'note', where, what: 'the next start will finish an operation that a crash interrupted' };
    const meta = installs ? verdict.staged.meta : found.meta;
    const cut = found.intent !== undefined || verdict.kind === 'finishRemoval';
    let rows: Verified = { rows: 0, problem: undefined };
    if (installs) rows = await this.#verifyStaged(verdict.staged);
    else if (meta !== undefined && !cut) rows = await this.#verifyRows(meta);
    if (rows.problem !== undefined && rows.problem !== found.problem)
      yield { kind: 'problem', where, what: rows.problem };
    yield {
      kind: 'group',
      group,
      replica: record?.replica ?? meta?.replica ?? found.intent?.replica ?? 0,
      state: rows.problem === undefined ? verdict.kind : 'damaged',
      term: record?.hardState.term ?? 0,
      commit: record?.hardState.commit ?? 0,
      firstIndex: (record?.start.index ?? 0) + 1,
      lastIndex: record?.last ?? 0,
      applied: meta?.applied.index ?? 0,
      rows: rows.rows,
      digest: formatDigest(meta?.digest ?? NO_DIGEST),
      chain: (meta?.chain ?? 0).toString(16).padStart(8, '0'),
    };
  }

  async *#unowned(claimed: readonly Span[]): AsyncGenerator<AuditFinding, void> {
    let count = 0;
    for (const span of subtract([{ from: '', to: '\u00ff' }], claimed))
      for (const table of [TABLE_DIGESTS, TABLE_ROWS])
        for await (const pairs of scanAll(this.stateEngine, tableRange(table, span), CHUNK_BYTES))
          count += pairs.length;
    if (count > 0) yield { kind: 'note', where: 'state', what: `${count} rows belong to no group here` };
  }
}

const NO_DIGEST: Digest = { high: 0, low: 0 };
