/**
 * Simulates lost quorum and its recovery. After the rest of a seed has been checked, so many machines are permanently lost during
 * a sale that some groups cannot elect a leader. The real `recover plan`, `apply` and `verify` run, sometimes interrupted by a
 * power cut.
 *
 * A separate ledger checks the result. Every acknowledged sale keeps its seat, unless the plan warned of its loss and the
 * survivor never had it. No seat has two owners, and the sale continues.
 */

import { recoveryToWire } from '../../src/client/admin/cluster.js';
import { resumeRecovered } from '../../src/client/admin/possible-losses.js';
import { ordersOf, verifyRecovery } from '../../src/ops/recovery/carry-out.js';
import type { RecoveryPlan } from '../../src/ops/recovery/plan.js';
import { RailkvError } from '../../src/proto/errors.js';
import { quorumSizes } from '../../src/raft/quorum-sizes.js';
import type { Cluster } from './cluster.js';
import { DisasterSale } from './disaster-sale.js';
import { shuffled } from './faults/fault.js';
import type { Keeper } from './keeper.js';
import type { Machines } from './machines.js';
import { newestMetas } from './members.js';
import { CALM, type NetworkWeather } from './network.js';
import { OPERATOR } from './operators.js';
import { planned, survey } from './recover.js';
import type { SeededRandom } from './seeded-random.js';
import type { SimNode } from './sim-node.js';
import type { SimEvent, World } from './world.js';

const SILENCE_MS = 5_000;
const APPLIED_WITHIN_MS = 60_000;
const VERIFIED_WITHIN_MS = 60_000;
const SOLD_WITHIN_MS = 60_000;
const AGAIN_MS = 500;
const SALES_AFTER = 5;
const DRAWS = 50;
/** With these delays, the leader commits and acknowledges an entry long before the followers learn that it is committed. */
const LATE: NetworkWeather = { delayMsMin: 1, delayMsMax: 300, lossChance: 0 };

export class Disaster {
  readonly #sale: DisasterSale;
  /** The recovery plans that were applied, in whole or in part. */
  readonly #plans: RecoveryPlan[] = [];

  constructor(
    private readonly world: World,
    private readonly cluster: Cluster,
    private readonly keeper: Keeper,
    private readonly machines: Machines,
    private readonly random: SeededRandom,
  ) {
    this.#sale = new DisasterSale(world);
  }

  see(event: SimEvent): void {
    this.#sale.see(event);
  }

  /**
   * Loses the machines, recovers, and checks the result.
   * @param tell receives a readable description of the fault
   */
  async run(tell: (detail: string) => void): Promise<void> {
    const { cluster, random, machines } = this;
    const sale = this.#sale;
    await cluster.finish(sale.open());
    await cluster.run(random.between(200, 1_500));
    const victims = this.#draw();
    const lost = victims.map(({ id }) => id).sort();
    await this.#leaveBehind(victims);
    for (const node of victims) machines.die(node);
    cluster.network.heal();
    cluster.network.weather = CALM;
    tell(`${lost.join(', ')} are lost for good`);
    await cluster.run(SILENCE_MS);
    // A group that kept working with only its leader may lose that leader meanwhile, so repeat until nothing is left to recover.
    while (await this.#recover(lost)) await this.#verify();
    await cluster.finish(machines.hurry());
    await cluster.finish(machines.replaceDead(random));
    await this.#resumeSales();
    const before = sale.answered.length;
    await this.#until(SOLD_WITHIN_MS, 'SaleGoesOn', () =>
      sale.answered.length >= before + SALES_AFTER ? undefined : `${sale.describe()} after the recovery`,
    );
    sale.stop();
    await this.#until(SOLD_WITHIN_MS, 'SaleGoesOn', () =>
      sale.ended ? undefined : 'a purchase does not end',
    );
    await cluster.finish(sale.audit(this.#plans), 600_000);
  }

  /** Does what `railkv payments resume-sales` does, because a recovery that may have lost sales stops them. */
  async #resumeSales(): Promise<void> {
    const { cluster, world } = this;
    const client = await cluster.finish(world.connect('operator'));
    const timing = {
      now: () => world.wallMs,
      pause: (ms: number) => new Promise<void>((resolve) => world.after(ms, resolve)),
    };
    const endMs = cluster.time.nowMs + SOLD_WITHIN_MS;
    for (;;) {
      try {
        await cluster.finish(resumeRecovered(client, timing));
        return;
      } catch (error) {
        if (!(error instanceof RailkvError)) throw error;
        if (cluster.time.nowMs >= endMs)
          world.fail('SaleGoesOn', `the sale is not resumed: ${error.message}`);
      }
      await cluster.run(AGAIN_MS);
    }
  }

  /** Picks machines to lose, such that some group cannot elect a leader but every group keeps at least one voter. */
  #draw(): SimNode[] {
    const { cluster, random } = this;
    const groups = [...newestMetas(cluster).values()].map(({ configuration, members }) => ({
      ackQuorum: configuration.ackQuorum,
      voters: members.filter(({ replica }) => configuration.voters.includes(replica)).map(({ node }) => node),
    }));
    for (let turn = 0; turn < DRAWS; turn += 1) {
      const { voters, ackQuorum } = random.pick(groups);
      const { elect } = quorumSizes(voters.length, ackQuorum);
      if (elect < 2) continue;
      const lost = shuffled(random, voters).slice(random.between(1, elect - 1));
      if (groups.every((group) => group.voters.some((node) => !lost.includes(node))))
        return lost.map((id) => cluster.node(id));
    }
    return this.world.fail('NotVacuous', 'no group of this cluster can lose its quorum and keep a voter');
  }

  /**
   * Often makes the surviving replicas differ in their last index or commit index. To do so, it either delays all messages for a
   * while or isolates one of the survivors.
   */
  async #leaveBehind(victims: readonly SimNode[]): Promise<void> {
    const { cluster, random } = this;
    const others = cluster.live().filter((node) => !victims.includes(node));
    if (others.length === 0 || random.chance(0.3)) return;
    // Only isolation makes one survivor miss acknowledged sales that another one has, so it is preferred if there are several.
    if (random.chance(others.length > 1 ? 0.15 : 0.5)) cluster.network.weather = LATE;
    else
      cluster.network.isolate(
        random.pick(others).id,
        cluster.nodes.map(({ id }) => id),
      );
    await cluster.run(random.between(20, 1_000));
  }

  /** @returns whether there was anything to recover */
  async #recover(lost: readonly string[]): Promise<boolean> {
    const { cluster } = this;
    const endMs = cluster.time.nowMs + APPLIED_WITHIN_MS;
    for (;;) {
      const plan = await planned(cluster, lost);
      if (plan.groups.length === 0) return false;
      this.#plans.push(plan);
      try {
        await this.#apply(plan);
        return true;
      } catch (error) {
        // The cluster changed after the plan was made. Make a new plan, as the error advises.
        if (!(error instanceof RailkvError) || error.reason !== 'PLAN_STALE') throw error;
        if (cluster.time.nowMs >= endMs) this.world.fail('RecoveryIsApplied', error.message);
      }
      await cluster.run(AGAIN_MS);
    }
  }

  async #apply(plan: RecoveryPlan): Promise<void> {
    const { cluster, random } = this;
    const { giveUp, takeOver } = ordersOf(plan);
    const orders = [...giveUp, ...takeOver];
    const cut = random.chance(0.5) ? random.between(0, orders.length) : -1;
    for (const [at, { node, request }] of orders.entries()) {
      if (at === cut) await this.#powerCut(random.pick(cluster.live()));
      await cluster.finish(
        cluster
          .node(node)
          .services.admin.recover(OPERATOR, recoveryToWire(request), Number.POSITIVE_INFINITY),
      );
    }
    if (cut < 0) return;
    // An administrator who does not know how far the plan got applies it again from the first step.
    for (const { node, request } of orders)
      await cluster.finish(
        cluster
          .node(node)
          .services.admin.recover(OPERATOR, recoveryToWire(request), Number.POSITIVE_INFINITY),
      );
  }

  async #powerCut(node: SimNode): Promise<void> {
    node.kill();
    this.keeper.startIn(node, AGAIN_MS);
    await this.cluster.until(() => node.transport?.live === true, `${node.id} starts again`);
  }

  async #verify(): Promise<void> {
    const plan = this.#plans.at(-1);
    if (plan === undefined) return;
    const endMs = this.cluster.time.nowMs + VERIFIED_WITHIN_MS;
    for (;;) {
      const { problems } = verifyRecovery(plan, await survey(this.cluster));
      if (problems.length === 0) return;
      if (this.cluster.time.nowMs >= endMs) this.world.fail('RecoveryIsVerified', problems.join('; '));
      await this.cluster.run(AGAIN_MS);
    }
  }

  async #until(withinMs: number, property: string, missing: () => string | undefined): Promise<void> {
    const endMs = this.cluster.time.nowMs + withinMs;
    for (let what = missing(); what !== undefined; what = missing()) {
      if (this.cluster.time.nowMs >= endMs)
        this.world.fail(property, `not within ${withinMs / 1_000} s: ${what}`);
      await this.cluster.run(AGAIN_MS);
    }
  }
}
