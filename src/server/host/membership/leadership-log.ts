/**
 * Logs which groups this node started or stopped leading. The changes of one tick are combined into one log message, because the
 * failure of one node can move hundreds of leaderships. If two nodes both log that they lead a group, the node with the later
 * term is the leader.
 */
import type { Env } from '../../../env/env.js';
import type { GroupId, Term } from '../../../raft/ids.js';
import type { HostedReplica } from '../replica/hosted-replica.js';

/** The term of each group. */
type Terms = Map<GroupId, Term>;

export class LeadershipLog {
  /** The groups that this node leads. */
  readonly #led: Terms = new Map();
  #gained: Terms = new Map();
  /** The leaderships lost since the last tick, grouped by reason. */
  #lost = new Map<string, Terms>();

  constructor(private readonly env: Pick<Env, 'log'>) {}

  /** Called whenever a replica changes its role or closes. */
  note(replica: Pick<HostedReplica, 'group' | 'id' | 'isLeader' | 'closed' | 'members' | 'raft'>): void {
    const { group, isLeader } = replica;
    const { term } = replica.raft;
    const led = this.#led.get(group);
    if (led !== undefined && (!isLeader || led !== term)) {
      this.#led.delete(group);
      const why = whyLost(replica, led);
      this.#lost.getOrInsert(why, new Map()).set(group, led);
    }
    if (!isLeader || led === term) return;
    this.#led.set(group, term);
    this.#gained.set(group, term);
  }

  /** Logs the changes since the last call. Called at every tick. */
  flush(): void {
    for (const [why, lost] of this.#lost)
      this.env.log.info({ why, terms: Object.fromEntries(lost) }, 'leadership lost');
    if (this.#gained.size > 0)
      this.env.log.info({ terms: Object.fromEntries(this.#gained) }, 'leadership gained');
    if (this.#lost.size > 0) this.#lost = new Map();
    if (this.#gained.size > 0) this.#gained = new Map();
  }
}

function whyLost({ id, closed, members, raft }: Parameters<LeadershipLog['note']>[0], led: Term): string {
  if (closed) return 'the local replica was closed';
  if (raft.term > led) return 'a later term began';
  return members.has(id) ? 'too few voters were reachable' : 'the local replica was removed';
}
