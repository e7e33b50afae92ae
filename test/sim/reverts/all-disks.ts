/**
 * Takes an image of every node's disk during a sale, one after another, while groups split and replicas move. The site is then lost, and
 * the cluster is recovered from the images, which may have been started first.
 *
 * - RefusedIsSilent: a node that was refused sends no Raft message at a later start.
 * - RefusedIsNamed: the status names exactly the refused nodes, and advises replacing none while only they have a group.
 * - ForksAreNotMixed: the recovery is refused if an old copy has worked and a witness against it takes part.
 * - ImagesAreUsable: images on which no node has run are never refused.
 * - EarlierSalesAreKept: every sale from before the first image is kept, unless as many disks are lost as the ack quorum counts.
 * - SalesStayStopped: the recovered cluster sells nothing until the operator resumes the sale.
 * - OneOwner: the recovered cluster sells every run, and no seat of an order that it has kept.
 */
import type { Order, RailkvClient } from '../../../src/client/index.js';
import { askStatus } from '../../../src/health/status.js';
import type { MemoryDiskImage } from '../../../src/store/memory/memory-disk.js';
import { CommandFailed } from '../../../src/text/command-failed.js';
import { changeGroup } from '../change-group.js';
import type { Cluster, SimNode } from '../cluster.js';
import { shuffled } from '../faults/fault.js';
import { recoverDirectories, resumeSales } from '../recover.js';
import { lineEntry } from '../sample-commands.js';
import { Scene } from '../scene.js';
import { at, connect, runOf, TRAINS } from '../split-world.js';
import { trainOnSale } from '../train-on-sale.js';
import { seatOf, unlessRailkv } from './orders.js';
import { Witnesses } from './witnesses.js';

const SHAPES = [
  { nodes: 1, replicas: 1, ackQuorum: 1 },
  { nodes: 2, replicas: 2, ackQuorum: 2 },
  { nodes: 3, replicas: 3, ackQuorum: 2 },
  { nodes: 3, replicas: 3, ackQuorum: 2 },
  { nodes: 5, replicas: 3, ackQuorum: 2 },
  { nodes: 5, replicas: 3, ackQuorum: 2 },
  { nodes: 5, replicas: 5, ackQuorum: 3 },
] as const;

const STOPS = { from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
const SETTLE_MS = 10_000;

const isRefused = ({ exitReason }: SimNode): boolean => exitReason?.includes('old copy') === true;

export class AllDisksScene extends Scene {
  #cluster!: Cluster;
  readonly #sold: Order[] = [];
  #passengers = 0;
  #selling = true;
  readonly #images = new Map<SimNode, MemoryDiskImage>();
  /** For each node, the nodes whose images prove that its own image is old. */
  readonly #witnessesOf = new Map<SimNode, SimNode[]>();
  /** The nodes that have received a vote or an entry since the images were put back. */
  readonly #worked = new Set<SimNode>();

  protected async play(): Promise<void> {
    const { random } = this;
    const shape = random.pick(SHAPES);
    this.shape = `${shape.nodes} nodes, ${shape.replicas} replicas, ack quorum ${shape.ackQuorum}`;
    const { cluster, group } = await trainOnSale(
      { seed: this.seed, ...shape, emit: (event) => this.see(event) },
      40,
      TRAINS.map((train) => runOf(train)),
    );
    this.cluster = this.#cluster = cluster;
    const buying = this.#keepBuying(await connect(cluster, 'buyer'));
    await cluster.run(random.between(500, 2_000));
    const earlier = [...this.#sold];
    const lost = shuffled(random, cluster.nodes).slice(0, random.chance(0.3) ? shape.ackQuorum - 1 : 0);
    // In the dangerous order, a majority is imaged at once, and later starts before its witnesses.
    const together = random.chance(0.4) ? Math.floor(shape.nodes / 2) + 1 : 0;
    await this.#takeImages(group, together, lost.length === 0);
    this.#selling = false;
    await cluster.finish(buying);

    const kept = cluster.nodes.filter((node) => !lost.includes(node));
    this.#putImagesBack();
    if (random.chance(0.8)) await this.#startImages(kept, together);
    await this.#recover(kept, lost);
    await this.#judge(earlier);
  }

  #buy(client: RailkvClient, train: string, timeoutMs: number): Promise<Order> {
    const passengers = [`p${this.#passengers++}`];
    const offer = { run: runOf(train), ...STOPS };
    return client.tickets.buy({ offer, class: 'second', passengers, timeoutMs });
  }

  async #keepBuying(client: RailkvClient): Promise<void> {
    const random = this.random.fork();
    const { time } = this.#cluster;
    while (this.#selling) {
      await this.#buy(client, random.pick(TRAINS), 1_500).then((sold) => this.#sold.push(sold), unlessRailkv);
      await time.sleep(random.between(50, 200));
    }
  }

  async #takeImages(group: number, together: number, mayMove: boolean): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    const watches: Witnesses[] = [];
    this.observer = (event) => {
      for (const watch of watches) watch.see(event);
    };
    const splitKeys = ['G7', 'G5', 'G3'].map(at);
    for (const node of shuffled(random, cluster.nodes)) {
      for (const { imaged, sure } of watches) if (sure.has(node)) this.#witnessesOf.get(imaged)?.push(node);
      this.#images.set(node, node.disk.image());
      this.#witnessesOf.set(node, []);
      watches.push(new Witnesses(cluster, node));
      this.note(`an image of ${node.id} is taken`);
      if (this.#images.size < together) continue;
      const key = random.chance(0.3) ? splitKeys.shift() : undefined;
      if (key !== undefined) await changeGroup(cluster, group, { splitGroup: { key } }).catch(unlessRailkv);
      if (mayMove && random.chance(0.3)) await this.#move(group);
      if (random.chance(0.2)) await cluster.registerLines([lineEntry(`after-${node.id}`)]);
      await cluster.run(random.pick([0, 300, 3_000, 3_000]));
    }
    for (const watch of watches) watch.reverted();
  }

  async #move(group: number): Promise<void> {
    const cluster = this.#cluster;
    const members = (await cluster.waitForLeader(group)).replica(group)?.meta.members ?? [];
    const to = cluster.nodes.find(({ id }) => members.every(({ node }) => node !== id));
    if (to === undefined) return;
    const moveReplica = { fromNodeId: this.random.pick(members).node, toNodeId: to.id };
    await changeGroup(cluster, group, { moveReplica }).catch(unlessRailkv);
  }

  #putImagesBack(): void {
    this.#cluster.shutDown();
    for (const [node, image] of this.#images) node.disk.restore(image);
    this.#worked.clear();
    this.note('all images are put back');
  }

  async #startImages(nodes: readonly SimNode[], together: number): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    const refused = new Set<string>();
    this.observer = (event) => {
      if (event.kind === 'sent' && refused.has(event.from))
        this.fail('RefusedIsSilent', `${event.from} sends ${event.message.type} in group ${event.group}`);
      if (event.kind === 'delivered' && !event.message.type.startsWith('preVote'))
        this.#worked.add(cluster.node(event.to));
    };
    const first = [...this.#images.keys()].slice(0, together).filter((node) => nodes.includes(node));
    for (const node of new Set([...first, ...shuffled(random, nodes)])) {
      await cluster.finish(node.start());
      await cluster.run(node === first.at(-1) ? 4_000 : random.pick([0, 0, 100, 4_000]));
    }
    await cluster.run(SETTLE_MS);
    for (const node of nodes.filter(isRefused)) {
      refused.add(node.id);
      await cluster.finish(node.start());
    }
    this.observer = undefined;
    this.happened(`${refused.size === 0 ? 'no node was' : 'nodes were'} refused`);
    if (cluster.live().length === 0) return;
    const { problems } = await cluster.finish(askStatus(await connect(cluster, 'operator'), {}));
    const named = problems.filter(({ kind }) => kind === 'node-refused');
    if (named.map(({ subject }) => subject).join() !== [...refused].join())
      this.fail(
        'RefusedIsNamed',
        `${[...refused].join()} are refused, but the status has ${JSON.stringify(named)}`,
      );
    for (const { subject, next } of named.filter((each) => each.next.includes('decommission'))) {
      const needed = cluster
        .live()[0]
        ?.running.core.view.groups()
        .find(
          ({ group, replicas }) =>
            replicas.every(({ node }) => refused.has(node)) && !cluster.leaderOf(group),
        );
      if (needed !== undefined)
        this.fail(
          'RefusedIsNamed',
          `only refused nodes have group ${needed.group}, but for ${subject}: ${next}`,
        );
    }
  }

  /** If the recovery is refused, follows its advice and uses fresh copies of the images. */
  async #recover(kept: readonly SimNode[], lost: readonly SimNode[]): Promise<void> {
    const attempt = (allowGone: boolean): Promise<CommandFailed | undefined> =>
      recoverDirectories(
        this.#cluster,
        lost.map(({ id }) => id),
        { allowGone },
      ).then(
        () => undefined,
        (error: unknown) => {
          if (error instanceof CommandFailed) return error;
          throw error;
        },
      );
    const forked = [...this.#worked].find((node) =>
      this.#witnessesOf.get(node)?.some((witness) => kept.includes(witness)),
    );
    let refusal = await attempt(false);
    if (refusal?.message.includes('fork') === true) {
      this.happened('a fork was refused');
      this.#putImagesBack();
      refusal = await attempt(false);
    } else if (forked !== undefined)
      this.fail('ForksAreNotMixed', `the old copy of ${forked.id} has worked, and a witness took part`);
    // A line may have been registered after the images of all its nodes.
    if (refusal?.message.includes('is gone') === true) {
      this.happened('a group was gone');
      refusal = await attempt(true);
    }
    if (refusal !== undefined) this.fail('ImagesAreUsable', refusal.message);
  }

  async #judge(earlier: readonly Order[]): Promise<void> {
    const cluster = this.#cluster;
    await cluster.run(3_000);
    const client = await connect(cluster, 'buyer');
    const read = ({ reference }: Order): Promise<Order | undefined> =>
      client.tickets.order(reference, { read: 'linearizable', timeoutMs: 20_000 }).catch((error: unknown) => {
        if (unlessRailkv(error).reason !== 'ORDER_NOT_FOUND') throw error;
        return undefined;
      });
    const found = await cluster.finish(Promise.all(this.#sold.map(read)));
    for (const [turn, order] of this.#sold.entries()) {
      const now = found[turn];
      if (now === undefined ? earlier.includes(order) : seatOf(now) !== seatOf(order))
        this.fail('EarlierSalesAreKept', `order ${order.reference} has lost the seat ${seatOf(order)}`);
    }
    const early = await cluster.finish(this.#buy(client, 'G1', 20_000).catch(unlessRailkv));
    if (!('reason' in early) || early.reason !== 'SALE_CLOSED')
      this.fail('SalesStayStopped', `a purchase before the sale is resumed gets ${JSON.stringify(early)}`);
    await resumeSales(cluster);
    const later = await cluster.finish(Promise.all(TRAINS.map((train) => this.#buy(client, train, 20_000))));
    const seats = [...found, ...later].flatMap((order) => (order === undefined ? [] : [seatOf(order)]));
    if (new Set(seats).size < seats.length)
      this.fail('OneOwner', `a seat is sold twice: ${seats.join('; ')}`);
    this.happened('all disks were reverted: recovered from the directories');
  }
}
