/**
 * Finds the nodes that were declared permanently lost during a recovery from quorum loss, so that the advice in `status` and
 * `doctor` never suggests starting them again.
 */

import { shellWord } from '../text/shell-word.js';
import type { ClusterView } from './cluster-view.js';

/** Maps each lost node's id to the epoch of the recovery that declared it lost. */
export function declaredLost({ nodes }: Pick<ClusterView, 'nodes'>): ReadonlyMap<string, number> {
  const lost = new Map<string, number>();
  for (const { status } of nodes)
    for (const { epoch, lostNodes } of status?.recoveries ?? [])
      for (const node of lostNodes) lost.set(node, Math.min(epoch, lost.get(node) ?? epoch));
  return lost;
}

/**
 * Returns advice for a group's unreachable nodes (`away`): start them, or run a recovery if they were declared lost.
 * @param start Builds the advice for the nodes that may be started again.
 */
export function nextForUnreachable(
  away: readonly string[],
  lost: ReadonlyMap<string, number>,
  start: (nodes: readonly string[]) => string,
): string {
  const back = away.filter((node) => !lost.has(node));
  const gone = away.filter((node) => lost.has(node));
  const words = back.length > 0 ? [start(back)] : [];
  if (gone.length > 0) {
    const [first] = gone;
    words.push(
      `${gone.join(', ')} ${gone.length === 1 ? 'was' : 'were'} declared lost (recovery epoch ${lost.get(first ?? '') ?? 0}) and must not come back: railkv recover plan --lost ${shellWord([...lost.keys()].sort().join(','))}`,
    );
  }
  return words.join('; ');
}
