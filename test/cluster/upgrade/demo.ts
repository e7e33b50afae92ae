/**
 * `npm run demo -- upgrade --from TREE`: upgrades a cluster of an older build node by node while it sells, splits its plain keys,
 * and then upgrades the services. The bank and the SDK of all clients stay those of the older build. Exits 0 only if nothing is missing.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { RailkvClient } from '../../../src/client/index.js';
import { inRange, plainKey } from '../../../src/proto/keys.js';
import { LEVEL_OF, VERSIONS } from '../../../src/proto/versions.js';
import { count, developmentCommand } from '../../command-line.js';
import { cacheOption, describeCaches } from '../cache-option.js';
import { mainOf } from '../node-processes.js';
import { readSeen } from '../orders/received.js';
import { Sale } from '../orders/sale.js';
import { Stage } from '../orders/stage.js';
import type { SoldJourney } from '../orders/wishes.js';
import { sdkOf } from '../sdk-of-build.js';
import { checkBuyers } from './buyer-lists.js';
import { ARRIVING, checkShapes, type GroupShapes, LEAVING, writeShapes } from './group-shapes.js';
import { KeyWriters, keyAt } from './key-writers.js';
import { OperatorCli } from './operator-cli.js';
import { RunHistory } from './run-history.js';

interface Flags {
  readonly from: string;
  readonly orders: number;
  readonly keys: number;
  readonly cache?: string;
  readonly keep?: true;
}

const KEYS_MIN = 100;

const program = developmentCommand('demo upgrade')
  .description(
    'Upgrades three nodes of an older build one by one while they sell, splits the plain keys, and upgrades the services. ' +
      'Clients stay on the older build. Exit code 1 when an order, a list, a contact, a key or a request id is missing, or when an ' +
      'amended run, the archive, a waiting room or the replicas of a group have changed.',
  )
  .requiredOption('--from <tree>', 'a checkout of commit 1eea501 or later in which npm ci has run')
  .option('--orders <n>', 'passengers in each round of the sale', count, 200)
  .option('--keys <n>', `plain keys written before the upgrade, at least ${KEYS_MIN}`, count, 20_000)
  .addOption(cacheOption())
  .option('--keep', 'keeps data and logs')
  .parse();
const flags = program.opts<Flags>();
const dist = resolve(flags.from, 'dist');
if (!existsSync(mainOf(dist)))
  program.error(`error: ${mainOf(dist)} does not exist: run npm ci in ${flags.from}`);
if (flags.keys < KEYS_MIN) program.error(`error: --keys must be at least ${KEYS_MIN}, not ${flags.keys}`);

const say = (text: string): void => {
  process.stdout.write(`${text}\n`);
};
const secondsSince = (startMs: number): string => `${((Date.now() - startMs) / 1_000).toFixed(1)} s`;

class Upgrade {
  readonly #cli: OperatorCli;
  readonly #keys: KeyWriters;
  readonly #wrong: string[] = [];
  /** Undefined if the older build has no amendments, archive and waiting rooms. */
  #history: RunHistory | undefined;
  /** Undefined if the older build is from before release 0.4. */
  #shapes: GroupShapes | undefined;
  #oldLevel = 0;

  /**
   * @param old a client of the older SDK
   * @param journeys the journeys that the passengers of the sale choose from
   */
  constructor(
    private readonly stage: Stage,
    private readonly old: RailkvClient,
    private readonly journeys: readonly SoldJourney[],
  ) {
    this.#cli = new OperatorCli(stage);
    this.#keys = new KeyWriters(old.kv, flags.keys);
  }

  async play(): Promise<boolean> {
    const { level } = await this.#cli.status();
    this.#oldLevel = level;
    say(`3 nodes and 2 service processes of ${flags.from}, at level ${level}`);
    await Promise.all([this.#keys.seed(), this.#sale('before').run()]);
    if (level >= LEVEL_OF.rooms) this.#history = await RunHistory.write(this.stage, this.old, this.journeys);
    await this.#check('before the upgrade');
    if (level >= LEVEL_OF.leaderZones) {
      this.#shapes = await writeShapes(this.stage.nodes, this.old, this.journeys[0]!.trip.run.line);
      say(
        `group ${this.#shapes.learning} has a learner, group 1 has 4 voters and an ack quorum of 3, and ${this.#shapes.moves.length} moves wait for ${ARRIVING}`,
      );
    }
    await this.#whileSelling('during', (sale) => this.#upgradeNodes(sale));
    await this.#check('after the upgrade of the nodes');
    await this.#whileSelling('split', (sale) => this.#splitKeys(sale));
    await this.#check('after the splits');
    await this.#whileSelling('services', (sale) => this.#upgradeServices(sale));
    const last = this.#sale('then');
    await this.#keys.during(async () => void (await last.run()));
    const left = await last.settle();
    await this.#check('after the upgrade of the services');
    if (left !== undefined) say(`FAILED: ${left}`);
    if (flags.cache !== undefined) say(await describeCaches(this.stage.nodes));
    const ended = this.stage.services.filter(({ hasFailed }) => hasFailed);
    for (const { name } of ended) say(`FAILED: ${name} has exited`);
    const archived = this.#history === undefined ? [] : [this.#history.archived];
    return (await last.audit({ archived })) && left === undefined && ended.length + this.#wrong.length === 0;
  }

  #sale(named: string): Sale {
    return new Sale(this.stage, {
      orders: flags.orders,
      atOnce: 16,
      kills: false,
      fates: 'quick',
      journeys: this.journeys,
      named,
      say,
    });
  }

  async #whileSelling(named: string, work: (sale: Sale) => Promise<void>): Promise<void> {
    const sale = this.#sale(named);
    await sale.during(() => this.#keys.during(() => work(sale)));
  }

  /** Follows "Rolling restart and upgrade" in docs/upgrading.md. */
  async #upgradeNodes(sale: Sale): Promise<void> {
    const { nodes } = this.stage;
    for (const { id } of nodes.nodes) {
      const inFlight = await sale.inFlight();
      const startMs = Date.now();
      const code = await nodes.end(id, 'SIGTERM');
      if (code !== 0 && id !== ARRIVING)
        throw new Error(`${id} exited with code ${code}:\n${nodes.logTail(id)}`);
      nodes.upgraded.add(id);
      nodes.start(id);
      await nodes.ready([id]);
      await this.#cli.until(`${id} is healthy`, ({ problems }) =>
        problems.every(
          ({ kind, subject }) =>
            ['versions-differ', 'cache-too-small'].includes(kind) || subject === ARRIVING,
        ),
      );
      say(`upgraded ${id} in ${secondsSince(startMs)}, with ${inFlight} passengers in flight`);
      await this.#history?.changeTrain();
    }
    const startMs = Date.now();
    await this.#cli.until(
      'the level has risen and the plain keys are migrated',
      ({ level, migratingGroups }) => level === VERSIONS.level && migratingGroups.length === 0,
    );
    say(`level ${VERSIONS.level}, and the plain keys migrated, ${secondsSince(startMs)} later`);
    if (this.#shapes !== undefined) await this.#checkShapes(this.#shapes);
  }

  async #checkShapes(shapes: GroupShapes): Promise<void> {
    const { nodes, railkv: client } = this.stage;
    await this.#cli.until(`${LEAVING} is removed`, () => !nodes.running.has(LEAVING));
    const hasRecordedPurpose = this.#oldLevel >= LEVEL_OF.intents;
    const wrong = await checkShapes(client, shapes, hasRecordedPurpose);
    const { out } = await this.#cli.run('status');
    const note = out.split('\n').find((line) => line.includes('learner'));
    if ((note === undefined) !== hasRecordedPurpose)
      wrong.push(`railkv status must note exactly the learners without a recorded purpose:\n${out}`);
    if (note !== undefined) say(`railkv status: ${note.trim()}`);
    say(
      `the learner, the ack quorum and the moves: ${wrong.length === 0 ? 'all are kept' : wrong.join('; ')}`,
    );
    this.#wrong.push(...wrong);
  }

  async #upgradeServices(sale: Sale): Promise<void> {
    for (const service of this.stage.services) {
      const inFlight = await sale.inFlight();
      await service.end('SIGTERM');
      service.install(mainOf());
      service.start();
      await service.untilReady();
      say(`upgraded ${service.name}, with ${inFlight} passengers in flight`);
    }
  }

  /** Splits the plain keys. The split keys inside `railkv/` have existing buyers on both sides, and lie among the active buyers. */
  async #splitKeys(sale: Sale): Promise<void> {
    const cuts = [
      keyAt(Math.floor(flags.keys / 2)),
      'railkv/contact/during-0-5',
      'railkv/orders/before-0-5',
      'railkv/orders/split-0-5',
    ];
    for (const cut of cuts) {
      const parent = await this.#groupOf(cut);
      const inFlight = await sale.inFlight();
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
      say(`split group ${parent} at ${cut}, with ${inFlight} passengers in flight`);
    }
  }

  async #groupOf(name: string): Promise<number | undefined> {
    const key = plainKey(name);
    const routes = await this.stage.railkv.cluster.routes({ keys: [key] }, { timeoutMs: 30_000 });
    return routes.find(({ range }) => inRange(key, range.start, range.end))?.group;
  }

  async #check(when: string): Promise<void> {
    const seen = readSeen((await this.stage.auditOrders()).seen);
    const [keys, buyers] = await Promise.all([this.#keys.check(), checkBuyers(this.old, seen)]);
    const history = await this.#history?.check();
    const wrong = [...keys.wrong, ...buyers, ...(history?.wrong ?? [])];
    const summary = [keys.summary, ...(history === undefined ? [] : [history.summary])].join('; ');
    const verdict = wrong.length === 0 ? 'nothing is missing' : `${wrong.length} differences`;
    say(`${when}: order, list and contact of ${seen.length} passengers read, ${summary}: ${verdict}`);
    for (const line of wrong.slice(0, 20)) say(`WRONG: ${line}`);
    this.#wrong.push(...wrong);
  }
}

const directory = mkdtempSync(join(tmpdir(), 'railkv-upgrade-'));
let stage: Stage | undefined;
let good = false;
try {
  const services = ['orders,payments,notifications', 'orders,payments,notifications'];
  stage = await Stage.start({
    directory,
    dist,
    cache: flags.cache,
    services,
    trouble: 0,
    queue: false,
    days: 2,
  });
  const { connect } = await sdkOf(dist);
  const old = await connect({ seeds: stage.nodes.seeds, caller: 'counter' });
  good = await new Upgrade(stage, old, await stage.journeys()).play();
} catch (error) {
  say(`FAILED: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
} finally {
  await stage?.end();
  if (good && !flags.keep) rmSync(directory, { recursive: true });
  else say(`everything is kept in ${directory}`);
}
say(good ? 'demo: passed' : 'demo: FAILED');
process.exit(good ? 0 : 1); // after a failure, clients may still be retrying
