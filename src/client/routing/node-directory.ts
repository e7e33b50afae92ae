/**
 * The nodes that the client knows, with their client addresses and recent failures. Seeds are never forgotten, because the
 * application configured them.
 */

import { fail } from '../../env/invariant.js';
import { SingleFlight } from '../../env/single-flight.js';
import type { LeaderHint } from '../../proto/leader-hint.js';
import type { ClientEnv } from '../options.js';
import { Proximity } from './proximity.js';

/** How long an unreachable address is avoided in any case. A node is then avoided until it has responded to a probe. */
const UNAVAILABLE_MS = 1_000;
/** How long a failure is remembered. Meanwhile, the address also has lower priority for calls that any node can serve. */
const SUSPECT_MS = 30_000;

export interface KnownNode {
  readonly nodeId: string;
  readonly clientAddress: string;
  readonly placement: boolean;
}

export class NodeDirectory {
  /** The measured distances of nodes and service processes. */
  readonly proximity: Proximity;
  readonly #addresses = new Map<string, string>();
  /** When each address last failed to respond, in monotonic milliseconds. */
  readonly #failedAtMs = new Map<string, number>();
  readonly #probing = new SingleFlight<string, unknown>();
  #placement: readonly string[] = [];
  #revision = 0;
  #turn: number;

  constructor(
    private readonly env: ClientEnv,
    private readonly seeds: readonly string[],
    /** Sends a request to a node, and marks the node as available or unavailable. */
    private readonly probe: (address: string) => Promise<unknown>,
    private readonly isSlow: (address: string) => boolean = () => false,
  ) {
    this.proximity = new Proximity(env.clock);
    // Clients that start together should not all begin with the same node.
    this.#turn = Math.floor(env.random.next() * 1_024);
  }

  /**
   * Replaces the known nodes with a new list. If the list has an older revision, because it comes from a lagging or partitioned
   * node, its unknown nodes are added and no known node is changed. An older list is still used, because a wrong address costs
   * only one attempt, whereas a missing address may leave the cluster unreachable.
   * @param revision The revision of the placement driver's state that the list reflects. The driver's revision never decreases,
   *   even after a recovery.
   */
  learnNodes(nodes: readonly KnownNode[], revision: number): void {
    const addressable = nodes.filter(({ clientAddress }) => clientAddress !== '');
    if (revision < this.#revision) {
      for (const { nodeId, clientAddress } of addressable)
        if (!this.#addresses.has(nodeId)) this.#addresses.set(nodeId, clientAddress);
      return;
    }
    this.#revision = revision;
    this.#addresses.clear();
    for (const { nodeId, clientAddress } of addressable) this.#addresses.set(nodeId, clientAddress);
    this.#placement = addressable
      .filter(({ placement }) => placement)
      .map(({ clientAddress }) => clientAddress);
    const candidates = new Set(this.allAddresses());
    for (const address of this.#failedAtMs.keys())
      if (!candidates.has(address)) this.#failedAtMs.delete(address);
  }

  learnHint(hint: LeaderHint): void {
    if (hint.address !== undefined) this.#addresses.set(hint.nodeId, hint.address);
  }

  /** The client addresses by node id. */
  get nodes(): ReadonlyMap<string, string> {
    return this.#addresses;
  }

  addressOf(nodeId: string): string | undefined {
    return this.#addresses.get(nodeId);
  }

  /** Returns the addresses of the given nodes, skipping nodes whose address is unknown. */
  addressesOf(nodes: readonly { readonly nodeId: string }[]): readonly string[] {
    return nodes.map(({ nodeId }) => this.#addresses.get(nodeId)).filter((address) => address !== undefined);
  }

  /** Returns true if all of these nodes were recently unreachable or have no known address. */
  areUnavailable(nodes: readonly { readonly nodeId: string }[]): boolean {
    return this.addressesOf(nodes).every((address) => this.isUnavailable(address));
  }

  /** Returns true if every known node was recently unreachable. */
  areAllUnavailable(): boolean {
    return [...this.#addresses.values()].every((address) => this.isUnavailable(address));
  }

  /** Returns every address without duplicates, nodes first and then seeds. */
  allAddresses(): readonly string[] {
    return [...new Set([...this.#addresses.values(), ...this.seeds])];
  }

  /** Returns the addresses of the nodes that host the placement driver, or an empty list while they are unknown. */
  placementNodes(): readonly string[] {
    return this.#placement;
  }

  markUnavailable(address: string): void {
    this.#failedAtMs.set(address, this.env.clock.monotonicMs());
  }

  markAvailable(address: string): void {
    this.#failedAtMs.delete(address);
  }

  /**
   * Returns true if calls should avoid the address. Asking about a node that has failed starts a probe in the background when one is
   * due, because a call that tried the node instead would wait for its whole timeout if the node has vanished.
   */
  isUnavailable(address: string): boolean {
    if (!this.#failedAtMs.has(address)) return false;
    if (this.#failedWithin(address, UNAVAILABLE_MS)) return true;
    if (!this.#failedWithin(address, SUSPECT_MS) || ![...this.#addresses.values()].includes(address))
      return false;
    void this.#probing.run(address, () => this.probe(address));
    return true;
  }

  #failedWithin(address: string, ms: number): boolean {
    return (this.#failedAtMs.get(address) ?? Number.NEGATIVE_INFINITY) + ms > this.env.clock.monotonicMs();
  }

  /**
   * Picks the best candidate: an untried, available one if possible, otherwise an untried one, otherwise any. Ties are broken
   * round-robin, or by position in the list if `inOrder` is set.
   */
  pick(candidates: readonly string[], tried: ReadonlySet<string>, inOrder = false): string | undefined {
    if (candidates.length === 0) return undefined;
    const ordered = inOrder ? candidates : rotated(candidates, this.#nextTurn());
    const fresh = ordered.filter((address) => !tried.has(address));
    return fresh.find((address) => !this.isUnavailable(address)) ?? fresh[0] ?? ordered[0];
  }

  /**
   * Narrows the candidates for `pick` to the nearest of the untried, available ones. If distance makes no difference among those, it
   * returns all candidates.
   * @param path The path of the method to be called.
   */
  nearest(path: string, candidates: readonly string[], tried: ReadonlySet<string>): readonly string[] {
    const usable = candidates.filter((address) => !tried.has(address) && !this.isUnavailable(address));
    const quick = usable.filter((address) => !this.isSlow(address));
    const near = this.proximity.nearest(path, quick.length > 0 ? quick : usable);
    return near.length === usable.length ? candidates : near;
  }

  /**
   * Picks one of `candidates` if any of them is available. If none is, they may all have been removed from the cluster. The
   * method then picks any other node, because that node can report which nodes replaced them.
   */
  pickAmong(candidates: readonly string[], tried: ReadonlySet<string>): string {
    const answering = candidates.some((address) => !this.isUnavailable(address));
    const address = answering ? this.pick(candidates, tried) : this.#pickAny(tried);
    return address ?? fail('the client has no seed address');
  }

  /**
   * Picks any node that can describe the cluster. Known nodes are preferred. After one attempt has failed, seeds that are not
   * known nodes are preferred, because a DNS name may resolve to new nodes by now. Nodes that failed recently are tried last.
   * @returns undefined only if there is no seed.
   */
  #pickAny(tried: ReadonlySet<string>): string | undefined {
    const nodes = [...new Set(this.#addresses.values())];
    const others = this.seeds.filter((seed) => !nodes.includes(seed));
    const [first, second] = tried.size === 0 ? [nodes, others] : [others, nodes];
    const turn = this.#nextTurn();
    const ordered = [...rotated(first, turn), ...rotated(second, turn)];
    const fresh = ordered.filter((address) => !tried.has(address));
    return (
      fresh.find((address) => !this.#failedWithin(address, SUSPECT_MS)) ??
      fresh.find((address) => !this.isUnavailable(address)) ??
      fresh[0] ??
      ordered[0]
    );
  }

  #nextTurn(): number {
    this.#turn = (this.#turn + 1) % 1_048_576;
    return this.#turn;
  }
}

function rotated(candidates: readonly string[], turn: number): readonly string[] {
  const from = candidates.length === 0 ? 0 : turn % candidates.length;
  return [...candidates.slice(from), ...candidates.slice(0, from)];
}
