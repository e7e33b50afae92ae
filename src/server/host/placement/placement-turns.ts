/**
 * Called each time the local replica of group 0 processes its pending Raft work. It passes the applied state to the placement agent,
 * which creates this node's replicas. On the cluster's first leader, it also proposes the bootstrap command.
 */
import { describe } from '../../../env/describe.js';
import { bootstrapOf } from '../new-group.js';
import type { NodeView } from '../node-view.js';
import type { ProposalSource } from '../replica/replica-host.js';
import type { PlacementAgent } from './placement-agent.js';
import { type PlacementReplica, proposePlacement } from './placement-proposals.js';

export class PlacementTurns implements ProposalSource {
  /** Nothing is queued here, because commands to group 0 are proposed directly. */
  readonly size = 0;
  #bootstrapping = false;

  constructor(
    private readonly replica: PlacementReplica,
    private readonly node: Pick<NodeView, 'env' | 'config' | 'liveness' | 'floor'>,
    private readonly agent: PlacementAgent,
  ) {}

  offer(): void {
    const { isCurrentLeader, machine } = this.replica;
    this.agent.applied(machine);
    if (isCurrentLeader && !machine.bootstrapped && !this.#bootstrapping) void this.#bootstrap();
  }

  async #bootstrap(): Promise<void> {
    const { env, config } = this.node;
    this.#bootstrapping = true;
    try {
      const command = { bootstrap: bootstrapOf(config) };
      const answer = await proposePlacement(this.replica, this.node, '', command, Number.POSITIVE_INFINITY);
      if (answer.kind === 'refused')
        env.log.error({ reason: answer.reason, why: answer.message }, 'bootstrap refused');
      else env.log.info({}, 'cluster bootstrapped');
    } catch (error) {
      env.log.warn({ error: describe(error) }, 'bootstrap not finished');
    }
    this.#bootstrapping = false;
  }

  leadershipLost(): void {}
  expire(): void {}
  closed(): void {}
}
