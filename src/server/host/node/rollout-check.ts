/**
 * Decides whether a rolling restart may stop the next node: the peers reach this node, and it has caught up. `/rolloutz` reports it.
 *
 * The check is strict until it passes. After that, only a lasting fault of this node fails it, because an election, a new group or the
 * restart of a peer must not make the other nodes unready.
 */
import type { GroupId } from '../../../raft/ids.js';
import { majorityOf } from '../../../rules/quorums.js';
import { upToDateMs } from '../replica/freshness.js';
import type { NodeComponents } from './node-components.js';

/** A replica has caught up if it has applied everything that was committed this long ago. */
const BEHIND_MS = 5_000;
/** A fault must last this long to fail a check that has passed. */
const LASTING_MS = 10_000;
/** The pause between two checks, each of which reads all groups. */
const PAUSE_MS = { passing: 1_000, failing: 200 } as const;

export class RolloutCheck {
  #blocker: string | undefined = 'the node is starting';
  #dueMs = Number.NEGATIVE_INFINITY;
  /** When each present fault was first found, on the monotonic clock. */
  #sinceMs = new Map<string, number>();

  constructor(
    private readonly node: Pick<NodeComponents, 'env' | 'config' | 'view' | 'host'> &
      Pick<NodeComponents, 'liveness' | 'neighbours' | 'condition'>,
  ) {}

  /** Call it periodically. @returns why the next node must not be stopped, or undefined */
  blocker(): string | undefined {
    const nowMs = this.node.env.clock.monotonicMs();
    if (nowMs < this.#dueMs) return this.#blocker;
    const faults = [...this.#faults(nowMs)];
    this.#sinceMs = new Map(faults.map((fault) => [fault, this.#sinceMs.get(fault) ?? nowMs]));
    this.#blocker =
      this.#blocker === undefined
        ? [...this.#sinceMs].find(([, sinceMs]) => nowMs - sinceMs >= LASTING_MS)?.[0]
        : (this.#missingPeers() ?? faults[0]);
    this.#dueMs = nowMs + (this.#blocker === undefined ? PAUSE_MS.passing : PAUSE_MS.failing);
    return this.#blocker;
  }

  /** Names the running peers that have no contact with this node. A peer counts as running if any node in contact has contact with it. */
  #missingPeers(): string | undefined {
    const { liveness, neighbours } = this.node;
    const { peers } = neighbours;
    const witnesses = peers.filter((peer) => liveness.isInContact(peer));
    const runs = (peer: string): boolean =>
      witnesses.some((witness) => liveness.conditionOf(witness).stated?.unreachable.includes(peer) === false);
    const missing = peers.filter((peer) => !witnesses.includes(peer) && runs(peer));
    return missing.length === 0 ? undefined : `this node has no contact with ${missing.join(', ')} yet`;
  }

  *#faults(nowMs: number): Generator<string> {
    const { config, view, liveness, condition } = this.node;
    if (condition.can.acknowledges === 'nothing')
      yield 'this node cannot acknowledge writes: run railkv status';
    for (const { group, replicas } of view.groups()) {
      const voters = replicas.filter(({ learner }) => !learner).map(({ node }) => node);
      const inContact = voters.filter((node) => liveness.isInContact(node)).length;
      if (group === 0 && inContact < majorityOf(voters.length))
        yield 'this node has no contact with a majority of the voters of group 0';
      if (voters.includes(config.nodeId) && this.#isBehind(group, voters.length, inContact, nowMs))
        yield `the replica of group ${group} has not caught up`;
    }
  }

  /** A replica does not count as behind if its group lacks the voters to elect a leader or to commit, because it cannot catch up then. */
  #isBehind(group: GroupId, voters: number, inContact: number, nowMs: number): boolean {
    const replica = this.node.host.get(group);
    if (replica === undefined) return true;
    const { ackQuorum } = replica.meta.configuration;
    if (inContact < Math.max(ackQuorum, voters - ackQuorum + 1)) return false;
    return nowMs - upToDateMs(replica, this.node.liveness) > BEHIND_MS;
  }
}
