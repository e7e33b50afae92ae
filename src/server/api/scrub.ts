/**
 * Admin.Scrub: reads the stored rows of this node's replicas to detect corruption. It verifies the checksum of each row, the
 * digest of each bucket (a set of rows that are stored together), and the sum of those digests. Like the background scrubber, it
 * halts a corrupt replica before a request needs the corrupt data.
 */

import { describe } from '../../env/describe.js';
import type { pb } from '../../proto/index.js';
import type { GroupId } from '../../raft/ids.js';
import { formatDigest } from '../../store/state/digest.js';
import type { NodeCore } from '../host/node/node-core.js';
import type { HostedReplica } from '../host/replica/hosted-replica.js';

export type ScrubCore = Pick<NodeCore, 'env' | 'host' | 'damaged' | 'checks' | 'background'>;

/** The interval between progress reports while one group is scrubbed. */
const PROGRESS_INTERVAL_MS = 500;

/**
 * @param asked The groups to scrub. If it is empty, every group on this node is scrubbed.
 * @throws RailkvError GROUP_NOT_FOUND
 */
export async function* scrub(
  core: ScrubCore,
  asked: readonly GroupId[],
): AsyncGenerator<pb.ScrubProgress.$Properties, void> {
  const here = [...core.host.replicas()].map(({ group }) => group);
  const groups = asked.length > 0 ? asked : [...here, ...core.damaged.keys()];
  for (const group of [...new Set(groups)].sort((a, b) => a - b)) {
    const replica = core.host.get(group);
    const damage = core.damaged.get(group);
    if (replica !== undefined) yield* scrubReplica(core, replica);
    else if (damage !== undefined) yield { group, done: true, damage };
    else if (asked.length > 0) throw core.checks.absent(group);
  }
}

async function* scrubReplica(
  core: ScrubCore,
  replica: HostedReplica,
): AsyncGenerator<pb.ScrubProgress.$Properties, void> {
  const { group } = replica;
  const { clock } = core.env;
  let reportedMs = clock.monotonicMs();
  let index = 0;
  let rows = 0;
  let bytes = 0;
  let digest = '';
  try {
    for await (const chunk of replica.state.exportSnapshot()) {
      index = chunk.header?.metadata?.index ?? index;
      for (const { key, value } of chunk.rows ?? []) {
        rows += 1;
        bytes += (key?.length ?? 0) + (value?.length ?? 0);
      }
      if (chunk.footer)
        digest = formatDigest({ high: chunk.footer.digestHigh ?? 0, low: chunk.footer.digestLow ?? 0 });
      await core.background.pauseAfter(chunk, 'bulk');
      if (clock.monotonicMs() - reportedMs < PROGRESS_INTERVAL_MS) continue;
      reportedMs = clock.monotonicMs();
      yield { group, rows, bytes, index };
    }
  } catch (error) {
    if (replica.closed) {
      yield {
        group,
        rows,
        bytes,
        index,
        done: true,
        skipped: 'the replica was removed from this node during the scrub',
      };
      return;
    }
    const damage = `the scrubber found damage: ${describe(error)}`;
    replica.halt(damage);
    yield { group, rows, bytes, index, done: true, damage };
    return;
  }
  yield { group, rows, bytes, index, done: true, digest };
}
