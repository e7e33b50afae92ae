/** Ranks the replicas of each group in the directories of stopped nodes by their logs, and reads those logs. */
import { fail } from '../../../env/invariant.js';
import { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';
import { encodeEntry } from '../../../server/host/replica/raft-codec.js';
import type { NodeStore } from '../../../store/node-store.js';
import { surveyStores } from '../offline.js';
import { survivorsOf } from '../survey.js';

const READ_BYTES = 4 << 20;

/**
 * Returns the stores that have each group, with the newest log first. By Raft's election rule, that log has every entry that was committed before the
 * oldest image was taken, unless the replicas that had the entry are lost.
 */
export function newestReplicas(stores: readonly NodeStore[]): ReadonlyMap<GroupId, readonly NodeStore[]> {
  const groups = new Set(stores.flatMap((store) => store.replicas().map(({ group }) => group)));
  const storeOf = new Map(stores.map((store) => [store.identity.node, store]));
  return new Map(
    [...survivorsOf(surveyStores(stores, [...groups]))].map(([group, survivors]) => [
      group,
      survivors.flatMap(({ node }) => storeOf.get(node) ?? []),
    ]),
  );
}

/**
 * Yields the entries after the replica's checkpoint. That includes those beyond its commit index, because they may have been
 * acknowledged.
 */
export async function* unappliedEntries(
  store: NodeStore,
  group: GroupId,
): AsyncGenerator<Pick<pb.GroupLog, 'entries' | 'checksum'>> {
  const log = store.log.group(group);
  for (let after = store.state.openGroup(group).meta.applied.index; after < log.lastIndex();) {
    const { entries, chain } =
      (await log.readCommitted(after, log.lastIndex(), READ_BYTES)) ??
      fail(`group ${group} has no entry after its checkpoint at ${after}`);
    yield { entries: entries.map((entry) => new pb.Entry(encodeEntry(entry))), checksum: chain };
    after += entries.length;
  }
}
