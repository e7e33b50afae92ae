/**
 * Finds the led groups of lines that are too large to move quickly, and a key that divides each of them evenly. The placement driver
 * then splits them. Sizes are LevelDB's estimates, which read no rows.
 */
import { describe } from '../../../env/describe.js';
import { compareKeys, isPlainSpace } from '../../../proto/keys.js';
import type { GroupId } from '../../../raft/ids.js';
import { boundaryKey } from '../../../rules/cluster/boundary.js';
import { compareEnds, type KeyRange } from '../../../rules/cluster/range-map.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { TicketReplica } from '../commands/proposals.js';
import type { NodeView } from '../node-view.js';

/** A split is worthwhile only if the smaller side gets at least this fraction of the bytes. */
const SMALLER_SIDE_MIN = 0.2;

export interface Oversize {
  readonly bytes: number;
  readonly splitKey: Uint8Array;
}

export class GroupSizes {
  /** Each result is valid for the range that was measured. */
  readonly #found = new WeakMap<object, Oversize & { readonly rangeVersion: number }>();
  /** The groups that the present pass has not measured yet. */
  #unmeasured: TicketReplica[] = [];
  #isMeasuring = false;

  constructor(
    private readonly node: Pick<NodeView, 'env' | 'config'> & {
      readonly store: Pick<NodeStore, 'state' | 'diskUse'>;
    },
    private readonly registry: { led(): Iterable<TicketReplica> },
    private readonly reports: { changed(group: GroupId): void },
  ) {}

  oversizeOf(replica: Pick<TicketReplica, 'meta'>): Oversize | undefined {
    const found = this.#found.get(replica);
    return found?.rangeVersion === replica.meta.epoch.rangeVersion ? found : undefined;
  }

  /** Measures the next group. Called about once a second. */
  sweep(): void {
    const { store, config, env } = this.node;
    if (this.#isMeasuring) return;
    if (this.#unmeasured.length === 0) {
      const mayExceed = store.diskUse.stateBytes > config.limits.groupBytesMax;
      this.#unmeasured = [...this.registry.led()].filter((replica) => mayExceed || this.#found.has(replica));
    }
    const replica = this.#unmeasured.pop();
    if (replica === undefined || !replica.isLeader || isPlainSpace(replica.meta.range.start)) return;
    this.#isMeasuring = true;
    void this.#measure(replica)
      .catch((error: unknown) => env.log.debug({ error: describe(error) }, 'measuring a group failed'))
      .finally(() => {
        this.#isMeasuring = false;
      });
  }

  async #measure(replica: TicketReplica): Promise<void> {
    const { group, meta } = replica;
    const { range, epoch } = meta;
    const sizeUpTo = (end: Uint8Array): Promise<number> =>
      this.node.store.state.sizeOf(group, { start: range.start, end });
    const bytes = await sizeUpTo(range.end);
    const splitKey =
      bytes > this.node.config.limits.groupBytesMax
        ? ((await middleOf(inside(range, lineKeys(replica)), bytes, sizeUpTo)) ??
          (await middleOf(inside(range, trainKeys(replica)), bytes, sizeUpTo)))
        : undefined;
    if (splitKey === undefined && !this.#found.delete(replica)) return;
    if (splitKey !== undefined)
      this.#found.set(replica, { bytes, splitKey, rangeVersion: epoch.rangeVersion });
    this.reports.changed(group);
  }
}

const lineKeys = ({ machine: { state } }: TicketReplica): Uint8Array[] =>
  state.groupLines.names.map((line) => boundaryKey({ line }));

/** A leader that has served nothing since its start has not loaded its trains yet. */
function trainKeys({ machine: { state } }: TicketReplica): Uint8Array[] {
  if (state.missingResident().length > 0) return [];
  return state.groupLines.names.flatMap((line) =>
    [...state.line(line).trains.keys()].map((train) => boundaryKey({ line, train })),
  );
}

const inside = ({ start, end }: KeyRange, keys: readonly Uint8Array[]): Uint8Array[] =>
  keys.filter((key) => compareKeys(start, key) < 0 && compareEnds(key, end) < 0).sort(compareKeys);

/** Returns the key that divides `bytes` most evenly, or undefined if every key leaves too little on one side. */
async function middleOf(
  keys: readonly Uint8Array[],
  bytes: number,
  sizeUpTo: (key: Uint8Array) => Promise<number>,
): Promise<Uint8Array | undefined> {
  let best: Uint8Array | undefined;
  let smallerSide = SMALLER_SIDE_MIN * bytes;
  // The search meets both neighbours of the middle.
  for (let [low, high] = [0, keys.length]; low < high;) {
    const at = (low + high) >>> 1;
    const below = await sizeUpTo(keys[at]!);
    const smaller = Math.min(below, bytes - below);
    if (smaller >= smallerSide) [best, smallerSide] = [keys[at], smaller];
    if (2 * below < bytes) low = at + 1;
    else high = at;
  }
  return best;
}
