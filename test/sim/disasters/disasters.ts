/**
 * Loses disks at the worst moment, while clients and services keep running, and lets an operator follow the status and the manual.
 * test/sim/README.md lists the properties.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { VERSIONS } from '../../../src/proto/versions.js';
import { Cluster } from '../cluster.js';
import { OLD_VERSIONS } from '../faults/versions.js';
import { Scene, type SceneResult } from '../scene.js';
import { PropertyViolation, type SimEvent } from '../world.js';
import { Aftermath } from './aftermath.js';
import { Audit } from './audit.js';
import { Buyers } from './buyers.js';
import { Changes } from './changes.js';
import { describeGroups } from './describe-groups.js';
import { Disaster } from './disaster.js';
import { Ledger } from './ledger.js';
import { LostQuorum } from './lost-quorum.js';
import { NewCluster } from './new-cluster.js';
import { Operator } from './operator.js';
import { checkSellers, watchRanges } from './owners.js';
import { SalesStop } from './sales-stop.js';
import { NOTICED_MS, SecondLoss } from './second-loss.js';
import { Site } from './site.js';
import type { Story } from './story.js';
import { importRuns, MAIN_RUNS } from './timetable.js';

const SHAPES = [
  { nodes: 3, replicas: 3, ackQuorum: 2 },
  { nodes: 3, replicas: 3, ackQuorum: 3 },
  { nodes: 4, replicas: 3, ackQuorum: 2, withoutPlacement: 1 },
  { nodes: 4, replicas: 3, ackQuorum: 3, withoutPlacement: 1 },
  { nodes: 5, replicas: 3, ackQuorum: 2, withoutPlacement: 2 },
  { nodes: 5, replicas: 3, ackQuorum: 2, withoutPlacement: 2 },
  { nodes: 5, replicas: 3, ackQuorum: 2 },
  { nodes: 5, replicas: 5, ackQuorum: 3 },
] as const;

/** The ways back. After the loss of single disks, the status may also lead to a recovery from the survivors' directories. */
const WAYS = [
  'apply',
  'apply',
  'apply',
  'apply',
  'apply',
  'placement',
  'placement',
  'images',
  'restore',
] as const;

/** The mean pause of a buyer before the loss, and while the operator works. */
const PAUSE_MS = { busy: 120, quiet: 1_500 };

export const simulateDisaster = (seed: number): Promise<SceneResult> => new DisasterScene(seed).run();

class DisasterScene extends Scene {
  readonly #account: string[] = [];
  /** The first exception of any task. */
  #error: Error | undefined;
  #folder = '';
  #site!: Site;
  #ledger!: Ledger;
  #buyers!: Buyers;
  #changes!: Changes;
  #newCluster!: NewCluster;
  #disaster: Disaster | undefined;

  readonly #story: Story = {
    tell: (line) => {
      this.#account.push(`${((this.cluster?.time.nowMs ?? 0) / 1_000).toFixed(3)} s: ${line}`);
      this.note(line);
    },
    count: (event) => this.happened(event),
    fail: (property, message) => {
      throw this.#violate(property, message);
    },
    spawn: (task) =>
      void task.catch((error: Error) => {
        this.#error ??= error;
      }),
  };

  #violate(property: string, message: string): Error {
    const groups = this.cluster === undefined ? [] : describeGroups(this.cluster);
    this.#error ??= new PropertyViolation(property, [message, ...this.#account, ...groups].join('\n  '));
    return this.#error;
  }

  #check(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  protected async play(): Promise<void> {
    this.#folder = mkdtempSync(join(tmpdir(), 'railkv-disaster-'));
    try {
      await this.#open();
      await this.#playDisaster();
      if (this.random.chance(0.15)) {
        this.happened('a second disaster follows');
        await this.#playDisaster();
      }
      this.#check();
    } catch (error) {
      throw error instanceof PropertyViolation
        ? error
        : this.#violate('NoException', error instanceof Error ? `${error.stack}` : String(error));
    } finally {
      rmSync(this.#folder, { recursive: true, force: true });
    }
  }

  async #open(): Promise<void> {
    const { random } = this;
    const story = this.#story;
    const shape = random.pick(SHAPES);
    const isPaid = random.chance(0.4);
    this.shape = `${shape.nodes} nodes, ${shape.replicas} replicas, ack quorum ${shape.ackQuorum}${isPaid ? ', payments' : ''}`;
    this.happened(`cluster: ${isPaid ? 'takes' : 'takes no'} payments`);
    if ('withoutPlacement' in shape) this.happened('cluster: some nodes have no replica of group 0');
    const sales = isPaid ? 'paid' : 'open';
    // A recovery must also work at the level of the previous release, because lost nodes keep the level from rising.
    const isHeld = random.chance(0.2);
    const versions = isHeld ? OLD_VERSIONS : VERSIONS;
    const cluster = new Cluster({
      seed: this.seed,
      ...shape,
      sales,
      versions,
      emit: (event) => this.see(event),
    });
    this.cluster = cluster;
    this.#ledger = new Ledger(cluster);
    this.observer = (event) => this.#observe(event);
    await cluster.bootstrap();
    const site = new Site(cluster, story, () => this.#check(), isPaid);
    this.#site = site;
    const admin = await site.connect('admin');
    await site.driver.drive(importRuns(admin, MAIN_RUNS));
    if (isHeld) await this.#upgradeWithLevelHeld();
    await site.startAnyServices();
    this.#buyers = new Buyers(site, this.#ledger, story, random.fork(), [...MAIN_RUNS]);
    await this.#buyers.connect();
    this.#changes = new Changes(site, admin, this.#buyers, story, random.fork());
    this.#newCluster = new NewCluster(site, this.#buyers, this.#ledger, story, this.#folder);
    story.spawn(watchRanges(site, story));
  }

  async #upgradeWithLevelHeld(): Promise<void> {
    const site = this.#site;
    this.happened('cluster: its level is held');
    this.shape += ', level held';
    const { code, text } = await site.cli('level', 'hold');
    if (code !== 0) throw new Error(text);
    site.cluster.shutDown();
    for (const node of site.intact) node.install(VERSIONS);
    await site.startAll();
    await site.wait(3_000);
  }

  #observe(event: SimEvent): void {
    this.#ledger.see(event);
    this.#disaster?.see(event);
    if (event.kind === 'halted')
      this.#violate('NodesKeepRunning', `group ${event.group} halts on ${event.node}: ${event.reason}`);
    if (event.kind === 'ended' && event.how === 'exit')
      this.#violate('NodesKeepRunning', `${event.node} exits: ${event.reason}`);
  }

  async #playDisaster(): Promise<void> {
    const { random } = this;
    const [site, story, buyers, newCluster] = [this.#site, this.#story, this.#buyers, this.#newCluster];
    const way = random.pick(WAYS);
    const disaster = new Disaster(site, this.#changes, buyers, story, random.fork());
    this.#disaster = disaster;
    const nodes = site.intact.length;
    const clusterId = site.clusterId;
    buyers.pauseMs = PAUSE_MS.busy;
    buyers.start();
    await site.wait(random.between(500, 1_500));
    await disaster.change(2);
    if (way === 'restore') await newCluster.saveSnapshot();
    const upToDateMs = site.cluster.time.nowMs;
    await disaster.approach();
    const salesStop = new SalesStop(site.cluster, story);
    buyers.onOrder = (run, askedMs) => salesStop.check(run, askedMs);
    newCluster.onReplace = () => salesStop.beginRestore();
    const secondLoss = new SecondLoss(site, this.#ledger, story, random.fork());
    newCluster.onStep = (step) => secondLoss.duringRestore(step);
    const lostQuorum = new LostQuorum(
      site,
      this.#ledger,
      salesStop,
      secondLoss,
      story,
      random.fork(),
      this.#folder,
    );
    if (way === 'images') {
      const pauseMsMax = random.pick([0, 20, 500]);
      await newCluster.takeImages(() => random.between(0, pauseMsMax));
      await site.wait(random.between(0, 2_000));
    } else if (way !== 'restore') await disaster.strike();
    buyers.pauseMs = PAUSE_MS.quiet;
    if (way === 'images') await newCluster.fromImages();
    else if (way === 'restore') await newCluster.fromSnapshot();
    else {
      await site.startAll();
      await site.wait(NOTICED_MS);
      const lost = site.ids.filter((id) => !site.intact.some((node) => node.id === id));
      if (way === 'placement' && lost.length > 0) await lostQuorum.recoverPlacement(lost);
    }
    const parts = {
      site,
      ledger: this.#ledger,
      buyers,
      lostQuorum,
      newCluster,
      salesStop,
      secondLoss,
      story,
      random,
    };
    await new Operator(parts, upToDateMs, nodes).restoreService();
    if (site.clusterId !== clusterId) this.#changes.client = await site.connect('admin');
    await this.#judge();
  }

  async #judge(): Promise<void> {
    const [site, story, buyers] = [this.#site, this.#story, this.#buyers];
    const aftermath = new Aftermath(site, buyers, this.#changes, story, this.random);
    await aftermath.checkClients();
    await aftermath.checkRedundancy();
    await aftermath.checkCommands();
    await buyers.stop();
    await aftermath.checkRestart();
    const audit = new Audit(site, await site.connectWithServices('auditor'), this.#ledger, story);
    await audit.checkSales();
    checkSellers(this.#ledger, story);
    if (site.takesPayments) await audit.checkMoney();
    await aftermath.checkReplicas();
    this.#ledger.converged();
  }
}
