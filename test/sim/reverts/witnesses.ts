/**
 * The checker's own record of who can know that a node was reverted. It looks only at which processes ran, which links worked, and
 * which writes and messages the simulator saw, and never at the records that the nodes keep.
 */
import type { Cluster, SimNode } from '../cluster.js';
import type { SimEvent } from '../world.js';

/** A peer that was in contact for this long after a write must have stored it: one heartbeat, one flush, and a margin. */
const STORED_AFTER_MS = 1_600;
/** At a clean stop, the heartbeat suffices. */
const HEARD_AFTER_MS = 400;
const LOOK_MS = 5;

export class Witnesses {
  /** The nodes that must have durable evidence that the image is old. */
  readonly sure = new Set<SimNode>();
  /** The sure witnesses that were down when the old copy first took part in a group. */
  readonly absent = new Set<SimNode>();
  /** What happened first after the revert. */
  first: 'met a witness' | 'joined' | undefined;
  #phase: 'imaged' | 'written' | 'reverted' = 'imaged';
  readonly #contactMs = new Map<SimNode, number>();
  /** Writes that were in progress at the time of the image may be part of it. */
  #writes = 0;

  /** Create it when the image is taken. */
  constructor(
    private readonly cluster: Cluster,
    readonly imaged: SimNode,
  ) {
    this.#look();
  }

  see(event: SimEvent): void {
    const { id } = this.imaged;
    if (this.#phase === 'imaged' && event.kind === 'durable' && event.node === id && !event.whole) {
      this.#writes += 1;
      if (this.#writes > 1) this.#phase = 'written';
    }
    if (this.#phase === 'written' && event.kind === 'ended' && event.how === 'stop') {
      const node = this.cluster.node(event.node);
      if ((this.#contactMs.get(node) ?? 0) >= HEARD_AFTER_MS) this.sure.add(node);
    }
    if (this.#phase !== 'reverted' || this.first !== undefined || event.kind !== 'delivered') return;
    if ((event.from !== id && event.to !== id) || event.message.type.startsWith('preVote')) return;
    this.first = 'joined';
    for (const node of this.sure) if (!node.up) this.absent.add(node);
  }

  reverted(): void {
    this.#phase = 'reverted';
  }

  /** Call it whenever a node has started or a link is mended, before the nodes can send a frame. */
  mayMeet(): void {
    if (this.#phase === 'reverted' && [...this.sure].some((node) => this.#isLinked(node)))
      this.first ??= 'met a witness';
  }

  #isLinked(node: SimNode): boolean {
    const { network } = this.cluster;
    const { id } = this.imaged;
    return (
      node.id !== id && network.reach(id, node.id) !== undefined && network.reach(node.id, id) !== undefined
    );
  }

  #look(): void {
    if (this.#phase === 'reverted') return;
    for (const node of this.cluster.nodes) {
      if (this.#phase !== 'written' || node.node?.notReady() === 'the node is shutting down') continue;
      const contactMs = this.#isLinked(node) ? (this.#contactMs.get(node) ?? 0) + LOOK_MS : 0;
      this.#contactMs.set(node, contactMs);
      if (contactMs >= STORED_AFTER_MS) this.sure.add(node);
    }
    const { time } = this.cluster;
    time.at(time.nowMs + LOOK_MS, () => this.#look());
  }
}
