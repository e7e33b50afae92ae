/**
 * The simulated machines and their network, as a person on site can repair them. The site knows which damage is permanent. The
 * operator learns only whether each repair was possible.
 */
import type { Cluster, SimNode } from '../cluster.js';
import { CLIENTS } from '../network.js';
import { PROMPT_DISK, ROOM_AGAIN_BYTES } from '../sim-disk.js';
import { endStarvation } from './lasting-faults.js';

export class Site {
  /** The nodes whose disks cannot be enlarged. */
  readonly fixedSize = new Set<SimNode>();
  #lastId: number;

  constructor(private readonly cluster: Cluster) {
    this.#lastId = cluster.nodes.length;
  }

  /** Returns the id for a new machine. */
  nextId(): string {
    this.#lastId += 1;
    return `n${this.#lastId}`;
  }

  start(node: SimNode): boolean {
    if (node.lost) return false;
    void node.start().catch(() => {});
    return true;
  }

  repairDisk(node: SimNode): boolean {
    if (node.lost) return false;
    node.store.weather = PROMPT_DISK;
    node.store.resume();
    return true;
  }

  freeSpace(node: SimNode): boolean {
    if (this.fixedSize.has(node)) return false;
    node.disk.capacityBytes = ROOM_AGAIN_BYTES;
    return true;
  }

  checkMachine(node: SimNode): boolean {
    endStarvation(node);
    return true;
  }

  setClock(node: SimNode): boolean {
    node.clock.setRight();
    return true;
  }

  /** Repairs the links between these nodes, and no others. */
  repairNetwork(ids: readonly string[]): boolean {
    for (const from of ids) for (const to of ids) this.cluster.network.unsilence(from, to);
    return true;
  }

  repairRoute({ id }: SimNode): boolean {
    return this.repairNetwork([id, CLIENTS]);
  }

  /** Whether nothing that the node sends arrives at the clients or at a peer that they reach. */
  isCutOff({ id }: SimNode): boolean {
    const { network } = this.cluster;
    const seen = this.cluster.live().filter((peer) => !network.isCut(peer.id, CLIENTS));
    return (
      network.isCut(id, CLIENTS) &&
      seen.every((peer) => network.isCut(id, peer.id) || network.isCut(peer.id, id))
    );
  }

  /** Repairs all links of one node. */
  reconnect(node: SimNode): boolean {
    for (const { id } of this.cluster.nodes) this.repairNetwork([node.id, id]);
    return this.repairRoute(node);
  }

  /** Ends every fault that can end, without starting a process. */
  endFaults(): void {
    this.fixedSize.clear();
    this.cluster.network.heal();
    for (const node of this.cluster.nodes) {
      this.repairDisk(node);
      this.freeSpace(node);
      this.checkMachine(node);
      this.setClock(node);
    }
  }
}
