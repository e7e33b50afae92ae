/**
 * Loads one replica's buckets (sets of rows that are read together) from its store into its state machine. Concurrent requests for a
 * bucket share one load, and loading is suspended during a split. A large bucket is decoded in slices over several turns of the event
 * loop. That is safe because the state machine cannot see or change the bucket until it is complete.
 */

import { describe } from '../../../env/describe.js';
import type { Clock } from '../../../env/env.js';
import { fail } from '../../../env/invariant.js';
import { inSlices } from '../../../store/slices.js';
import type { BucketId, Rows } from '../../../store/state/bucket.js';
import type { GroupState } from '../../../store/state/group-state.js';
import { isPaged } from '../../../store/state/physical-key.js';
import type { StateMachine } from '../../../store/state/state-machine.js';
import { StoreError } from '../../../store/store-error.js';
import type { LoadQueue, Place } from './load-queue.js';

/** The most bytes of one bucket to decode in one turn of the event loop. Each row counts as its size plus `ROW_BYTES`. */
const SLICE_BYTES = 128 << 10;
const ROW_BYTES = 512;

/** The parts of a replica that loading needs. */
export interface LoadingReplica<Answer> {
  readonly state: Pick<GroupState, 'load' | 'isLoaded'>;
  readonly machine: Pick<StateMachine<Answer>, 'adopt'>;
  halt(reason: string): void;
}

interface Loading {
  readonly place: Place;
  readonly done: Promise<void>;
}

export class BucketLoads<Answer> {
  readonly #loading = new Map<BucketId, Loading>();
  /** The buckets in `#loading` that have left the queue and are being read. */
  readonly #begun = new Set<BucketId>();
  #closed = false;
  #held: Promise<void> | undefined;

  /** @param queue the load queue that all replicas of the node share */
  constructor(
    private readonly replica: LoadingReplica<Answer>,
    private readonly queue: LoadQueue,
    private readonly clock: Clock,
  ) {}

  /**
   * Loads buckets into the state machine, or joins their loads in progress.
   * @param forEntry true if an entry cannot be applied without them, which gives them priority over loads for reads
   * @throws StoreError CLOSED, or DAMAGED if a bucket is corrupt, in which case the replica has halted
   */
  async load(buckets: readonly BucketId[], forEntry = false): Promise<void> {
    while (this.#held !== undefined) await this.#held;
    this.#refuseClosed();
    const wanted = buckets.filter(
      (bucket) => this.#loading.has(bucket) || !this.replica.state.isLoaded(bucket),
    );
    await Promise.all(wanted.map((bucket) => this.#join(bucket, forEntry)));
  }

  /**
   * Suspends loading, and resolves when the loads in progress have finished. Only one caller may suspend loading at a time, because
   * the first release would resume loading for both.
   * @returns a function that resumes loading
   */
  async hold(): Promise<() => void> {
    if (this.#held !== undefined) fail('bucket loads are already held by another caller');
    const { promise, resolve: release } = Promise.withResolvers<void>();
    this.#held = promise;
    while (this.#begun.size > 0) {
      const begun = [...this.#loading].filter(([bucket]) => this.#begun.has(bucket));
      await Promise.allSettled(begun.map(([, { done }]) => done));
    }
    return () => {
      this.#held = undefined;
      release();
    };
  }

  /** Aborts the loads in progress, so that they never reach the state machine. */
  close(): void {
    this.#closed = true;
  }

  #join(bucket: BucketId, forEntry: boolean): Promise<void> {
    const loading = this.#loading.get(bucket);
    if (loading === undefined) return this.#begin(bucket, forEntry);
    if (forEntry) loading.place.raisePriority();
    return loading.done;
  }

  #begin(bucket: BucketId, forEntry: boolean): Promise<void> {
    const place = this.queue.enter(forEntry);
    const done = this.#loadOne(bucket, place.taken).finally(() => {
      this.#begun.delete(bucket);
      this.#loading.delete(bucket);
      place.leave();
    });
    done.catch((error: unknown) => {
      // The replica has closed, or a split moved the bucket to another group. The caller has to check again.
      if (error instanceof StoreError && error.code === 'CLOSED') return;
      this.replica.halt(`bucket ${JSON.stringify(bucket)} cannot be loaded: ${describe(error)}`);
    });
    this.#loading.set(bucket, { place, done });
    return done;
  }

  async #loadOne(bucket: BucketId, turn: Promise<void>): Promise<void> {
    await turn;
    while (this.#held !== undefined) await this.#held;
    this.#begun.add(bucket);
    this.#refuseClosed();
    const rows = await this.replica.state.load(bucket, !isPaged(bucket));
    await inSlices(this.clock, this.#adopt(bucket, rows), SLICE_BYTES, () => this.queue.sliceMs);
  }

  *#adopt(bucket: BucketId, rows: Rows): Generator<number, void> {
    this.#refuseClosed();
    for (const bytes of this.replica.machine.adopt(bucket, rows)) {
      yield ROW_BYTES + bytes;
      this.#refuseClosed();
    }
  }

  #refuseClosed(): void {
    if (this.#closed)
      throw new StoreError('CLOSED', 'the replica is closed, so it cannot load rows from disk');
  }
}
