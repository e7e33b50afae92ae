/** `railkv node compact`: makes a running node free the disk space of its deleted rows. */
import type { CompactProgress } from '../../../client/index.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { formatBytes } from '../../../text/format.js';
import type { Invocation, Result } from '../../invocation.js';
import { startProgress } from '../../output/progress.js';

export async function compactNode(invocation: Invocation, nodeId: string): Promise<Result> {
  const { cluster } = await invocation.client();
  const meter = startProgress(invocation.terminal, `compacting ${nodeId}`, 100);
  let last: CompactProgress | undefined;
  try {
    for await (last of cluster.compact(nodeId, invocation.call)) meter.update(last.percent);
  } finally {
    meter.stop();
  }
  const { complete = false, freedBytes = 0, diskBytes = 0, corruptTable } = last ?? {};
  const cause = corruptTable
    ? `${corruptTable}. Replace the node as railkv status describes`
    : `${nodeId} is stopping or has no disk space to compact in. Free some space on its disk, and repeat the command`;
  return {
    human: `${nodeId} freed ${formatBytes(freedBytes)}, and its databases now take ${formatBytes(diskBytes)}\n`,
    ...(!complete && {
      aside: `warning: the compaction ended early, because ${cause}\n`,
    }),
    json: { nodeId, complete, freedBytes, diskBytes },
    exitCode: complete ? EXIT.ok : EXIT.attention,
  };
}
