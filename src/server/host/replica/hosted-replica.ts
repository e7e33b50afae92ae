/** A replica as the group host, its schedulers and status see it, whatever its state machine answers. */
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
  /** How many committed entries other members have yet to apply, as each said last. */
  readonly backlogs: Map<ReplicaId, number>;
  readonly freshMs: number;
  readonly asleep: boolean;
  /** Since anything but heartbeats happened. */
  readonly idleTicks: number;
  readonly closed: boolean;
  /** Replicas have different rows and nobody can tell whose are right: nothing that counts is served. */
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
  /** One entry, with who waits for it. */
  propose(data: Uint8Array, waiter: Waiter<never>): 'ok' | 'notLeader' | 'busy';
  /** @param sentMs it was sent after this, monotonic */
  receive(message: Message, sentMs: number): void;
  strangerSpoke(id: ReplicaId, node: string): void;
  tick(pace: Pace): void;
  pump(): void;
  /** What no answer waits for: see `StateMachine.meanwhile`. */
  meanwhile(): void;
  stir(): void;
  campaign(): void;
  expire(nowMs: number): void;
  checkpoint(): Promise<LogIndex>;
  compactTo(index: LogIndex): void;
  readIndex(request: ReadRequest): void;
  /** For whoever looks at a follower: has it apply what it has put off (`apply-turn.ts`), mostly at once.
   *  @returns up to where it ever put entries off: what is not applied of them will be in a moment, unless it has a backlog */
  catchUp(): LogIndex;
  whenApplied(index: LogIndex, run: () => void): () => void;
  proposeConfChange(change: ConfChange): ConfChangeResult;
  transferLeader(to: ReplicaId): 'ok' | TransferRefusal;
  isRemoved(id: ReplicaId): boolean;
  /** On a leader: whether the next entry should name a digest. Whose entry the log took says so. */
  readonly digestTurn: { readonly isDue: boolean; named(): void };
  close(why: RailkvError): void;
  halt(reason: string): void;
}

export function hasMemberOn(replica: HostedReplica, node: string): boolean {
  for (const member of replica.members.values()) if (member.node === node) return true;
  return false;
}

/** As its own log has it. */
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

/** The context of a change of members: which nodes carry the replicas that it names. */
export function encodeMemberContext(added: readonly Member[]): Uint8Array {
  return pb.Route.encode({ replicas: encodeMembers(added) }).finish();
}

/** Of a recovery from lost quorum: the only member, and the least confVersion, since those who are lost may have had newer ones. */
export function encodeRecoveryContext(only: Member, confVersion: number): Uint8Array {
  return pb.Route.encode({ replicas: encodeMembers([only]), epoch: { confVersion } }).finish();
}
