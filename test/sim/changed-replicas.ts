/**
 * Finds the replicas whose observable state an event changed, by comparing every replica of every node. Checkers then skip the
 * rest, which matters because a run has tens of thousands of events and most change at most one replica.
 */
import type { LogIndex, Term } from '../../src/raft/ids.js';
import type { Configuration } from '../../src/raft/message.js';
import type { HostedReplica } from '../../src/server/host/replica/hosted-replica.js';
import type { GroupMeta } from '../../src/store/state/group-meta.js';
import type { NodeView, Stepped } from './world.js';

/**
 * The fields of a replica that a checker's `step` depends on. The index up to which commands may be acknowledged is not stored,
 * because it follows from the commit index, the match indexes and the members.
 */
interface Look {
  isLeader: boolean;
  leads: boolean;
  term: Term;
  commit: LogIndex;
  lastIndex: LogIndex;
  applied: LogIndex;
  configuration: Configuration;
  meta: GroupMeta;
  matches: readonly LogIndex[];
}

export class ChangedReplicas {
  readonly #looks = new WeakMap<HostedReplica, Look>();

  /** Returns the replicas that changed since the last call, ordered by node and then as each node lists its replicas. */
  find(nodes: readonly NodeView[]): Stepped[] {
    const changed: Stepped[] = [];
    for (const node of nodes)
      for (const replica of node.replicas()) {
        const look = this.#looks.get(replica);
        if (look !== undefined && isSame(look, replica)) continue;
        this.#looks.set(replica, lookAt(replica));
        changed.push({ node: node.id, replica });
      }
    return changed;
  }
}

function isSame(look: Look, { isLeader, raft, meta }: HostedReplica): boolean {
  if (
    look.commit !== raft.commit ||
    look.lastIndex !== raft.lastIndex ||
    look.applied !== raft.appliedIndex ||
    look.term !== raft.term ||
    look.isLeader !== isLeader ||
    look.leads !== (raft.role === 'leader') ||
    look.configuration !== raft.configuration ||
    look.meta !== meta
  )
    return false;
  const { matches } = look;
  const { progress } = raft;
  if (progress.length !== matches.length) return false;
  for (let at = 0; at < matches.length; at += 1) if (progress[at]?.match !== matches[at]) return false;
  return true;
}

function lookAt({ isLeader, raft, meta }: HostedReplica): Look {
  return {
    isLeader,
    leads: raft.role === 'leader',
    term: raft.term,
    commit: raft.commit,
    lastIndex: raft.lastIndex,
    applied: raft.appliedIndex,
    configuration: raft.configuration,
    meta,
    matches: raft.progress.map(({ match }) => match),
  };
}
