/** Refuses the commands that a cluster of a release before 0.9 would accept without their effect. */
import { viewCluster } from '../health/cluster-view.js';
import { ONE_STOP, olderNodes } from '../health/older-release.js';
import { CommandFailed } from '../text/command-failed.js';
import type { Invocation } from './invocation.js';

/**
 * @param because Why the command cannot work there, as a clause.
 * @throws CommandFailed VERSION_TOO_OLD
 */
export async function refuseOlderRelease(
  invocation: Invocation,
  because: string,
  next: string,
): Promise<void> {
  const { nodes } = await viewCluster(await invocation.client(), invocation.call, { groups: false });
  const older = olderNodes(nodes);
  if (older.length > 0)
    throw new CommandFailed(
      'VERSION_TOO_OLD',
      `nothing was changed, because a release before 0.9 runs on ${older.join(', ')}, and ${because}`,
      { next: `${next}: ${ONE_STOP}` },
    );
}
