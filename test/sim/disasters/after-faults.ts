/**
 * The fault `lostQuorum`, which is a disaster in a cluster that has been through the faults and workloads of a general seed. So many
 * machines are lost during a sale that some groups cannot elect a leader, and a recovery follows.
 */

import { resumeRecovered } from '../../../src/client/admin/possible-losses.js';
import { sleep } from '../../../src/env/sleep.js';
import { verifyRecovery } from '../../../src/ops/recovery/carry-out.js';
import { RailkvError } from '../../../src/proto/errors.js';
import { quorumSizes } from '../../../src/raft/quorum-sizes.js';
import type { Cluster, SimNode } from '../cluster.js';
import { shuffled } from '../faults/fault.js';
import type { Machines } from '../machines.js';
import { newestMetas } from '../members.js';
import { CALM, type NetworkWeather } from '../network.js';
import { apply, planned, survey } from '../recover.js';
import type { SeededRandom } from '../seeded-random.js';
import { Audit } from './audit.js';
import { Buyers } from './buyers.js';
import { Ledger } from './ledger.js';
import { Site } from './site.js';
import { attempt, type Story } from './story.js';
import { importRuns } from './timetable.js';

/** No other client uses this run. */
const RUN = { line: 'jinghu', train: 'G99', date: '2026-12-24' };
const SILENCE_MS = 5_000;
const WITHIN_MS = 60_000;
const SALES_AFTER = 5;
const DRAWS = 50;
/** With these delays, the leader commits and acknowledges an entry long before the followers learn that it is committed. */
const LATE: NetworkWeather = { delayMsMin: 1, delayMsMax: 300, lossChance: 0 };

export class DisasterAfterFaults {
  readonly ledger: Ledger;
  readonly #site: Site;

  constructor(
    private readonly cluster: Cluster,
    private readonly machines: Machines,
    private readonly story: Story,
    private readonly random: SeededRandom,
  ) {
    this.ledger = new Ledger(cluster);
    this.#site = new Site(cluster, story, () => {}, false);
  }

  async run(): Promise<void> {
    const { cluster, random, machines, ledger, story } = this;
    const site = this.#site;
    const admin = await site.connect('admin');
    await cluster.finish(importRuns(admin, [RUN]));
    const buyers = new Buyers(site, ledger, story, random.fork(), [RUN]);
    await buyers.connect();
    buyers.pauseMs = 40;
    buyers.start();
    await cluster.run(random.between(200, 1_500));
    const victims = this.#draw();
    const lost = victims.map(({ id }) => id).sort();
    await this.#leaveBehind(victims);
    for (const node of victims) machines.die(node);
    cluster.network.heal();
    cluster.network.weather = CALM;
    story.tell(`${lost.join(', ')} are lost for good`);
    buyers.pauseMs = 1_000;
    await cluster.run(SILENCE_MS);
    // A group that kept working with only its leader may lose that leader meanwhile, so repeat until nothing is left to recover.
    await site.eventually('RecoveryIsApplied', 3 * WITHIN_MS, () => this.#recover(lost));
    await cluster.finish(machines.hurry());
    await cluster.finish(machines.replaceDead(random));
    const timing = { now: () => site.clock.wallMs(), pause: (ms: number) => sleep(site.clock, ms) };
    await site.eventually('SaleGoesOn', WITHIN_MS, async () => {
      const result = await cluster.finish(attempt(resumeRecovered(admin, timing)));
      return result instanceof RailkvError ? `the sale is not resumed: ${result.message}` : undefined;
    });
    const wanted = ledger.sales.size + SALES_AFTER;
    await site.eventually('SaleGoesOn', WITHIN_MS, () =>
      ledger.sales.size >= wanted ? undefined : `${wanted - ledger.sales.size} sales are missing`,
    );
    await buyers.stop();
    const kept = await new Audit(site, admin, ledger, story).checkSales();
    const { inventory } = await cluster.finish(
      admin.tickets.run(RUN, { read: 'linearizable', timeoutMs: 30_000 }),
    );
    for (const sold of inventory.flatMap((each) => each.sold))
      if (sold < kept || sold > kept + buyers.unknown)
        story.fail(
          'SalesAreKept',
          `${sold} seats are sold for ${kept} orders and ${buyers.unknown} unknown outcomes`,
        );
    for (const client of [admin, ...buyers.clients]) await client.close();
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
    return this.story.fail('NotVacuous', 'no group of this cluster can lose its quorum and keep a voter');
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

  /** Applies and verifies one plan. Returns undefined if there was nothing to recover. */
  async #recover(lost: readonly string[]): Promise<string | undefined> {
    const { cluster } = this;
    const plan = await planned(cluster, lost);
    if (plan.groups.length === 0) return undefined;
    this.ledger.beforeRecovery((id) => plan.groups.some(({ group, loss }) => group === id && loss.mayLose));
    const result = await attempt(apply(cluster, plan));
    if (result instanceof RailkvError) {
      if (result.reason === 'PLAN_STALE') return result.message;
      throw result;
    }
    await this.#site.eventually(
      'RecoveryIsVerified',
      WITHIN_MS,
      async () => verifyRecovery(plan, await survey(cluster)).problems.join('; ') || undefined,
    );
    return 'each plan finds more to recover';
  }
}
