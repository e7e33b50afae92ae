/** Opens a data directory: checks its identity, verifies both databases, and finishes operations that a crash interrupted. */

import type { Env } from '../env/env.js';
import { fail } from '../env/invariant.js';
import type { GroupId, ReplicaId } from '../raft/ids.js';
import { withFatalReads } from './directory/fatal-reads.js';
import { withFormatUpgrade } from './directory/format-upgrade.js';
import { checkIdentity, OpenIdentity, raiseIncarnation, readIdentity } from './directory/identity.js';
import { PeerBootIds } from './directory/peer-boot-ids.js';
import { giveUpReserve, giveUpReserveWhenFull, keepReserve, noSpaceToStart } from './directory/reserve.js';
import type { Disk, DiskProbe, Engine } from './engine.js';
import { type Discarded, isDiscardReason } from './group-recovery.js';
import type { StoreLimits } from './limits.js';
import { type RecoveredRecords, recoverEntries, recoverRecords } from './log/log-recovery.js';
import { startLog } from './log/log-start.js';
import { LogStore } from './log/log-store.js';
import { SLOTS_FILE, SlotFile } from './log/slot-file.js';
import { type GroupFindings, judge, type RecoveredReplica } from './node-recovery.js';
import { decodeDamage, decodeRecovery, decodeTombstone, type RecoveryRecord } from './replica-records.js';
import { decodeIntent, installRows, type SnapshotIntent } from './snapshot/snapshot-install.js';
import { readStaged, type Staged, Staging, stagedGroups } from './snapshot/staging.js';
import type { GroupMeta } from './state/group-meta.js';
import { stagedRange } from './state/physical-key.js';
import { metadataOf } from './state/snapshot-export.js';
import { recoverMetas } from './state/state-recovery.js';
import { StateStore } from './state/state-store.js';
import { isOutOfSpace, StoreError } from './store-error.js';

export interface OpenOptions {
  readonly cluster: string;
  readonly node: string;
  readonly env: Env;
  readonly limits?: Partial<StoreLimits>;
}

export interface NodeParts {
  readonly disk: Disk;
  readonly env: Env;
  readonly limits: StoreLimits;
  readonly identity: OpenIdentity;
  readonly slots: SlotFile;
  readonly peerBootIds: PeerBootIds;
  readonly probe: DiskProbe | undefined;
  readonly engines: readonly Engine[];
  readonly log: LogStore;
  readonly state: StateStore;
  readonly staging: Staging;
  readonly tombstones: Map<GroupId, ReplicaId>;
  readonly damaged: Set<GroupId>;
  /** The damaged replicas that are sound, because only a recovery has stopped them. */
  readonly discarded: Map<GroupId, Discarded>;
  readonly recoveries: Map<GroupId, RecoveryRecord>;
  readonly replicas: readonly RecoveredReplica[];
}

export async function openParts(disk: Disk, options: OpenOptions, limits: StoreLimits): Promise<NodeParts> {
  const { identity, file } = await readIdentity(disk);
  const engines: Engine[] = [];
  const files: { close(): Promise<void> }[] = [file];
  try {
    checkIdentity(identity, options);
    const slots = await openSlots(disk);
    files.push(slots);
    const { log } = options.env;
    const open = async (name: 'log' | 'state'): Promise<Engine> => {
      try {
        engines.push(await openExisting(disk, name));
        return withFatalReads(engines.at(-1)!, options.env);
      } catch (cause) {
        if (isOutOfSpace(cause) && (await giveUpReserve(disk, log))) return await open(name);
        throw cause;
      }
    };
    const logEngine = await open('log');
    const stateEngine = await open('state');
    await giveUpReserveWhenFull(disk, limits, log); // safe now, because holding the database locks excludes other processes
    const peerBootIds = await PeerBootIds.open(disk, options.env);
    files.push(peerBootIds);
    const probe = disk.openProbe && (await disk.openProbe());
    if (probe !== undefined) files.push(probe);
    const bootId = 1 + Math.floor(options.env.random.next() * 2 ** 32);
    const records = await recoverRecords(logEngine, slots.payload, limits.chunkBytes);
    const booted = await raiseIncarnation(file, identity, bootId, records.head.seq);
    const raised = new OpenIdentity(file, booted, options.env);
    const recovery = new Recovery(
      disk,
      logEngine,
      withFormatUpgrade(stateEngine, raised),
      slots,
      options,
      limits,
    );
    const recovered = await recovery.run(records);
    await keepReserve(disk, limits);
    return {
      disk,
      env: options.env,
      limits,
      identity: raised,
      slots,
      peerBootIds,
      probe,
      engines,
      ...recovered,
    };
  } catch (error) {
    // Release everything, so that an audit or a newer binary can open the directory.
    for (const engine of engines) await engine.close();
    for (const opened of files) await opened.close();
    throw isOutOfSpace(error) ? await noSpaceToStart(disk, limits, { cause: error }) : error;
  }
}

/**
 * The error for a missing file or database. Without it the node cannot know its votes and acknowledged entries, so it must not
 * start.
 */
const missing = (what: string, cause: StoreError): StoreError =>
  new StoreError(
    'NOT_FOUND',
    `${what} of this node is missing. If it was moved, or its file system is not mounted, restore it and start the node again. If it ` +
      'is permanently lost, remove the node from the cluster and let it join as a new one with an empty directory',
    { cause },
  );

async function openExisting(disk: Disk, name: 'log' | 'state'): Promise<Engine> {
  try {
    return await disk.openEngine(name, { create: false });
  } catch (error) {
    if (error instanceof StoreError && error.code === 'NOT_FOUND')
      throw missing(`the database "${name}"`, error);
    throw error;
  }
}

async function openSlots(disk: Disk): Promise<SlotFile> {
  try {
    return await SlotFile.open(disk, SLOTS_FILE);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    if (error.code === 'NOT_FOUND') throw missing(`the file "${SLOTS_FILE}"`, error);
    if (error.code !== 'DAMAGED') throw error;
    throw new StoreError(
      'DAMAGED',
      `the file "${SLOTS_FILE}" is corrupt, so the log cannot be checked for lost writes. Remove the node from the ` +
        'cluster and let it join as a new one with an empty directory',
      { cause: error },
    );
  }
}

type Recovered = Pick<
  NodeParts,
  'log' | 'state' | 'staging' | 'tombstones' | 'damaged' | 'discarded' | 'recoveries' | 'replicas'
>;

class Recovery {
  readonly #tombstones = new Map<GroupId, ReplicaId>();
  readonly #intents = new Map<GroupId, SnapshotIntent>();
  readonly #problems = new Map<GroupId, string>();
  readonly #metas = new Map<GroupId, GroupMeta>();
  readonly #damaged = new Set<GroupId>();
  readonly #discarded = new Map<GroupId, Discarded>();
  readonly #recoveries = new Map<GroupId, RecoveryRecord>();
  readonly #staging: Staging;

  constructor(
    private readonly disk: Disk,
    private readonly logEngine: Engine,
    private readonly stateEngine: Engine,
    private readonly slots: SlotFile,
    private readonly options: OpenOptions,
    private readonly limits: StoreLimits,
  ) {
    this.#staging = new Staging({ engine: stateEngine, env: options.env, limits });
  }

  async run(records: RecoveredRecords): Promise<Recovered> {
    const { limits } = this;
    for (const other of records.others) {
      if (other.kind === 'tombstone') this.#tombstones.set(other.group, decodeTombstone(other.value));
      else if (other.kind === 'intent') this.#intents.set(other.group, decodeIntent(other.value));
      else if (other.kind === 'recovery') this.#recoveries.set(other.group, decodeRecovery(other.value));
      else if (other.kind === 'damage') this.#problems.set(other.group, decodeDamage(other.value));
    }
    const log = this.#makeLog(records);
    const state = this.#makeState(log);
    await this.#readEntries(log, records);
    await log.confirmHead();
    for (const { group, meta, problem } of await recoverMetas(
      this.stateEngine,
      (group) => this.#intents.has(group),
      limits.chunkBytes,
    )) {
      if (meta !== undefined) this.#metas.set(group, meta);
      if (problem !== undefined && !this.#problems.has(group)) this.#problems.set(group, problem);
    }
    const replicas = await this.#settle(log, state, records);
    await this.#dropStaged();
    const staging = this.#staging;
    const tombstones = this.#tombstones;
    const damaged = this.#damaged;
    const recoveries = this.#recoveries;
    return { log, state, staging, tombstones, damaged, discarded: this.#discarded, recoveries, replicas };
  }

  #makeLog(records: RecoveredRecords): LogStore {
    const { logEngine: engine, slots, limits } = this;
    const log = new LogStore({
      engine,
      slots,
      records: records.table,
      seq: records.head.seq,
      slotSeq: records.slotSeq,
      env: this.options.env,
      limits,
    });
    for (const [group, record] of records.groups) log.adopt(group, record);
    return log;
  }

  #makeState(log: LogStore): StateStore {
    return new StateStore({
      engine: this.stateEngine,
      env: this.options.env,
      limits: this.limits,
      chainAt: async (group, index) => {
        const chain = await log.group(group).chainAt(index);
        if (chain === undefined) fail(`group ${group} has no entry ${index} that it could have applied`);
        return chain;
      },
      onCheckpoint: (meta) => {
        if (log.has(meta.group)) log.group(meta.group).setCheckpoint(metadataOf(meta));
      },
    });
  }

  async #readEntries(log: LogStore, { groups }: RecoveredRecords): Promise<void> {
    const { limits } = this;
    const { damaged, leftovers } = await recoverEntries(
      this.logEngine,
      groups,
      (group) => (log.has(group) ? log.group(group) : undefined),
      limits.chunkBytes,
      limits.logMemoryBytesMax / Math.max(1, groups.size),
    );
    for (const [group, reason] of damaged) this.#problems.set(group, reason);
    for (const [group, record] of groups) {
      if (damaged.has(group)) log.disown(group);
      else log.group(group).setRecord(record);
    }
    log.recount();
    for (const { group, to } of leftovers) await log.cleanLeftover(group, to);
  }

  /**
   * Deletes the received snapshots in the staging area, which by now are either installed or incomplete. Only a damaged replica
   * with an unfinished install keeps its snapshot.
   */
  async #dropStaged(): Promise<void> {
    for (const group of await stagedGroups(this.stateEngine)) {
      this.#staging.found(group);
      if (!(this.#damaged.has(group) && this.#intents.has(group))) await this.#staging.drop(group);
    }
  }

  #stagedOf(group: GroupId): Promise<Staged | undefined> {
    return this.#intents.has(group) ? readStaged(this.stateEngine, group) : Promise.resolve(undefined);
  }

  /** Determines the state of each group, and finishes its interrupted operation if there is one. */
  async #settle(log: LogStore, state: StateStore, { groups }: RecoveredRecords): Promise<RecoveredReplica[]> {
    const all = new Set([
      ...groups.keys(),
      ...this.#metas.keys(),
      ...this.#intents.keys(),
      ...this.#problems.keys(),
      ...this.#tombstones.keys(),
    ]);
    const order = [...all].sort((a, b) => a - b);
    // Claim every group's key ranges before deleting any rows, because a deletion spares only the ranges that other groups have
    // claimed.
    for (const group of order) {
      const ranges = [this.#metas.get(group)?.range, this.#intents.get(group)?.range].filter(
        (range) => range !== undefined,
      );
      if (ranges.length > 0) state.claim(group, ranges);
    }
    const replicas: RecoveredReplica[] = [];
    for (const group of order) {
      const leastReplica = this.#tombstones.get(group) ?? 0;
      if (leastReplica > 0) replicas.push({ kind: 'tombstone', group, leastReplica });
      const replica = await this.#settleGroup(log, state, {
        group,
        record: groups.get(group),
        log: log.has(group) ? log.group(group) : undefined,
        meta: this.#metas.get(group),
        intent: this.#intents.get(group),
        staged: await this.#stagedOf(group),
        leastReplica,
        problem: this.#problems.get(group),
        recovery: this.#recoveries.get(group),
      });
      if (replica !== undefined) replicas.push(replica);
    }
    return replicas;
  }

  async #settleGroup(
    log: LogStore,
    state: StateStore,
    found: GroupFindings,
  ): Promise<RecoveredReplica | undefined> {
    const { group } = found;
    const verdict = await judge(found);
    switch (verdict.kind) {
      case 'live':
        state.adopt(verdict.meta);
        return verdict;
      case 'startLog': {
        state.adopt(verdict.meta);
        const { replica, applied } = verdict.meta;
        await startLog(log, state, group, replica, applied);
        return { kind: 'live', group, replica, meta: verdict.meta };
      }
      case 'finishRecovery': {
        const { meta } = verdict;
        await state.writeMeta(meta);
        state.adopt(meta);
        return { kind: 'live', group, replica: meta.replica, meta };
      }
      case 'finishRemoval':
        await state.remove(group);
        return undefined;
      case 'damaged':
        if (isDiscardReason(found.problem)) {
          const sound = await judge({ ...found, problem: undefined });
          if (sound.kind === 'live') this.#discarded.set(group, { meta: sound.meta, log: log.group(group) });
        }
        this.#damaged.add(group);
        log.disown(group);
        return verdict;
      case 'finishInstall':
        return this.#finishInstall(log, state, verdict.staged);
      case 'uninitialised':
        return verdict;
      case 'nothing':
        return undefined;
    }
  }

  async #finishInstall(log: LogStore, state: StateStore, staged: Staged): Promise<RecoveredReplica> {
    const { meta } = staged;
    const { group, replica } = meta;
    // Copying the staged rows takes as much space again, and a failed write would end the process without naming an amount.
    const { disk, limits } = this;
    const dueBytes = await this.stateEngine.sizeOf(stagedRange(group));
    await giveUpReserveWhenFull(disk, limits, this.options.env.log, dueBytes);
    if (((await disk.freeBytes()) ?? Infinity) < limits.spaceScale * dueBytes)
      throw await noSpaceToStart(disk, limits, { dueBytes });
    try {
      await installRows({ log, state, staging: this.#staging }, staged);
      return { kind: 'live', group, replica, meta };
    } catch (error) {
      if (!(error instanceof StoreError) || error.code !== 'DAMAGED') throw error;
      this.#damaged.add(group);
      log.disown(group);
      return { kind: 'damaged', group, replica, reason: error.message, meta: undefined };
    }
  }
}
