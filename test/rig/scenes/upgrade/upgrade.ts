/**
 * Upgrades a cluster of the previous release node by node while it sells, splits its plain keys, and then upgrades the services. The bank and
 * the SDK of all clients stay those of the older build.
 */
import type { RailkvClient } from '../../../../src/client/index.js';
import { inRange, plainKey } from '../../../../src/proto/keys.js';
import { FLOOR_LEVEL, VERSIONS } from '../../../../src/proto/versions.js';
import { mainOf } from '../../../cluster/node-processes.js';
import { auditBuyers } from '../../checks/buyer-lists.js';
import { auditOrders } from '../../checks/orders.js';
import type { OperatorCli } from '../../cluster/operator-cli.js';
import { paidOrders } from '../../load/paid-orders.js';
import type { Journey } from '../../load/plan.js';
import type { Scene, Stage } from '../../stage.js';
import { settle } from '../../steps/settle.js';
import { checkBuyerLimits } from './buyer-limits.js';
import { ARRIVING, checkShapes, type GroupShapes, LEAVING, writeShapes } from './group-shapes.js';
import { KeyWriters, keyAt } from './key-writers.js';
import { connectOld, olderCluster } from './older-cluster.js';
import { RunHistory } from './run-history.js';

const secondsSince = (startMs: number): string => `${((Date.now() - startMs) / 1_000).toFixed(1)} s`;

export const UPGRADE: Scene = {
  name: 'upgrade',
  summary: 'the nodes and services of --from (0.10) are upgraded one by one during paid sales',
  cluster: olderCluster({ days: 2 }),
  steps: [
    async (stage) => new Upgrade(stage, await connectOld(stage), await stage.cluster.journeys()).play(),
  ],
  checks: [],
};

class Upgrade {
  readonly #cli: OperatorCli;
  readonly #keys: KeyWriters;
  #history!: RunHistory;

  /**
   * @param old a client of the older SDK
   * @param journeys the journeys that the passengers of the sale choose from
   */
  constructor(
    private readonly stage: Stage,
    private readonly old: RailkvClient,
    private readonly journeys: readonly Journey[],
  ) {
    this.#cli = stage.cluster.cli;
    this.#keys = new KeyWriters(old.kv, stage.options.keys);
  }

  async play(): Promise<void> {
    const { stage } = this;
    const { level } = await this.#cli.status();
    if (level < FLOOR_LEVEL)
      throw new Error(`${stage.options.from} has level ${level}: run the scene one-stop`);
    stage.say(`3 nodes and 2 service processes of ${stage.options.from}, at level ${level}`);
    await Promise.all([this.#keys.seed(), stage.serve(await this.#sale('before'))]);
    this.#history = await RunHistory.write(stage.cluster, this.old, this.journeys);
    await this.#check('before the upgrade');
    const shapes = await writeShapes(stage.cluster.nodes, this.old, this.journeys[0]!.trip.run.line);
    stage.say(
      `group ${shapes.learning} has a learner, group 1 has 4 voters and an ack quorum of 3, and ${shapes.moves.length} moves wait for ${ARRIVING}`,
    );
    await this.#whileSelling('during', () => this.#upgradeNodes().then(() => this.#checkShapes(shapes)));
    await this.#check('after the upgrade of the nodes');
    await this.#whileSelling('split', () => this.#splitKeys());
    await this.#check('after the splits');
    await this.#whileSelling('services', () => this.#upgradeServices());
    await this.#whileSelling('then', async () => {});
    await settle(stage);
    await this.#check('after the upgrade of the services');
    await auditOrders(stage, { archived: [this.#history.archived] });
  }

  #sale(name: string) {
    const { stage, journeys } = this;
    return paidOrders(stage, {
      name,
      fates: 'quick',
      journeys,
      buyersMin: stage.options.orders ?? 200,
      atOnce: 16,
    });
  }

  async #whileSelling(name: string, work: () => Promise<void>): Promise<void> {
    const load = await this.stage.startLoad(await this.#sale(name));
    await this.#keys.during(() => work().then(() => load.end('stop')));
  }

  /** Follows "Rolling restart and upgrade" in docs/upgrading.md. */
  async #upgradeNodes(): Promise<void> {
    const { nodes } = this.stage.cluster;
    for (const { id } of nodes.nodes) {
      const inFlight = await this.stage.load.untilInFlight();
      const startMs = Date.now();
      const code = await nodes.end(id, 'SIGTERM');
      if (code !== 0 && id !== ARRIVING)
        throw new Error(`${id} exited with code ${code}:\n${nodes.logTail(id)}`);
      nodes.upgraded.add(id);
      await this.stage.cluster.startNodes(id);
      await this.#cli.until(`${id} is healthy`, ({ problems }) =>
        problems.every(
          ({ kind, subject }) =>
            ['versions-differ', 'cache-too-small'].includes(kind) || subject === ARRIVING,
        ),
      );
      this.stage.say(`upgraded ${id} in ${secondsSince(startMs)}, with ${inFlight} passengers in flight`);
      await this.#history.changeTrain();
    }
    const startMs = Date.now();
    await this.#cli.until('the level has risen', ({ level }) => level === VERSIONS.level);
    this.stage.say(`level ${VERSIONS.level}, ${secondsSince(startMs)} later`);
  }

  async #checkShapes(shapes: GroupShapes): Promise<void> {
    const { nodes, railkv: client } = this.stage.cluster;
    await this.#cli.until(`${LEAVING} is removed`, () => !nodes.running.has(LEAVING));
    const wrong = await checkShapes(client, shapes, true);
    const { out } = await this.#cli.run('status');
    if (out.includes('learner'))
      wrong.push(`railkv status notes a learner that has a recorded purpose:\n${out}`);
    this.stage.say(
      `the learner, the ack quorum and the moves: ${wrong.length === 0 ? 'all are kept' : wrong.join('; ')}`,
    );
    this.stage.report(wrong);
  }

  async #upgradeServices(): Promise<void> {
    for (const service of this.stage.cluster.services) {
      const inFlight = await this.stage.load.untilInFlight();
      await service.end('SIGTERM');
      service.install(mainOf());
      service.start();
      await service.untilReady();
      this.stage.say(`upgraded ${service.name}, with ${inFlight} passengers in flight`);
      if (service === this.stage.cluster.services[0]) await checkBuyerLimits(this.stage, this.journeys[0]!);
    }
  }

  /** Splits the plain keys. The split keys inside `railkv/` have existing buyers on both sides, and lie among the active buyers. */
  async #splitKeys(): Promise<void> {
    const cuts = [
      keyAt(Math.floor(this.#keys.keys / 2)),
      'railkv/contact/during-5',
      'railkv/orders/before-5',
      'railkv/orders/split-5',
    ];
    for (const cut of cuts) {
      const parent = await this.#groupOf(cut);
      const inFlight = await this.stage.load.untilInFlight();
      const { code, err } = await this.#cli.run(
        'group',
        'split',
        String(parent),
        '--plain-key',
        cut,
        '--yes',
      );
      if (code !== 0) throw new Error(`the split at ${cut} exited with code ${code}: ${err}`);
      // Routes show a split only some time after it is done.
      await this.#cli.until(
        `routes show the split at ${cut}`,
        async () => (await this.#groupOf(cut)) !== parent,
      );
      this.stage.say(`split group ${parent} at ${cut}, with ${inFlight} passengers in flight`);
    }
  }

  async #groupOf(name: string): Promise<number | undefined> {
    const key = plainKey(name);
    const routes = await this.stage.cluster.railkv.cluster.routes({ keys: [key] }, { timeoutMs: 30_000 });
    return routes.find(({ range }) => inRange(key, range.start, range.end))?.group;
  }

  async #check(when: string): Promise<void> {
    const { stage } = this;
    const [keys] = await Promise.all([this.#keys.check(), auditBuyers(stage, this.old)]);
    const checks = [keys, await this.#history.check()];
    stage.report(checks.flatMap(({ wrong }) => wrong));
    const summary = checks.map((each) => each.summary).join('; ');
    stage.check(
      `${when}: the order, list and contact of ${stage.history.length} buyers are kept, ${summary}`,
      stage.failures.length === 0,
    );
  }
}
