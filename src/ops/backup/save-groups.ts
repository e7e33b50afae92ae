/**
 * Exports every group of a running cluster, each at its own log index.
 *
 * The placement driver (group 0) is saved first, because it lists the groups. If a group splits in the meantime, its file no
 * longer matches that list, so the placement driver and the affected groups are saved again.
 *
 * The plain keys are saved last, because they contain the buyers' order lists. An order is listed before its payment begins, so the
 * snapshot then lists every paid order that it contains.
 */

import { type RailkvClient, RailkvError } from '../../client/index.js';
import { isPlainSpace } from '../../proto/keys.js';
import { groupsOfRows, takePlacementRows } from '../../server/recovery/restore.js';
import type { PlacedGroup } from '../../shard/descriptor.js';
import { CommandFailed } from '../../text/command-failed.js';
import type { BackupJob } from './backup-job.js';
import type { Chunk, GroupWriter } from './group-file.js';
import type { SavedGroup } from './manifest.js';

/** The maximum number of passes. Another pass is needed when a group split during the previous one. */
const PASSES_MAX = 5;
const ATTEMPTS = 3;

/**
 * @param minIndex The least index at which to save each group, which wakes no group. A group that is not listed, or that has to be saved
 *   again, is read linearizably instead.
 * @param isUrgent Whether busy nodes must export at full speed. It is called for each group, because a save can become urgent.
 * @returns the groups, sorted by id
 */
export async function saveGroups(
  job: Pick<BackupJob, 'progress'>,
  client: RailkvClient,
  minIndex: ReadonlyMap<number, { readonly index: number }>,
  write: GroupWriter,
  isUrgent: () => boolean = () => false,
): Promise<SavedGroup[]> {
  const saved = new Map<number, SavedGroup>();
  const save = async (group: number, seen: (chunk: Chunk) => void): Promise<void> => {
    const index = saved.has(group) ? undefined : minIndex.get(group)?.index;
    const freshness = index === undefined ? { confirmed: true } : { minIndex: index };
    const read = (node: string) =>
      write(group, client.cluster.exportReplica(node, group, { ...freshness, urgent: isUrgent() }), seen);
    saved.set(group, await fromAnyReplica(client, group, read));
  };
  for (let pass = 0; pass < PASSES_MAX; pass += 1) {
    const rows = new Map<string, Uint8Array>();
    await save(0, (chunk) => takePlacementRows(rows, chunk));
    const placed = groupsOfRows(rows).filter(({ group }) => group !== 0);
    const open = [
      ...placed.filter((group) => !hasPlainKeys(group) && !fits(group, saved.get(group.group))),
      ...placed.filter(hasPlainKeys),
    ];
    const progress = job.progress('saving groups', open.length);
    try {
      for (const [done, { group }] of open.entries()) {
        progress.update(done, `group ${group}`);
        await save(group, () => {});
      }
      progress.update(open.length);
    } finally {
      progress.stop();
    }
    if (placed.every((group) => fits(group, saved.get(group.group))))
      return [...saved.values()].sort((a, b) => a.group - b.group);
  }
  throw new CommandFailed('SNAPSHOT_UNFINISHED', 'groups were split faster than they could be saved', {
    next: 'save again when fewer groups are being split',
  });
}

const hasPlainKeys = ({ range }: PlacedGroup): boolean => isPlainSpace(range.start);

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/**
 * True if a group's file covers exactly the key range that the saved placement driver assigns to it. If this holds for all
 * groups, the snapshot has no gap and no overlap.
 */
const fits = ({ range, epoch }: PlacedGroup, saved: SavedGroup | undefined): boolean =>
  saved !== undefined &&
  saved.rangeStart === hex(range.start) &&
  saved.rangeEnd === hex(range.end) &&
  saved.rangeVersion === epoch.rangeVersion;

/** Saves one group. It prefers a follower, to spare the leader, and tries the other replicas if that fails. */
async function fromAnyReplica(
  client: RailkvClient,
  group: number,
  read: (node: string) => Promise<SavedGroup>,
): Promise<SavedGroup> {
  let last: RailkvError | undefined;
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const [route] = await client.cluster.routes({ groups: [group] });
    const replicas = [...(route?.replicas ?? [])].sort(
      (a, b) =>
        Number(a.replicaId === route?.leaderReplicaId) - Number(b.replicaId === route?.leaderReplicaId),
    );
    for (const { nodeId } of replicas) {
      try {
        return await read(nodeId);
      } catch (error) {
        if (!(error instanceof RailkvError) || error.retry === 'never') throw error;
        last = error;
      }
    }
  }
  throw last ?? new CommandFailed('GROUP_NOT_FOUND', `no node has a replica of group ${group}`);
}
