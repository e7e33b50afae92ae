/** The interface of a replica that is independent of its state machine. The group host, the schedulers and status reports use it. */
import type { RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import type { GroupId, LogIndex, ReplicaId, Term } from '../../../raft/ids.js';
import type { ConfChange, Message } from '../../../raft/message.js';
import type { ConfChangeResult, RawNode, TransferRefusal } from '../../../raft/raw-node.js';
import type { Role } from '../../../raft/ready.js';
import type { Pace } from '../../../raft/tick.js';
import type { GroupLog } from '../../../store/group-log.js';
import { encodeMembers, type GroupMeta, type Member } from '../../../store/group-meta.js';
import type { GroupState } from '../../../store/group-state.js';
import type { Waiter } from './in-flight.js';
import type { ReadRequest } from './read-rounds.js';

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
  readonly isCurrentLeader: boolean;
  readonly leader: ReplicaId;
  readonly leaderNode: string | undefined;
  readonly term: Term;
  readonly applied: Readonly<{ index: LogIndex; term: Term }>;
  /** The number of committed but unapplied entries that each other member last reported. */
  readonly backlogs: Map<ReplicaId, number>;
  readonly freshMs: number;
  readonly asleep: boolean;
  /** The ticks since the last activity other than heartbeats. */
  readonly idleTicks: number;
  readonly closed: boolean;
  /**
   * Describes a digest mismatch without a majority. While it is set, the replica serves no sales, linearizable reads or
   * snapshots.
   */
  divergence: string | undefined;
  readonly logBytesSinceCheckpoint: number;
  readonly dirtySinceMs: number | undefined;
  readonly inFlight: { readonly size: number; readonly unapplied: number };
  readonly machine: {
    readonly splitOrdered: pb.SplitOrder.$Properties | undefined;
    nextDeadlineMs(): number | undefined;
    readonly timeMs: number;
    expireEntry(timeMs: number, nameDigest?: boolean): Uint8Array;
    flush(): void;
  };
  /** Proposes one entry. If the result is `ok`, the waiter receives its outcome. */
  propose(data: Uint8Array, waiter: Waiter<never>): 'ok' | 'notLeader' | 'busy';
  /** @param sentMs a lower bound for the message's send time, on the monotonic clock */
  receive(message: Message, sentMs: number): void;
  strangerSpoke(id: ReplicaId, node: string): void;
  tick(pace: Pace): void;
  pump(): void;
  /** Does the work that no response waits for: see `StateMachine.meanwhile`. */
  meanwhile(): void;
  /** Wakes the replica if it is quiesced, resets its idle time, and schedules a pump. */
  stir(): void;
  campaign(): void;
  expire(nowMs: number): void;
  checkpoint(): Promise<LogIndex>;
  compactTo(index: LogIndex): void;
  readIndex(request: ReadRequest): void;
  /**
   * Makes a follower apply the entries that it has deferred (`apply-turn.ts`), usually synchronously. Call it before reading.
   * @returns the highest index that was ever deferred. Entries up to it will be applied in a moment, unless the replica has a
   *   backlog.
   */
  catchUp(): LogIndex;
  whenApplied(index: LogIndex, run: () => void): () => void;
  proposeConfChange(change: ConfChange): ConfChangeResult;
  transferLeader(to: ReplicaId): 'ok' | TransferRefusal;
  isRemoved(id: ReplicaId): boolean;
  /** On a leader: whether the next entry should be a digest point. The proposer calls `named` once such an entry is accepted. */
  readonly digestTurn: { readonly isDue: boolean; named(): void };
  close(why: RailkvError): void;
  halt(reason: string): void;
}

export function hasMemberOn(replica: HostedReplica, node: string): boolean {
  for (const member of replica.members.values()) if (member.node === node) return true;
  return false;
}

/** Returns the group's route according to the replica's own applied state. */
export function routeOf(replica: HostedReplica): pb.Route.$Properties {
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
  return pb.Route.encode({ replicas: encodeMembers(added) }).finish();
}

/**
 * Encodes the context of a recovery from lost quorum: the only remaining member, and a minimum `confVersion`. The minimum is
 * needed because the lost replicas may have reached a higher version than the survivor.
 */
export function encodeRecoveryContext(only: Member, confVersion: number): Uint8Array {
  return pb.Route.encode({ replicas: encodeMembers([only]), epoch: { confVersion } }).finish();
}
