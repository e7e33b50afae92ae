/**
 * Sells seats on a line and records each acknowledged sale, so that a test can look for the sales after it has destroyed disks.
 */

import { expect } from 'vitest';
import { verifyRecovery } from '../../src/ops/recovery/carry-out.js';
import type { RecoveryPlan } from '../../src/ops/recovery/plan.js';
import { pb } from '../../src/proto/index.js';
import type { Cluster, ClusterOptions, SimNode } from '../sim/cluster.js';
import { survey } from '../sim/recover.js';
import { purchase, RUN } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

export class AnsweredSales {
  readonly #seats = new Map<string, string>();

  private constructor(
    readonly cluster: Cluster,
    readonly group: number,
  ) {}

  static async start(options: Partial<ClusterOptions> = {}): Promise<AnsweredSales> {
    const { cluster, group } = await trainOnSale(options, 40);
    return new AnsweredSales(cluster, group);
  }

  /** Buys `count` tickets, and checks that no seat is sold twice. */
  async buy(count: number): Promise<void> {
    for (let at = 0; at < count; at += 1) {
      const id = `order-${this.#seats.size + 1}`;
      const outcome = await this.cluster.execute(this.group, purchase(this.cluster.time.nowMs, id));
      const ticket = outcome.answer?.order?.tickets?.[0];
      expect(ticket?.seat, JSON.stringify(outcome.failure ?? outcome.answer?.refusal)).toBeTruthy();
      this.#seats.set(id, `${ticket?.coach}/${ticket?.seat}`);
    }
    expect(new Set(this.#seats.values()).size).toBe(this.#seats.size);
  }

  /** Checks that the current leader has every acknowledged order, with its seat. */
  async expectKept(): Promise<void> {
    const leader = await this.cluster.waitForLeader(this.group);
    for (const [id, seat] of this.#seats) {
      const found = await this.cluster.finish(
        leader.services.tickets.getOrder(
          { id: 'tests', role: 'operator' },
          new pb.GetOrderRequest({
            routed: { group: this.group },
            order: { run: RUN, orderId: id },
            read: { level: 2 },
          }),
          Infinity,
        ),
      );
      const [ticket] = found.order?.tickets ?? [];
      expect(`${ticket?.coach}/${ticket?.seat}`).toBe(seat);
    }
  }

  carriers(): SimNode[] {
    return this.cluster.live().filter((node) => node.replica(this.group) !== undefined);
  }

  async expectVerified(plan: RecoveryPlan): Promise<void> {
    for (const each of plan.groups) await this.cluster.waitForLeader(each.group);
    await this.cluster.run(2_000); // The leaders report their groups once a second.
    expect(verifyRecovery(plan, await survey(this.cluster)).problems).toEqual([]);
  }
}

/**
 * Kills the nodes and marks their disks as permanently lost.
 * @returns their ids, sorted
 */
export function lose(...nodes: SimNode[]): string[] {
  for (const node of nodes) {
    node.kill();
    node.lost = true;
  }
  return nodes.map(({ id }) => id).sort();
}
