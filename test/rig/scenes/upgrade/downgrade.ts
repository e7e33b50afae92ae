/**
 * Follows "Trying an upgrade and taking it back" in docs/upgrading.md. A selling cluster of the previous release is upgraded with its
 * level held, recovered, downgraded, upgraded and released.
 */
import { readFileSync } from 'node:fs';
import type { RailkvClient } from '../../../../src/client/index.js';
import { VERSIONS } from '../../../../src/proto/versions.js';
import { freePorts, mainOf } from '../../../cluster/node-processes.js';
import { ServerProcess } from '../../../cluster/server-process.js';
import { auditBuyers } from '../../checks/buyer-lists.js';
import { auditOrders } from '../../checks/orders.js';
import type { Cluster } from '../../cluster/cluster.js';
import { OperatorCli, type Status } from '../../cluster/operator-cli.js';
import { isSold } from '../../history.js';
import { paidOrders } from '../../load/paid-orders.js';
import type { Journey } from '../../load/plan.js';
import type { Scene, Stage, Step } from '../../stage.js';
import { settle } from '../../steps/settle.js';
import { connectOld, olderCluster } from './older-cluster.js';
import { expectRefused } from './way-back.js';

type Build = 'old' | 'new';

/** The rate is limited, so that the trains still have seats in the last step. */
const PASSENGERS = { buyersMin: 40, atOnce: 8, rate: 4 } as const;
const SHOPPERS = { buyersMin: 1, atOnce: 1, rate: 2 } as const;
/** This node is killed instead of stopped, so that each build also recovers the other's log after a crash. */
const KILLED = 'n2';
const BACKUP = ['--target', './backup', '--key-from', './keys/backup.key'];

/** The processes that the cluster does not have. */
interface Sidecars {
  readonly gateway: ServerProcess;
  readonly backup: ServerProcess;
  readonly shop: string;
}

async function sidecarsOf({ nodes, options, processes: railway }: Cluster): Promise<Sidecars> {
  const config = railway.configWith('backup', { to: 'backup', keyFrom: 'keys/backup.key' });
  nodes.railkv('cert', 'backup');
  const [consolePort] = await freePorts(1);
  const flags = ['--config', nodes.configPath, '--console', `127.0.0.1:${consolePort}`];
  const { server: gateway, client: shop } = await railway.gateway('gateway', flags);
  const log = nodes.logPath('backup');
  let starts = 0;
  const backup = new ServerProcess(
    'backup',
    [mainOf(options.dist), 'backup', 'run', '--config', config],
    log,
    async () => {
      const known = starts;
      starts = readFileSync(log, 'utf8').match(/^ready: /gm)?.length ?? 0;
      return starts > known;
    },
  );
  return { gateway, backup, shop };
}

class Trial {
  readonly #cli: Readonly<Record<Build, OperatorCli>>;
  #level = 0;

  /** @param old a client of the older SDK */
  constructor(
    private readonly stage: Stage,
    private readonly sidecars: Sidecars,
    private readonly old: RailkvClient,
    private readonly journeys: readonly Journey[],
  ) {
    const { nodes, cli, options } = stage.cluster;
    this.#cli = { old: new OperatorCli(nodes, options.dist), new: cli };
  }

  async play(): Promise<void> {
    const { gateway, backup } = this.sidecars;
    const { old: oldCli, new: cli } = this.#cli;
    this.#level = (await cli.status()).level;
    if (this.#level >= VERSIONS.level)
      throw new Error(`${this.stage.options.from} already has level ${this.#level}`);
    this.stage.say(
      `3 nodes, 2 service processes, a gateway and a backup of ${this.stage.options.from}, at level ${this.#level}`,
    );
    await this.#step('hold', async () => this.stage.say((await cli.done('level', 'hold')).trim()));
    await this.#step('upgrade', async () => {
      await this.#upgrade();
      await cli.done('snapshot', 'save', './snapshot');
    });
    await this.#recover('new', ['n4', 'n5']);
    await this.#recover('old', ['n6', 'n7']);
    await this.#step('downgrade', async () => {
      for (const each of [gateway, ...this.stage.cluster.services]) await this.#restart(each, 'old');
      await this.#restartNodes('old');
      await this.#restart(backup, 'old');
    });
    await oldCli.done('snapshot', 'verify', './snapshot');
    await oldCli.done('backup', 'verify', '--drill', ...BACKUP);
    this.stage.say(
      'the old build has verified a snapshot of the new one, and restored the backup that both have written',
    );
    await this.#step('again', () => this.#upgrade());
    await this.#step('release', async () => {
      this.stage.say((await cli.done('level', 'release')).trim());
      await cli.until('the level has risen', ({ level }) => level === VERSIONS.level);
    });
    for (const { id } of this.stage.cluster.nodes.nodes) {
      this.stage.say(
        await expectRefused(this.stage.cluster.nodes, id, id === KILLED ? 'SIGKILL' : 'SIGTERM'),
      );
      await cli.until(`${id} is healthy`, ({ problems }) => problems.length === 0);
    }
    await settle(this.stage);
    for (const { name, hasFailed } of [gateway, backup]) this.stage.expect(!hasFailed, `${name} has exited`);
  }

  /** Does one step while passengers buy, and then checks the level and everything that was acknowledged. */
  async #step(name: string, work: () => Promise<void>): Promise<void> {
    const { stage, journeys } = this;
    const gateway = { url: `http://${this.sidecars.shop}` };
    const plan = await paidOrders(stage, { ...PASSENGERS, name, fates: 'quick', journeys });
    const offer = `from=Beijing&to=Shanghai&date=${journeys.at(-1)!.trip.run.date}`;
    const wishes = [{ kind: 'web', line: 'jinghu', offer } as const];
    await stage.startLoad(plan);
    const shoppers = await stage.startLoad({ ...plan, ...SHOPPERS, name: `shop-${name}`, wishes, gateway });
    await work();
    await stage.endLoads();
    await auditBuyers(stage, this.old, gateway);
    const { level, levelHeld } = await this.#cli.new.status();
    const state = `level ${level}, ${levelHeld ? 'held' : 'not held'}`;
    const expected = name === 'release' ? `level ${VERSIONS.level}, not held` : `level ${this.#level}, held`;
    stage.expect(state === expected, `the cluster has ${state}, expected ${expected}`);
    stage.expect(shoppers.history.some(isSold), 'the gateway has sold nothing');
    stage.check(
      `after "${name}": ${state}, and all ${stage.history.length} orders are kept`,
      stage.failures.length === 0,
    );
  }

  /**
   * Loses two of the three nodes, and follows "Lost quorum" in docs/disasters.md with the CLI of one build. No passenger buys meanwhile, and
   * the lost nodes stop in turn, so the survivor has every sale although the plan cannot know that.
   */
  async #recover(build: Build, joining: readonly string[]): Promise<void> {
    const { nodes } = this.stage.cluster;
    const { new: cli, [build]: planner } = this.#cli;
    const lost = nodes.nodes.map(({ id }) => id).filter((id) => id !== KILLED);
    for (const id of lost) await nodes.end(id, 'SIGTERM');
    await this.stage.cluster.lose(...lost);
    await nodes.end(KILLED, 'SIGTERM');
    nodes.start(KILLED);
    await cli.untilUp(KILLED);
    const plan = await planner.done('recover', 'plan', '--lost', lost.join(), '--out', `${build}.json`);
    if (plan.includes('no downgrade')) throw new Error(`the plan rules out the downgrade:\n${plan}`);
    await planner.done('recover', 'apply', `${build}.json`, '--yes');
    const isStopped = ({ problems }: Status): boolean =>
      problems.some(({ kind }) => kind === 'recovery-stops-sales');
    await cli.until('the sales are stopped', isStopped);
    this.stage.say(`${KILLED} has taken over by a plan of the ${build} build, and has stopped the sales`);
    await cli.until('the services have registered', () => this.stage.cluster.railkv.orders.available());
    await cli.done('payments', 'reconcile', '--single-copy');
    await cli.replace(lost, joining);
  }

  async #upgrade(): Promise<void> {
    const { gateway, backup } = this.sidecars;
    await this.#restart(backup, 'new');
    await this.#restartNodes('new');
    for (const each of [...this.stage.cluster.services, gateway]) await this.#restart(each, 'new');
  }

  async #restartNodes(build: Build): Promise<void> {
    const { nodes } = this.stage.cluster;
    for (const { id } of nodes.nodes) {
      const code = await nodes.end(id, id === KILLED ? 'SIGKILL' : 'SIGTERM');
      if (code !== 0 && id !== KILLED)
        throw new Error(`${id} exited with code ${code}:\n${nodes.logTail(id)}`);
      if (build === 'new') nodes.upgraded.add(id);
      else {
        nodes.upgraded.delete(id);
        await this.#cli.old.done('store', 'audit', nodes.dataDirectory(id));
      }
      await this.stage.cluster.startNodes(id);
      await this.#cli[build].until(`${id} is healthy`, ({ problems }) =>
        problems.every(({ kind }) => kind === 'versions-differ'),
      );
      this.stage.say(`${id} runs the ${build} build`);
    }
  }

  async #restart(server: ServerProcess, build: Build): Promise<void> {
    if (server.hasFailed) throw new Error(`${server.name} has exited:\n${server.logTail()}`);
    await server.end('SIGTERM');
    server.install(mainOf(build === 'old' ? this.stage.options.from : undefined));
    server.start();
    await server.untilReady();
    this.stage.say(`${server.name} runs the ${build} build`);
  }
}

const tryAndTakeBack: Step = async (stage) => {
  const sidecars = await sidecarsOf(stage.cluster);
  for (const each of [sidecars.gateway, sidecars.backup]) {
    each.start();
    await each.untilReady();
  }
  const trial = new Trial(stage, sidecars, await connectOld(stage), await stage.cluster.journeys());
  await trial.play().finally(() => Promise.all([sidecars.gateway.end(), sidecars.backup.end()]));
};

export const DOWNGRADE: Scene = {
  name: 'held-level',
  summary:
    'a selling cluster of --from holds its level, and is upgraded, recovered, downgraded, upgraded and released',
  cluster: olderCluster({ days: 4 }),
  steps: [tryAndTakeBack],
  checks: [(stage) => auditOrders(stage)],
};
