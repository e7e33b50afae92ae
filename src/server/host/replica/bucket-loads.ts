/** The buckets of one replica on their way from its store to its state machine, each loaded once at a time, and none while a
 *  split cuts the rows. A large one is decoded in slices: until its end the machine does not know it, so nothing changes it. */

import { describe } from '../../../env/describe.js';
import type { Clock } from '../../../env/env.js';
import type { BucketId, Rows } from '../../../store/bucket.js';
import type { GroupState } from '../../../store/group-state.js';
import { isPaged } from '../../../store/physical-key.js';
import { inSlices } from '../../../store/slices.js';
import type { StateMachine } from '../../../store/state-machine.js';
import { StoreError } from '../../../store/store-error.js';
import type { LoadQueue, Place } from './load-queue.js';

/** Bytes of rows decoded in one turn of the event loop, and what a row costs beside its own: about two milliseconds. */
const SLICE_BYTES = 128 << 10;
const ROW_BYTES = 512;

/** What is loaded for, of the replica that owns the buckets. */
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
  /** Those of them whose turn has come. */
  readonly #begun = new Set<BucketId>();
  #closed = false;
  #held: Promise<void> | undefined;

  /** @param queue the node's */
  constructor(
    private readonly replica: LoadingReplica<Answer>,
    private readonly queue: LoadQueue,
    private readonly clock: Clock,
  ) {}

  /** Loads buckets and hands them to the machine; a bucket that is being loaded is not loaded twice.
   *  @param forEntry an entry cannot be applied without them: they go before what only reads want
   *  @throws StoreError CLOSED; or DAMAGED, then the replica has halted */
  async load(buckets: readonly BucketId[], forEntry = false): Promise<void> {
    while (this.#held !== undefined) await this.#held;
    this.#refuseClosed();
    const wanted = buckets.filter(
      (bucket) => this.#loading.has(bucket) || !this.replica.state.isLoaded(bucket),
    );
    await Promise.all(wanted.map((bucket) => this.#join(bucket, forEntry)));
  }

  /** From now on no load begins; resolves once those that have begun are done. @returns how to let go */
  async hold(): Promise<() => void> {
    let release = (): void => undefined;
    this.#held = new Promise<void>((resolve) => {
      release = resolve;
    });
    while (this.#begun.size > 0) {
      const begun = [...this.#loading].filter(([bucket]) => this.#begun.has(bucket));
      await Promise.allSettled(begun.map(([, { done }]) => done));
    }
    return () => {
      this.#held = undefined;
      release();
    };
  }

  /** What is still on its way reaches no machine. */
  close(): void {
    this.#closed = true;
  }

  #join(bucket: BucketId, forEntry: boolean): Promise<void> {
    const loading = this.#loading.get(bucket);
    if (loading === undefined) return this.#begin(bucket, forEntry);
    if (forEntry) loading.place.hurry();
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
      // Whoever asked looks again: a split gave the bucket away while it waited.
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
    await inSlices(this.clock, this.#adopt(bucket, rows), SLICE_BYTES);
  }

  *#adopt(bucket: BucketId, rows: Rows): Generator<number, void> {
    this.#refuseClosed();
    for (const bytes of this.replica.machine.adopt(bucket, rows)) {
      yield ROW_BYTES + bytes;
      this.#refuseClosed();
    }
  }

  #refuseClosed(): void {
    if (this.#closed) throw new StoreError('CLOSED', 'the replica is closed: it loads nothing more');
  }
}
