/** Faults that last until they are repaired (site.ts). Each says which nodes it affects, so that the checker needs nothing from the product. */
import type { Cluster, SimNode } from '../cluster.js';
import { shuffled } from '../faults/fault.js';
import { CLIENTS } from '../network.js';
import type { SeededRandom } from '../seeded-random.js';

export interface FaultTarget {
  readonly cluster: Cluster;
  readonly random: SeededRandom;
  readonly node: SimNode;
  /** Another node that no fault has affected yet. */
  readonly other: SimNode;
  /** Writes to every group, so that the logs grow. */
  write(): Promise<void>;
}

export interface LastingFault {
  /** Either end of a broken link may be left out of a healthy quorum. */
  readonly nodes: readonly SimNode[];
  /** Whether the fault lowers the margin now, so that the status must name one of its nodes. */
  lowersMargin(): boolean;
}

const on = (...nodes: SimNode[]): LastingFault => ({ nodes, lowersMargin: () => true });
/** A slow voter still counts. */
const slowing = (node: SimNode): LastingFault => ({ nodes: [node], lowersMargin: () => false });

const CLOCK_ERRORS_MS = [8_000, 120_000, 8 * 3_600_000].flatMap((ms) => [ms, -ms]);

const starved = new WeakSet<SimNode>();

export function endStarvation(node: SimNode): void {
  starved.delete(node);
}

/** Leaves too little space for new data, or even for any entry. */
function fill({ disk }: SimNode, freeKib: number): void {
  disk.capacityBytes = disk.usedBytes + freeKib * 1_024;
}

export const setSyncMs = ({ store }: SimNode, ms: number): void => {
  store.weather = { syncMsMin: ms, syncMsMax: Math.round(1.1 * ms), readMsMax: 0 };
};

const peersOf = ({ cluster, node }: FaultTarget): SimNode[] => cluster.nodes.filter((each) => each !== node);

export const LASTING_FAULTS: Readonly<
  Record<string, (target: FaultTarget) => LastingFault | Promise<LastingFault>>
> = {
  'hung disk': ({ node, random }) => {
    node.store.hang(random.chance(0.5));
    return on(node);
  },
  'slow disk': ({ node, random }) => {
    setSyncMs(node, random.pick([500, 1_000, 2_000]));
    return slowing(node);
  },
  'full disk': ({ node, random }) => {
    fill(node, random.pick([480, 700]));
    return on(node);
  },
  'wrong clock': ({ cluster, node, random }) => {
    // Two clocks that are wrong by the same amount would outvote a right one, which no node can detect.
    node.clock.offsetMs += random.pick(
      CLOCK_ERRORS_MS.filter((ms) => cluster.nodes.every(({ clock }) => clock.offsetMs !== ms)),
    );
    return on(node);
  },
  'slow process': ({ cluster: { time }, node, random }) => {
    const { runQueue } = node.clock;
    const pauses = random.fork();
    const starve = (): void => {
      if (!starved.has(node)) return;
      runQueue.pause();
      time.at(time.nowMs + pauses.between(1_500, 1_800), () => {
        runQueue.resume();
        time.at(time.nowMs + 150, starve);
      });
    };
    starved.add(node);
    starve();
    return slowing(node);
  },
  'isolated node': (target) => {
    const way = target.random.pick(['in', 'out', 'both']);
    for (const { id } of peersOf(target)) {
      if (way !== 'in') target.cluster.network.cutOneWay(target.node.id, id);
      if (way !== 'out') target.cluster.network.cutOneWay(id, target.node.id);
    }
    return on(target.node);
  },
  'cut link': ({ cluster, node, other }) => {
    cluster.network.cut(node.id, other.id);
    return on(node, other);
  },
  'one-way link': ({ cluster, node, other }) => {
    cluster.network.cutOneWay(node.id, other.id);
    return on(node, other);
  },
  'silent link': ({ cluster, node, other }) => {
    cluster.network.silence(node.id, other.id);
    cluster.network.silence(other.id, node.id);
    return on(node, other);
  },
  'node cut from the clients': ({ cluster, node }) => {
    cluster.network.cut(node.id, CLIENTS);
    return on(node);
  },
  'dead node': ({ node }) => {
    node.kill();
    return on(node);
  },
  'corrupt replica': ({ node, random }) => {
    const replicas = node.replicas().filter(({ group }) => group > 0);
    if (replicas.length > 0) random.pick(replicas).halt('the simulator has corrupted it');
    // The placement driver may replace the replica.
    return { nodes: [node], lowersMargin: () => node.damaged().size > 0 };
  },
  'node that needs snapshots': async (target) => {
    const { cluster, node } = target;
    node.kill();
    await target.write();
    for (const { id } of peersOf(target)) cluster.network.filter(id, node.id, 'snap');
    await cluster.finish(node.start());
    const needsSnapshot = (): boolean =>
      node.replicas().some(({ group, raft }) => {
        const leader = cluster.leaderOf(group)?.replica(group);
        return leader !== undefined && leader.log.firstIndex() > raft.lastIndex + 1;
      });
    return { nodes: [node], lowersMargin: needsSnapshot };
  },
};

/** Faults of all nodes at once, for which no healthy peer can stand in. */
export const SHARED_FAULTS: Readonly<
  Record<string, (cluster: Cluster, nodes: readonly SimNode[], random: SeededRandom) => void>
> = {
  'hung disks': (_, nodes, random) => {
    for (const { store } of nodes) store.hang(random.chance(0.5));
  },
  'full disks': (_, nodes) => {
    for (const node of nodes) fill(node, 700);
  },
  'the same wrong clock': (_, nodes, random) => {
    const errorMs = random.pick(CLOCK_ERRORS_MS);
    for (const { clock } of nodes) clock.offsetMs += errorMs;
  },
  'different wrong clocks': (_, nodes, random) => {
    const errors = shuffled(random, CLOCK_ERRORS_MS);
    for (const { clock } of nodes) clock.offsetMs += errors.pop() ?? 0;
  },
  'no network between the nodes': ({ network }, nodes) => {
    const ids = nodes.map(({ id }) => id);
    for (const id of ids) network.isolate(id, ids);
  },
  'no network to the clients': ({ network }, nodes) => {
    for (const { id } of nodes) network.cut(id, CLIENTS);
  },
  'power cut': (_, nodes) => {
    for (const node of nodes) node.kill();
  },
};
