/**
 * Tracks the free space on the data directory's disk, in three stages.
 * - `low`: the node transfers its leaderships to nodes that have more space.
 * - `full`: it has no space for new data (see `commands/space-check.ts`), and it frees all the space that it can.
 * - `exhausted`: it stops appending entries, because LevelDB needs the rest to compact and to start.
 *
 * A node can write more between two polls than separates these stages. The last two therefore depend on an estimate: the result of the
 * last poll, less the bytes that have been logged or staged since, and the rows that checkpoints and snapshot installs have yet to write.
 * An unapplied entry counts with its own size. A small entry can rewrite far more, so `state/checkpoint-gate.ts` applies such entries
 * only as fast as their rows are written.
 */

import { describe } from '../../../env/describe.js';
import { isPlainSpace } from '../../../proto/keys.js';
import type { NodeStore } from '../../../store/node-store.js';
import { SPACE_PER_BATCH_BYTE, type SpaceThresholds } from '../../../store/space-budget.js';
import type { NodeView } from '../node-view.js';
import { type HostedReplica, unwrittenBytesOf } from '../replica/hosted-replica.js';

const POLL_MS = 5_000;
/** The interval while the disk is low, because compactions change the free space without any write of this node. */
const LOW_POLL_MS = 250;
/** A logged byte is written twice: to the log, and later to the rows. So is a staged byte of a snapshot. */
const WRITES_PER_BYTE = 2;
/** The disk is low from this multiple of `fullBytes` on, whatever `lowDiskBytes` is, so that a warning precedes the refusals. */
const LOW_FACTOR = 1.5;
/** Below this multiple of `exhaustedBytes`, the output of one compaction may not fit. */
const COMPACT_FACTOR = 0.75;

const NO_THRESHOLDS: SpaceThresholds = { exhaustedBytes: 0, fullBytes: 0, resumeBytes: 0, tightBytes: 0 };

type Stage = 'sufficient' | 'low' | 'full' | 'exhausted';

const MESSAGES: Readonly<Record<Stage, string>> = {
  sufficient: 'disk space is sufficient again',
  low: 'low on disk space: transferring leaderships away',
  full: 'the disk is full: no space for new data',
  exhausted: 'the disk is full: stopped appending to the logs',
};

export class DiskSpace {
  #polledMs = Number.NEGATIVE_INFINITY;
  #isPolling = false;
  #freeBytes: number | undefined;
  #totalBytes: number | undefined;
  #thresholds = NO_THRESHOLDS;
  /** The store's counters when the last poll began, and the size of the rows that were not on disk then. */
  #atPoll = { loggedBytes: 0, stagedBytes: 0, changedBytes: 0, unwrittenBytes: 0 };
  /** The store's `changedBytes` at the last count, and the changed rows that waited for a checkpoint then: all, and those of one replica. */
  #atCount = { changedBytes: 0, dirtyBytes: 0, largestBytes: 0 };
  /** The stage as of the last tick or poll. */
  #stage: Stage = 'sufficient';

  constructor(
    private readonly node: Pick<NodeView, 'config' | 'env' | 'host'>,
    private readonly store: Pick<NodeStore, 'freeBytes' | 'totalBytes' | 'spaceThresholds' | 'staging'> & {
      readonly state: Pick<NodeStore['state'], 'changedBytes'>;
      readonly log: Pick<NodeStore['log'], 'submittedBytes' | 'writtenBytes'>;
    },
  ) {}

  get low(): boolean {
    return this.#stage !== 'sufficient' || this.full;
  }

  get full(): boolean {
    return this.isFullAfter(0);
  }

  /** Whether the disk is full once commands of this size have been logged too. */
  isFullAfter(queuedBytes: number): boolean {
    const { fullBytes, resumeBytes } = this.#thresholds;
    const wasFull = this.#stage === 'full' || this.#stage === 'exhausted';
    return this.#estimate(queuedBytes) < (wasFull ? resumeBytes : fullBytes);
  }

  get exhausted(): boolean {
    return this.#estimate(0) < this.#thresholds.exhaustedBytes;
  }

  /** False if something else has taken so much space that a checkpoint or a compaction could fail, which would end the process. */
  get mayCompact(): boolean {
    return (this.#freeBytes ?? Number.POSITIVE_INFINITY) >= COMPACT_FACTOR * this.#thresholds.exhaustedBytes;
  }

  /** False for a checkpoint that is larger than the thresholds allow for, unless the disk has the further space that it needs. */
  fits(batchBytes: number): boolean {
    const excessBytes = this.#excessOf(batchBytes);
    const spareBytes = (this.#freeBytes ?? 0) - COMPACT_FACTOR * this.#thresholds.exhaustedBytes;
    return excessBytes === 0 || WRITES_PER_BYTE * excessBytes <= spareBytes;
  }

  /** Whether the checkpoints of all replicas can be written. */
  get mayCheckpoint(): boolean {
    return this.mayCompact && this.fits(this.#atCount.largestBytes);
  }

  /** The most that a compaction may take on in one step. A piece can be twice as large, and still fits while `mayCompact` is true. */
  get pieceBytes(): number {
    return (COMPACT_FACTOR * this.#thresholds.exhaustedBytes) / 3 || Number.POSITIVE_INFINITY;
  }

  /** Polls the disk and returns `mayCompact`, because a compaction can take all the free space between two regular polls. */
  async mayStep(): Promise<boolean> {
    await this.poll();
    return this.mayCompact;
  }

  /** The free space at which a full disk accepts new data again. */
  get neededBytes(): number {
    return this.#thresholds.resumeBytes + WRITES_PER_BYTE * this.#excessOf(this.#atCount.largestBytes);
  }

  /** How much all logs together may keep for lagging replicas while the disk is full. */
  get logBytesWhenFull(): number {
    return (this.#thresholds.fullBytes - this.#thresholds.exhaustedBytes) / 8;
  }

  /**
   * How many bytes of changed rows may wait for a checkpoint. A checkpoint is one batch, which LevelDB copies whole when it flushes and
   * again when it compacts. The limit therefore shrinks with the free space, down to the size that the thresholds allow for.
   */
  get dirtyBytesMax(): number {
    return Math.max(
      this.#batchBytes,
      (this.#estimate(0) - this.#thresholds.fullBytes) / SPACE_PER_BATCH_BYTE,
    );
  }

  /** The changed rows of all replicas that wait for a checkpoint. A checkpoint that has ended counts until the next tick or poll. */
  get dirtyBytes(): number {
    return this.#atCount.dirtyBytes + this.store.state.changedBytes - this.#atCount.changedBytes;
  }

  /** Whether the replica must encode its changes after each entry, because rows count only once they are encoded. */
  needsExactRows(replica: HostedReplica): boolean {
    if (this.#thresholds.tightBytes === 0) return false;
    if (this.#stage !== 'sufficient') return true;
    return this.#estimate(0) < this.#thresholds.tightBytes && isPlainSpace(replica.meta.range.start);
  }

  /** The result of the last poll. */
  get freeBytes(): number | undefined {
    return this.#freeBytes;
  }

  get totalBytes(): number | undefined {
    return this.#totalBytes;
  }

  /** Polls the disk if a poll is due. @param nowMs the monotonic time */
  tick(nowMs: number): void {
    this.#countRows();
    this.#noteStage();
    // Poll early after many writes, because the estimate knows nothing of the space that was freed or that compactions took.
    const isOutdated =
      this.#addedBytes(0) > WRITES_PER_BYTE * this.logBytesWhenFull && this.logBytesWhenFull > 0;
    const intervalMs = this.#stage === 'sufficient' ? POLL_MS : LOW_POLL_MS;
    if (this.#isPolling || (!isOutdated && nowMs < this.#polledMs + intervalMs)) return;
    this.#polledMs = nowMs;
    this.#isPolling = true;
    void this.poll().finally(() => {
      this.#isPolling = false;
    });
  }

  poll(): Promise<void> {
    return this.#poll().catch((error: unknown) =>
      this.node.env.log.warn({ error: describe(error) }, 'failed to read the free disk space'),
    );
  }

  async #poll(): Promise<void> {
    this.#countRows();
    const { changedBytes, dirtyBytes } = this.#atCount;
    const loggedBytes = this.store.log.writtenBytes;
    const { receivedBytes: stagedBytes, uncopiedBytes } = this.store.staging;
    let unwrittenBytes = dirtyBytes + uncopiedBytes;
    for (const { log, applied } of this.node.host.replicas())
      unwrittenBytes += log.bytesUpTo(log.lastIndex()) - log.bytesUpTo(applied.index);
    const [free, total] = await Promise.all([this.store.freeBytes(), this.store.totalBytes()]);
    this.#atPoll = { loggedBytes, stagedBytes, changedBytes, unwrittenBytes };
    this.#freeBytes = free;
    this.#totalBytes = total;
    this.#thresholds = total === undefined ? NO_THRESHOLDS : this.store.spaceThresholds(total);
    this.#noteStage();
  }

  #countRows(): void {
    let dirtyBytes = 0;
    let largestBytes = 0;
    for (const replica of this.node.host.replicas()) {
      if (replica.dirtySinceMs !== undefined && this.needsExactRows(replica)) replica.encodeChanges();
      dirtyBytes += unwrittenBytesOf(replica);
      largestBytes = Math.max(largestBytes, replica.state.dirtyBytes);
    }
    this.#atCount = { changedBytes: this.store.state.changedBytes, dirtyBytes, largestBytes };
  }

  /** The thresholds allow for batches of about one write buffer, which is what `resumeBytes` adds to `fullBytes`. */
  get #batchBytes(): number {
    return this.#thresholds.resumeBytes - this.#thresholds.fullBytes || Number.POSITIVE_INFINITY;
  }

  #excessOf(batchBytes: number): number {
    return Math.max(0, batchBytes - this.#batchBytes);
  }

  /** The space for everything that was logged, changed or staged after the last poll began. */
  #addedBytes(queuedBytes: number): number {
    const { log, state, staging } = this.store;
    const loggedBytes = log.submittedBytes - this.#atPoll.loggedBytes;
    const rowBytes = Math.max(loggedBytes, state.changedBytes - this.#atPoll.changedBytes);
    const stagedBytes = staging.receivedBytes - this.#atPoll.stagedBytes;
    return loggedBytes + rowBytes + WRITES_PER_BYTE * (stagedBytes + queuedBytes);
  }

  #estimate(queuedBytes: number): number {
    if (this.#freeBytes === undefined) return Number.POSITIVE_INFINITY;
    // The excess counts a second time, so that the node is exhausted whenever a checkpoint does not fit.
    const excessBytes = this.#excessOf(this.#atCount.largestBytes);
    const dueBytes = this.#atPoll.unwrittenBytes + excessBytes + this.#addedBytes(queuedBytes);
    return Math.max(0, this.#freeBytes - dueBytes);
  }

  #noteStage(): void {
    const stage = this.#currentStage();
    if (stage === this.#stage) return;
    const { log } = this.node.env;
    const fields = { free: this.#freeBytes, needed: this.neededBytes };
    if (stage === 'sufficient') log.info(fields, MESSAGES[stage]);
    else if (stage !== 'low' || this.#stage === 'sufficient') log.warn(fields, MESSAGES[stage]);
    else log.info(fields, 'the disk has space for new data again');
    this.#stage = stage;
  }

  #currentStage(): Stage {
    if (this.exhausted) return 'exhausted';
    if (this.full) return 'full';
    const lowBytes = Math.max(this.node.config.limits.lowDiskBytes, LOW_FACTOR * this.#thresholds.fullBytes);
    return (this.#freeBytes ?? lowBytes) < lowBytes ? 'low' : 'sufficient';
  }
}
