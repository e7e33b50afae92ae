/**
 * The list of a group's rail lines, stored as one row for each line. A restarted replica uses it to load the index of each line.
 * A line's row also stores the latest date on which one of its runs was retired (archived and deleted).
 */
import { pb } from '../../../proto/index.js';
import type { BucketId, PutRow } from '../../state/bucket.js';
import { groupLineRow, lineBucket } from '../buckets.js';

interface GroupLine {
  readonly bucket: BucketId;
  /** The latest date of a retired run, or empty if there is none. */
  readonly retiredUntil: string;
}

export class GroupLines {
  readonly #lines = new Map<string, GroupLine>();
  readonly #dirty = new Set<string>();

  adoptRow(value: Uint8Array): void {
    const { line, retiredUntil } = pb.GroupLineRow.decode(value);
    this.#lines.set(line, { bucket: lineBucket(line), retiredUntil });
  }

  /** The names, sorted. */
  get names(): string[] {
    return [...this.#lines.keys()].sort();
  }

  values(): Iterable<GroupLine> {
    return this.#lines.values();
  }

  retiredUntil(line: string): string {
    return this.#lines.get(line)?.retiredUntil ?? '';
  }

  /** Lists the line if it is new. @param retiredDate the date of a run that is being retired */
  add(line: string, retiredDate = ''): void {
    if (this.#lines.has(line) && retiredDate <= this.retiredUntil(line)) return;
    this.#lines.set(line, { bucket: lineBucket(line), retiredUntil: retiredDate });
    this.#dirty.add(line);
  }

  remove(line: string): void {
    if (this.#lines.delete(line)) this.#dirty.add(line);
  }

  encodeRow(line: string): Uint8Array {
    return pb.GroupLineRow.encode({ line, retiredUntil: this.retiredUntil(line) }).finish();
  }

  flush(put: PutRow): void {
    for (const line of this.#dirty)
      put(groupLineRow(line), this.#lines.has(line) ? this.encodeRow(line) : undefined);
    this.#dirty.clear();
  }
}
