/**
 * The interface between a group's host and its replicated state machine. A state machine is deterministic: the same entries
 * produce the same rows on every replica. No entry may make `apply` throw. If it throws anyway, the host halts that replica.
 */
import type { pb } from '../../proto/index.js';
import type { GroupId, LogIndex, Term } from '../../raft/ids.js';
import type { BucketId, BucketStore, Rows } from './bucket.js';

export interface ApplyContext {
  readonly group: GroupId;
  readonly index: LogIndex;
  readonly term: Term;
  /** Whether a caller on this node needs the answers, and not only their number (default: true). No row depends on it. */
  readonly needsAnswers?: boolean;
  /** True if `doDeferredWork` will be called soon, so that `apply` may defer work that the answers do not depend on. */
  readonly defersWork?: boolean;
  /** Called when an order enters a state, for metrics. No row depends on it. */
  readonly countOrder?: ((state: string, tickets: number) => void) | undefined;
}

/** A group's key range and epoch. Commands are checked against them again when they are applied. */
export interface GroupRange {
  readonly start: Uint8Array;
  /** Empty: to the end of the key space. */
  readonly end: Uint8Array;
  readonly confVersion: number;
  readonly rangeVersion: number;
}

export interface StateMachine<Answer> {
  /**
   * Decodes a bucket that was just loaded, one row for each step. Other work may run between steps, so the bucket becomes visible
   * only with the last one. It is called once for each load.
   * @returns the steps, each of which yields the number of bytes that it decoded
   */
  adopt(bucket: BucketId, rows: Rows): Iterable<number>;

  /** The buckets to load and pass to `adopt` before this entry can be applied. Call it again after loading, until it is empty.
   *  @throws StoreError DAMAGED, as `apply` may too, because both read single rows */
  missing(data: Uint8Array): readonly BucketId[];

  /** Applies one normal entry, synchronously. `data` may be empty (a term's first entry).
   *  Returns one answer for each command of the entry, in order. */
  apply(context: ApplyContext, data: Uint8Array): readonly Answer[];

  /**
   * Does deferred or preparatory work while the node waits for the network or the disk. Whether and when it is called affects
   * neither the answers nor the rows after `flush`.
   * @param next the entry that will probably be applied next
   */
  doDeferredWork?(next: Uint8Array | undefined): void;

  /**
   * Whether the last applied entry asks all replicas to compare state digests. The host must then compute the digest before applying
   * the next entry.
   */
  readonly digestNamed: boolean;

  /** The split that the last applied entry requests. The host carries it out before the next entry and creates a new state machine. */
  readonly splitOrdered: pb.SplitOrder | undefined;

  /** Encodes everything changed since the last flush into rows (`BucketStore.put`). Called before a checkpoint and before a
   *  digest is taken, so that a hot row is encoded once per checkpoint and not once per entry. */
  flush(): void;

  /** Removes the machine's decoded data from the node's cache. The machine is not used afterwards. */
  close?(): void;

  /**
   * The time at which the leader should propose an entry even if it has no commands, for example to expire a seat hold. Undefined
   * if nothing is scheduled.
   */
  nextDeadlineMs(): number | undefined;
  /**
   * The group's time as of the last applied entry. Deadlines are compared with it. It is 0 before the first entry and until it is
   * loaded.
   */
  readonly timeMs: number;

  /**
   * Encodes an entry without commands that processes the deadlines that have passed, such as those of holds. With `nameDigest`, it also
   * asks all replicas to compare state digests.
   */
  expireEntry(timeMs: number, nameDigest?: boolean): Uint8Array;
}

/** Makes the state machine of a group over its rows. */
export type StateMachineFactory<Answer> = (options: {
  readonly group: GroupId;
  readonly store: BucketStore;
  readonly range: GroupRange;
}) => StateMachine<Answer>;
