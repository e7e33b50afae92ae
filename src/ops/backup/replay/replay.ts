/**
 * Advances a base, whose groups were saved at unrelated log indexes, to a cut by replaying the groups' logs in a scratch database.
 *
 * Groups do not depend on each other, except that a split creates its child and group 0 creates the groups of new lines. The logs are
 * therefore read in batches and applied group by group, which keeps each group's rows in the cache. Memory is limited to two batches, the
 * cache, the changed rows, and any entries that were shipped before the entry that creates their group.
 */

import { describe } from '../../../env/describe.js';
import type { Env } from '../../../env/env.js';
import { fail } from '../../../env/invariant.js';
import { compareEpochs, FIRST_EPOCH } from '../../../proto/epoch.js';
import type { pb } from '../../../proto/index.js';
import { firstMeta, isPlacement } from '../../../server/host/new-group.js';
import { groupsOfRows, takePlacementRows } from '../../../server/recovery/restore.js';
import type { PlacedGroup } from '../../../shard/descriptor.js';
import { decodeHead, HEAD_ROW } from '../../../shard/placement-rows.js';
import type { Disk, Engine } from '../../../store/engine.js';
import { STORE_LIMITS } from '../../../store/limits.js';
import { firstChain } from '../../../store/log/log-layout.js';
import { loadRows } from '../../../store/snapshot/load-rows.js';
import { ZERO_DIGEST } from '../../../store/state/digest.js';
import { RowCache } from '../../../store/state/row-cache.js';
import { StateStore } from '../../../store/state/state-store.js';
import { StoreError } from '../../../store/store-error.js';
import { type BackupJob, eachWithProgress } from '../backup-job.js';
import type { Chunk, GroupWriter } from '../group-file.js';
import { corruptSnapshot, type Manifest, type SavedGroup } from '../manifest.js';
import { checkRanges } from '../verify.js';
import { ReplayedGroup, type ReplayHost } from './replayed-group.js';

export interface ReplayInput {
  /** Each group's chunks are read once, in the manifest's order. */
  readonly base: { readonly manifest: Manifest; chunks(group: number): AsyncIterable<Chunk> };
  /** In shipped order. They may begin before the base's indexes, and need not be read beyond `until`. */
  readonly logs: AsyncIterable<pb.GroupLog>;
  /** The cut: the last entry to apply in each group. */
  readonly until: ReadonlyMap<number, { readonly index: number }>;
  readonly exact: boolean;
  /** The time of the cut, in milliseconds since the epoch. */
  readonly atMs: number;
  readonly pendingErasures?: readonly string[];
}

export interface ReplayLimits {
  readonly batchBytes: number;
  readonly cacheBytes: number;
  /** Changed rows are written to the scratch database once they exceed this size. */
  readonly dirtyBytes: number;
}

export interface ReplayParts {
  readonly job: Pick<BackupJob, 'progress' | 'version'>;
  readonly env: Env;
  /** An empty disk. */
  readonly scratch: Disk;
  /** Receives each group as of the cut. */
  readonly write: GroupWriter;
  readonly limits?: ReplayLimits;
}

export const REPLAY_LIMITS: ReplayLimits = {
  batchBytes: 16 << 20,
  cacheBytes: 256 << 20,
  dirtyBytes: 64 << 20,
};
/** The approximate memory of a decoded entry or `GroupLog`, in addition to its data. */
const OVERHEAD_BYTES = 200;

/**
 * @returns the manifest of the groups that were written
 * @throws CommandFailed SNAPSHOT_DAMAGED, RESTORE_DIFFERS, NEWER_FORMAT
 */
export const replay = (parts: ReplayParts, input: ReplayInput): Promise<Manifest> =>
  inScratch(parts, (env, engine) => new Replay({ ...parts, env }, input, engine).run()).catch(
    (error: unknown) => {
      throw error instanceof StoreError && error.code === 'DAMAGED' ? corruptSnapshot(error.message) : error;
    },
  );

/** Opens the scratch database for the duration of `work`. */
export async function inScratch<T>(
  parts: Pick<ReplayParts, 'env' | 'scratch'>,
  work: (env: Env, engine: Engine) => Promise<T>,
): Promise<T> {
  const engine = await parts.scratch.openEngine('state', { create: true });
  try {
    return await new Promise<T>((resolve, reject) => {
      // A failed write ends only the replay, so that the caller can delete the scratch data, which may have filled the disk.
      const fatal = (reason: string, cause?: unknown): never => {
        const error = new Error(`the replay failed, because ${reason}: ${describe(cause)}`, { cause });
        reject(error);
        throw error;
      };
      work({ ...parts.env, fatal }, engine).then(resolve, reject);
    });
  } finally {
    await engine.close();
  }
}

class Replay implements ReplayHost {
  readonly store: StateStore;
  readonly cache: RowCache;
  readonly env: Env;
  readonly #limits: ReplayLimits;
  /** The groups in the scratch database. */
  readonly #stored = new Set<number>();
  readonly #opened = new Map<number, ReplayedGroup>();
  readonly #digests = new Map<number, Map<number, string>>();
  readonly #written = new Map<number, SavedGroup>();
  readonly #placementRows = new Map<string, Uint8Array>();
  #bytesSinceCheck = 0;

  constructor(
    private readonly parts: ReplayParts,
    private readonly input: ReplayInput,
    engine: Engine,
  ) {
    this.env = parts.env;
    this.#limits = parts.limits ?? REPLAY_LIMITS;
    this.cache = new RowCache(this.#limits.cacheBytes, parts.env.clock);
    this.store = new StateStore({
      engine,
      env: parts.env,
      limits: STORE_LIMITS,
      chainAt: (group) => Promise.resolve(this.#open(group).chain),
      onCheckpoint: ({ group }) => this.#stored.add(group),
    });
  }

  async run(): Promise<Manifest> {
    const { job } = this.parts;
    const { base, until, exact, atMs, pendingErasures = [] } = this.input;
    await eachWithProgress(job, 'reading the base', base.manifest.groups, (saved) => this.#install(saved));
    await this.#applyLogs();
    for (const [group, { index }] of until) {
      const reached = this.#stored.has(group) ? this.#open(group).applied : this.#written.get(group);
      if (reached?.index !== index)
        throw corruptSnapshot(
          `the log of group ${group} ends at entry ${reached?.index ?? 0}, but the point needs entry ${index}`,
        );
    }
    await eachWithProgress(job, 'writing groups', [...this.#stored], async (group) => {
      await this.#open(group).checkpoint();
      await this.#write(group, this.store.openGroup(group).exportSnapshot());
    });
    checkRanges(this.#written, groupsOfRows(this.#placementRows));
    const head = decodeHead(this.#placementRows.get(HEAD_ROW) ?? fail('group 0 has no head row'));
    return {
      clusterId: base.manifest.clusterId,
      savedAt: new Date(atMs).toISOString(),
      version: job.version,
      replicas: head.defaultReplicas,
      ackQuorum: head.defaultAckQuorum,
      groups: [...this.#written.values()].sort((a, b) => a.group - b.group),
      exact,
      ...(base.manifest.usesTls && { usesTls: true }),
      ...(pendingErasures.length > 0 && { pendingErasures }),
    };
  }

  async linesRegistered(groups: readonly PlacedGroup[]): Promise<void> {
    for (const placed of groups) {
      const { group, epoch, replicas } = placed;
      if (this.#stored.has(group) || this.#written.has(group) || compareEpochs(epoch, FIRST_EPOCH) !== 'same')
        continue;
      const seed = firstMeta(placed, replicas[0]?.node ?? '') ?? fail(`group ${group} has no replica`);
      const meta = {
        ...seed,
        digest: ZERO_DIGEST,
        chain: firstChain(group, seed.applied.index, seed.applied.term),
      };
      await this.store.writeMeta(meta);
      this.store.adopt(meta);
    }
  }

  /** Loads a group of the base into the scratch database. A group that is already at the cut goes straight to the output. */
  async #install({ group, index }: SavedGroup): Promise<void> {
    if (index > this.#until(group))
      throw corruptSnapshot(`the base has group ${group} at entry ${index}, which is later than the point`);
    const chunks = this.input.base.chunks(group);
    if (index === this.#until(group)) return this.#write(group, chunks);
    this.store.adopt(await loadRows(this.store, group, chunks));
  }

  async #write(group: number, chunks: AsyncIterable<Chunk>): Promise<void> {
    const saved = await this.parts.write(group, chunks, (chunk) => {
      if (isPlacement(group)) takePlacementRows(this.#placementRows, chunk);
    });
    this.#written.set(group, saved);
  }

  async #applyLogs(): Promise<void> {
    const { base, until } = this.input;
    const saved = new Map(base.manifest.groups.map(({ group, index }) => [group, index]));
    const total = [...until].reduce((sum, [group, { index }]) => sum + index - (saved.get(group) ?? 0), 0);
    const progress = this.parts.job.progress('replaying entries', total);
    let done = 0;
    let waiting: pb.GroupLog[] = [];
    try {
      for await (const batch of this.#batches()) {
        waiting = [...waiting, ...batch].sort((a, b) => a.group - b.group || a.firstIndex - b.firstIndex);
        // One pass is usually enough, because only a group that a recovery has created can have a higher id than its child.
        while (waiting.some(({ group }) => this.#stored.has(group)))
          for (const log of waiting.splice(0)) {
            if (this.#stored.has(log.group)) done += await this.#apply(log);
            else waiting.push(log);
            progress.update(done);
          }
      }
      progress.update(total);
    } finally {
      progress.stop();
    }
  }

  /** Reads one batch ahead, because the digest at an index is shipped only when its checkpoint has finished, which may be some rounds later. */
  async *#batches(): AsyncGenerator<readonly pb.GroupLog[]> {
    const unread = new Set([...this.input.until.keys()].filter((group) => !this.#written.has(group)));
    if (unread.size === 0) return;
    let previous: pb.GroupLog[] = [];
    let batch: pb.GroupLog[] = [];
    let bytes = 0;
    for await (const log of this.input.logs) {
      const { group, firstIndex, entries, checkpointIndex } = log;
      if (!unread.has(group)) continue;
      if (checkpointIndex >= (this.#opened.get(group)?.applied.index ?? 1))
        this.#digestsOf(group).set(checkpointIndex, log.checkpointDigest);
      batch.push(log);
      if (firstIndex + entries.length > this.#until(group)) unread.delete(group);
      if (unread.size === 0) break;
      bytes += bytesOf(log);
      if (bytes < this.#limits.batchBytes) continue;
      yield previous;
      [previous, batch, bytes] = [batch, [], 0];
    }
    yield [...previous, ...batch];
  }

  /** @returns the number of entries that were applied */
  async #apply(log: pb.GroupLog): Promise<number> {
    const group = this.#open(log.group);
    const before = group.applied.index;
    await group.apply(log, this.#until(log.group));
    this.#bytesSinceCheck += bytesOf(log);
    if (this.#bytesSinceCheck >= this.#limits.dirtyBytes / 64) await this.#limitDirtyRows();
    return group.applied.index - before;
  }

  async #limitDirtyRows(): Promise<void> {
    this.#bytesSinceCheck = 0;
    const dirty = [...this.#opened.values()].filter(({ state }) => state.dirtyBytes > 0);
    if (dirty.reduce((sum, { state }) => sum + state.dirtyBytes, 0) < this.#limits.dirtyBytes) return;
    for (const group of dirty) await group.checkpoint();
  }

  #until(group: number): number {
    return this.input.until.get(group)?.index ?? 0;
  }

  #open(group: number): ReplayedGroup {
    return this.#opened.getOrInsertComputed(
      group,
      () => new ReplayedGroup(this, group, this.#digestsOf(group)),
    );
  }

  #digestsOf(group: number): Map<number, string> {
    return this.#digests.getOrInsertComputed(group, () => new Map<number, string>());
  }
}

const bytesOf = ({ entries }: pb.GroupLog): number =>
  entries.reduce((sum, { data }) => sum + OVERHEAD_BYTES + data.length, OVERHEAD_BYTES);
