/** Decides whether the restart of a node would stop sales, by the calculation that the check of a drain uses. */
import { type ClusterFacts, sellsNow, sellsWithout } from '../rules/cluster/selling-quorum.js';
import { plural } from '../text/format.js';
import { clusterFacts, groupFacts } from './availability.js';
import type { ClusterView } from './cluster-view.js';
import { Network } from './nodes/network.js';

/**
 * A group that needs the node even when all its voters are fit, such as one with a single replica, does not count, because no repair could
 * avoid its outage. Neither does a group that cannot sell anyway.
 * @returns the outage and its cause, or undefined if there is none
 */
export function outageOfRestart(view: ClusterView, node: string): string | undefined {
  const network = new Network(view);
  const cluster = clusterFacts(view, network);
  const stopping = view.groups
    .map((group) => groupFacts(group, network))
    .filter((group) => {
      const fit: ClusterFacts = { running: group.voters, conditionOf: () => undefined };
      return (
        sellsNow(cluster, group) &&
        !sellsWithout(cluster, group, [node], true) &&
        sellsWithout(fit, { ...group, halted: [], lagging: [] }, [node], true)
      );
    });
  if (stopping.length === 0) return undefined;
  const down = [...new Set(stopping.flatMap(({ voters }) => voters))].filter(
    (each) => !cluster.running.includes(each),
  );
  const cause =
    down.length > 0
      ? `${down.join(', ')} ${down.length === 1 ? 'is' : 'are'} unavailable`
      : 'too few of the other replicas are fit';
  return `restarting ${node} would stop ${plural(stopping.length, 'group')}, because ${cause}`;
}
