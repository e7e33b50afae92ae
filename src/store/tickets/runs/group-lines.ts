/**
 * The list of a group's rail lines, stored as one row for each line. A restarted replica uses it to load the index of each line.
 * A line's row also stores the latest date on which one of its runs was retired (archived and deleted), and in a shared
 * group the line's removal mark (see `Revisions.removed`).
 */

import { fail } from '../../../env/invariant.js';
import { pb } from '../../../proto/index.js';
import type { BucketId, PutRow } from '../../state/bucket.js';
import { groupLineRow, lineBucket } from '../buckets.js';

interface GroupLine {
  readonly bucket: BucketId;
  /** The latest date of a retired run, or empty if there is none. */
  readonly retiredUntil: string;
  /** The highest revision of a removed order, or 0 if the group's own mark covers all of them. */
  readonly removed: number;
}

export class GroupLines {
  readonly #lines = new Map<string, GroupLine>();
  readonly #dirty = new Set<string>();

  adoptRow(value: Uint8Array): void {
    const { line, retiredUntil, removed } = pb.GroupLineRow.decode(value);
    this.#lines.set(line, { bucket: lineBucket(line), retiredUntil, removed });
  }

  /** The names, sorted. */
  get names(): string[] {
    return [...this.#lines.keys()].sort();
  }

  values(): Iterable<GroupLine> {
    return this.#lines.values();
  }

  has(line: string): boolean {
    return this.#lines.has(line);
  }

  removed(line: string): number {
    return this.#lines.get(line)?.removed ?? 0;
  }

  noteRemoved(line: string, revision: number): void {
    const listed = this.#lines.get(line) ?? fail('an order was removed from a line that is not listed');
    if (revision <= listed.removed) return;
    this.#lines.set(line, { ...listed, removed: revision });
    this.#dirty.add(line);
  }

  retiredUntil(line: string): string {
    return this.#lines.get(line)?.retiredUntil ?? '';
  }

  /** Lists the line if it is new. @param retiredDate the date of a run that is being retired */
  add(line: string, retiredDate = ''): void {
    if (this.#lines.has(line) && retiredDate <= this.retiredUntil(line)) return;
    this.#lines.set(line, {
      bucket: lineBucket(line),
      retiredUntil: retiredDate,
      removed: this.removed(line),
    });
    this.#dirty.add(line);
  }

  remove(line: string): void {
    if (this.#lines.delete(line)) this.#dirty.add(line);
  }

  encodeRow(line: string): Uint8Array {
    return pb.GroupLineRow.encode({
      line,
      retiredUntil: this.retiredUntil(line),
      removed: this.removed(line),
    }).finish();
  }

  flush(put: PutRow): void {
    for (const line of this.#dirty)
      put(groupLineRow(line), this.#lines.has(line) ? this.encodeRow(line) : undefined);
    this.#dirty.clear();
  }
}
