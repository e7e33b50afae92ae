/**
 * The faults that last. Each begins in a settled cluster after the rest of the seed has been checked, so that no other fault can
 * excuse a slow repair or an election.
 * - ElectionsAreBounded: no group holds more than a few elections while the fault lasts.
 * - RepairInTime: the replicas of a dead node are replaced within a bound, even if a rebalancing waits for another dead node.
 */
import { pb } from '../../src/proto/index.js';
import { allCarriers, stayingNodes, weakened } from './as-requested.js';
import type { Cluster } from './cluster.js';
import { hanging } from './convergence.js';
import { shuffled } from './faults/fault.js';
import type { Machines } from './machines.js';
import { couldSpare } from './members.js';
import { type Operator, SILENT } from './operator.js';
import { ask } from './operators.js';
import type { SeededRandom } from './seeded-random.js';
import { ROOM_AGAIN_BYTES } from './sim-disk.js';
import type { SimNode } from './sim-node.js';

export interface SteadyContext {
  readonly cluster: Cluster;
  readonly machines: Machines;
  readonly operator: Operator;
  readonly random: SeededRandom;
  tell(detail: string): void;
  /** Waits until `missing` returns undefined, and fails the property otherwise. */
  eventually(property: string, withinMs: number, missing: () => string | undefined): Promise<void>;
}

/** A group may lose its leader, hand over for a removal, and return to its preferred leader. Each may take two terms. */
const ELECTIONS_MAX = 6;
const LOW_DISK_MS = 20_000;
const SETTLED_WITHIN_MS = 120_000;
const REBALANCES_WITHIN_MS = 15_000;
/** The time after which the placement driver, with its default settings, accepts that a silent node is declared lost. */
const SILENT_MS = 22_000;
const REPAIRED_WITHIN_MS = 45_000;

/** Starts counting terms, and returns a function that describes a group with too many elections since then. */
function watchElections(cluster: Cluster): () => string | undefined {
  const termOf = (group: number): number =>
    Math.max(0, ...cluster.live().map((node) => node.replica(group)?.term ?? 0));
  const before = allCarriers(cluster).map(({ group }) => ({ group, term: termOf(group) }));
  return () => {
    const restless = before.find(({ group, term }) => termOf(group) - term > ELECTIONS_MAX);
    return restless && `group ${restless.group} held ${termOf(restless.group) - restless.term} elections`;
  };
}

/** Several nodes are low on disk at once, as happens when replicas of the same data fill equal disks. */
export async function lowDisk({ cluster, random, tell, eventually }: SteadyContext): Promise<void> {
  const staying = stayingNodes(cluster);
  const low = shuffled(random, staying).slice(0, Math.max(2, random.between(2, staying.length + 1)));
  const restless = watchElections(cluster);
  for (const { disk, config } of low) disk.capacityBytes = disk.usedBytes + config.limits.lowDiskBytes / 2;
  tell(low.map(({ id }) => id).join(', '));
  await cluster.run(LOW_DISK_MS);
  await eventually('NotVacuous', 0, () =>
    low.every((node) => node.running.core.disk.low) ? undefined : 'a node has not noticed its low disk',
  );
  await eventually('ElectionsAreBounded', 0, restless);
  for (const { disk } of low) disk.capacityBytes = ROOM_AGAIN_BYTES;
}

/**
 * A node dies and is declared lost, in a cluster that has a spare machine. Often a new machine has died just before, while it was
 * receiving a replica, and often an administrator removes one of the dead voters by hand. Neither machine returns.
 */
export async function deadNode(context: SteadyContext): Promise<void> {
  const { cluster, machines, operator, random, tell, eventually } = context;
  if (!stayingNodes(cluster).some((node) => couldSpare(cluster, node))) return;
  for (let left = machines.missing + 1; left > 0; left -= 1) await cluster.finish(machines.join(random));
  await eventually('OperatorsEnd', SETTLED_WITHIN_MS, () => hanging(cluster));
  const stalled = random.chance(0.7) ? await stallRebalancing(context) : [];
  const spared = stayingNodes(cluster).filter((node) => node.up && couldSpare(cluster, node));
  const urgent = spared.filter(({ id }) => stalled.includes(id));
  if (spared.length === 0) return;
  const victim = random.pick(urgent.length > 0 ? urgent : spared);
  const restless = watchElections(cluster);
  victim.kill();
  tell(victim.id);
  await cluster.run(SILENT_MS);
  const own = allCarriers(cluster).filter(({ group, voters }) => group > 0 && voters.includes(victim.id));
  if (own.length > 0 && random.chance(0.5)) {
    const removal = { kind: 'removeReplica', node: victim.id } as const;
    await cluster.finish(operator.carryOut(random.pick(own).group, [removal], { ...SILENT, isRepair: true }));
  }
  await ask(cluster, (operations, caller) =>
    operations.decommissionNode(
      caller,
      new pb.ChangeNodeRequest({ nodeId: victim.id, lost: true }),
      Infinity,
    ),
  );
  await eventually('RepairInTime', REPAIRED_WITHIN_MS, () => weakened(cluster, operator.record));
  await eventually('ElectionsAreBounded', 0, restless);
}

/**
 * Adds a machine, and kills it as soon as it is a learner of some group.
 * @returns the voters of the groups whose rebalancing waits for that machine
 */
async function stallRebalancing({ cluster, machines, random }: SteadyContext): Promise<string[]> {
  const node: SimNode = await cluster.finish(machines.join(random));
  const filling = () => allCarriers(cluster).filter(({ learners }) => learners.includes(node.id));
  const votes = (): boolean => allCarriers(cluster).some(({ voters }) => voters.includes(node.id));
  const endMs = cluster.time.nowMs + REBALANCES_WITHIN_MS;
  while (filling().length === 0 && cluster.time.nowMs < endMs) await cluster.run(10);
  if (filling().length === 0 || votes() || !node.up) return [];
  node.kill();
  return filling().flatMap(({ voters }) => voters);
}
