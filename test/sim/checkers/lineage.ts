/**
 * Tracks which group owns each key at each log position, using only the splits in the logs. A child group's log continues from
 * the index at which its parent split, so positions keep increasing when a key changes groups. OneOwnerOfAKey: a group never
 * executes a command or serves a read for a key that another group owns at that position, and no node opens two replicas whose
 * ranges overlap.
 */
import { compareKeys, inRange } from '../../../src/proto/keys.js';
import type { GroupId, LogIndex } from '../../../src/raft/ids.js';
import type { Checker, SimEvent, World } from '../world.js';
import { type Fail, runName, runOf } from './books.js';
import type { CanonEntry, CanonListener } from './canon.js';
import { keyOf } from './kv-books.js';
import { scopeKey, spaceOf } from './scopes.js';

interface Cut {
  readonly key: Uint8Array;
  readonly child: GroupId;
  readonly index: LogIndex;
}

/** A group that owns or owned a key. It owns the key from its creation until the index of the split that moved the key away. */
export interface Holding {
  readonly group: GroupId;
  readonly until: LogIndex;
}

/** A command that is rejected for one of these reasons was not executed, at least not by this group. */
const NOT_DONE = new Set(['EPOCH_STALE', 'INVALID_REQUEST']);

export class Lineage implements CanonListener {
  /** The splits of each group in log order. Each split takes the group's remaining keys from its split key upward. */
  readonly #cuts = new Map<GroupId, Cut[]>();
  readonly #parents = new Map<GroupId, GroupId>();
  /** The initial group of each railway line, and of the plain keys. */
  readonly #roots = new Map<string, GroupId>();

  constructor(private readonly fail: Fail) {}

  entry({ group, index, commands, split }: CanonEntry): void {
    for (const { command, answer } of commands) {
      if (command === undefined || NOT_DONE.has(answer.refusal?.reason ?? '')) continue;
      const run = runOf(command);
      const key = keyOf(command) ?? (command.getOutcome?.key || undefined);
      const scope = key !== undefined ? `key ${key}` : run && runName(run);
      if (scope !== undefined) this.#checkOwner(scope, group, index);
      // A retry after a split gets the first answer, which covers keys that the group owned then.
      const page = answer.kv && answer.repeated !== true ? (command.kvDeletePage?.keys ?? []) : [];
      for (const each of page.slice(0, page.length - (answer.kv?.keysLeft ?? 0)))
        this.#checkOwner(`key ${each}`, group, index);
    }
    if (split === undefined) return;
    this.#cuts.set(group, [...(this.#cuts.get(group) ?? []), { ...split, index }]);
    this.#parents.set(split.child, group);
  }

  #checkOwner(scope: string, group: GroupId, index: number): void {
    this.#root(scope, group);
    const [owner] = this.holdings(scope);
    if (owner?.group !== group)
      this.fail(
        'OneOwnerOfAKey',
        `${scope}: group ${group} carried out a command at ${index}; the key is group ${owner?.group}'s`,
      );
  }

  #root(scope: string, group: GroupId): void {
    const space = spaceOf(scope);
    if (this.#roots.has(space)) return;
    let root = group;
    for (let above = this.#parents.get(root); above !== undefined; above = this.#parents.get(root))
      root = above;
    this.#roots.set(space, root);
  }

  /**
   * Returns the groups that have owned a run or plain key, the current owner first. It is empty if no command has reached the
   * run's railway line (or any plain key) yet.
   */
  holdings(scope: string): Holding[] {
    const key = scopeKey(scope);
    const found: Holding[] = [];
    let group = this.#roots.get(spaceOf(scope));
    while (group !== undefined) {
      const cut: Cut | undefined = this.#cuts.get(group)?.find((each) => compareKeys(each.key, key) <= 0);
      found.unshift({ group, until: cut?.index ?? Number.POSITIVE_INFINITY });
      group = cut?.child;
    }
    return found;
  }

  /**
   * Returns the highest of the given positions that applies to the run or key. A former owner's position counts only up to the
   * split that moved the key away.
   */
  floor(scope: string, positions: ReadonlyMap<GroupId, LogIndex>): LogIndex {
    let floor = 0;
    for (const { group, until } of this.holdings(scope))
      floor = Math.max(floor, Math.min(until, positions.get(group) ?? 0));
    return floor;
  }

  /** Checks that the group that served a read owned the run or key at that index. */
  read(scope: string, group: GroupId, index: LogIndex): void {
    const held = this.holdings(scope);
    if (held.length === 0) return;
    const holding = held.find((each) => each.group === group);
    if (holding === undefined || index >= holding.until)
      this.fail(
        'OneOwnerOfAKey',
        `${scope} was read from group ${group} at ${index}; ${holding === undefined ? `it is group ${held[0]?.group}'s` : `a split took it away at ${holding.until}`}`,
      );
  }
}

export class OneReplicaOfAKey implements Checker {
  readonly name = 'OneOwnerOfAKey';
  #world: World | undefined;

  begin(world: World): void {
    this.#world = world;
  }

  see(event: SimEvent): void {
    if (event.kind !== 'opened' || event.group === 0) return;
    for (const { group, meta } of this.#world?.node(event.node).replicas() ?? []) {
      if (group === 0 || group === event.group) continue;
      const { start, end } = meta.range;
      if (inRange(start, event.range.start, event.range.end) || inRange(event.range.start, start, end))
        this.#world?.fail(
          this.name,
          `node ${event.node} opens a replica of group ${event.group} whose range overlaps that of its replica of group ${group}`,
        );
    }
  }
}
