/**
 * The members of a group and their nodes, as of one replica's applied index. They change only through log entries: a membership
 * change, or a split that the store has executed.
 */
import { pb } from '../../../proto/index.js';
import { type LogIndex, type ReplicaId, replicaId } from '../../../raft/ids.js';
import type { ConfChange, Configuration } from '../../../raft/message.js';
import { decodeMembers, type GroupMeta, type Member } from '../../../store/state/group-meta.js';
import type { MetaChange } from '../../../store/state/group-state.js';
import { hostRowAfter } from './host-row.js';

/**
 * The size limit of `unknownSenders`, which maps senders that are not known as members to their nodes. It is above the number of
 * members that can join at one time. A full map is cleared, which is harmless because each sender's next message adds it again.
 */
const UNKNOWN_SENDERS_MAX = 16;

export class GroupMembers {
  meta: GroupMeta;
  byId: ReadonlyMap<ReplicaId, Member>;
  /** True if the members have changed since the last checkpoint. */
  #changed = false;
  /** The nodes of replicas that have sent messages but are not known as members, so that responses can reach them. */
  readonly unknownSenders = new Map<ReplicaId, string>();
  /**
   * An upper bound for the index of the last log entry that removed a member. When the replica opens, it is set to the applied
   * index, because the last applied entry may have been such a removal.
   */
  #leftAt: LogIndex;

  constructor(meta: GroupMeta) {
    this.meta = meta;
    this.byId = membersOf(meta);
    this.#leftAt = meta.applied.index;
  }

  noteUnknownSender(id: ReplicaId, node: string): void {
    if (this.unknownSenders.size >= UNKNOWN_SENDERS_MAX) this.unknownSenders.clear();
    this.unknownSenders.set(id, node);
  }

  /** See `HostedReplica.isRemoved`. */
  isRemoved(id: ReplicaId, applied: LogIndex): boolean {
    const { recoveryEpoch, replicaCounter } = this.meta;
    return !this.byId.has(id) && id <= replicaId(recoveryEpoch, replicaCounter) && applied > this.#leftAt;
  }

  /** Applies a membership change. @returns the members that it removed */
  change(index: LogIndex, change: ConfChange, configuration: Configuration): readonly Member[] {
    const before = this.byId;
    this.meta = { ...this.meta, configuration, ...memberChanges(this.meta, change, configuration) };
    this.byId = membersOf(this.meta);
    this.unknownSenders.clear();
    this.#changed = true;
    const gone = [...before.values()].filter(({ replica }) => !this.byId.has(replica));
    if (gone.length > 0) this.#leftAt = index;
    return gone;
  }

  /** Adopts the metadata that the store wrote in a split. That write included the members, so the next checkpoint need not write them. */
  splitDone(meta: GroupMeta): void {
    this.meta = meta;
    this.#changed = false;
  }

  /** Returns the changed metadata that the next checkpoint has to write, and clears the change flag. */
  takeChange(): MetaChange {
    if (!this.#changed) return {};
    this.#changed = false;
    const { epoch, members, replicaCounter, recoveryEpoch, configuration, host } = this.meta;
    return { epoch, members, replicaCounter, recoveryEpoch, configuration, host };
  }

  checkpointed(applied: GroupMeta['applied']): void {
    this.meta = { ...this.meta, applied };
  }
}

const membersOf = ({ members }: GroupMeta): ReadonlyMap<ReplicaId, Member> =>
  new Map(members.map((member) => [member.replica, member]));

/** Computes the members after a change. A new member's node comes from the change's context, and the others keep theirs. */
function memberChanges(
  meta: GroupMeta,
  change: ConfChange,
  configuration: Configuration,
): Pick<GroupMeta, 'members' | 'replicaCounter' | 'epoch' | 'recoveryEpoch' | 'host'> {
  const known = new Map(meta.members.map((member) => [member.replica, member]));
  const context = pb.ConfChangeContext.decode(change.context);
  for (const added of decodeMembers(context.replicas)) known.set(added.replica, added);
  const voters = new Set([...configuration.voters, ...configuration.votersOutgoing]);
  const learners = new Set([...configuration.learners, ...configuration.learnersNext]);
  const members = [...known.values()]
    .filter(({ replica }) => voters.has(replica) || learners.has(replica))
    .map((member) => ({ ...member, learner: !voters.has(member.replica) }))
    .sort((a, b) => a.replica - b.replica);
  const highest = Math.max(0, ...members.map(({ replica }) => replica % 2 ** 32));
  const isReset = change.transition === 'recover' || context.recoveryEpoch > 0;
  const least = isReset ? context.epoch : undefined;
  return {
    members,
    replicaCounter: Math.max(meta.replicaCounter, highest),
    epoch: {
      confVersion: Math.max(meta.epoch.confVersion + 1, least?.confVersion ?? 0),
      rangeVersion: Math.max(meta.epoch.rangeVersion, least?.rangeVersion ?? 0),
    },
    recoveryEpoch: Math.max(meta.recoveryEpoch, context.recoveryEpoch),
    host: hostRowAfter(meta, context),
  };
}
