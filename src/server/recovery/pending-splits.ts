/** Finds the splits among the entries that a replica has not applied. A takeover commits them, so its plan must know of them. */
import { pb } from '../../proto/index.js';
import { compareKeys, inRange } from '../../proto/keys.js';
import { entryFormat, KEY_RANGES_ENTRY_FORMAT, SPLIT_ENTRY_FORMAT } from '../../proto/versions.js';
import { isPlacement } from '../host/new-group.js';
import type { HostedReplica } from '../host/replica/hosted-replica.js';

const READ_BYTES = 2 ** 20;

/** A split takes effect only in the epoch for which it was planned, so the epoch is followed from entry to entry. */
export async function pendingSplits({
  group,
  log,
  meta,
  applied,
}: Pick<HostedReplica, 'group' | 'log' | 'meta' | 'applied'>): Promise<pb.PendingSplit[]> {
  const found: pb.PendingSplit[] = [];
  const last = isPlacement(group) ? 0 : log.lastIndex();
  let { confVersion, rangeVersion } = meta.epoch;
  const { start } = meta.range;
  let { end } = meta.range;
  for (let after = applied.index; after < last;) {
    const read = await log.readCommitted(after, last, READ_BYTES);
    if (read === undefined) break; // The replica has applied and compacted the entries meanwhile.
    for (const { index, term, type, data } of read.entries) {
      after = index;
      if (type === 'confChange') confVersion += 1;
      const split = type === 'confChange' ? undefined : splitIn(data);
      if (split?.confVersion !== confVersion || split.rangeVersion !== rangeVersion) continue;
      const key = Uint8Array.from(split.key);
      if (compareKeys(key, start) <= 0 || !inRange(key, start, end)) continue;
      rangeVersion += 1;
      const birth = {
        child: split.child,
        range: { start: key, end },
        replicas: split.replicas,
        rangeVersion,
      };
      found.push({ birth, index, term });
      end = key;
    }
  }
  return found;
}

function splitIn(data: Uint8Array): pb.SplitOrder | undefined {
  const format = entryFormat(data);
  if (format !== SPLIT_ENTRY_FORMAT && format !== KEY_RANGES_ENTRY_FORMAT) return undefined;
  return pb.CommandEntry.decode(data).split ?? undefined;
}
