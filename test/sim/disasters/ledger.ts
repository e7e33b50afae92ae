/**
 * The checker's own record of the sales: which were acknowledged, in which log entry each was made, and whether a surviving disk
 * had that entry. From these it decides which sales may be missing, and never asks the product.
 */
import { parseOrderReference, type RunKey } from '../../../src/client/index.js';
import { inRange, PLACEMENT_GROUP } from '../../../src/proto/keys.js';
import type { HostedReplica } from '../../../src/server/host/replica/hosted-replica.js';
import { decodeEntry } from '../checkers/canon.js';
import type { Cluster } from '../cluster.js';
import type { SimEvent } from '../world.js';
import { keyOf } from './timetable.js';

export interface Sale {
  readonly reference: string;
  readonly run: RunKey;
  readonly buyer: string;
  readonly seat: string;
  readonly acknowledgedMs: number;
  /** The fee, once the buyer has asked for a refund. */
  fee?: number;
  mayBeMissing?: boolean;
}

interface Entry {
  readonly group: number;
  readonly index: number;
  readonly term: number;
  readonly key: Uint8Array;
}

/** The entry that first sold an order. */
export interface Place extends Entry {
  readonly atMs: number;
  /** The number of recoveries that had begun before it. */
  readonly era: number;
  /** Whether every replica of the key has had the sale since before the latest disaster. */
  isEverywhere?: true;
  /** The nodes that had the sale after the latest disaster, and whose disks still exist. */
  readonly survivors: Set<string>;
}

const hasKey = ({ group, meta: { range }, applied }: HostedReplica, key: Uint8Array): boolean =>
  group !== PLACEMENT_GROUP && applied.index > 0 && inRange(key, range.start, range.end);

const hasEntry = ({ log }: HostedReplica, { index, term }: Entry): boolean =>
  index < log.firstIndex() || (index <= log.lastIndex() && log.term(index) === term);

export class Ledger {
  readonly sales = new Map<string, Sale>();
  readonly places = new Map<string, Place>();
  /** The entry that created each child of a split. */
  readonly #splits = new Map<number, Entry>();
  #era = 0;

  constructor(private readonly cluster: Cluster) {}

  see(event: SimEvent): void {
    if (event.kind !== 'applied' || event.group === PLACEMENT_GROUP) return;
    const { group, index, term, split } = event;
    if (split !== undefined) this.#splits.set(split.child, { group, index, term, key: split.key });
    for (const { answer } of decodeEntry(event.data, event.answers).commands) {
      const reference = answer.order?.reference ?? '';
      const run = answer.order?.state === 'sold' ? parseOrderReference(reference) : undefined;
      if (run === undefined || this.places.has(reference)) continue;
      const atMs = this.cluster.time.nowMs;
      this.places.set(reference, {
        group,
        index,
        term,
        key: keyOf(run),
        atMs,
        era: this.#era,
        survivors: new Set(),
      });
    }
  }

  acknowledge(sale: Omit<Sale, 'acknowledgedMs'>): Sale {
    const known = { ...sale, acknowledgedMs: this.cluster.time.nowMs };
    this.sales.set(sale.reference, known);
    return known;
  }

  /** Returns the group and those from which it was split, nearest first. */
  #lineage(group: number): number[] {
    const parent = this.#splits.get(group)?.group;
    return parent === undefined ? [group] : [group, ...this.#lineage(parent)];
  }

  #has(replica: HostedReplica, place: Place): boolean {
    if (!hasKey(replica, place.key)) return false;
    if (place.isEverywhere) return true;
    return replica.group === place.group
      ? hasEntry(replica, place)
      : this.#lineage(replica.group).includes(place.group);
  }

  /**
   * Call it just before a recovery changes anything, while all survivors run. A sale that a survivor had before one recovery must
   * outlast the later ones too, unless that survivor is lost as well.
   * @param isWarned whether the operator was told that this group may lose sales
   */
  beforeRecovery(isWarned: (group: number) => boolean): void {
    this.#era += 1;
    const nodes = this.cluster.live();
    const groups = new Set(nodes.flatMap((node) => node.replicas().map(({ group }) => group)));
    for (const [reference, place] of this.places) {
      for (const node of nodes)
        if (node.replicas().some((each) => this.#has(each, place))) place.survivors.add(node.id);
      if (place.survivors.size > 0) continue;
      const heirs = [...this.#splits].filter(([child]) => this.#lineage(child).includes(place.group));
      const lineage = this.#lineage(place.group);
      // The warning for group 0 covers a line of which nothing at all is left.
      const isForgotten = !lineage.some((group) => groups.has(group));
      const related = [
        ...lineage,
        ...heirs.map(([child]) => child),
        ...(isForgotten ? [PLACEMENT_GROUP] : []),
      ];
      if (related.some(isWarned)) this.#excuse(reference);
    }
  }

  lose(node: string): void {
    for (const { survivors } of this.places.values()) survivors.delete(node);
  }

  /** Call it before a restore to the state at `pointMs`. */
  beforeRestore(pointMs: number): void {
    this.#era += 1;
    for (const reference of this.places.keys())
      if ((this.sales.get(reference)?.acknowledgedMs ?? pointMs) >= pointMs) this.#excuse(reference);
  }

  #excuse(reference: string): void {
    this.places.delete(reference);
    const sale = this.sales.get(reference);
    if (sale !== undefined) sale.mayBeMissing = true;
  }

  /** Call it when all replicas have converged, before another disaster. */
  converged(): void {
    for (const place of this.places.values()) {
      place.isEverywhere = true;
      place.survivors.clear();
    }
  }

  /** Returns a surviving group that has all keys of this one, because its newest log ends before the split. */
  keeperOf(child: number): number | undefined {
    const replicas = this.cluster.live().flatMap((node) => node.replicas());
    for (const group of this.#lineage(child)) {
      const split = this.#splits.get(group);
      const parents = replicas.filter((replica) => replica.group === split?.group);
      if (split === undefined || parents.length === 0) continue;
      const isBefore = parents.every((each) => hasKey(each, split.key) && !hasEntry(each, split));
      return isBefore ? split.group : undefined;
    }
    return undefined;
  }
}
