/** Finds a group that would resume its sale on one disk before a command has changed anything. Nodes refuse that only from level 33. */
import { namedGroups, stopsSales, surveyLosses } from '../../../client/admin/possible-losses.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import { isSingleCopy, singleCopyFault } from '../../../rules/cluster/single-copy.js';
import { CommandFailed } from '../../../text/command-failed.js';
import type { Invocation } from '../../invocation.js';

export const SINGLE_COPY_HELP =
  'after a recovery: resume the sale although one lost disk would lose new sales';

/** @throws CommandFailed UNUSABLE if a stopped group has an ack quorum of 1, and the cluster's default is higher */
export async function checkRedundancy({ client, call }: Invocation): Promise<void> {
  const railkv = await client();
  const stopped = (await surveyLosses(railkv)).losses.filter(
    (loss) => stopsSales(loss) && loss.group !== PLACEMENT_GROUP,
  );
  if (stopped.length === 0) return;
  const { defaultAckQuorum } = await railkv.cluster.describe(call);
  const leaders = new Set(stopped.flatMap(({ leaderNode }) => leaderNode ?? []));
  const statuses = await Promise.all(
    [...leaders].map((node) => railkv.cluster.nodeStatus(node, { ...call, groups: true })),
  );
  const single = new Set(
    statuses
      .flatMap(({ groups }) => groups)
      .filter(
        ({ role, configuration }) =>
          role === 'leader' && isSingleCopy(configuration.ackQuorum, defaultAckQuorum),
      )
      .map(({ group }) => group),
  );
  const groups = stopped.map(({ group }) => group).filter((group) => single.has(group));
  if (groups.length > 0)
    throw new CommandFailed(
      'UNUSABLE',
      `nothing was changed, because ${singleCopyFault(namedGroups(groups))}`,
      {
        next: 'replace the lost nodes, and repeat the command once railkv group list shows a higher ack quorum; to sell before that, add --single-copy',
      },
    );
}
