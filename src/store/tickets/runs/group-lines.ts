/**
 * The list of a group's rail lines, stored as one row for each line. A restarted replica uses it to load the index of each line.
 * A line's row also stores the latest date on which one of its runs was retired (archived and deleted), and in a shared
 * group the line's removal mark (see `Revisions.removed`).
 */

import { fail } from '../../../env/invariant.js';
import { pb } from '../../../proto/index.js';
import { REFUND_MAY_FAIL_MS } from '../../../rules/trains/run-limits.js';
import type { BucketId, PutRow } from '../../state/bucket.js';
import { groupLineRow, lineBucket } from '../buckets.js';

interface GroupLine {
  readonly bucket: BucketId;
  /** The latest date of a retired run, or empty if there is none. */
  readonly retiredUntil: string;
  /** The highest revision of a removed order, or 0 if the group's own mark covers all of them. */
  readonly removed: number;
  /** No retired run has moved money after this time. It is 0 if that is unknown. */
  readonly retiredRefundMs: number;
}

export class GroupLines {
  readonly #lines = new Map<string, GroupLine>();
  readonly #dirty = new Set<string>();

  adoptRow(value: Uint8Array): void {
    const { line, retiredUntil, removed, retiredRefundMs } = pb.GroupLineRow.decode(value);
    this.#lines.set(line, { bucket: lineBucket(line), retiredUntil, removed, retiredRefundMs });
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

  /**
   * Returns a time after which no retired run of the line has moved money. A run that was retired without that record had its last
   * refund at least `REFUND_MAY_FAIL_MS` ago.
   */
  retiredRefundMs(line: string, nowMs: number): number {
    const listed = this.#lines.get(line);
    return listed?.retiredUntil ? listed.retiredRefundMs || nowMs - REFUND_MAY_FAIL_MS : 0;
  }

  /** Call it before `add` lists the date of the run that is being retired. */
  noteRetiredRefund(line: string, refundedMs: number, nowMs: number): void {
    const listed = this.#lines.get(line) ?? fail('a run of a line that is not listed was retired');
    const retiredRefundMs = Math.max(1, refundedMs, this.retiredRefundMs(line, nowMs));
    this.#lines.set(line, { ...listed, retiredRefundMs });
    this.#dirty.add(line);
  }

  /** Lists the line if it is new. @param retiredDate the date of a run that is being retired */
  add(line: string, retiredDate = ''): void {
    if (this.#lines.has(line) && retiredDate <= this.retiredUntil(line)) return;
    this.#lines.set(line, {
      bucket: lineBucket(line),
      retiredUntil: retiredDate,
      retiredRefundMs: this.#lines.get(line)?.retiredRefundMs ?? 0,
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
      retiredRefundMs: this.#lines.get(line)?.retiredRefundMs || null,
      removed: this.removed(line),
    }).finish();
  }

  flush(put: PutRow): void {
    for (const line of this.#dirty)
      put(groupLineRow(line), this.#lines.has(line) ? this.encodeRow(line) : undefined);
    this.#dirty.clear();
  }
}
