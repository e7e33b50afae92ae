/**
 * Groups the changes of consecutive segments into the operations that an operator would recognise, such as one import or one deletion.
 *
 * For example, a deletion of 1,000 keys may be spread over three segments, with 4, 900 and 96 keys. The first is too small to be listed,
 * and the second is not. The list gets one entry for all three, whose point lies before the first, because a restore to a later point
 * would lack 4 keys.
 */
import { addChanges, type Changes, noChanges } from './segment-changes.js';
import type { Point, Segment } from './segments.js';

/** Changes that follow each other within this time are listed as one, because an import spans many segments. */
const SAME_CHANGE_MS = 3_000;
/** A segment that deletes this many keys is listed. */
const DELETED_MIN = 10;

export interface ListedChange extends Changes {
  readonly atMs: number;
  /** The last restorable exact point that does not contain the change. */
  readonly before: Point | undefined;
}

/** Names the kinds of change for which a segment is listed. Ordinary writes and purchases are not among them. */
function listedKindsOf({ published, amended, cancelled, erased, deleted }: Changes): string[] {
  const has = {
    import: published > 0,
    amendment: amended.size > 0,
    cancellation: cancelled.size > 0,
    erasure: erased.size > 0,
    deletion: deleted >= DELETED_MIN,
  };
  return Object.entries(has).flatMap(([kind, isPresent]) => (isPresent ? kind : []));
}

export class ChangeList {
  readonly changes: ListedChange[] = [];
  /** The newest entry, with the kinds and the time of its last segment. */
  #latest: { readonly entry: ListedChange; readonly kinds: string; readonly atMs: number } | undefined;
  /** The previous segment, if it deleted some keys and was not listed. */
  #smallDeletion: ListedChange | undefined;

  /** @param before The last restorable exact point before the segment. */
  add(segment: Pick<Segment, 'logs'>, atMs: number, before: Point | undefined): void {
    const own: ListedChange = { ...addChanges(noChanges(), segment), atMs, before };
    const kinds = listedKindsOf(own);
    const [latest, smallDeletion] = [this.#latest, this.#smallDeletion];
    this.#smallDeletion = kinds.length === 0 && own.deleted > 0 ? own : undefined;
    if (kinds.length === 0) return;

    const isRecent = (earlier: { readonly atMs: number }): boolean => atMs - earlier.atMs <= SAME_CHANGE_MS;
    let entry = own;
    if (latest?.kinds === kinds.join() && isRecent(latest)) entry = latest.entry;
    else if (kinds.includes('deletion') && smallDeletion && isRecent(smallDeletion)) entry = smallDeletion;
    if (entry !== own) addChanges(entry, segment);
    if (entry !== latest?.entry) this.changes.push(entry);
    this.#latest = { entry, kinds: kinds.join(), atMs };
  }
}
