/** The interface of a replica that is independent of its state machine. The group host, the schedulers and status reports use it. */
import type { RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import type { GroupId, LogIndex, ReplicaId, Term } from '../../../raft/ids.js';
import type { ConfChange, Message } from '../../../raft/message.js';
import type { ConfChangeResult, RawNode, TransferRefusal } from '../../../raft/raw-node.js';
import type { Role } from '../../../raft/ready.js';
import type { Pace } from '../../../raft/tick.js';
import type { GroupLog } from '../../../store/log/group-log.js';
import { encodeMembers, type GroupMeta, type Member } from '../../../store/state/group-meta.js';
import type { GroupState } from '../../../store/state/group-state.js';
import type { Backlogs } from './caught-up.js';
import type { Waiter } from './in-flight.js';

export interface ReadRequest {
  /** On the monotonic clock. */
  readonly deadlineMs: number;
  /** Called when the replica has applied every write that was acknowledged before the read began. */
  ready(): void;
  failed(why: string): void;
}

export interface HostedReplica {
  readonly group: GroupId;
  readonly id: ReplicaId;
  readonly raft: RawNode;
  readonly state: GroupState;
  readonly log: GroupLog;
  readonly meta: GroupMeta;
  readonly members: ReadonlyMap<ReplicaId, Member>;
  readonly role: Role;
  readonly isLeader: boolean;
  /** True for a leader that has applied an entry of its own term, so that its state includes every acknowledged command. */
  readonly isCurrentLeader: boolean;
  readonly leader: ReplicaId;
  readonly leaderNode: string | undefined;
  readonly term: Term;
  readonly applied: Readonly<{ index: LogIndex; term: Term }>;
  readonly backlogs: Backlogs;
  /** The last monotonic time at which the replica is known to have applied everything that its leader had committed. */
  readonly freshMs: number;
  readonly asleep: boolean;
  /** The ticks since the last activity other than heartbeats. */
  readonly idleTicks: number;
  readonly closed: boolean;
  /** Whether the host ticks the replica, and whether it pumps it in its next turn. Only the host sets these. */
  isAwake: boolean;
  isScheduled: boolean;
  /**
   * Set while the replicas' digests (checksums of their rows) differ and no majority shows which are correct. The text describes
   * the mismatch. While it is set, the replica serves no sales, linearizable reads or snapshots.
   */
  divergence: string | undefined;
  readonly logBytesSinceCheckpoint: number;
  readonly dirtySinceMs: number | undefined;
  /** Whether commands wait to be proposed, or committed entries to be applied. */
  readonly hasWaitingWork: boolean;
  readonly inFlight: { readonly size: number; readonly unapplied: number };
  readonly machine: {
    readonly splitOrdered: pb.SplitOrder | undefined;
    nextDeadlineMs(): number | undefined;
    readonly timeMs: number;
    expireEntry(timeMs: number, nameDigest?: boolean): Uint8Array;
    flush(): void;
  };
  /** Proposes one entry. If the result is `ok`, the waiter receives its outcome. */
  propose(data: Uint8Array, waiter: Waiter<never>): 'ok' | 'notLeader' | 'busy';
  /** @param sentMs a lower bound for the message's send time, on the monotonic clock */
  receive(message: Message, sentMs: number): void;
  /**
   * Records the node of a sender that is not a known member yet, so that responses reach it. A lagging replica needs this if the
   * current leader joined the group in an entry that the replica lacks. Without a response, that leader would never learn which
   * entries to send.
   */
  noteUnknownSender(id: ReplicaId, node: string): void;
  tick(pace: Pace, nowMs: number): void;
  /** Passes all input to the Raft core, then executes the core's output until there is none left. */
  pump(): void;
  /** Does the state machine's work that was postponed so that it would not delay responses: see `StateMachine.doDeferredWork`. */
  doDeferredWork(): void;
  /** Wakes the replica if it is quiesced, resets its idle time, and schedules a pump. */
  activate(): void;
  campaign(): void;
  /** Fails the requests whose deadline has passed. Called at about every tick. */
  expire(nowMs: number): void;
  /**
   * Makes everything applied so far durable in the state store. Entries applied during the write belong to the next checkpoint.
   * @returns the applied index that the checkpoint covers
   */
  checkpoint(): Promise<LogIndex>;
  /** Encodes the state machine's changes into rows, so that `state.dirtyBytes` includes them. A failure halts the replica. */
  encodeChanges(): void;
  compactTo(index: LogIndex): void;
  /** Queues a linearizable read. All waiting reads share one ReadIndex round. */
  readIndex(request: ReadRequest): void;
  /**
   * Makes a follower apply the committed entries that it has deferred (`apply-turn.ts`), usually synchronously. Call it before
   * reading.
   * @returns the highest log index that was ever deferred, for which a read can wait. The entries up to it are already applied or
   *   will be shortly, unless the replica has a large backlog of unapplied entries.
   */
  catchUp(): LogIndex;
  /**
   * Calls `run` once `index` is applied, and never synchronously. It is not called if the replica closes first.
   * @returns a function that cancels the wait
   */
  whenApplied(index: LogIndex, run: () => void): () => void;
  /** Proposes a membership change, which takes effect when it is applied. It is rejected while another one is pending. */
  proposeConfChange(change: ConfChange): ConfChangeResult;
  transferLeader(to: ReplicaId): 'ok' | TransferRefusal;
  /**
   * True if replica `id` was removed and the group no longer needs its vote. That is the case once an entry after the removal has
   * been applied, because every future leader then has that entry, and so knows that the removal is committed. Before that, the
   * remaining members might still need the removed replica's vote to leave a joint configuration.
   */
  isRemoved(id: ReplicaId): boolean;
  /** On a leader: whether the next entry should ask all replicas to compare state digests. Call `named` after proposing that entry. */
  readonly digestTurn: { readonly isDue: boolean; named(): void };
  /** @param why the error for pending requests */
  close(why: RailkvError): void;
  /** Stops the replica permanently as corrupt. It never votes again, and its data is kept. */
  halt(reason: string): void;
}

export function hasMemberOn(replica: HostedReplica, node: string): boolean {
  for (const member of replica.members.values()) if (member.node === node) return true;
  return false;
}

/** Whether a leader has yet to apply a configuration change in its log. */
export const hasPendingChange = ({ raft }: HostedReplica): boolean =>
  raft.status().pendingConfIndex > raft.appliedIndex;

/** A configuration change that keeps the members, and only carries its context. */
export const noteOf = (ackQuorum: number, context: pb.ConfChangeContext.$Properties): ConfChange => ({
  transition: 'auto',
  changes: [],
  ackQuorum,
  context: pb.ConfChangeContext.encode(context).finish(),
});

/** Returns the group's route according to the replica's own applied state. */
export function routeOf(replica: HostedReplica): pb.Route {
  const { group, range, epoch, members, configuration } = replica.meta;
  return {
    group,
    range: { ...range },
    epoch: { ...epoch },
    replicas: encodeMembers(members),
    leaderReplicaId: replica.leader,
    ackQuorum: configuration.ackQuorum,
  };
}

/** Encodes the context of a membership change, which gives the nodes of the replicas that it adds. */
export function encodeMemberContext(added: readonly Member[]): Uint8Array {
  return pb.ConfChangeContext.encode({ replicas: encodeMembers(added) }).finish();
}

/** The size of the applied changes that are not on disk. The log counts too, because a state machine encodes many rows only at a checkpoint. */
export const unwrittenBytesOf = ({ state, logBytesSinceCheckpoint }: HostedReplica): number =>
  Math.max(state.dirtyBytes, logBytesSinceCheckpoint);
