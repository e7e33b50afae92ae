/**
 * Runs the placement driver while this node leads group 0. It calls the driver periodically, proposes its commands, passes the
 * results back to it, and sends its orders to the group leaders.
 */

import { describe } from '../../../env/describe.js';
import { fail } from '../../../env/invariant.js';
import type { pb } from '../../../proto/index.js';
import { reconcile } from '../../../shard/after-recovery.js';
import { type DriverTurn, PlacementDriver } from '../../../shard/driver/placement-driver.js';
import type { LatestReports } from '../../../shard/driver/reports.js';
import type { PlacementAnswer } from '../../../shard/placement-answer.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { PeerTransport } from '../../peer-transport.js';
import type { Floor } from '../floor/floor.js';
import { recoveriesOf } from '../peers/lost-nodes.js';
import type { PeerVersions } from '../peers/peer-versions.js';
import { DefaultSalesMode, type NotifyingNode } from './default-sales-mode.js';
import { type HasKey, LevelRaiser } from './level-raiser.js';
import {
  isAtFloor,
  type PlacementNode,
  type PlacementReplica,
  proposePlacement,
} from './placement-proposals.js';

/**
 * The interval between scheduling decisions, which examine the whole cluster. Placement operators (multi-step plans such as a
 * replica move) that have already started advance at every tick instead. Otherwise the move of a small group would spend most of
 * its time waiting for its next step.
 */
const DECIDE_MS = 250;
const ENTRY_MS = 5_000;

export class PlacementDriving {
  readonly driver: PlacementDriver;
  readonly #raiser: LevelRaiser;
  readonly #salesMode: DefaultSalesMode;
  #term: number | undefined;
  #nextMs = 0;
  #writing = false;

  constructor(
    private readonly node: PlacementNode &
      NotifyingNode & {
        readonly floor: Floor;
        readonly transport: Pick<PeerTransport, 'send'>;
      },
    hasKey: HasKey,
    private readonly store: Pick<NodeStore, 'recoveries'>,
    private readonly versions: PeerVersions,
    private readonly receivedReports: LatestReports,
    private readonly orders: { take(orders: readonly pb.StepOrder[]): void },
  ) {
    this.#raiser = new LevelRaiser(node.env, hasKey);
    this.#salesMode = new DefaultSalesMode(node, receivedReports, hasKey);
    this.driver = new PlacementDriver({
      latestReports: receivedReports,
      facts: () => {
        const machine = node.placement?.machine;
        if (machine === undefined) fail('the placement driver needs a local replica of group 0');
        return machine;
      },
    });
  }

  tick(nowMs: number): void {
    const decides = nowMs >= this.#nextMs;
    if (this.#writing || !(decides || this.driver.isOperating)) return;
    if (decides) this.#nextMs = nowMs + DECIDE_MS;
    const { placement } = this.node;
    const leads = placement?.isCurrentLeader === true && placement.machine.bootstrapped;
    const term = leads ? placement.term : undefined;
    if (this.#term !== term) this.driver.reset();
    this.#term = term;
    if (placement === undefined || term === undefined) return;
    const { commands, orders } = decides
      ? this.#turn(placement, nowMs)
      : this.driver.advance(nowMs, this.node.liveness.clocks.clusterWallMs());
    for (const [node, list] of orders) this.#order(node, list);
    if (commands.length === 0) return;
    this.#writing = true;
    void this.#write(placement, commands).then(() => {
      this.#writing = false;
    });
  }

  /** Sends orders to the node that leads their groups. */
  #order(node: string, orders: readonly pb.StepOrder[]): void {
    if (node === this.node.config.nodeId) this.orders.take(orders);
    else this.node.transport.send(node, { orders: [...orders] });
  }

  /**
   * Makes one round of scheduling decisions. If the cluster level (the feature version that all nodes support) can be raised, the
   * round does only that.
   */
  #turn({ machine, meta }: PlacementReplica, nowMs: number): DriverTurn {
    const { liveness, floor } = this.node;
    const raise = isAtFloor(machine)
      ? this.#raiser.permit(this.versions.raise(machine.view, liveness))
      : floor.raise(machine.view);
    if (raise !== undefined || !isAtFloor(machine))
      return { commands: raise ? [raise] : [], orders: new Map() };
    const { commands, orders } = this.driver.turn(nowMs, this.node.liveness.clocks.clusterWallMs());
    const { command } = reconcile(
      meta.recoveryEpoch,
      machine,
      recoveriesOf(this.store.recoveries),
      this.receivedReports,
    );
    const own = [command, this.#salesMode.command(machine)].filter((each) => each !== undefined);
    return { commands: [...own, ...commands], orders };
  }

  /**
   * After a recovery of group 0, no group can be created until certain nodes have reported. Returns a description of those nodes,
   * or an empty string if there are none.
   */
  get waitsFor(): string {
    const { placement } = this.node;
    if (placement === undefined) return '';
    const recoveries = recoveriesOf(this.store.recoveries);
    return reconcile(placement.meta.recoveryEpoch, placement.machine, recoveries, this.receivedReports)
      .waitsFor;
  }

  async #write(
    placement: PlacementReplica,
    commands: readonly pb.PlacementCommand.$Properties[],
  ): Promise<void> {
    const { env } = this.node;
    for (const command of commands) {
      let answer: PlacementAnswer | undefined;
      try {
        const deadlineMs = env.clock.monotonicMs() + ENTRY_MS;
        answer = await proposePlacement(
          placement,
          this.node,
          '',
          command,
          deadlineMs,
          this.node.liveness.clocks.clusterWallMs(),
        );
      } catch (error) {
        env.log.debug({ error: describe(error) }, 'placement command failed'); // the next turn decides again
      }
      if (placement === this.node.placement) this.driver.answered(command, answer);
      this.#logResult(command, answer);
    }
  }

  #logResult(command: pb.PlacementCommand.$Properties, answer: PlacementAnswer | undefined): void {
    const { log } = this.node.env;
    if (answer?.kind === 'refused')
      log.info({ command: Object.keys(command), why: answer.message }, 'placement command rejected');
    if (answer?.kind === 'raised') log.info({ level: answer.level }, 'cluster level raised');
    if (answer?.kind === 'settings' && command.defaultSalesMode)
      log.info({ sales: answer.settings.sales }, 'sales mode set');
    if (answer?.kind !== 'started') return;
    for (const result of answer.results) {
      if (result.kind === 'refused') log.info({ why: result.message }, 'operator not started');
      else
        log.info(
          { group: result.group, operator: result.id, kind: result.kind, reason: result.reason },
          'operator started',
        );
    }
  }
}
