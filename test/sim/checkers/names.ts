/**
 * Checks that identifiers are unambiguous. EpochNamesOne: on every node, one epoch of a group has one range, one set of members
 * and one configuration, because otherwise a stale route could not be detected. OneNodeOfAReplica: a replica id is never reused,
 * so it never appears on another node.
 */
import type { GroupMeta } from '../../../src/store/state/group-meta.js';
import type { Checker, SimEvent, Stepped, World } from '../world.js';

export class EpochNamesOne implements Checker {
  readonly name = 'EpochNamesOne';
  readonly #named = new Map<string, { readonly node: string; readonly summary: string }>();
  readonly #looked = new WeakSet<GroupMeta>();
  #world: World | undefined;

  begin(world: World): void {
    this.#world = world;
  }

  step(changed: readonly Stepped[]): void {
    for (const {
      node,
      replica: { meta },
    } of changed)
      if (!this.#looked.has(meta)) this.#look(node, meta);
  }

  #look(node: string, meta: GroupMeta): void {
    this.#looked.add(meta);
    const { group, epoch, recoveryEpoch } = meta;
    const epochName = `group ${group}, epoch ${epoch.confVersion}.${epoch.rangeVersion}`;
    const key = `${epochName}/${recoveryEpoch}`;
    const summary = summaryOf(meta);
    const known = this.#named.get(key);
    if (known === undefined) this.#named.set(key, { node, summary });
    else if (known.summary !== summary)
      this.#world?.fail(
        this.name,
        `${epochName}: ${known.summary} on node ${known.node}, ${summary} on node ${node}`,
      );
  }
}

function summaryOf({ range, members, configuration }: GroupMeta): string {
  const { voters, votersOutgoing, learners, ackQuorum } = configuration;
  const at = (key: Uint8Array): string => Buffer.from(key).toString('latin1');
  return JSON.stringify([
    at(range.start),
    at(range.end),
    members,
    voters,
    votersOutgoing,
    learners,
    ackQuorum,
  ]);
}

export class OneNodeOfAReplica implements Checker {
  readonly name = 'OneNodeOfAReplica';
  readonly #nodes = new Map<string, string>();
  #world: World | undefined;

  begin(world: World): void {
    this.#world = world;
  }

  see(event: SimEvent): void {
    if (event.kind !== 'opened') return;
    const { group, replica, node } = event;
    const key = `${group}/${replica}`;
    const known = this.#nodes.get(key);
    if (known === undefined) this.#nodes.set(key, node);
    else if (known !== node)
      this.#world?.fail(this.name, `replica ${replica} of group ${group} was on ${known}, and is on ${node}`);
  }
}
