/** The interface of a fault. `begin` injects the fault and returns how to undo it, or undefined if there was no target for it. */
import type { Cluster } from '../cluster.js';
import type { Keeper } from '../keeper.js';
import type { Machines } from '../machines.js';
import { CLIENTS } from '../network.js';
import type { Operator } from '../operator.js';
import type { RememberingRoutes } from '../remembering-routes.js';
import type { SeededRandom } from '../seeded-random.js';
import type { SimNode } from '../sim-node.js';
import type { Workload } from '../world.js';

export interface FaultContext {
  readonly cluster: Cluster;
  readonly keeper: Keeper;
  readonly operator: Operator;
  readonly machines: Machines;
  readonly workload: Pick<Workload, 'loseClient' | 'splitKeys'>;
  /** The route cache of each client. */
  readonly routes: readonly RememberingRoutes[];
  /** Whether a disk may be lost in this simulation. If so, every group must be able to tolerate that at all times. */
  readonly sparesDisks: boolean;
  /** If the cluster has at most this many machines, a new one must join before one leaves. */
  readonly machinesKept: number;
  /** The fault's own random stream. */
  readonly random: SeededRandom;
  readonly forMs: number;
  /**
   * Records that the fault was injected.
   * @param detail a readable description
   * @param excused the node whose disk is corrupted or made to fail
   */
  tell(detail: string, excused?: SimNode): void;
  /** Records that the fault was scheduled, and may occur later. */
  prepared(detail: string): void;
  /** Reports a violated property. */
  fail(property: string, message: string): void;
}

/** Undoes a fault when its duration is over. */
export type Undo = () => void;
export type Begin = (context: FaultContext) => Undo | undefined;

export const NOTHING_TO_UNDO: Undo = () => undefined;

const AGAIN_MS = 250;

/** Repeats `attempt` until it returns true or the fault phase ends. */
export function untilIt(context: FaultContext, attempt: () => boolean): void {
  const { cluster, keeper } = context;
  if (keeper.over || attempt()) return;
  cluster.time.at(cluster.time.nowMs + AGAIN_MS, () => untilIt(context, attempt));
}

export function pickUp({ cluster, random }: FaultContext): SimNode | undefined {
  const up = cluster.nodes.filter((node) => node.up);
  return up.length === 0 ? undefined : random.pick(up);
}

/** Picks a node that leads a group. Leading only the placement group (group 0) qualifies a node only some of the time. */
export function pickLeader({ cluster, random }: FaultContext): SimNode | undefined {
  const leaders = cluster
    .live()
    .filter((node) =>
      node.replicas().some((replica) => replica.isLeader && (replica.group > 0 || random.chance(0.3))),
    );
  return leaders.length === 0 ? undefined : random.pick(leaders);
}

export const nodeIds = ({ cluster }: FaultContext): string[] => cluster.nodes.map(({ id }) => id);

/** Returns all network endpoints: the nodes, and the one that the clients share. */
export const places = (context: FaultContext): string[] => [...nodeIds(context), CLIENTS];

export function shuffled<Item>(random: SeededRandom, items: readonly Item[]): Item[] {
  const mixed = [...items];
  for (let at = mixed.length - 1; at > 0; at -= 1) {
    const other = random.between(0, at);
    [mixed[at], mixed[other]] = [mixed[other] as Item, mixed[at] as Item];
  }
  return mixed;
}
