/**
 * Splits a placement delta (an update of the routing table) into parts that each fit into a message, and reassembles them. The
 * receiver must apply nothing until it has all parts, because a key range that moved between two groups could otherwise belong to
 * both.
 */
import { pb } from '../proto/index.js';

type Delta = pb.PlacementDelta.$Properties;

/** The maximum encoded size of the groups in one part. */
export const PART_BYTES_MAX = 1_024 * 1_024;

/** Yields at least one part. The first part also carries all fields other than `groups`. */
export function* splitDelta({ groups, ...head }: Delta): Generator<Delta, void, undefined> {
  let part: Delta = head;
  let held: pb.GroupDescriptor.$Properties[] = [];
  let bytes = 0;
  for (const group of groups ?? []) {
    const more = pb.GroupDescriptor.encode(group).len;
    if (held.length > 0 && bytes + more > PART_BYTES_MAX) {
      yield { ...part, groups: held };
      part = { revision: head.revision ?? 0 };
      held = [];
      bytes = 0;
    }
    held.push(group);
    bytes += more;
  }
  yield { ...part, groups: held };
}

/** @param parts all parts of one delta, in order */
export function joinDelta(parts: readonly pb.PlacementDelta[]): pb.PlacementDelta | undefined {
  const [first] = parts;
  return first && new pb.PlacementDelta({ ...first, groups: parts.flatMap(({ groups }) => groups) });
}
