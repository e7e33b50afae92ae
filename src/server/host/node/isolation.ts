/**
 * Detects that a node is cut off, which means that it can neither commit nor forward a command for any group. A fault that all nodes
 * share, such as overload or one group without a quorum, does not count, because a caller would gain nothing at another node.
 */
import type { CommandChecks } from '../commands/command-checks.js';
import type { NodeView } from '../node-view.js';

export class Isolation {
  /** When a check first found no group, on the monotonic clock. */
  #sinceMs: number | undefined;

  constructor(
    private readonly node: Pick<NodeView, 'config' | 'env' | 'host' | 'liveness' | 'view'>,
    private readonly checks: CommandChecks,
  ) {}

  /** Call it periodically. The finding must last for an election timeout, because after a stall the peers' frames are still unread. */
  isCutOff(): boolean {
    if (this.#reachesGroup()) {
      this.#sinceMs = undefined;
      return false;
    }
    const { env, config } = this.node;
    const nowMs = env.clock.monotonicMs();
    this.#sinceMs ??= nowMs;
    return nowMs - this.#sinceMs >= config.limits.tickMs * config.limits.electionTicks;
  }

  #reachesGroup(): boolean {
    const { liveness, view, host } = this.node;
    const reachesMost = (members: readonly { readonly node: string }[]): boolean =>
      2 * members.filter(({ node }) => liveness.isInContact(node)).length > members.length;
    if (reachesMost(view.nodes().filter(({ state }) => state !== 'removed'))) return true;
    return view.groups().some(({ group, replicas }) => {
      if (reachesMost(replicas.filter(({ learner }) => !learner))) return true;
      const replica = host.get(group);
      // A quiesced leader that only receives does not learn that it was deposed.
      const inContact = replicas.filter(({ node, learner }) => !learner && liveness.isInContact(node)).length;
      if (replica?.isLeader)
        return (
          inContact >= replica.meta.configuration.ackQuorum && this.checks.blocker(replica) === undefined
        );
      return replica?.leaderNode !== undefined && liveness.isInContact(replica.leaderNode);
    });
  }
}
