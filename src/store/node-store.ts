/**
 * An open data directory with its identity and both databases. It implements the operations that span both databases: creating,
 * splitting, installing and removing replicas. Each of them survives a crash at any write.
 */

import { die } from '../env/end-process.js';
import { fail } from '../env/invariant.js';
import { pb } from '../proto/index.js';
import { directoryFormatOf } from '../proto/versions.js';
import type { GroupId, LogIndex, ReplicaId } from '../raft/ids.js';
import type { KeyRange } from '../rules/cluster/range-map.js';
import { DirectoryWatch } from './directory/directory-watch.js';
import { createIdentity, type NodeIdentity, readIdentity } from './directory/identity.js';
import { PeerBootIds } from './directory/peer-boot-ids.js';
import { keepReserve } from './directory/reserve.js';
import type { Disk, DiskProbe } from './engine.js';
import { type Discarded, giveUp, type LogEnd, logEnd, type Takeover, takeOver } from './group-recovery.js';
import { STORE_LIMITS, type StoreLimits } from './limits.js';
import { encodeHead, encodeHeadRow, firstChain, HEAD_KEY } from './log/log-layout.js';
import { startLog } from './log/log-start.js';
import type { LogStore } from './log/log-store.js';
import { SLOTS_FILE, SlotFile } from './log/slot-file.js';
import { type NodeParts, type OpenOptions, openParts } from './node-opening.js';
import type { RecoveredReplica } from './node-recovery.js';
import { Reclaimer, type SpaceGuard } from './reclaimer.js';
import { encodeDamage, encodeTombstone, type RecoveryRecord } from './replica-records.js';
import { loadRows } from './snapshot/load-rows.js';
import { encodeIntent, finishInstall, installRows, metaOfHeader } from './snapshot/snapshot-install.js';
import type { Staged, Staging } from './snapshot/staging.js';
import { type SpaceThresholds, spaceThresholds } from './space-budget.js';
import { ZERO_DIGEST } from './state/digest.js';
import type { GroupMeta, GroupSeed } from './state/group-meta.js';
import { type SplitRequest, split } from './state/group-split.js';
import type { GroupState } from './state/group-state.js';
import type { StateStore } from './state/state-store.js';
import { StoreError } from './store-error.js';

export type { NodeIdentity } from './directory/identity.js';
export type { RecoveredReplica } from './node-recovery.js';
export type { SplitRequest } from './state/group-split.js';

export type Refusal =
  /** Other local replicas own part of the range. Retry once their split is applied or the stale replica is removed. */
  | { readonly kind: 'overlap'; readonly groups: readonly GroupId[] }
  | { readonly kind: 'tombstoned'; readonly leastReplica: ReplicaId }
  /** The group already has state here that is at least as new, or a damaged replica that must be removed first. */
  | { readonly kind: 'exists' };

export type StageResult = { readonly kind: 'staged'; readonly staged: Staged } | Refusal;
export type InstallResult = { readonly kind: 'installed'; readonly meta: GroupMeta } | Refusal;
export type CreateResult = { readonly kind: 'created'; readonly state: GroupState } | Refusal;

export class NodeStore {
  /** The children of splits in progress. Their rows exist before their logs do. */
  readonly #splitChildren = new Set<GroupId>();

  readonly #watch: DirectoryWatch;
  readonly #reclaimers: readonly Reclaimer[];

  private constructor(private readonly parts: NodeParts) {
    const { disk, env, engines, log, state, staging, limits } = parts;
    this.#watch = new DirectoryWatch(disk, env);
    const held = [() => log.holdings(), () => [...state.holdings(), ...staging.holdings()]];
    this.#reclaimers = engines.map(
      (engine, at) => new Reclaimer({ env, engine, holdings: held[at]!, worthBytes: limits.reclaimBytes }),
    );
  }

  /** Creates an empty store. Only `init` and joins call it. @throws StoreError ALREADY_EXISTS */
  static async create(
    disk: Disk,
    identity: { readonly cluster: string; readonly node: string },
    limits: Partial<StoreLimits> = {},
  ): Promise<void> {
    if (await disk.exists())
      throw new StoreError(
        'ALREADY_EXISTS',
        'this directory is not empty: a store is created only once. To use it, start the node. To create a new one, choose an empty directory',
      );
    const head = { seq: 0, digest: ZERO_DIGEST };
    const state = await disk.openEngine('state', { create: true });
    await state.close();
    const log = await disk.openEngine('log', { create: true });
    await log.write([{ type: 'put', key: HEAD_KEY, value: encodeHeadRow(head) }], { sync: true });
    await log.close();
    await (await SlotFile.create(disk, SLOTS_FILE, encodeHead(head))).close();
    await PeerBootIds.create(disk);
    await keepReserve(disk, { ...STORE_LIMITS, ...limits });
    await createIdentity(disk, identity.cluster, identity.node); // written last, because it marks the store as complete
  }

  /** Reads the identity file without opening the databases. @throws StoreError NOT_FOUND, DAMAGED, NEWER_FORMAT */
  static async identityOf(disk: Disk): Promise<NodeIdentity> {
    const { identity, file } = await readIdentity(disk);
    await file.close();
    return identity;
  }

  /**
   * Durably increments the node's incarnation number, verifies the directory, the logs and the metadata of each group, and finishes
   * operations that a crash interrupted. The groups' data rows are verified later, when they are read.
   * @throws StoreError NOT_FOUND, LOCKED, WRONG_CLUSTER, WRONG_NODE, NEWER_FORMAT or DAMAGED, with the next step in the message
   */
  static async open(disk: Disk, options: OpenOptions): Promise<NodeStore> {
    return new NodeStore(await openParts(disk, options, { ...STORE_LIMITS, ...options.limits }));
  }

  get identity(): NodeIdentity {
    return this.parts.identity.current;
  }

  get incarnation(): number {
    return this.identity.incarnation;
  }

  /** Makes the versions that lack this cluster level refuse the directory. The write happens in the background. */
  noteLevel(level: number): void {
    const format = directoryFormatOf(level);
    if (format > this.identity.format) void this.parts.identity.raiseFormat(format);
  }

  /** The boot records of the cluster's nodes. */
  get peerBootIds(): PeerBootIds {
    return this.parts.peerBootIds;
  }

  get probe(): DiskProbe | undefined {
    return this.parts.probe;
  }

  get log(): LogStore {
    return this.parts.log;
  }

  get state(): StateStore {
    return this.parts.state;
  }

  get staging(): Readonly<Pick<Staging, 'receivedBytes' | 'uncopiedBytes'>> {
    return this.parts.staging;
  }

  /** The replicas found when the store was opened, ordered by group. The list is not updated afterwards. */
  replicas(): readonly RecoveredReplica[] {
    return this.parts.replicas;
  }

  /** The lowest replica id of the group that this node accepts. It is 0 if the group was never removed here. */
  leastReplica(group: GroupId): ReplicaId {
    return this.parts.tombstones.get(group) ?? 0;
  }

  /** The other groups whose local replicas (live, damaged or being installed) own part of the range. */
  overlapping(group: GroupId, range: KeyRange): readonly GroupId[] {
    return this.state.overlapping(group, range);
  }

  #refusal(group: GroupId, replica: ReplicaId, range: KeyRange): Refusal | undefined {
    const leastReplica = this.leastReplica(group);
    if (replica < leastReplica) return { kind: 'tombstoned', leastReplica };
    if (this.parts.damaged.has(group) && !this.discarded.has(group)) return { kind: 'exists' };
    if (this.#splitChildren.has(group)) return { kind: 'overlap', groups: [] };
    const groups = this.overlapping(group, range);
    return groups.length > 0 ? { kind: 'overlap', groups } : undefined;
  }

  /** Creates the replica of a brand-new group. It has no rows, and an empty log that starts at `seed.applied`. */
  async createGroup(seed: GroupSeed): Promise<CreateResult> {
    const { group, replica, applied } = seed;
    const refused = this.#refusal(group, replica, seed.range);
    if (refused !== undefined) return refused;
    if (this.state.claimed(group).length > 0) return { kind: 'exists' };
    const waiting = this.log.has(group) ? this.log.group(group).replica : replica;
    if (waiting > replica) return { kind: 'exists' };
    if (waiting < replica) await this.removeGroup(group, replica);
    const chain = firstChain(group, applied.index, applied.term);
    await this.state.createEmpty({ ...seed, digest: ZERO_DIGEST, chain });
    await this.#startLog(group, replica, applied);
    return { kind: 'created', state: this.state.openGroup(group) };
  }

  #startLog(group: GroupId, replica: ReplicaId, at: GroupMeta['applied']): Promise<void> {
    return startLog(this.parts.log, this.parts.state, group, replica, at);
  }

  /**
   * Receives a snapshot into the staging area, while the group's current rows stay in use. If the result is 'staged', the caller
   * must install or drop the snapshot. If the header already shows that the snapshot cannot be installed, the rest is not read.
   * @param replaces whether existing state may be replaced
   * @throws StoreError DAMAGED if the stream is truncated or corrupt (fetch it again), NEWER_FORMAT
   */
  async stageSnapshot(
    group: GroupId,
    replica: ReplicaId,
    chunks: AsyncIterable<pb.SnapshotChunk.$Properties>,
    replaces = true,
  ): Promise<StageResult> {
    const stream = chunks[Symbol.asyncIterator]();
    try {
      const first = await stream.next();
      const header = first.done === true ? undefined : first.value.header;
      if (header === undefined || header === null)
        throw new StoreError('DAMAGED', `the snapshot of group ${group} has no header: fetch it again`);
      const announced = metaOfHeader(group, replica, new pb.SnapshotHeader(header));
      const refused = this.#installRefusal(announced, replaces);
      if (refused !== undefined) return refused;
      const rest = { [Symbol.asyncIterator]: () => stream };
      return { kind: 'staged', staged: await this.parts.staging.receive(announced, rest) };
    } finally {
      await stream.return?.();
    }
  }

  /**
   * Replaces the group's rows with a staged snapshot, and restarts its log at the snapshot's position. The group must not be used
   * meanwhile. After an 'installed' result, reopen its state and drop the staged snapshot. Any other result means that nothing
   * changed. If the node crashes during the install, the next start finishes it.
   * @param replaces whether existing state may be replaced
   */
  async installStaged(staged: Staged, replaces = true): Promise<InstallResult> {
    const { meta } = staged;
    const { group, replica, range } = meta;
    const refused = this.#installRefusal(meta, replaces);
    if (refused !== undefined) return refused;
    const { log, state, env } = this.parts;
    const commit = log.has(group) ? log.group(group).hardState.commit : 0;
    if (commit > meta.applied.index)
      return die(
        env,
        `a snapshot of group ${group} would discard committed entries`,
        `${meta.applied.index} < ${commit}`,
      );
    // Nothing is awaited between the check above and this claim, so no other install can take the range.
    state.closeGroup(group);
    state.claim(group, [...state.claimed(group), range]);
    const intent = encodeIntent(group, replica, meta);
    // A discarded replica may be the group's only other copy, so it is deleted only in the write that commits the install.
    if (this.parts.discarded.delete(group)) {
      await log.removeGroup(group, encodeTombstone(this.leastReplica(group)), intent);
      this.parts.damaged.delete(group);
    } else await log.setRecord(group, 'intent', intent);
    try {
      await installRows(this.parts, staged);
    } catch (error) {
      // The next start retries the install, and marks the replica as damaged if the staged rows are corrupt.
      return die(env, `the staged snapshot of group ${group} could not be installed`, error);
    }
    return { kind: 'installed', meta };
  }

  /** Deletes the group's staged snapshot, whether it was installed or not. */
  dropStaged(group: GroupId): Promise<void> {
    return this.parts.staging.drop(group);
  }

  /**
   * Creates a replica from a snapshot without staging it. Use it only for a directory that is discarded unless it is finished.
   * @throws StoreError DAMAGED, NEWER_FORMAT
   */
  async restoreGroup(
    group: GroupId,
    replica: ReplicaId,
    chunks: AsyncIterable<pb.SnapshotChunk.$Properties>,
  ): Promise<void> {
    await finishInstall(this.parts, { ...(await loadRows(this.state, group, chunks)), replica });
  }

  #installRefusal({ group, replica, range, applied }: GroupMeta, replaces: boolean): Refusal | undefined {
    const refused = this.#refusal(group, replica, range);
    if (refused !== undefined || !this.state.has(group)) return refused;
    if (!replaces) return { kind: 'exists' };
    return this.state.openGroup(group).meta.applied.index < applied.index ? undefined : { kind: 'exists' };
  }

  /**
   * Carries out the split in the parent's log entry at `request.applied`. Flush the state machine first, and do not write or load
   * rows meanwhile. The split unloads all of the parent's rows from memory, so both groups need new state machines afterwards.
   * @returns the child's state, or undefined if the child gets no replica on this node, in which case its rows are deleted. That
   *   happens if the child's replica id is 0, is tombstoned, or is superseded by a newer one, and if a recovery has ruled it out.
   */
  async splitGroup(parent: GroupState, request: SplitRequest): Promise<GroupState | undefined> {
    const { group } = request.child;
    this.#splitChildren.add(group);
    try {
      return await this.#cut(parent, request);
    } finally {
      this.#splitChildren.delete(group);
    }
  }

  async #cut(parent: GroupState, request: SplitRequest): Promise<GroupState | undefined> {
    const { child } = request;
    const { log, state } = this.parts;
    const isUnwanted = this.recoveries.get(parent.group)?.unwantedChildren?.includes(child.group) === true;
    const refused = isUnwanted || child.replica === 0 || child.replica < this.leastReplica(child.group);
    const newer = log.has(child.group) && log.group(child.group).replica > child.replica;
    if (state.has(child.group)) fail(`group ${child.group} lives here before its parent's split`);
    if (refused || newer) {
      await split(this.parts.state, parent, request, undefined);
      return undefined;
    }
    if (log.has(child.group) && log.group(child.group).replica < child.replica)
      await this.removeGroup(child.group, child.replica);
    const chain = firstChain(child.group, request.applied.index, request.applied.term);
    await split(this.parts.state, parent, request, chain);
    await this.#startLog(child.group, child.replica, request.applied);
    return state.openGroup(child.group);
  }

  /** Whether a split in progress is creating this group. It must not be removed until the split is done. */
  isSplitChildPending(group: GroupId): boolean {
    return this.#splitChildren.has(group);
  }

  /**
   * Deletes the group's replica and rows, and rejects replica ids below `leastReplica` from then on. The group may be unknown to
   * this node. A damaged replica may be removed too, once the group has committed its replacement. Submit no writes for the group
   * meanwhile.
   */
  async removeGroup(group: GroupId, leastReplica: ReplicaId): Promise<void> {
    const least = Math.max(leastReplica, this.leastReplica(group));
    this.parts.tombstones.set(group, least);
    this.parts.discarded.delete(group);
    this.state.closeGroup(group);
    await this.log.removeGroup(group, encodeTombstone(least));
    await this.state.remove(group);
    await this.parts.staging.drop(group);
    this.parts.damaged.delete(group);
  }

  /** Durably marks the replica as damaged. Its data stays on disk. Submit no more writes for it. */
  async markDamaged(group: GroupId, replica: ReplicaId, reason: string): Promise<void> {
    this.parts.damaged.add(group);
    this.state.closeGroup(group);
    await this.log.setRecord(group, 'damage', encodeDamage(group, replica, reason));
    this.log.disown(group);
  }

  // --- recovery from lost quorum ---

  /** The quorum recoveries that this node took part in, by group. */
  get recoveries(): ReadonlyMap<GroupId, RecoveryRecord> {
    return this.parts.recoveries;
  }

  /** The last log position of a live replica that has been stopped. */
  logEnd(group: GroupId): LogEnd {
    return logEnd(this.log, group);
  }

  /**
   * Makes the stopped local replica the only voter of its group, under a new id. Reopen its state afterwards.
   * @returns the index of the last new entry, which is committed but not yet applied
   */
  async takeOver(group: GroupId, takeover: Takeover): Promise<LogIndex> {
    this.parts.tombstones.set(group, takeover.successor);
    const { index, record } = await takeOver(this.log, this.state, group, takeover);
    this.parts.recoveries.set(group, record);
    return index;
  }

  /** The replicas that a recovery has abandoned, and that are kept until their groups have two voters again. */
  get discarded(): ReadonlyMap<GroupId, Discarded> {
    return this.parts.discarded;
  }

  /** Makes a discarded replica live in memory, so that it can be read or take over. Only `takeOver` makes that durable. */
  revive(group: GroupId): void {
    const { meta, log } = this.discarded.get(group) ?? fail(`group ${group} has no discarded replica here`);
    this.parts.discarded.delete(group);
    this.parts.damaged.delete(group);
    this.log.reown(group, log);
    this.state.adopt(meta);
  }

  /** Lets a split create a replica that a tombstone has ruled out. The caller knows that the group has no other replica. */
  async admit(group: GroupId, replica: ReplicaId): Promise<void> {
    if (this.leastReplica(group) <= replica) return;
    await this.log.setRecord(group, 'tombstone', encodeTombstone(replica));
    this.parts.tombstones.set(group, replica);
  }

  /** Abandons the local replica, because the group continues from another node's replica. Its data stays on disk. */
  async giveUp(group: GroupId, recovery: Omit<Takeover, 'change'>): Promise<void> {
    const { epoch, id, lostNodes, successor } = recovery;
    const replica = this.log.has(group) ? this.log.group(group).replica : undefined;
    // Set the tombstone before the first await, so that no replica from before the recovery can be created meanwhile.
    this.parts.tombstones.set(group, successor);
    if (replica !== undefined) {
      if (this.state.has(group))
        this.parts.discarded.set(group, {
          meta: this.state.openGroup(group).meta,
          log: this.log.group(group),
        });
      this.parts.damaged.add(group);
      this.state.closeGroup(group);
    }
    await giveUp(this.log, group, replica, recovery);
    this.log.disown(group);
    this.parts.recoveries.set(group, { epoch, id, lostNodes, takeover: undefined });
  }

  /** Frees the disk space of deleted rows. Call it periodically. */
  reclaim(nowMs: number, guard: SpaceGuard): void {
    for (const reclaimer of this.#reclaimers) reclaimer.sweep(nowMs, guard);
  }

  /**
   * Frees all the space that can be freed, however little. Call it periodically instead of `reclaim` while the disk is full.
   * @param writes a number that changes whenever something is written
   */
  reclaimAll(nowMs: number, writes: number, guard: SpaceGuard): void {
    for (const reclaimer of this.#reclaimers) reclaimer.sweepAll(nowMs, writes, guard);
  }

  /**
   * Compacts the state database and then the log database.
   * @returns whether it reached the end
   */
  async compact(guard: SpaceGuard): Promise<boolean> {
    const [log, state] = this.#reclaimers as [Reclaimer, Reclaimer];
    const share = (state.diskBytes + 1) / (state.diskBytes + log.diskBytes + 2);
    const part = (from: number, size: number): SpaceGuard => ({
      pieceBytes: guard.pieceBytes,
      mayStep: (fraction) => guard.mayStep(from + size * fraction),
    });
    const isComplete = await state.compact(part(0, share));
    if (!isComplete && state.corruptFile === undefined) return false;
    await this.log.cleaned();
    return (await log.compact(part(share, 1 - share))) && isComplete;
  }

  /** Describes a corrupt table that keeps a database from being compacted. */
  get corruptTable(): string | undefined {
    return this.#reclaimers.find(({ corruptFile }) => corruptFile !== undefined)?.corruptFile;
  }

  /** The disk usage as of the reclaimers' last check. */
  get diskUse(): Readonly<Record<'logBytes' | 'stateBytes' | 'reclaimedBytes' | 'reclaimableBytes', number>> {
    const [log, state] = this.#reclaimers as [Reclaimer, Reclaimer];
    return {
      logBytes: log.diskBytes,
      stateBytes: state.diskBytes,
      reclaimedBytes: log.reclaimedBytes + state.reclaimedBytes,
      reclaimableBytes: log.reclaimableBytes + state.reclaimableBytes,
    };
  }

  freeBytes(): Promise<number | undefined> {
    return this.parts.disk.freeBytes();
  }

  totalBytes(): Promise<number | undefined> {
    return this.parts.disk.totalBytes();
  }

  spaceThresholds(totalBytes: number): SpaceThresholds {
    return spaceThresholds(totalBytes, this.parts.limits.spaceScale);
  }

  /** Makes all submitted writes durable and closes the directory. All checkpoints must have finished. */
  async close(): Promise<void> {
    this.#watch.stop();
    for (const reclaimer of this.#reclaimers) await reclaimer.stop();
    await this.log.close();
    try {
      for (const engine of this.parts.engines) await engine.close();
      await this.parts.slots.close();
      await this.parts.peerBootIds.close();
      await this.parts.probe?.close();
      await this.parts.identity.close();
    } catch (error) {
      return die(this.parts.env, 'the store could not be closed', error);
    }
  }
}
