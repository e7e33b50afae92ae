/**
 * A boot record describes how far one copy of a node's data directory had come. Comparing two records of the same node shows whether
 * they belong to one history, or whether the directory was reverted to an image in between.
 *
 * A *boot* is one start of a node's process. It has a number (the incarnation) and a random id. A *batch* is one synced write of the
 * log, and batches are numbered across boots. A missing id or number means "unknown", and never counts as a difference.
 */

export interface BootRecord {
  /** The number of the latest boot. */
  readonly incarnation: number;
  /** The ids of the latest boot and of those before it, newest first. 0 means unknown. */
  readonly bootIds: readonly number[];
  /** For each of those boots, the batch at which the boot before it had ended. The list may be shorter than `bootIds`. */
  readonly starts: readonly number[];
  /** The highest batch that is known to be synced in the latest boot. */
  readonly batch: number;
  /** The latest boot that is known to have exchanged votes or entries with a peer, or 0. */
  readonly joined: number;
}

export const bootIdAt = ({ incarnation, bootIds }: BootRecord, boot: number): number =>
  bootIds[incarnation - boot] ?? 0;

/** Returns the batch that a boot is known to have reached. */
const reached = ({ incarnation, starts, batch }: BootRecord, boot: number): number =>
  boot === incarnation ? batch : (starts[incarnation - boot - 1] ?? 0);

/**
 * Returns the highest batch that a boot can have reached. A boot that has left the list ended no later than the oldest listed boot
 * started. An image that is started any number of times without writing therefore keeps its exact end.
 */
const end = ({ incarnation, starts }: BootRecord, boot: number): number =>
  boot >= incarnation
    ? Number.POSITIVE_INFINITY
    : (starts[incarnation - boot - 1] ?? starts.at(-1) ?? Number.POSITIVE_INFINITY);

function idsDiffer(a: BootRecord, b: BootRecord, boot: number): boolean {
  const [one, other] = [bootIdAt(a, boot), bootIdAt(b, boot)];
  return one !== 0 && other !== 0 && one !== other;
}

/**
 * Returns why no single directory can have had both records, or undefined if one record may continue the other. Each kind of
 * image needs its own check:
 * - The image is taken while the node is stopped after boot 2. The node runs boot 3, is reverted, and runs another boot 3. A
 *   peer that knew the first sees two ids for one boot.
 * - The image is taken during boot 2, at batch 12. The node continues to batch 41, is reverted, and starts boot 3. All ids
 *   agree, because the image has that of boot 2. But boot 3 starts from batch 12, and a peer knows that boot 2 reached batch
 *   41.
 */
export function forkOf(a: BootRecord, b: BootRecord): string | undefined {
  const [older, newer] = a.incarnation <= b.incarnation ? [a, b] : [b, a];
  const boot = older.incarnation;
  if (idsDiffer(a, b, boot)) return `two different processes had its boot ${boot}`;
  const ended = end(newer, boot);
  return older.batch > ended
    ? `its boot ${boot} synced batch ${older.batch} of the log, but a later boot started from batch ${ended}`
    : undefined;
}

/** Whether the copy `own` may have given votes or acknowledgements after its history parted from that of the copy `other`. */
export function hasOwnWork(own: BootRecord, other: BootRecord): boolean {
  if (own.joined > other.incarnation || idsDiffer(own, other, own.joined)) return true;
  const oldest = own.incarnation - own.starts.length;
  for (let boot = Math.min(own.incarnation, other.incarnation); boot >= oldest; boot -= 1)
    if (!idsDiffer(own, other, boot) && reached(own, boot) > end(other, boot)) return true;
  return false;
}

/** Combines two records of one history. @returns `known` itself if `heard` adds nothing */
export function advance(known: BootRecord, announced: BootRecord): BootRecord {
  const joined = Math.max(known.joined, announced.joined);
  if (announced.incarnation > known.incarnation) return { ...announced, joined };
  const batch =
    announced.incarnation === known.incarnation ? Math.max(known.batch, announced.batch) : known.batch;
  return batch === known.batch && joined === known.joined ? known : { ...known, batch, joined };
}
