/**
 * `npm run demo -- downgrade --from TREE`: follows "Trying an upgrade and taking it back" in docs/upgrading.md. A selling cluster of the
 * previous release is upgraded with its level held, recovered, downgraded, upgraded and released. A second cluster needs a recovery that
 * rules out the downgrade. Exits 0 only if every sale is kept.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { RailkvClient } from '../../../src/client/index.js';
import { VERSIONS } from '../../../src/proto/versions.js';
import { developmentCommand } from '../../command-line.js';
import { freePorts, mainOf } from '../node-processes.js';
import { lose } from '../orders/missed-split.js';
import { playOn } from '../orders/play-on.js';
import { readSeen } from '../orders/received.js';
import { Sale } from '../orders/sale.js';
import { Stage } from '../orders/stage.js';
import type { SoldJourney } from '../orders/wishes.js';
import { RailwayProcesses } from '../railway-processes.js';
import { sdkOf } from '../sdk-of-build.js';
import { ServerProcess } from '../server-process.js';
import { checkBuyers } from './buyer-lists.js';
import { expectRefused, recoverWithoutDowngrade } from './no-downgrade.js';
import { OperatorCli, type Status } from './operator-cli.js';
import { ShopBuyers } from './shop-buyers.js';

const program = developmentCommand('demo downgrade')
  .description(
    'Holds the cluster level of a selling cluster of an older build. Then upgrades, recovers, downgrades and again upgrades its nodes, services, ' +
      'gateway and backup, and releases the level. Exit code 1 when a sale is missing, or when the older build cannot read ' +
      'a data directory, a snapshot or the backup, or does not refuse the directories after the release.',
  )
  .requiredOption('--from <tree>', 'a checkout of the previous release in which npm ci has run')
  .option('--keep', 'keeps data and logs')
  .parse();
const flags = program.opts<{ readonly from: string; readonly keep?: true }>();
const oldDist = resolve(flags.from, 'dist');
if (!existsSync(mainOf(oldDist)))
  program.error(`error: ${mainOf(oldDist)} does not exist: run npm ci in ${flags.from}`);

type Build = 'old' | 'new';

const MAIN: Readonly<Record<Build, string>> = { old: mainOf(oldDist), new: mainOf() };
/** The rate is limited, so that the trains still have seats in the last step. */
const PASSENGERS = { orders: 40, atOnce: 8, rate: 4 } as const;
/** This node is killed instead of stopped, so that each build also recovers the other's log after a crash. */
const KILLED = 'n2';
const BACKUP = ['--target', './backup', '--key-from', './keys/backup.key'];

const say = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

/** The processes that the stage does not have. */
interface Sidecars {
  readonly gateway: ServerProcess;
  readonly backup: ServerProcess;
  readonly shop: string;
}

async function sidecarsOf({ nodes, options }: Stage): Promise<Sidecars> {
  const railway = new RailwayProcesses(options.directory, nodes, [MAIN.old]);
  const config = railway.configWith('backup', { to: 'backup', keyFrom: 'keys/backup.key' });
  nodes.railkv('cert', 'backup');
  const [consolePort] = await freePorts(1);
  const flags = ['--config', nodes.configPath, '--console', `127.0.0.1:${consolePort}`];
  const { server: gateway, client: shop } = await railway.gateway('gateway', flags);
  const log = nodes.logPath('backup');
  let starts = 0;
  const backup = new ServerProcess(
    'backup',
    [MAIN.old, 'backup', 'run', '--config', config],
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
  readonly #shoppers: ShopBuyers;
  readonly #wrong: string[] = [];
  #level = 0;

  /** @param old a client of the older SDK */
  constructor(
    private readonly stage: Stage,
    private readonly sidecars: Sidecars,
    private readonly old: RailkvClient,
    private readonly journeys: readonly SoldJourney[],
  ) {
    this.#cli = { old: new OperatorCli(stage, oldDist), new: new OperatorCli(stage) };
    this.#shoppers = new ShopBuyers(sidecars.shop, journeys.at(-1)!.trip.run.date);
  }

  async play(): Promise<boolean> {
    const { gateway, backup } = this.sidecars;
    const { old: oldCli, new: cli } = this.#cli;
    this.#level = (await cli.status()).level;
    if (this.#level >= VERSIONS.level) throw new Error(`${flags.from} already has level ${this.#level}`);
    say(`3 nodes, 2 service processes, a gateway and a backup of ${flags.from}, at level ${this.#level}`);
    await this.#step('hold', async () => say((await cli.done('level', 'hold')).trim()));
    await this.#step('upgrade', async () => {
      await this.#upgrade();
      await cli.done('snapshot', 'save', './snapshot');
    });
    await this.#recover('new', ['n4', 'n5']);
    await this.#recover('old', ['n6', 'n7']);
    await this.#step('downgrade', async () => {
      for (const each of [gateway, ...this.stage.services]) await this.#restart(each, 'old');
      await this.#restartNodes('old');
      await this.#restart(backup, 'old');
    });
    await oldCli.done('snapshot', 'verify', './snapshot');
    await oldCli.done('backup', 'verify', '--drill', ...BACKUP);
    say(
      'the old build has verified a snapshot of the new one, and restored the backup that both have written',
    );
    await this.#step('again', () => this.#upgrade());
    const last = await this.#step('release', async () => {
      say((await cli.done('level', 'release')).trim());
      await cli.until('the level has risen', ({ level }) => level === VERSIONS.level);
    });
    for (const { id } of this.stage.nodes.nodes) {
      say(await expectRefused(this.stage.nodes, id, id === KILLED ? 'SIGKILL' : 'SIGTERM'));
      await cli.until(`${id} is healthy`, ({ problems }) => problems.length === 0);
    }
    const left = await last.settle();
    if (left !== undefined) say(`FAILED: ${left}`);
    const ended = [gateway, backup, ...this.stage.services].filter(({ hasFailed }) => hasFailed);
    for (const { name } of ended) say(`FAILED: ${name} has exited`);
    return (await last.audit()) && left === undefined && ended.length + this.#wrong.length === 0;
  }

  /** Does one step while passengers buy, and then checks the level and everything that was acknowledged. */
  async #step(name: string, work: () => Promise<void>): Promise<Sale> {
    const options = { ...PASSENGERS, kills: false, journeys: this.journeys, named: name, say };
    const sale = new Sale(this.stage, { ...options, fates: 'quick' });
    await sale.during(() => this.#shoppers.during(work));
    const seen = readSeen((await this.stage.auditOrders()).seen);
    const [buyers, shoppers, { level, levelHeld }] = await Promise.all([
      checkBuyers(this.old, seen),
      this.#shoppers.check(),
      this.#cli.new.status(),
    ]);
    const wrong = [...buyers, ...shoppers];
    const state = `level ${level}, ${levelHeld ? 'held' : 'not held'}`;
    const expected = name === 'release' ? `level ${VERSIONS.level}, not held` : `level ${this.#level}, held`;
    if (state !== expected) wrong.push(`expected ${expected}`);
    if (this.#shoppers.sold.size === 0) wrong.push('the gateway has sold nothing');
    const verdict = wrong.length === 0 ? 'nothing is missing' : `${wrong.length} differences`;
    say(
      `after "${name}": ${state}; ${seen.length} orders of the SDK and ${this.#shoppers.sold.size} of the gateway read: ${verdict}`,
    );
    for (const line of wrong.slice(0, 20)) say(`WRONG: ${line}`);
    this.#wrong.push(...wrong);
    return sale;
  }

  /**
   * Loses two of the three nodes, and follows "Lost quorum" in docs/operations.md with the CLI of one build. No passenger buys meanwhile, and
   * the lost nodes stop in turn, so the survivor has every sale although the plan cannot know that.
   */
  async #recover(build: Build, joining: readonly string[]): Promise<void> {
    const { nodes } = this.stage;
    const { new: cli, [build]: planner } = this.#cli;
    const lost = nodes.nodes.map(({ id }) => id).filter((id) => id !== KILLED);
    for (const id of lost) await nodes.end(id, 'SIGTERM');
    await lose(nodes, lost);
    await nodes.end(KILLED, 'SIGTERM');
    nodes.start(KILLED);
    await cli.untilUp(KILLED);
    const plan = await planner.done('recover', 'plan', '--lost', lost.join(), '--out', `${build}.json`);
    if (plan.includes('no downgrade')) throw new Error(`the plan rules out the downgrade:\n${plan}`);
    await planner.done('recover', 'apply', `${build}.json`, '--yes');
    const isStopped = ({ problems }: Status): boolean =>
      problems.some(({ kind }) => kind === 'recovery-stops-sales');
    await cli.until('the sales are stopped', isStopped);
    say(`${KILLED} has taken over by a plan of the ${build} build, and has stopped the sales`);
    await cli.until('the services have registered', () => this.stage.railkv.orders.available());
    await cli.done('payments', 'reconcile');
    await cli.replace(lost, joining);
  }

  async #upgrade(): Promise<void> {
    const { gateway, backup } = this.sidecars;
    await this.#restart(backup, 'new');
    await this.#restartNodes('new');
    for (const each of [...this.stage.services, gateway]) await this.#restart(each, 'new');
  }

  async #restartNodes(build: Build): Promise<void> {
    const { nodes } = this.stage;
    for (const { id } of nodes.nodes) {
      const code = await nodes.end(id, id === KILLED ? 'SIGKILL' : 'SIGTERM');
      if (code !== 0 && id !== KILLED)
        throw new Error(`${id} exited with code ${code}:\n${nodes.logTail(id)}`);
      if (build === 'new') nodes.upgraded.add(id);
      else {
        nodes.upgraded.delete(id);
        await this.#cli.old.done('store', 'audit', nodes.dataDirectory(id));
      }
      nodes.start(id);
      await nodes.ready([id]);
      await this.#cli[build].until(`${id} is healthy`, ({ problems }) =>
        problems.every(({ kind }) => kind === 'versions-differ'),
      );
      say(`${id} runs the ${build} build`);
    }
  }

  async #restart(server: ServerProcess, build: Build): Promise<void> {
    if (server.hasFailed) throw new Error(`${server.name} has exited:\n${server.logTail()}`);
    await server.end('SIGTERM');
    server.install(MAIN[build]);
    server.start();
    await server.untilReady();
    say(`${server.name} runs the ${build} build`);
  }
}

const directory = mkdtempSync(join(tmpdir(), 'railkv-downgrade-'));
let stage: Stage | undefined;
let sidecars: Sidecars | undefined;
let good = false;
try {
  const services = ['orders,payments,notifications', 'orders,payments,notifications'];
  stage = await Stage.start({ directory, dist: oldDist, services, trouble: 0, queue: false, days: 4 });
  sidecars = await sidecarsOf(stage);
  for (const each of [sidecars.gateway, sidecars.backup]) {
    each.start();
    await each.untilReady();
  }
  const { connect } = await sdkOf(oldDist);
  const old = await connect({ seeds: stage.nodes.seeds, caller: 'counter' });
  good = await new Trial(stage, sidecars, old, await stage.journeys()).play();
} catch (error) {
  say(`FAILED: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
} finally {
  await sidecars?.gateway.end();
  await sidecars?.backup.end();
  await stage?.end();
  if (good && !flags.keep) rmSync(directory, { recursive: true });
  else say(`everything is kept in ${directory}`);
}
if (good) {
  const options = { dist: oldDist, nodes: 5, services: [], trouble: 0, queue: false, days: 1 };
  const play = (second: Stage) => recoverWithoutDowngrade(second, say);
  good = await playOn('no-downgrade', { ...options, keep: flags.keep === true }, play, say);
}
say(good ? 'demo: passed' : 'demo: FAILED');
process.exit(good ? 0 : 1); // after a failure, clients may still be retrying
