/**
 * Compacts both databases of a node completely, when an operator asks for it and on a schedule. A scheduled compaction is a *purge*.
 * It gives deleted data a deadline, which LevelDB alone does not.
 *
 * A purge truncates each log up to the index that was applied at the previous purge, so that lagging followers and backups lose no
 * recent entry. A deleted value is therefore gone after two purges. The schedule uses the wall clock and survives restarts.
 */

import { describe } from '../../../env/describe.js';
import { sleep } from '../../../env/sleep.js';
import type { GroupId, LogIndex } from '../../../raft/ids.js';
import { DELETED_KEPT_MS_MAX } from '../../../rules/retention.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { SpaceGuard } from '../../../store/reclaimer.js';
import type { NodeView } from '../node-view.js';
import type { Checkpoints } from './checkpoints.js';
import type { Purge, UpkeepProgress } from './upkeep.js';

/** The longest time between two purges. The third period of the deadline is a margin for their duration. */
const PERIOD_MS = DELETED_KEPT_MS_MAX / 3;
/** Each process shortens the period by up to this fraction, so that the nodes of a cluster do not purge together. */
const JITTER = 0.2;
/** After this many periods without a purge, the deadline leaves no time for a second one, so the logs are truncated completely. */
const LATE_PERIODS = 1.5;
/** A purge waits this long after a start, so that the replicas can catch up, and after any compaction. */
const DELAY_MS = 60_000;
/** The time for the replicas to submit their truncations. */
const TRUNCATION_MS = 1_000;

export interface CompactionResult {
  /** False if the node stopped, its disk had no space for the next step, or a table is corrupt. */
  readonly complete: boolean;
  readonly freedBytes: number;
}

export class Compactions {
  /** The part of the running compaction that is done, from 0 to 1. */
  fraction = 0;
  #running: Promise<CompactionResult> | undefined;
  #notBeforeMs: number;
  /** Whether the last purge that was due has ended early or could not begin. */
  #isBlocked = false;
  readonly #periodMs: number = PERIOD_MS;

  /** @param upkeep Without it, the node makes no purges. */
  constructor(
    private readonly node: Pick<NodeView, 'env' | 'host'> & {
      readonly store: Pick<NodeStore, 'compact' | 'diskUse'>;
      readonly disk: SpaceGuard & { readonly mayCompact: boolean };
      readonly checkpoints: Pick<Checkpoints, 'writeOut' | 'truncateUpTo' | 'releaseScrub'>;
    },
    private readonly upkeep?: UpkeepProgress,
  ) {
    this.#notBeforeMs = node.env.clock.monotonicMs() + DELAY_MS;
    if (upkeep !== undefined) this.#periodMs *= 1 - JITTER * node.env.random.next();
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** The start of the last complete purge, if later ones have failed for so long that deleted data outlasts its deadline. */
  get overdueSinceMs(): number | undefined {
    const atMs = this.upkeep?.purge?.atMs;
    if (!this.#isBlocked || atMs === undefined) return undefined;
    // That purge has left the entries of the period before it in the logs.
    return this.node.env.clock.wallMs() - atMs > DELETED_KEPT_MS_MAX - PERIOD_MS ? atMs : undefined;
  }

  /** Starts a purge if one is due. Called about once a second. */
  sweep(nowMs: number): void {
    const { upkeep, node } = this;
    if (upkeep === undefined || this.isRunning) return;
    const last = upkeep.purge;
    if (last === undefined) {
      upkeep.purged(this.#present());
      return;
    }
    // The last purge lies in the future if the clock was set back.
    const ageMs = Math.abs(node.env.clock.wallMs() - last.atMs);
    if (ageMs < this.#periodMs || nowMs < this.#notBeforeMs) return;
    if (!node.disk.mayCompact) {
      this.#isBlocked = true;
      return;
    }
    const purge = this.#present();
    this.#start(ageMs < LATE_PERIODS * PERIOD_MS ? last.applied : purge.applied).then(
      ({ complete }) => {
        this.#isBlocked = !complete;
        if (complete) upkeep.purged(purge);
      },
      (error: unknown) => {
        this.#isBlocked = true;
        node.env.log.warn({ error: describe(error) }, 'compaction failed');
      },
    );
  }

  /** Starts a compaction, or joins the running one. */
  compact(): Promise<CompactionResult> {
    return this.#running ?? this.#start([]);
  }

  #present(): Purge {
    const applied = [...this.node.host.replicas()].map((each) => [each.group, each.applied.index] as const);
    return { atMs: this.node.env.clock.wallMs(), applied };
  }

  #start(truncations: Purge['applied']): Promise<CompactionResult> {
    this.fraction = 0;
    this.#running = this.#run(new Map(truncations)).finally(() => {
      this.#running = undefined;
      this.#notBeforeMs = this.node.env.clock.monotonicMs() + DELAY_MS;
    });
    return this.#running;
  }

  async #run(truncations: ReadonlyMap<GroupId, LogIndex>): Promise<CompactionResult> {
    const { env, host, store, disk, checkpoints } = this.node;
    const before = store.diskUse.reclaimedBytes;
    for (const replica of Array.from(host.replicas())) {
      if (!disk.mayCompact) return { complete: false, freedBytes: 0 };
      await checkpoints.writeOut(replica);
      checkpoints.truncateUpTo(replica, truncations.get(replica.group) ?? 0);
    }
    await checkpoints.releaseScrub(); // Its view would keep every replaced table on disk.
    await sleep(env.clock, TRUNCATION_MS);
    const complete = await store.compact({
      pieceBytes: disk.pieceBytes,
      mayStep: (fraction) => {
        this.fraction = Math.max(this.fraction, fraction);
        return disk.mayStep(fraction);
      },
    });
    const result = { complete, freedBytes: store.diskUse.reclaimedBytes - before };
    if (complete) env.log.info(result, 'databases compacted');
    else env.log.warn(result, 'compaction failed');
    return result;
  }
}
