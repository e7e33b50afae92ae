/** Reads where the replicas and leaders of a cluster are, from its routes and its nodes. */
import type { RailkvClient } from '../../../src/client/index.js';

/** The number of replicas and leaders that moved between two views (`Layout`) of the cluster. */
export interface Moves {
  readonly copies: number;
  readonly leaders: number;
}

export interface Layout {
  /** The nodes that host a replica, by group id. It covers the groups that hold railway lines or plain keys. */
  readonly carriers: ReadonlyMap<number, readonly string[]>;
  readonly leaders: ReadonlyMap<number, string>;
  /** The placement driver's group 0. Its replicas and its leader count towards the balance like those of any other group. */
  readonly placement: { readonly carriers: readonly string[]; readonly leader: string | undefined };
}

/** @param asked The nodes that are asked which groups they lead. */
export async function readLayout({ cluster }: RailkvClient, asked: readonly string[]): Promise<Layout> {
  const routes = await cluster.routes(undefined, { timeoutMs: 20_000 });
  const leaders = new Map<number, string>();
  await Promise.all(
    asked.map(async (node) => {
      const status = await cluster
        .nodeStatus(node, { groups: true, timeoutMs: 5_000 })
        .catch(() => undefined);
      for (const { group, role } of status?.groups ?? []) if (role === 'leader') leaders.set(group, node);
    }),
  );
  const carriers = new Map(
    routes.map(({ group, replicas }) => [group, replicas.map(({ nodeId }) => nodeId).sort()]),
  );
  const placement = { carriers: carriers.get(0) ?? [], leader: leaders.get(0) };
  carriers.delete(0);
  leaders.delete(0);
  return { carriers, leaders, placement };
}

export function movesBetween(before: Layout, after: Layout): Moves {
  let copies = 0;
  let leaders = 0;
  for (const [group, nodes] of after.carriers) {
    const had = before.carriers.get(group);
    if (had === undefined) continue;
    copies += nodes.filter((node) => !had.includes(node)).length;
    const [led, leads] = [before.leaders.get(group), after.leaders.get(group)];
    if (led !== undefined && leads !== undefined && led !== leads) leaders += 1;
  }
  return { copies, leaders };
}

/** Formats the number of replicas and leaders on each node. */
export function spreadOf(layout: Layout, nodes: readonly string[]): string {
  return nodes.map((node) => `${node} ${copiesOn(layout, node)}/${leadsOf(layout, node)}`).join('  ');
}

export function copiesOn({ carriers, placement }: Layout, node: string): number {
  return [...carriers.values(), placement.carriers].filter((each) => each.includes(node)).length;
}

export function leadsOf({ leaders, placement }: Layout, node: string): number {
  return [...leaders.values(), placement.leader].filter((leader) => leader === node).length;
}
