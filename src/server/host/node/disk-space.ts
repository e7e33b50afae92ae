/**
 * Tracks the free space on the data directory's disk, in three stages.
 * - `low`: the node transfers its leaderships to nodes that have more space.
 * - `full`: it has no space for new data (see `commands/space-check.ts`), and it frees all the space that it can.
 * - `exhausted`: it stops appending entries, because LevelDB needs the rest to compact and to start.
 *
 * A node can write more between two polls than separates these stages. The last two therefore depend on an estimate: the result of the
 * last poll, less the bytes that have been logged since and the rows that checkpoints have yet to write, also for unapplied entries.
 */

import { describe } from '../../../env/describe.js';
import type { GroupId } from '../../../raft/ids.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { SpaceThresholds } from '../../../store/space-budget.js';
import { isPlacement } from '../new-group.js';
import type { NodeView } from '../node-view.js';
import { unwrittenBytesOf } from '../replica/hosted-replica.js';

const POLL_MS = 5_000;
/** The interval while the disk is low, because compactions change the free space without any write of this node. */
const LOW_POLL_MS = 250;
/** A logged byte is written twice: to the log, and later to the rows. */
const WRITES_PER_BYTE = 2;
/** The disk is low from this multiple of `fullBytes` on, whatever `lowDiskBytes` is, so that a warning precedes the refusals. */
const LOW_FACTOR = 1.5;
/** Below this multiple of `exhaustedBytes`, the output of one compaction may not fit. */
const COMPACT_FACTOR = 0.75;

const NO_THRESHOLDS: SpaceThresholds = { exhaustedBytes: 0, fullBytes: 0, resumeBytes: 0 };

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
  /** The log's `writtenBytes` when the last poll began, and the size of the rows that were not on disk then. */
  #atPoll = { loggedBytes: 0, unwrittenBytes: 0 };
  /** The stage as of the last tick or poll. */
  #stage: Stage = 'sufficient';

  constructor(
    private readonly node: Pick<NodeView, 'config' | 'env' | 'host'>,
    private readonly store: Pick<NodeStore, 'freeBytes' | 'totalBytes' | 'spaceThresholds'> & {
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

  /** The most that a compaction may take on in one step. A piece can be twice as large, and still fits while `mayCompact` is true. */
  get pieceBytes(): number {
    return (COMPACT_FACTOR * this.#thresholds.exhaustedBytes) / 3 || Number.POSITIVE_INFINITY;
  }

  /** Polls the disk and returns `mayCompact`, because a compaction can take all the free space between two regular polls. */
  async mayStep(): Promise<boolean> {
    await this.#pollOrWarn();
    return this.mayCompact;
  }

  /** The free space at which a full disk accepts new data again. */
  get neededBytes(): number {
    return this.#thresholds.resumeBytes;
  }

  /** How much all logs together may keep for lagging replicas while the disk is full. */
  get logBytesWhenFull(): number {
    return (this.#thresholds.fullBytes - this.#thresholds.exhaustedBytes) / 8;
  }

  /**
   * How many bytes of changed rows may wait for a checkpoint. A checkpoint is one batch, which LevelDB copies whole when it flushes and
   * again when it compacts. The thresholds allow for batches of about one write buffer, which is what `resumeBytes` adds to `fullBytes`.
   */
  get dirtyBytesMax(): number {
    const { fullBytes, resumeBytes } = this.#thresholds;
    const isLimited = this.#stage !== 'sufficient' && resumeBytes > fullBytes;
    return isLimited ? resumeBytes - fullBytes : Number.POSITIVE_INFINITY;
  }

  /** The result of the last poll. */
  get freeBytes(): number | undefined {
    return this.#freeBytes;
  }

  get totalBytes(): number | undefined {
    return this.#totalBytes;
  }

  /**
   * Whether a follower may append these entries. Even an exhausted node appends those of group 0, which administration needs, and the
   * empty entry of a new leader, without which the group would serve no linearizable read.
   */
  mayAppend(group: GroupId, entries: readonly { readonly data: Uint8Array }[]): boolean {
    return !this.exhausted || isPlacement(group) || entries.every(({ data }) => data.length === 0);
  }

  /** Polls the disk if a poll is due. @param nowMs the monotonic time */
  tick(nowMs: number): void {
    this.#noteStage();
    // Poll early after many writes, because the estimate knows nothing of the space that was freed or that compactions took.
    const isOutdated = this.#loggedBytes > this.logBytesWhenFull && this.logBytesWhenFull > 0;
    const intervalMs = this.#stage === 'sufficient' ? POLL_MS : LOW_POLL_MS;
    if (this.#isPolling || (!isOutdated && nowMs < this.#polledMs + intervalMs)) return;
    this.#polledMs = nowMs;
    this.#isPolling = true;
    void this.#pollOrWarn().finally(() => {
      this.#isPolling = false;
    });
  }

  #pollOrWarn(): Promise<void> {
    return this.#poll().catch((error: unknown) =>
      this.node.env.log.warn({ error: describe(error) }, 'failed to read the free disk space'),
    );
  }

  async #poll(): Promise<void> {
    const loggedBytes = this.store.log.writtenBytes;
    let unwrittenBytes = 0;
    for (const replica of this.node.host.replicas()) {
      const { log, applied } = replica;
      const unappliedBytes = log.bytesUpTo(log.lastIndex()) - log.bytesUpTo(applied.index);
      unwrittenBytes += unappliedBytes + unwrittenBytesOf(replica);
    }
    const [free, total] = await Promise.all([this.store.freeBytes(), this.store.totalBytes()]);
    this.#atPoll = { loggedBytes, unwrittenBytes };
    this.#freeBytes = free;
    this.#totalBytes = total;
    this.#thresholds = total === undefined ? NO_THRESHOLDS : this.store.spaceThresholds(total);
    this.#noteStage();
  }

  /** The bytes that the last poll may have missed. */
  get #loggedBytes(): number {
    return this.store.log.submittedBytes - this.#atPoll.loggedBytes;
  }

  #estimate(queuedBytes: number): number {
    if (this.#freeBytes === undefined) return Number.POSITIVE_INFINITY;
    const dueBytes = this.#atPoll.unwrittenBytes + WRITES_PER_BYTE * (this.#loggedBytes + queuedBytes);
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
