/**
 * The empty marker rows that record which entry formats a ticket group has begun to use. Behaviour of such a format must depend on
 * its marker and never on the format of the current entry, because entries that only process deadlines always have format 1.
 */

import type { RowKey } from '../state/bucket.js';
import { MARKER_ROWS } from '../state/key-bytes.js';
import { type GroupRules, groupRulesOf } from './group-rules.js';

/** A marker's key is one lowercase letter. */
const bitOf = (row: RowKey): number => 1 << (row.charCodeAt(0) - 'a'.charCodeAt(0));

/** Groups with the same markers share their rules. The keys are bit masks of the markers. */
const RULES = new Map<number, GroupRules>();

const rulesWith = (bits: number): GroupRules =>
  RULES.getOrInsertComputed(bits, () => groupRulesOf((row) => (bits & bitOf(row)) !== 0));

export class FormatMarkers {
  #bits = 0;
  #rules = rulesWith(0);
  #added: RowKey[] = [];
  #lastList: readonly RowKey[] | undefined;

  get rules(): GroupRules {
    return this.#rules;
  }

  get rows(): Iterable<RowKey> {
    return [...MARKER_ROWS].filter((row) => this.has(row));
  }

  has(row: RowKey): boolean {
    return (this.#bits & bitOf(row)) !== 0;
  }

  add(row: RowKey): void {
    if (this.has(row)) return;
    this.#set(row);
    this.#added.push(row);
  }

  #set(row: RowKey): void {
    this.#bits |= bitOf(row);
    this.#rules = rulesWith(this.#bits);
  }

  /** Skips the list if it is the previous one, because nearly every entry has the format of the entry before it. */
  addAll(rows: readonly RowKey[]): void {
    if (rows !== this.#lastList) for (const row of rows) this.add(row);
    this.#lastList = rows;
  }

  /** Loads a stored row of the group. @returns false if the row is not a marker */
  adoptRow(row: RowKey): boolean {
    if (!MARKER_ROWS.has(row)) return false;
    this.#set(row);
    return true;
  }

  /** Returns the markers that were added since the last call, which the caller must write. */
  takeAdded(): readonly RowKey[] {
    const added = this.#added;
    this.#added = [];
    return added;
  }
}
