/**
 * Takes a disk image of a running node during a sale, and later reverts the node to it, while its peers stop and start at random.
 *
 * - WitnessRefuses: if the old copy meets a witness before it joins a group, it stops, no sale is lost, and no node stands aside.
 * - LossIsReported: if sales are lost and a witness exists, the old copy has stopped or the status names a node that stands aside.
 * - EvidenceIsKept: a witness that was absent when the old copy joined keeps its log unchanged if sales are lost.
 * - SalesGoOn: witnesses that return to a majority that sells stop neither its sales nor the old copy.
 * - NoFalseRefusal: no node is refused whose disk was not reverted, and without a revert no node stands aside.
 *
 * If no node has durable evidence, nothing can be promised, and the outcome is only counted.
 */
import type { Order, RailkvClient } from '../../../src/client/index.js';
import { askStatus } from '../../../src/health/status.js';
import type { Cluster, SimNode } from '../cluster.js';
import { shuffled } from '../faults/fault.js';
import { Scene, type SceneResult } from '../scene.js';
import { connect, runOf } from '../split-world.js';
import { trainOnSale } from '../train-on-sale.js';
import { AllDisksScene } from './all-disks.js';
import { seatOf, unlessRailkv } from './orders.js';
import { Witnesses } from './witnesses.js';

const SHAPES = [
  { nodes: 3, replicas: 3, ackQuorum: 2 },
  { nodes: 3, replicas: 3, ackQuorum: 2 },
  { nodes: 3, replicas: 3, ackQuorum: 2 },
  { nodes: 3, replicas: 3, ackQuorum: 3 },
  { nodes: 5, replicas: 3, ackQuorum: 2 },
  { nodes: 5, replicas: 5, ackQuorum: 2 },
  { nodes: 5, replicas: 5, ackQuorum: 3 },
] as const;

const OFFER = { run: runOf('G1'), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
/** Long enough for two rounds of refused handshakes and for elections. */
const SETTLE_MS = 10_000;

/** Every fourth seed reverts all nodes. */
export const simulateRevert = (seed: number): Promise<SceneResult> =>
  (seed % 4 === 0 ? new AllDisksScene(seed) : new RevertScene(seed)).run();

class RevertScene extends Scene {
  #cluster!: Cluster;
  #group = 0;
  #witnesses: Witnesses | undefined;
  readonly #sold: Order[] = [];
  #soldBeforeStarts = 0;
  /** Whether a majority with the old copy sold before any other node was back. */
  #soldWithoutWitness = false;
  #selling = true;

  protected async play(): Promise<void> {
    const { random } = this;
    const shape = random.pick(SHAPES);
    this.shape = `${shape.nodes} nodes, ${shape.replicas} replicas, ack quorum ${shape.ackQuorum}`;
    const { cluster, group } = await trainOnSale(
      { seed: this.seed, ...shape, emit: (event) => this.see(event) },
      200,
    );
    this.cluster = this.#cluster = cluster;
    this.#group = group;
    this.observer = (event) => {
      this.#witnesses?.see(event);
      if (event.kind === 'started') this.#witnesses?.mayMeet();
    };
    const client = await connect(cluster, 'buyer');
    const buying = this.#buy(client);
    for (let turns = random.between(0, 3); turns > 0; turns -= 1) await this.#disturb();
    const logs = random.chance(0.9) ? await this.#revert() : new Map<SimNode, string>();
    await cluster.run(SETTLE_MS);
    if (this.#witnesses?.sure.size === 0) await this.#stopReplicasAhead();
    this.#selling = false;
    await cluster.finish(buying);
    await this.#judge(client, logs);
  }

  async #buy(client: RailkvClient): Promise<void> {
    const random = this.random.fork();
    const { time } = this.#cluster;
    for (let turn = 0; this.#selling; turn += 1) {
      const order = { offer: OFFER, class: 'second', passengers: [`p${turn}`], timeoutMs: 1_500 };
      await client.tickets.buy(order).then((sold) => this.#sold.push(sold), unlessRailkv);
      const pauseMs = random.chance(0.02) ? 3_000 : random.between(20, 200);
      await time.sleep(pauseMs);
    }
  }

  /** Does something that must never lead to a refusal. */
  async #disturb(): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    await cluster.run(random.between(0, 1_500));
    const nodes = random.chance(0.4) ? cluster.nodes : [random.pick(cluster.nodes)];
    for (const node of nodes) await this.#stop(node);
    for (const node of nodes) await cluster.finish(node.start());
  }

  async #stop(node: SimNode): Promise<void> {
    if (!node.up) return;
    if (this.random.chance(0.7)) node.kill();
    else await this.#cluster.finish(node.stop());
  }

  /** @returns for each node, the hashes of its entries at the time of the revert */
  async #revert(): Promise<Map<SimNode, string>> {
    const { random } = this;
    const cluster = this.#cluster;
    await cluster.run(random.between(500, 2_000));
    const members = (await cluster.waitForLeader(this.#group)).replica(this.#group)?.meta.members ?? [];
    const imaged = cluster.node(random.pick(members).node);
    const others = cluster.nodes.filter((node) => node !== imaged);
    // In the dangerous order, a minority sleeps through the writes after the image, and later starts together with the old copy.
    const isDangerous = random.chance(0.4);
    const asleep = isDangerous ? others.length / 2 : random.between(0, others.length / 2);
    const early = new Set(shuffled(random, others).slice(0, asleep));
    for (const node of early) await this.#stop(node);
    await cluster.run(random.between(0, 1_500));

    const image = imaged.disk.image();
    const witnesses = new Witnesses(cluster, imaged);
    this.#witnesses = witnesses;
    this.note(`an image of ${imaged.id} is taken`);
    await cluster.run(random.chance(0.3) ? random.between(0, 1_500) : random.between(2_000, 5_000));
    if (random.chance(0.2)) {
      await this.#stop(imaged);
      await cluster.finish(imaged.start());
      await cluster.run(random.between(0, 2_500));
    }
    imaged.kill();
    const stopsChance = isDangerous ? 1 : random.pick([0, 0.5, 1]);
    for (const node of others) if (random.chance(stopsChance)) await this.#stop(node);
    await cluster.run(50); // the last frames of the newest copy arrive

    imaged.disk.restore(image);
    witnesses.reverted();
    this.note(
      `${imaged.id} is reverted; sure witnesses: ${[...witnesses.sure].map(({ id }) => id).join(', ')}`,
    );
    const logs = new Map(others.map((node) => [node, this.#entriesAt(node)]));
    if (random.chance(0.1)) await this.#startAlone(imaged, 100);
    const [witness] = witnesses.sure;
    if (isDangerous && witness !== undefined && random.chance(0.3)) {
      // The witness is gone again when the service manager restarts the old copy.
      for (const node of [witness, imaged]) await cluster.finish(node.start());
      await cluster.run(500);
      await this.#stop(witness);
    }
    this.#soldBeforeStarts = this.#sold.length;
    await this.#startAll(isDangerous ? new Set([imaged, ...early]) : new Set());
    return logs;
  }

  async #startAlone(node: SimNode, times: number): Promise<void> {
    const cluster = this.#cluster;
    cluster.network.isolate(
      node.id,
      cluster.nodes.map(({ id }) => id),
    );
    for (let starts = 0; starts < times; starts += 1) {
      await cluster.finish(node.start());
      node.kill();
    }
    cluster.network.heal();
    this.happened('the image was started 100 times');
  }

  async #startAll(first: ReadonlySet<SimNode>): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    const rank = (node: SimNode): number => random.next() + (first.has(node) ? 0 : 1);
    const order = cluster.nodes.map((node) => ({ node, rank: rank(node) })).sort((a, b) => a.rank - b.rank);
    for (const [at, { node }] of order.entries()) {
      if (at > 0 && at === first.size && random.chance(0.8)) {
        const sells = (): boolean => this.#sold.length > this.#soldBeforeStarts;
        await cluster.time.runUntil(cluster.time.nowMs + 8_000, sells);
        this.#soldWithoutWitness = sells();
      }
      if (!node.up) await cluster.finish(node.start());
      await cluster.run(first.has(node) ? random.between(1_000, 4_000) : random.pick([0, 100, 1_000, 4_000]));
    }
  }

  /** Follows docs/disasters.md#a-reverted-disk if leaders exit because a replica has committed entries that they have lost. */
  async #stopReplicasAhead(): Promise<void> {
    const cluster = this.#cluster;
    for (const leader of cluster.nodes) {
      const named = /group (\d+).* replica (\d+) acknowledged/.exec(leader.exitReason ?? '');
      if (leader.up || named === null) continue;
      const [group, replica] = named.slice(1).map(Number);
      for (const node of cluster.nodes)
        if (node.store.logs().some((log) => log.group === group && log.replica === replica))
          await this.#stop(node);
      await cluster.finish(leader.start());
      await cluster.run(SETTLE_MS);
      this.happened('no sure witness: a leader exited, and the replica that it named was stopped');
    }
  }

  #entriesAt({ store }: SimNode): string {
    const log = store.logs().find(({ group }) => group === this.#group);
    return (log?.entries ?? []).map(({ hash }) => hash).join();
  }

  async #judge(client: RailkvClient, logs: ReadonlyMap<SimNode, string>): Promise<void> {
    const cluster = this.#cluster;
    const witnesses = this.#witnesses;
    const isRefused = ({ exitReason }: SimNode): boolean => exitReason?.includes('old copy') === true;
    for (const node of cluster.nodes)
      if (node !== witnesses?.imaged && isRefused(node))
        this.fail('NoFalseRefusal', `${node.id}: ${node.exitReason}`);
    const { problems } = await cluster.finish(askStatus(client, {}));
    const aside = problems.filter(({ kind }) => kind === 'node-stands-aside').map(({ subject }) => subject);
    const lost = await this.#lostSales(client);
    const found = `${lost ?? 'an unknown number'} of ${this.#sold.length} sales are lost; standing aside: ${aside.join(', ') || 'none'}`;
    if (witnesses === undefined) {
      if (lost !== 0 || aside.length > 0) this.fail('NoFalseRefusal', `no disk was reverted, but ${found}`);
      return this.happened('no revert: no node was refused');
    }
    const stopped = isRefused(witnesses.imaged);
    if (witnesses.first === 'met a witness') {
      if (!stopped || lost !== 0 || aside.length > 0)
        this.fail(
          'WitnessRefuses',
          `the old copy met a witness and ${stopped ? 'stopped' : 'runs'}; ${found}`,
        );
      return this.happened('met a witness first: refused, nothing lost');
    }
    for (const node of lost === 0 ? [] : witnesses.absent)
      if (logs.get(node) !== this.#entriesAt(node) || node.damaged().size > 0 || !node.up)
        this.fail('EvidenceIsKept', `${node.id} returned as a witness, and did not keep its log; ${found}`);
    if (this.#soldWithoutWitness && (stopped || lost === undefined))
      this.fail(
        'SalesGoOn',
        `a majority sold after the revert, and the returning witnesses have stopped it; ${found}`,
      );
    const isReported = stopped || aside.length > 0;
    if (witnesses.sure.size > 0 && !isReported)
      this.fail('LossIsReported', `a witness has returned, and nothing reports the old copy; ${found}`);
    const evidence = witnesses.sure.size > 0 ? 'joined before a witness came' : 'no sure witness';
    const reaction = aside.length > 0 ? 'a witness stands aside' : stopped ? 'refused' : 'not detected';
    this.happened(
      `${evidence}: ${reaction}, ${lost === undefined ? 'sales stopped' : lost > 0 ? 'sales lost' : 'nothing lost'}`,
    );
  }

  /** @returns undefined if the group has no quorum */
  async #lostSales(client: RailkvClient): Promise<number | undefined> {
    const read = (order: Order): Promise<boolean | undefined> =>
      client.tickets.order(order.reference, { read: 'linearizable', timeoutMs: 10_000 }).then(
        (found) => seatOf(found) === seatOf(order),
        (error: unknown) => (unlessRailkv(error).reason === 'ORDER_NOT_FOUND' ? false : undefined),
      );
    const kept = await this.#cluster.finish(Promise.all(this.#sold.map(read)));
    return kept.includes(undefined) ? undefined : kept.filter((isKept) => !isKept).length;
  }
}
