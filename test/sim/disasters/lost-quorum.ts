/** The commands of the procedure "Lost quorum" in docs/disasters.md. */

import { join } from 'node:path';
import { sleep } from '../../../src/env/sleep.js';
import { applyToStores, surveyStores } from '../../../src/ops/recovery/offline.js';
import { planRecovery } from '../../../src/ops/recovery/plan.js';
import { readPlan, writePlan } from '../../../src/ops/recovery/plan-file.js';
import { PLACEMENT_GROUP } from '../../../src/proto/keys.js';
import { NodeStore } from '../../../src/store/node-store.js';
import { processEnv } from '../connect-over.js';
import type { SeededRandom } from '../seeded-random.js';
import { NodeClock } from '../virtual-clock.js';
import type { Ledger } from './ledger.js';
import type { SalesStop } from './sales-stop.js';
import type { SecondLoss } from './second-loss.js';
import type { Site } from './site.js';
import type { Story } from './story.js';

interface PlanJson {
  readonly groups: readonly {
    readonly group: number;
    readonly survivor: { readonly node: string };
    readonly mayLoseSales: boolean;
    readonly unlessAckQuorumWasLowered: boolean;
  }[];
  readonly repairs: readonly { readonly group: number; readonly mayLoseSales: boolean }[];
  readonly gone: readonly { readonly group: number }[];
  readonly file: string | null;
}

const APPLY_ATTEMPTS = 3;

export class LostQuorum {
  /** The plan that was applied last, until `recover verify` accepts it. */
  #unverified: string | undefined;
  #plans = 0;
  /** The groups of which a plan has said that they may lose sales. */
  readonly #warned = new Set<number>();
  /** The output of the last command that failed. */
  complaint = '';

  constructor(
    private readonly site: Site,
    private readonly ledger: Ledger,
    private readonly salesStop: SalesStop,
    private readonly secondLoss: SecondLoss,
    private readonly story: Story,
    private readonly random: SeededRandom,
    private readonly folder: string,
  ) {}

  /**
   * Makes a plan, and applies it unless a group is gone.
   * @returns the groups that are gone
   */
  async recover(lost: readonly string[]): Promise<number[]> {
    const { site, story } = this;
    this.#plans += 1;
    this.#unverified = undefined;
    const file = join(this.folder, `plan-${this.#plans}.json`);
    const plan = (ids: readonly string[]) =>
      site.cli<PlanJson>('recover', 'plan', ...(ids.length > 0 ? ['--lost', ids.join()] : []), '--out', file);
    let { json, text } = await plan(lost);
    // The refusal names the nodes that neither respond nor are listed.
    const silent = site.ids.filter((id) => json.error?.message.includes(`node ${id} neither`));
    if (silent.length > 0) ({ json, text } = await plan([...lost, ...silent]));
    const { groups = [], repairs = [], gone = [] } = json;
    if (gone.length > 0) return gone.map(({ group }) => group);
    if (!json.file) {
      this.complaint = text;
      return [];
    }
    const warned = [
      ...groups.filter((each) => each.mayLoseSales || each.unlessAckQuorumWasLowered),
      ...repairs.filter((each) => each.mayLoseSales),
    ].map(({ group }) => group);
    const chosen = groups.map(({ group, survivor }) => `${group} on ${survivor.node}`);
    story.tell(
      `the plan recovers ${chosen.join(', ') || 'no group'}, and warns of ${warned.join(', ') || 'none'}`,
    );
    story.count(`plan: ${warned.length > 0 ? 'warns' : 'does not warn'} of lost sales`);
    story.count('way back: recover apply');
    if (this.#plans === 2) story.count('plan: a second one was needed');
    // The CLI draws the id from the system, and a seed must give the same log entries each time.
    const recoveryId = this.random.uint32().toString(16).padStart(16, '0');
    writePlan(file, { ...readPlan(file), recoveryId }, site.clock.wallMs());
    await site.wait(this.random.between(0, 2_000));
    for (const group of warned) this.#warned.add(group);
    this.ledger.beforeRecovery((group) => this.#warned.has(group));
    this.secondLoss.duringRecovery(groups.map(({ survivor }) => survivor.node));
    if (!(await this.#apply(file))) return [];
    this.salesStop.begin(warned);
    if (this.random.chance(0.15)) {
      story.count('plan: all survivors lose power just after it');
      story.tell('all survivors lose power');
      site.cluster.shutDown();
      await site.startAll();
    }
    return [];
  }

  async #apply(file: string): Promise<boolean> {
    const { site, random } = this;
    let cut = random.chance(0.25) ? this.#cutPower() : undefined;
    for (let turn = 0; turn < APPLY_ATTEMPTS; turn += 1) {
      const { json, text } = await site.cli('recover', 'apply', file, '--yes');
      const wasCut = cut !== undefined;
      if (cut !== undefined) await site.driver.drive(cut);
      cut = undefined;
      if (wasCut) await site.startAll();
      else if (json.error === undefined) {
        this.#unverified = file;
        return true;
      } else {
        this.complaint = text;
        if (json.error.reason === 'PLAN_STALE') return false;
      }
    }
    return false;
  }

  /** Restarts a survivor while the plan is being applied. */
  async #cutPower(): Promise<void> {
    const { site, random } = this;
    const node = random.pick(site.cluster.live());
    await sleep(site.clock, random.between(10, 120));
    if (node.lost) return;
    this.story.count('plan: a survivor loses power while it is applied');
    this.story.tell(`${node.id} loses power`);
    node.kill();
    await sleep(site.clock, 300);
    if (!node.lost) site.start(node);
  }

  /** Forgets the last plan, because its cluster was replaced. */
  abandon(): void {
    this.#unverified = undefined;
  }

  /** @returns whether the last plan, if any, is fully applied */
  async verify(): Promise<boolean> {
    if (this.#unverified === undefined) return true;
    const { code, text } = await this.site.cli('recover', 'verify', this.#unverified);
    // A plan cannot be verified without one of its nodes. The status then leads on.
    const isOver =
      code === 0 || readPlan(this.#unverified).nodes.some((id) => this.site.cluster.node(id).lost);
    if (isOver) this.#unverified = undefined;
    else this.complaint = text;
    return isOver;
  }

  /** Does what `railkv recover placement` does, but on the simulated disks of the stopped survivors. */
  async recoverPlacement(lost: readonly string[]): Promise<void> {
    const { site, story } = this;
    const { cluster, driver } = site;
    for (const node of cluster.live()) await driver.drive(node.stop());
    const stores: NodeStore[] = [];
    for (const node of site.intact) {
      const { id, store } = node;
      // The disk completes its operations on the clock of the machine's present process, which is now the CLI.
      node.clock = new NodeClock(cluster.time);
      const options = {
        cluster: site.clusterId,
        node: id,
        env: processEnv(cluster),
        limits: cluster.storeLimits,
      };
      stores.push(await driver.drive(NodeStore.open(store.disk, options)));
    }
    const plan = planRecovery(surveyStores(stores, [PLACEMENT_GROUP]), lost, this.random);
    if ('refused' in plan) story.fail('ManualLeadsOut', `recover placement: ${plan.refused.join('; ')}`);
    else if (plan.groups.length > 0) {
      story.tell(`group 0 is recovered offline on ${plan.groups[0]?.survivor.node}`);
      story.count('way back: recover placement');
      this.#warned.add(PLACEMENT_GROUP);
      await driver.drive(applyToStores(stores, plan));
    }
    for (const store of stores) await driver.drive(store.close());
    await site.startAll();
    if (this.#warned.has(PLACEMENT_GROUP)) this.ledger.beforeRecovery((group) => group === PLACEMENT_GROUP);
  }
}
