/**
 * Builds a snapshot of a cluster from the directories of its stopped nodes. No node runs on them, so a directory that was refused as an
 * old copy can contribute its data without ever voting.
 *
 * Each group is the result of its newest log, which is replayed in a scratch database. The directories may have different ages, so a
 * group may lack a split that another directory has. A group's first key never changes, which decides such a conflict: each group ends
 * where the next one begins. If no directory has the child of a split, a replica of the parent from before the split supplies its rows.
 */
import type { Env } from '../../../env/env.js';
import { fail } from '../../../env/invariant.js';
import { compareKeys, inRange, PLACEMENT_GROUP } from '../../../proto/keys.js';
import type { GroupId } from '../../../raft/ids.js';
import { type KeyRange, overlaps } from '../../../rules/cluster/range-map.js';
import { firstMeta } from '../../../server/host/new-group.js';
import { recoveriesOf } from '../../../server/host/peers/lost-nodes.js';
import { takePlacementRows } from '../../../server/recovery/restore.js';
import { nextGroupId } from '../../../shard/after-recovery.js';
import { encodeGroup, newGroup, PLACEMENT_BUCKET, type PlacedGroup } from '../../../shard/descriptor.js';
import { groupRow, HEAD_ROW } from '../../../shard/placement-rows.js';
import { PlacementState } from '../../../shard/placement-state.js';
import { lostNodes } from '../../../shard/recoveries.js';
import type { Engine } from '../../../store/engine.js';
import { STORE_LIMITS } from '../../../store/limits.js';
import { firstChain } from '../../../store/log/log-layout.js';
import type { NodeStore } from '../../../store/node-store.js';
import { loadRows } from '../../../store/snapshot/load-rows.js';
import { ZERO_DIGEST } from '../../../store/state/digest.js';
import type { GroupMeta } from '../../../store/state/group-meta.js';
import { RowCache } from '../../../store/state/row-cache.js';
import { StateStore } from '../../../store/state/state-store.js';
import { StoreError } from '../../../store/store-error.js';
import { eachWithProgress } from '../../backup/backup-job.js';
import type { Manifest, SavedGroup } from '../../backup/manifest.js';
import { inScratch, REPLAY_LIMITS, type ReplayParts } from '../../backup/replay/replay.js';
import { ReplayedGroup, type ReplayHost } from '../../backup/replay/replayed-group.js';
import { GroupStarts, uncovered } from './key-ranges.js';
import { newestReplicas, unappliedEntries } from './newest-replicas.js';
import { checkOneHistory, refusal } from './one-history.js';

export interface RebuildInput {
  readonly stores: readonly NodeStore[];
  /** The nodes whose directories are not given. */
  readonly lost: readonly string[];
  /** When the oldest directory was last up to date, in milliseconds since the epoch. The reconciliation reaches back to this time. */
  readonly takenMs: number;
  /** Whether keys that no directory has get an empty group. */
  readonly allowGone: boolean;
}

export interface RebuiltGroup {
  readonly saved: SavedGroup;
  readonly range: KeyRange;
  /** The node whose directory had the rows, or undefined if the group is gone. */
  readonly node: string | undefined;
}

export interface Rebuilt {
  readonly manifest: Manifest;
  /** Sorted by id. */
  readonly groups: readonly RebuiltGroup[];
  /** The replicas that were passed over because they are corrupt. They may have had sales that the snapshot lacks. */
  readonly corrupt: readonly { readonly group: GroupId; readonly node: string }[];
}

/** @throws CommandFailed PLAN_REFUSED, NEWER_FORMAT */
export async function rebuild(parts: ReplayParts, input: RebuildInput): Promise<Rebuilt> {
  checkOneHistory(input.stores, input.lost);
  // A replica that an earlier recovery has discarded ranks below the replicas of that recovery, so it is used only without them.
  for (const store of input.stores) for (const group of [...store.discarded.keys()]) store.revive(group);
  return await inScratch(parts, (env, engine) => new Rebuild(parts, input, env, engine).run());
}

/** A part of the range of the group `of` for which no rows have been found. */
interface Gap {
  readonly of: PlacedGroup;
  readonly range: KeyRange;
  readonly group: GroupId;
}

class Rebuild implements ReplayHost {
  readonly store: StateStore;
  readonly cache: RowCache;
  readonly #newest: ReadonlyMap<GroupId, readonly NodeStore[]>;
  readonly #corrupt: Rebuilt['corrupt'][number][];
  readonly #starts = new GroupStarts();
  /** The groups in the scratch database. */
  readonly #stored = new Set<GroupId>();
  readonly #opened = new Map<GroupId, ReplayedGroup>();
  readonly #written = new Map<GroupId, RebuiltGroup & { readonly meta: GroupMeta }>();
  #idsTaken = 0;

  constructor(
    private readonly parts: ReplayParts,
    private readonly input: RebuildInput,
    readonly env: Env,
    engine: Engine,
  ) {
    this.#newest = newestReplicas(input.stores);
    this.#corrupt = input.stores.flatMap((store) =>
      store
        .replicas()
        // A replica below the tombstone was discarded by an earlier recovery.
        .filter((each) => each.kind === 'damaged' && each.replica >= store.leastReplica(each.group))
        .map(({ group }) => ({ group, node: store.identity.node })),
    );
    this.cache = new RowCache(REPLAY_LIMITS.cacheBytes, env.clock);
    this.store = new StateStore({
      engine,
      env,
      limits: STORE_LIMITS,
      chainAt: (group) => Promise.resolve(this.#open(group).chain),
      onCheckpoint: ({ group }) => this.#stored.add(group),
    });
  }

  /** The groups of new lines come from the directories. */
  async linesRegistered(): Promise<void> {}

  async run(): Promise<Rebuilt> {
    const { job } = this.parts;
    const placementSource = await this.#replayNewest(PLACEMENT_GROUP);
    const { head, view } = await this.#checkPlacement();
    const placed = view.groups().filter(({ group }) => group !== PLACEMENT_GROUP);
    const held = [...this.#newest]
      .filter(([group]) => group !== PLACEMENT_GROUP)
      .map(([group, [newest]]) => ({ group, start: newest!.state.openGroup(group).meta.range.start }))
      .sort((a, b) => compareKeys(a.start, b.start));
    for (const { group, range } of placed) this.#starts.put({ group, start: range.start, hasRows: false });
    for (const { group, start } of held) this.#starts.put({ group, start, hasRows: true });
    await eachWithProgress(job, 'replaying groups', held, async ({ group }) => {
      const source = await this.#replayNewest(group);
      if (source === undefined) return;
      for (const each of this.#pieces()) await this.#finish(each, source, each !== group);
    });
    // The closest ancestor of a missing group comes first, because it had the keys last.
    const gone = await this.#fillGaps(placed, held.map(({ group }) => group).reverse());
    await this.#replaceGone(gone);
    await this.#listGroups(placed, head.revision);
    await this.#write(PLACEMENT_GROUP, placementSource?.identity.node);
    const groups = [...this.#written.values()].sort((a, b) => a.saved.group - b.saved.group);
    const manifest = {
      clusterId: head.clusterId,
      savedAt: new Date(this.input.takenMs).toISOString(),
      version: job.version,
      replicas: head.defaultReplicas,
      ackQuorum: head.defaultAckQuorum,
      groups: groups.map(({ saved }) => saved),
      exact: false,
    };
    return { manifest, groups, corrupt: this.#corrupt };
  }

  /** @throws CommandFailed PLAN_REFUSED unless every node of the cluster is given or lost */
  async #checkPlacement(): Promise<PlacementState> {
    const { stores, lost } = this.input;
    const rows = this.store.has(PLACEMENT_GROUP) ? await this.#placementRows() : undefined;
    if (rows?.has(HEAD_ROW) !== true)
      throw refusal(
        'no directory has a sound replica of group 0, which lists the lines and the groups',
        'add the directories of more nodes to --data, or restore a backup: docs/backup.md#restoring',
      );
    const state = PlacementState.fromRows(rows);
    const accounted = new Set([
      ...lost,
      ...stores.map(({ identity }) => identity.node),
      ...lostNodes([...state.head.recoveries, ...stores.flatMap((each) => recoveriesOf(each.recoveries))]),
    ]);
    const missing = state.view
      .nodes()
      .filter((each) => each.state !== 'removed' && !each.lost && !accounted.has(each.node))
      .map(({ node }) => node);
    if (missing.length > 0)
      throw refusal(
        `no directory is given for ${missing.join(', ')}, which may have the newest log of a group`,
        'add the directory of each such node to --data, even if it was refused; if its disk is permanently lost, name it in --lost',
      );
    return state;
  }

  /** Reads the rows of group 0 as of its last checkpoint. */
  async #placementRows(): Promise<ReadonlyMap<string, Uint8Array>> {
    const rows = new Map<string, Uint8Array>();
    for await (const chunk of this.store.openGroup(PLACEMENT_GROUP).exportSnapshot())
      takePlacementRows(rows, chunk);
    return rows;
  }

  /** Replays the newest replica that is not corrupt. @returns its store, if there is one */
  async #replayNewest(group: GroupId): Promise<NodeStore | undefined> {
    for (const source of this.#newest.get(group) ?? []) if (await this.#replay(group, source)) return source;
    return undefined;
  }

  /** @returns false if the replica is corrupt */
  async #replay(group: GroupId, source: NodeStore): Promise<boolean> {
    const { node } = source.identity;
    if (this.#corrupt.some((each) => each.group === group && each.node === node)) return false;
    const replica = source.state.openGroup(group);
    this.store.claim(group, [replica.meta.range]);
    try {
      this.store.adopt(await loadRows(this.store, group, replica.exportSnapshot()));
      await this.store.writeMeta(this.store.openGroup(group).meta); // the log may have no entry to checkpoint
      for await (const log of unappliedEntries(source, group))
        await this.#open(group).apply(log, Number.POSITIVE_INFINITY);
      await this.#open(group).checkpoint();
      return true;
    } catch (error) {
      if (!(error instanceof StoreError) || error.code !== 'DAMAGED') throw error;
      this.#corrupt.push({ group, node });
      for (const each of new Set([group, ...this.#pieces()])) await this.#remove(each);
      return false;
    }
  }

  /** Returns the group that was replayed last, and the children of the splits in its log. */
  #pieces(): GroupId[] {
    return [...this.#stored].filter((group) => group !== PLACEMENT_GROUP);
  }

  /**
   * Moves a group from the scratch database into the snapshot, up to the first key of the next group.
   * @param isChild Whether a split has just created the group. It is dropped if its keys have newer rows elsewhere.
   */
  async #finish(group: GroupId, source: NodeStore, isChild: boolean): Promise<void> {
    const { range } = this.store.openGroup(group).meta;
    if (isChild && this.#starts.at(range.start)?.hasRows === true) return await this.#remove(group);
    this.#starts.put({ group, start: range.start, hasRows: true });
    const next = this.#starts.firstInside(range);
    if (next !== undefined) await this.#open(group).splitAt(next.start, next.group);
    await this.#write(group, source.identity.node);
    if (next !== undefined) await this.#finish(next.group, source, true);
  }

  /** Takes the keys that no group has yet from older replicas, which had them before a split. @returns the keys that remain */
  async #fillGaps(placed: readonly PlacedGroup[], groups: readonly GroupId[]): Promise<Gap[]> {
    let gaps = this.#gaps(placed);
    for (const group of groups)
      for (const source of this.#newest.get(group) ?? []) {
        const { range } = source.state.openGroup(group).meta;
        if (!gaps.some((gap) => overlaps(gap.range, range)) || !(await this.#replay(group, source))) continue;
        for (const each of this.#pieces()) await this.#keepInGaps(each, source, gaps);
        gaps = this.#gaps(placed);
      }
    return gaps;
  }

  /** Cuts a group in the scratch database at every known first key, and moves the parts that lie in a gap into the snapshot. */
  async #keepInGaps(group: GroupId, source: NodeStore, gaps: readonly Gap[]): Promise<void> {
    const { range } = this.store.openGroup(group).meta;
    const next = this.#starts.firstInside(range);
    if (next !== undefined) await this.#open(group).splitAt(next.start, next.group);
    if (gaps.some((gap) => inRange(range.start, gap.range.start, gap.range.end))) {
      this.#starts.put({ group, start: range.start, hasRows: true });
      await this.#write(group, source.identity.node);
    } else await this.#remove(group);
    if (next !== undefined) await this.#keepInGaps(next.group, source, gaps);
  }

  /** Returns the keys that group 0 has assigned and the snapshot lacks so far. Each gap gets the id of a group. */
  #gaps(placed: readonly PlacedGroup[]): Gap[] {
    const covered = [...this.#written.values()].map(({ range }) => range);
    // The highest ids of group 0's recovery epoch are free, and the restored cluster assigns only those of a later epoch.
    const idsEnd = nextGroupId(0, this.store.openGroup(PLACEMENT_GROUP).meta.recoveryEpoch + 1);
    return uncovered(placed, covered).map(({ of, range }) => {
      const group = this.#starts.at(range.start)?.group ?? idsEnd - ++this.#idsTaken;
      this.#starts.put({ group, start: range.start, hasRows: false });
      return { of, range, group };
    });
  }

  /** Gives each gap an empty group. @throws CommandFailed PLAN_REFUSED unless that is allowed */
  async #replaceGone(gone: readonly Gap[]): Promise<void> {
    if (gone.length > 0 && !this.input.allowGone)
      throw refusal(
        gone
          .map(
            ({ of }) =>
              `group ${of.group}, or a part of it, is gone: it was on ${of.replicas.map(({ node }) => node).join(', ')}, and no given directory has a sound replica`,
          )
          .join('\n       '),
        'add more directories to --data, or restore a backup (docs/backup.md#restoring); to go on without the runs, orders and keys of these groups, add --allow-gone',
      );
    for (const { of, range, group } of gone) {
      const seed =
        firstMeta({ ...of, group, range }, of.replicas[0]?.node ?? '') ??
        fail(`group ${group} has no replica`);
      const chain = firstChain(group, seed.applied.index, seed.applied.term);
      await this.store.createEmpty({ ...seed, digest: ZERO_DIGEST, chain });
      await this.#write(group, undefined);
    }
  }

  /** Makes group 0 list exactly the groups of the snapshot. A group that it does not know gets the numbers of its parent. */
  async #listGroups(placed: readonly PlacedGroup[], revision: number): Promise<void> {
    const { state, applied } = this.#open(PLACEMENT_GROUP);
    if (!state.isLoaded(PLACEMENT_BUCKET)) await state.load(PLACEMENT_BUCKET);
    const known = new Map(placed.map((each) => [each.group, each]));
    for (const group of known.keys())
      if (!this.#written.has(group)) state.put(PLACEMENT_BUCKET, groupRow(group), undefined);
    for (const [group, { meta, range }] of this.#written) {
      const before =
        known.get(group) ??
        placed.find((each) => inRange(range.start, each.range.start, each.range.end)) ??
        newGroup(
          group,
          range,
          meta.members.map(({ node }) => node),
          { ackQuorum: meta.configuration.ackQuorum, revision, createdAtMs: this.input.takenMs },
        );
      state.put(PLACEMENT_BUCKET, groupRow(group), encodeGroup({ ...before, group, range }));
    }
    await state.checkpoint(applied, {});
  }

  async #write(group: GroupId, node: string | undefined): Promise<void> {
    const state = this.store.openGroup(group);
    const { meta } = state;
    const saved = await this.parts.write(group, state.exportSnapshot(), () => {});
    this.#written.set(group, { saved, meta, range: meta.range, node });
    await this.#remove(group);
  }

  async #remove(group: GroupId): Promise<void> {
    this.#opened.get(group)?.close();
    this.#opened.delete(group);
    this.#stored.delete(group);
    await this.store.remove(group);
  }

  #open(group: GroupId): ReplayedGroup {
    return this.#opened.getOrInsertComputed(group, () => new ReplayedGroup(this, group, new Map()));
  }
}
