/**
 * Lets one fault or two last, asks the production `askStatus`, and compares its verdict with what attempts to buy show.
 *
 * - CanBuyIsTrue: `canBuy` agrees with the attempts.
 * - MarginIsTrue: the groups that sold go on selling without a node that is no single point of failure, or whose drain is allowed.
 * - FaultsAreNamed: a fault that lowers the margin is a problem that names its node, and a healthy cluster has no problem.
 * - SalesAreQuick: if the healthy voters are a quorum, the SDK and each node whose health says SERVING sell at a normal latency.
 */
import type { RailkvClient } from '../../../src/client/index.js';
import { needsAttention } from '../../../src/health/problems.js';
import { askStatus, type ClusterStatus } from '../../../src/health/status.js';
import { PLAIN_GROUP } from '../../../src/shard/descriptor.js';
import type { Cluster, SimNode } from '../cluster.js';
import { shuffled } from '../faults/fault.js';
import { CLIENTS } from '../network.js';
import { Scene, type SceneResult } from '../scene.js';
import { type Attempts, ifRailkv, openForSale } from './attempts.js';
import { LASTING_FAULTS, type LastingFault, setSyncMs } from './lasting-faults.js';

/** The time within which the status must show a fault. */
const JUDGED_AFTER_MS = 30_000;
const FAILOVER_MS = 8_000;
/** A sale takes about 10 ms in the simulator, and a sync of a slow disk at least 500 ms. */
const NORMAL_MS = 300;

export const simulateLasting = (seed: number): Promise<SceneResult> => new LastingScene(seed).run();

class LastingScene extends Scene {
  #cluster!: Cluster;
  #client!: RailkvClient;
  #attempts!: Attempts;
  #ackQuorum = 0;
  readonly #faults = new Map<string, LastingFault>();
  #isBusy = false;
  /** Whether all disks are equally slow. */
  #isSlow = false;

  protected async play(): Promise<void> {
    const { random } = this;
    await this.#open();
    const cluster = this.#cluster;
    const leaders = new Map(this.#attempts.groups.map((group) => [group, cluster.leaderOf(group)]));
    this.#pollHealth();
    await this.#beginFaults();
    this.#isBusy = random.chance(0.5);
    const buying = Promise.all(this.#attempts.groups.map((group) => this.#keepBuying(group)));
    await cluster.run(JUDGED_AFTER_MS);
    // The terms are read first, because a leader can be elected while the status waits for a slow node.
    const [terms, voters] = [this.#terms(), this.#voters()];
    let status = await cluster.finish(askStatus(this.#client, {}));
    this.#checkNames(status);
    this.#isBusy = false;
    await cluster.finish(buying);
    const selling = await this.#attempts.selling();
    const truth = selling.length === 0 ? 'no' : selling.length < leaders.size ? 'partly' : 'yes';
    // The attempts take up to 40 s, in which the cluster can repair a group that did not sell when the status was asked.
    const isElected = this.#terms() !== terms;
    if (truth !== status.availability.canBuy && (isElected || this.#voters() !== voters)) {
      const change = isElected ? 'a leader was elected' : 'a voter was replaced';
      this.happened(`verdict: asked again, because ${change} meanwhile`);
      status = await cluster.finish(askStatus(this.#client, {}));
    }
    this.happened(`verdict: canBuy is ${status.availability.canBuy}`);
    // If only the plain keys accept writes, no ticket sells, so the status is right to doubt that passengers can buy.
    const mayBeUnknown = selling.length === 1 && selling[0] === PLAIN_GROUP;
    const { canBuy } = status.availability;
    if (canBuy !== truth && !(mayBeUnknown && canBuy === 'unknown'))
      this.#fail('CanBuyIsTrue', `groups ${selling.join(', ') || 'none'} sell`, status);
    for (const [group, leader] of leaders) await this.#checkLatency(group, leader, status);
    if (selling.length > 0) await this.#checkMargin(selling, status);
  }

  async #open(): Promise<void> {
    const { random } = this;
    const [nodes, replicas] = random.pick([
      [3, 3],
      [3, 3],
      [5, 3],
      [5, 5],
    ] as const);
    this.#ackQuorum = random.chance(0.3) ? Math.ceil(replicas / 2) : random.between(1, replicas);
    this.shape = `${nodes} nodes, ${replicas} replicas, ack quorum ${this.#ackQuorum}`;
    const shape = { seed: this.seed, nodes, replicas, ackQuorum: this.#ackQuorum };
    const opened = await openForSale({ ...shape, emit: (event) => this.see(event) }, 60, (cluster) => {
      this.cluster = this.#cluster = cluster;
    });
    this.#client = opened.client;
    this.#attempts = opened.attempts;
    await this.#cluster.run(random.between(1_000, 5_000));
  }

  #terms(): string {
    return this.#attempts.groups.map((group) => this.#cluster.leaderOf(group)?.replica(group)?.term).join();
  }

  #voters(): string {
    return this.#attempts.groups.map((group) => this.#votersOf(group).map(({ id }) => id)).join(';');
  }

  /** A node judges its own health only while it is polled, as `railkv serve` does. */
  #pollHealth(): void {
    const { time } = this.#cluster;
    for (const node of this.#cluster.live()) if (node.transport?.live === true) node.running.isCutOff();
    time.at(time.nowMs + 500, () => this.#pollHealth());
  }

  async #beginFaults(): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    if (random.chance(0.1)) {
      const scene = random.pick(['healthy', 'rebalancing', 'equally slow disks']);
      if (scene === 'rebalancing')
        cluster.time.at(cluster.time.nowMs + random.between(0, 25_000), () => void this.#move());
      this.#isSlow = scene === 'equally slow disks';
      if (this.#isSlow) for (const node of cluster.nodes) setSyncMs(node, 800);
      this.note(scene);
      return this.happened(`no fault: ${scene}`);
    }
    const free = shuffled(random, cluster.nodes);
    const kinds = Array.from({ length: random.between(1, 2) }, () =>
      random.pick(Object.entries(LASTING_FAULTS)),
    );
    // A node can miss writes only while the others sell, so that fault comes first.
    kinds.sort(([a], [b]) => Number(b.includes('snapshots')) - Number(a.includes('snapshots')));
    for (const [kind, begin] of kinds) {
      const [node, other] = [free.shift(), free.at(-1)];
      if (node === undefined || other === undefined) continue;
      const fault = await begin({
        cluster,
        random,
        node,
        other,
        write: () => this.#fillLogs(),
      });
      const name = `${kind} (${fault.nodes.map(({ id }) => id).join(', ')})`;
      this.#faults.set(name, fault);
      this.note(name);
      this.happened(`fault: ${kind}`);
    }
  }

  /** Moves a replica, or a leader if every node has one. */
  async #move(): Promise<void> {
    const group = this.random.pick(this.#attempts.groups);
    const [spare] = this.#cluster.nodes.filter((node) => node.replica(group) === undefined);
    const { id } = this.random.pick(this.#votersOf(group));
    const change = spare
      ? ({ kind: 'moveReplica', from: id, to: spare.id } as const)
      : ({ kind: 'transferLeader', node: id } as const);
    await this.#client.cluster.changeGroup(group, change).catch(ifRailkv);
  }

  async #fillLogs(): Promise<void> {
    const attempts = this.#attempts;
    const fill = async (group: number): Promise<void> => {
      for (let count = 0; count < 20; count += 1)
        if (!Number.isFinite(await attempts.sdk(group, 4_000))) return;
    };
    await this.#cluster.finish(Promise.all(attempts.groups.map(fill)));
    await this.#cluster.run(4_000);
  }

  async #keepBuying(group: number): Promise<void> {
    const { time } = this.#cluster;
    while (this.#isBusy) {
      await this.#attempts.sdk(group, 3_000);
      await time.sleep(700);
    }
  }

  #checkNames(status: ClusterStatus): void {
    const problems = status.problems.filter(needsAttention);
    if (this.#faults.size === 0 && problems.length > 0)
      this.#fail('FaultsAreNamed', 'the cluster is healthy', status);
    for (const [name, fault] of this.#faults) {
      const isNamed = problems.some(({ subject }) => fault.nodes.some(({ id }) => subject.includes(id)));
      if (!isNamed && fault.lowersMargin())
        this.#fail('FaultsAreNamed', `no problem names the ${name}`, status);
    }
  }

  /** The voters according to the replica with the newest configuration. */
  #votersOf(group: number): SimNode[] {
    const metas = this.#cluster.nodes.flatMap((node) => node.replica(group)?.meta ?? []);
    const [newest] = metas.sort((a, b) => b.epoch.confVersion - a.epoch.confVersion);
    return (newest?.members ?? [])
      .filter(({ learner }) => !learner)
      .map(({ node }) => this.#cluster.node(node));
  }

  /** Whether some choice of one end of each fault leaves voters that can sell. */
  #hasHealthyQuorum(group: number, leader: SimNode | undefined): boolean {
    const { nodes } = this.#cluster;
    const voters = this.#votersOf(group);
    const elect = Math.max(Math.floor(voters.length / 2) + 1, voters.length - this.#ackQuorum + 1);
    let choices: SimNode[][] = [[]];
    for (const fault of this.#faults.values())
      choices = choices.flatMap((unfit) => fault.nodes.map((node) => [...unfit, node]));
    const hasWrongClock = nodes.some(({ clockOffsetMs }) => clockOffsetMs !== 0);
    return choices.some((unfit) => {
      const healthy = voters.filter((node) => !unfit.includes(node));
      // One right clock cannot outvote a wrong one.
      if (hasWrongClock && nodes.length - new Set(unfit).size < 2) return false;
      const needed = leader !== undefined && healthy.includes(leader) ? voters.length - elect + 1 : elect;
      return healthy.length >= Math.max(this.#ackQuorum, needed);
    });
  }

  async #checkLatency(group: number, leader: SimNode | undefined, status: ClusterStatus): Promise<void> {
    const [cluster, attempts] = [this.#cluster, this.#attempts];
    const serving = cluster
      .live()
      .filter(({ id, running }) => !cluster.network.isCut(id, CLIENTS) && !running.isCutOff());
    if (
      this.#isSlow &&
      (serving.length < cluster.nodes.length ||
        cluster.nodes.some(({ running }) => running.core.condition.stated?.faults.length))
    )
      this.#fail('SalesAreQuick', 'a fault that all nodes share takes a node out of service', status);
    if (this.#isSlow || !this.#hasHealthyQuorum(group, leader)) return;
    this.happened('verdict: a healthy quorum must sell quickly');
    const ways = [
      ['the SDK', () => attempts.sdk(group)] as const,
      ...(this.#cluster.live().some((node) => this.#sellsAlone(node)) ? [] : serving).map(
        (node) => [`a typed call to ${node.id}`, () => attempts.typed(group, node)] as const,
      ),
    ];
    if (serving.length === 0 && cluster.nodes.every(({ id }) => !cluster.network.isCut(id, CLIENTS)))
      this.#fail('SalesAreQuick', 'no node is in service', status);
    for (const [way, attempt] of ways) {
      const tookMs = await cluster.finish(attempts.medianMs(attempt));
      if (tookMs > NORMAL_MS)
        this.#fail('SalesAreQuick', `${way} takes ${tookMs} ms in group ${group}`, status);
    }
  }

  /**
   * With an ack quorum of 1, an isolated leader keeps selling. No other node can forward to it, and the placement driver cannot tell
   * it from a dead node.
   */
  #sellsAlone({ id }: SimNode): boolean {
    if (this.#ackQuorum > 1) return false;
    const { network } = this.#cluster;
    return this.#cluster
      .live()
      .every((other) => other.id === id || network.isCut(id, other.id) || network.isCut(other.id, id));
  }

  async #checkMargin(selling: readonly number[], status: ClusterStatus): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    const needed = status.availability.singlePointsOfFailure;
    // Stopping a node that has no fault is the harder test.
    const isFaulty = (node: SimNode): number =>
      Number([...this.#faults.values()].some(({ nodes }) => nodes[0] === node));
    const candidates = shuffled(random, cluster.live()).sort((a, b) => isFaulty(a) - isFaulty(b));
    const way = random.pick(['a crash', 'a drain']);
    for (const node of candidates) {
      if (way === 'a drain' && this.#sellsAlone(node)) continue;
      // No node knows which nodes the clients reach, so only the status can protect the last of them.
      const isLastReached = candidates.every(
        (other) => other === node || cluster.network.isCut(other.id, CLIENTS),
      );
      if (isLastReached && needed.includes(node.id)) continue;
      if (way === 'a crash' ? needed.includes(node.id) : !(await this.#drain(node))) continue;
      this.note(`${node.id} stops after ${way}`);
      if (node.up) node.kill();
      await cluster.run(FAILOVER_MS);
      const after = await this.#attempts.selling(selling);
      if (after.length < selling.length)
        this.#fail(
          'MarginIsTrue',
          `after ${way} of ${node.id}, only groups ${after.join(', ') || 'none'} of ${selling.join(', ')} sell`,
          status,
        );
      return this.happened(`verdict: ${way} of a node is safe`);
    }
    this.happened(`verdict: ${way} of no node is safe`);
  }

  /** @returns false if the dry run does not allow it */
  async #drain(node: SimNode): Promise<boolean> {
    const cluster = this.#cluster;
    const { operations } = this.#client;
    const dryRun = await cluster.finish(
      operations.drain(node.id, { dryRun: true, timeoutMs: 3_000 }).catch(ifRailkv),
    );
    if (dryRun === undefined || dryRun.arithmetic?.outage) return false;
    await cluster.finish(operations.drain(node.id, { timeoutMs: 5_000 }).catch(ifRailkv));
    // The command returns once other nodes lead the groups, or once it is clear that none can.
    const isDrained = (): boolean =>
      this.#attempts.groups.every((group) => (cluster.leaderOf(group) ?? node) !== node);
    await cluster.time.runUntil(cluster.time.nowMs + 20_000, isDrained);
    void node.stop();
    await cluster.time.runUntil(cluster.time.nowMs + 5_000, () => !node.up);
    return true;
  }

  #fail(property: string, fact: string, { availability, problems }: ClusterStatus): never {
    const listed = problems.filter(needsAttention).map(({ kind, subject }) => `${kind} (${subject})`);
    const failures = [...this.#attempts.failures].map(
      ([group, text]) => `\n  last failure in group ${group}: ${text}`,
    );
    const faults = [...this.#faults.keys()].join(' and ') || 'no fault';
    return this.fail(
      property,
      `with ${faults}, ${fact}; the status says "${availability.summary}", and lists ${listed.join(', ') || 'nothing'}${failures.join('')}`,
    );
  }
}
