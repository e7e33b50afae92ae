/**
 * Stops a cluster's sales with lasting faults, while nodes join and leave, and checks that there is a way out.
 *
 * - SalesResume: if no data is in doubt and no process has exited, every group sells within `RESUMED_MS` of the end of the faults.
 * - AdviceLeadsOut: while a group that still has its data does not sell, the status names a possible step, and `STEPS_MAX` steps suffice.
 * - NewcomerIsHarmless: a node that is faulty when it joins stops no sales.
 * - NoNeedlessLoss: no step gives up a node that could be repaired, and an acknowledged write is lost only with an ack quorum of disks.
 * - OneOwner: no two acknowledged sales that survive have the same seat.
 */
import type { RailkvClient } from '../../../src/client/index.js';
import { describeStep } from '../../../src/health/step.js';
import type { Cluster, SimNode } from '../cluster.js';
import { shuffled } from '../faults/fault.js';
import { Scene, type SceneResult } from '../scene.js';
import { connect } from '../split-world.js';
import { type Attempts, ifRailkv, openForSale } from './attempts.js';
import { LASTING_FAULTS, SHARED_FAULTS } from './lasting-faults.js';
import { admit } from './newcomers.js';
import { ImpossibleStep, Operator } from './operator.js';
import { Site } from './site.js';

/** docs/operations.md states these three limits. */
const RESUMED_MS = 30_000;
const STEPS_MAX = 8;
const STEP_TAKES_EFFECT_MS = 30_000;

/** The time within which the status must show a fault. */
const JUDGED_AFTER_MS = 30_000;

/** The numbers of nodes and replicas. */
const SHAPES = [
  [1, 1],
  [2, 1],
  [2, 2],
  [3, 3],
  [3, 3],
  [5, 3],
  [5, 5],
] as const;

export const simulateAdvice = (seed: number): Promise<SceneResult> => new AdviceScene(seed).run();

class AdviceScene extends Scene {
  #cluster!: Cluster;
  #client!: RailkvClient;
  #attempts!: Attempts;
  #site!: Site;
  #replicas = 0;
  #ackQuorum = 0;
  #isBuying = true;
  /** The faults and the steps so far, for the message of a failure. */
  readonly #story: string[] = [];
  /** The nodes that have had a replica of each group, and those on which it became corrupt. */
  readonly #hosts = new Map<number, Set<SimNode>>();
  readonly #corrupt = new Map<number, Set<SimNode>>();

  protected async play(): Promise<void> {
    const { random } = this;
    await this.#open();
    const buying = Promise.all(this.#attempts.groups.map((group) => this.#keepBuying(group)));
    if (this.#cluster.nodes.length > this.#replicas && random.chance(0.5)) await this.#shrink();
    if (random.chance(0.12)) await this.#admitFaultyNode();
    else {
      const endsByItself = random.chance(0.25);
      await this.#beginFaults(endsByItself);
      await this.#cluster.run(random.between(0, JUDGED_AFTER_MS));
      if (random.chance(0.4)) await this.#changeMembers();
      await this.#cluster.run(endsByItself ? random.between(0, JUDGED_AFTER_MS) : JUDGED_AFTER_MS);
      await (endsByItself ? this.#endFaults() : this.#followAdvice());
    }
    this.#isBuying = false;
    await this.#cluster.finish(buying);
    await this.#audit();
  }

  async #open(): Promise<void> {
    const { random } = this;
    const [nodes, replicas] = random.pick(SHAPES);
    this.#replicas = replicas;
    this.#ackQuorum = random.pick([Math.floor(replicas / 2) + 1, replicas, random.between(1, replicas)]);
    this.shape = `${nodes} nodes, ${replicas} replicas, ack quorum ${this.#ackQuorum}`;
    this.happened(`nodes: ${nodes}`);
    const shape = { seed: this.seed, nodes, replicas, ackQuorum: this.#ackQuorum };
    const opened = await openForSale({ ...shape, emit: (event) => this.see(event) }, 200, (cluster) => {
      this.cluster = this.#cluster = cluster;
    });
    this.#client = opened.client;
    this.#attempts = opened.attempts;
    this.#site = new Site(this.#cluster);
    await this.#cluster.run(random.between(1_000, 5_000));
  }

  async #keepBuying(group: number): Promise<void> {
    const { time } = this.#cluster;
    while (this.#isBuying) {
      this.#noteHosts();
      await this.#attempts.sdk(group, 3_000);
      await time.sleep(2_500);
    }
  }

  #noteHosts(): void {
    const add = (sets: Map<number, Set<SimNode>>, group: number, node: SimNode): void => {
      sets.set(group, (sets.get(group) ?? new Set()).add(node));
    };
    for (const node of this.#cluster.live()) {
      for (const { group } of node.replicas()) add(this.#hosts, group, node);
      for (const group of node.damaged().keys()) add(this.#corrupt, group, node);
    }
  }

  #tell(event: string, counted: string): void {
    this.#story.push(event);
    this.note(event);
    this.happened(counted);
  }

  /** The nodes that have not left the cluster. */
  get #members(): SimNode[] {
    return this.#cluster.nodes.filter(({ exitReason }) => exitReason === undefined);
  }

  /** Leaves nodes that once had more peers, which may be a single one. */
  async #shrink(): Promise<void> {
    const node = this.random.pick(this.#members);
    await this.#cluster.finish(this.#client.operations.decommission(node.id, { timeoutMs: 20_000 }));
    await this.#cluster.until(() => !node.up, `${node.id} leaves a healthy cluster`, 120_000);
    this.#tell(`${node.id} has left`, 'members: a node has left before the faults');
  }

  /** @param canEnd whether only faults that can end by themselves are drawn */
  async #beginFaults(canEnd: boolean): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    const free = shuffled(random, this.#members);
    const isDrawn = (kind: string): boolean =>
      !kind.includes('snapshots') && !(canEnd && /dead|corrupt|power/.test(kind));
    this.#noteHosts();
    if (random.chance(0.25)) {
      const [kind, begin] = random.pick(Object.entries(SHARED_FAULTS).filter(([name]) => isDrawn(name)));
      begin(cluster, free, random);
      if (kind === 'full disks' && random.chance(0.5))
        for (const node of free) this.#site.fixedSize.add(node);
      return this.#tell(
        `all nodes: ${kind}${this.#site.fixedSize.size > 0 ? ' of a fixed size' : ''}`,
        `fault of all nodes: ${kind}`,
      );
    }
    const alone = free.length === 1;
    const kinds = Object.entries(LASTING_FAULTS).filter(
      ([kind]) => isDrawn(kind) && !(alone && /link|isolated/.test(kind)),
    );
    // These faults are drawn more often, because only they lead to the steps that can lose sales.
    const grave = kinds.filter(([kind]) => /dead|hung|corrupt/.test(kind));
    for (const node of free.slice(0, random.between(1, 3))) {
      const [kind, begin] = random.pick(random.chance(0.5) ? grave : kinds);
      const other = free.find((each) => each !== node) ?? node;
      const fault = await begin({ cluster, random, node, other, write: async () => {} });
      node.lost = !canEnd && /dead|hung/.test(kind) && random.chance(0.7);
      this.#tell(
        `${kind} (${fault.nodes.map(({ id }) => id).join(', ')})${node.lost ? ', permanently' : ''}`,
        `fault: ${kind}`,
      );
    }
    this.#noteHosts();
  }

  /** Either request may be refused, or time out and still take effect. */
  async #changeMembers(): Promise<void> {
    const cluster = this.#cluster;
    if (this.random.chance(0.5)) {
      const node = this.random.pick(this.#members);
      const asking = this.#client.operations.decommission(node.id, { timeoutMs: 5_000 });
      if ((await cluster.finish(asking.catch(ifRailkv))) !== undefined)
        this.#tell(`${node.id} is decommissioned`, 'members: a node leaves during the faults');
      return;
    }
    // A join that times out is repeated once the driver is back, so only a driver that works now is asked.
    if (!(await this.#driverWorks())) return;
    const node = await admit(cluster, this.#client, this.#site.nextId());
    this.#site.start(node);
    this.#tell(`${node.id} joins`, 'members: a node joins during the faults');
  }

  async #driverWorks(): Promise<boolean> {
    const writing = this.#client.operations.setSettings({ downAfterMs: 1_800_001 }, { timeoutMs: 3_000 });
    return (await this.#cluster.finish(writing.catch(ifRailkv))) !== undefined;
  }

  async #admitFaultyNode(): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    const node = await admit(cluster, this.#client, this.#site.nextId());
    const kind = random.pick(['wrong clock', 'wrong clock', 'full disk', 'hung disk']);
    const begin = (): unknown =>
      LASTING_FAULTS[kind]?.({ cluster, random, node, other: node, write: async () => {} });
    if (kind !== 'hung disk') begin();
    await cluster.finish(node.start());
    if (kind === 'hung disk') begin();
    this.#tell(`${node.id} joins with a ${kind}`, `members: a node joins with a ${kind}`);
    // With these numbers every group wants the new node, and could not sell without it.
    const replicas = this.#members.length;
    if (random.chance(0.5)) {
      const raising = this.#client.operations.setReplication({ replicas, ackQuorum: replicas, all: true });
      await cluster.finish(raising.catch(ifRailkv));
      this.#story.push(`all groups want ${replicas} replicas`);
    }
    for (let turn = 0; turn < 3; turn += 1) {
      await cluster.run(JUDGED_AFTER_MS / 2);
      await this.#expectSales('NewcomerIsHarmless', 'although the new node is no voter yet');
    }
  }

  async #endFaults(): Promise<void> {
    this.#site.endFaults();
    this.#tell('the faults end', 'outcome: the faults ended by themselves');
    await this.#cluster.run(RESUMED_MS);
    await this.#expectSales('SalesResume', `${RESUMED_MS / 1_000} s after the end of the faults`);
  }

  async #expectSales(property: string, when: string): Promise<void> {
    const stopped = await this.#stopped();
    if (stopped.length > 0) this.#fail(property, `groups ${stopped.join(', ')} do not sell ${when}`);
  }

  /** Returns the groups that still have their data, and do not sell. */
  async #stopped(): Promise<number[]> {
    const groups = this.#attempts.groups.filter((group) => this.#hasData(group));
    const selling = await this.#attempts.selling(groups);
    return groups.filter((group) => !selling.includes(group));
  }

  #lostReplicas(group: number): SimNode[] {
    return [...(this.#hosts.get(group) ?? [])].filter(
      (node) => node.lost || this.#corrupt.get(group)?.has(node),
    );
  }

  #hasData(group: number): boolean {
    const lost = this.#lostReplicas(group);
    return this.#members.some(
      (node) =>
        !node.lost &&
        (node.up
          ? node.replica(group) !== undefined
          : this.#hosts.get(group)?.has(node) && !lost.includes(node)),
    );
  }

  async #followAdvice(): Promise<void> {
    const operator = new Operator(this.#cluster, this.#site, {
      took: (step, subject) =>
        this.#tell(`${subject}: ${step.action} ${step.nodes.join(', ')}`, `step: ${step.action}`),
      givesUp: (nodes) => {
        const sound = nodes.find(
          (node) => !node.lost && ![...this.#corrupt.values()].some((on) => on.has(node)),
        );
        if (sound !== undefined)
          this.#fail('NoNeedlessLoss', `a step gives up ${sound.id}, which could be repaired`);
        for (const node of nodes) node.lost = true;
      },
    });
    for (let steps = 0; ; steps += 1) {
      const stopped = await this.#stopped();
      if (stopped.length === 0) return this.happened(`outcome: sales after ${steps} steps`);
      const advice = await operator.advice();
      const outage = `groups ${stopped.join(', ')} do not sell`;
      if (advice === undefined) {
        // The group may have resumed since the attempts.
        if ((await this.#stopped()).length === 0) continue;
        this.#fail('AdviceLeadsOut', `${outage}, and the status names no step`);
      }
      if (steps === STEPS_MAX)
        this.#fail(
          'AdviceLeadsOut',
          `${outage} after ${steps} steps; the next is "${describeStep(advice.step)}"`,
        );
      await operator.take(advice.step, advice.subject).catch((error: unknown) => {
        if (error instanceof ImpossibleStep) this.#fail('AdviceLeadsOut', `${outage}, and ${error.message}`);
        throw error;
      });
      const needless = [...operator.written].find((group) => this.#hasData(group));
      if (needless !== undefined)
        this.#fail('NoNeedlessLoss', `group ${needless} has data, and is left to a restore`);
      await this.#cluster.run(STEP_TAKES_EFFECT_MS);
    }
  }

  /** Reads every acknowledged write back. */
  async #audit(): Promise<void> {
    const cluster = this.#cluster;
    const groups = this.#attempts.groups.filter((group) => this.#hasData(group));
    if (groups.length < this.#attempts.groups.length)
      this.happened('outcome: a group has lost all its replicas');
    if (groups.length === 0) return;
    // Faults that stopped no sale still last, and could keep a new client from connecting.
    this.#site.endFaults();
    const client = await connect(cluster, 'operator');
    for (const group of groups) {
      const { lost, soldTwice } = await this.#attempts.readBack(group, client);
      if (soldTwice !== undefined)
        this.#fail('OneOwner', `seat ${soldTwice} of group ${group} has two owners`);
      const disks = this.#lostReplicas(group).length;
      if (lost > 0 && disks < this.#ackQuorum)
        this.#fail(
          'NoNeedlessLoss',
          `group ${group} has lost ${lost} acknowledged writes with ${disks} disks`,
        );
      if (lost > 0) this.happened('outcome: writes were lost with an ack quorum of disks');
    }
  }

  #fail(property: string, fact: string): never {
    const failures = [...this.#attempts.failures].map(
      ([group, text]) => `last failure in group ${group}: ${text}`,
    );
    return this.fail(property, [fact, ...this.#story, ...failures].join('\n  '));
  }
}
