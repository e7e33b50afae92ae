/** One page of a run's index. A page stays packed, as it was read, until one of its rows is needed. */
import { pb } from '../../../proto/index.js';
import { fromLatin1, toLatin1 } from '../../latin1.js';
import type { RowKey } from '../../state/bucket.js';
import type { Digest } from '../../state/digest.js';
import { hasTasks, NO_TASKS, sumOf, type Tally } from '../orders/outbox.js';

/** Part of the index format. A page is rewritten whenever one of its rows changes, and each page costs one read when a run is loaded. */
export const PAGE_ROWS_MAX = 32;

/** The memory overhead of a page and of an unpacked row, without their terms (hashes of request and passenger ids). */
const PAGE_BYTES = 500;
const ROW_BYTES = 260;

/** The earliest deadlines and the task counts of some request records, available without reading them. A time of 0 means none. */
export interface Summary {
  /** The earliest time at which one of the records may be deleted. */
  readonly sweepMs: number;
  /** The earliest time at which a hold in these records expires. */
  readonly holdMs: number;
  readonly tasks: Tally;
}

export const NO_SUMMARY: Summary = { sweepMs: 0, holdMs: 0, tasks: NO_TASKS };

/** The earlier of two times, where 0 means none. */
export const earlier = (a: number, b: number): number => (a === 0 || (b !== 0 && b < a) ? b : a);

export function mergeSummaries(summaries: Iterable<Summary>): Summary {
  let sweepMs = 0;
  let holdMs = 0;
  const tallies: Tally[] = [];
  for (const summary of summaries) {
    sweepMs = earlier(sweepMs, summary.sweepMs);
    holdMs = earlier(holdMs, summary.holdMs);
    if (summary.tasks !== NO_TASKS) tallies.push(summary.tasks);
  }
  if (tallies.length > 0) return { sweepMs, holdMs, tasks: sumOf(tallies) };
  return sweepMs === 0 && holdMs === 0 ? NO_SUMMARY : { sweepMs, holdMs, tasks: NO_TASKS };
}

/** What the index knows about one row of request records. */
export interface IndexedRow {
  readonly key: RowKey;
  readonly page: IndexPage;
  /** Undefined until the row is first written. */
  hash: Digest | undefined;
  /**
   * Hashes of the row's request ids and of its passengers with live tickets. It may include outdated hashes until the row is
   * written.
   */
  terms: number[];
  summary: Summary;
  /** The highest revision of the row's orders. It is not part of `summary`, because most full rows must keep `NO_SUMMARY`. */
  revision: number;
}

export class IndexPage {
  /** The hash of the stored page; undefined if it is not stored. */
  hash: Digest | undefined;
  #packed: { readonly terms: Int32Array; readonly rows: string; readonly rowCount: number } | undefined;
  #rows: IndexedRow[] = [];
  #summary: Summary | undefined = NO_SUMMARY;

  constructor(readonly number: number) {}

  static decode(number: number, value: Uint8Array): IndexPage {
    const page = new IndexPage(number);
    const { terms: bytes, summary, rowCount, rows } = pb.RunIndexPage.decode(value);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const terms = new Int32Array(bytes.length >> 2);
    for (let at = 0; at < terms.length; at += 1) terms[at] = view.getInt32(4 * at, true);
    page.#packed = { terms, rows: toLatin1(rows), rowCount };
    page.#summary = decodeSummary(summary);
    return page;
  }

  get rowCount(): number {
    return this.#packed?.rowCount ?? this.#rows.length;
  }

  get summary(): Summary {
    this.#summary ??= mergeSummaries(this.#rows.map(({ summary }) => summary));
    return this.#summary;
  }

  /** Call it after a row was removed or got another summary. */
  summaryChanged(): void {
    this.#summary = undefined;
  }

  /** Unpacks the page. */
  get rows(): IndexedRow[] {
    const packed = this.#packed;
    if (packed === undefined) return this.#rows;
    this.#packed = undefined;
    let start = 0;
    for (const row of pb.RunIndexRows.decode(Buffer.from(packed.rows, 'latin1')).rows) {
      const terms: number[] = [];
      for (const end = start + row.termCount; start < end; start += 1) terms.push(packed.terms[start]!);
      this.#rows.push({
        key: toLatin1(row.key),
        page: this,
        hash: { high: row.hashHigh, low: row.hashLow },
        terms,
        summary: decodeSummary(row.summary),
        revision: row.revision,
      });
    }
    return this.#rows;
  }

  /**
   * Calls `visit` for the rows that contain `term` (the hash of a request or passenger id), until it returns true. The newest row comes
   * first, because most commands concern recent orders. The page is unpacked only if a row matches.
   */
  visit(term: number, visit: (row: IndexedRow) => boolean): boolean {
    if (this.#packed?.terms.includes(term) === false) return false;
    const { rows } = this;
    for (let at = rows.length - 1; at >= 0; at -= 1)
      if (rows[at]!.terms.includes(term) && visit(rows[at]!)) return true;
    return false;
  }

  /** The terms (id hashes) of all rows: one list if the page is packed, and otherwise one list for each row. */
  termLists(): readonly ArrayLike<number>[] {
    return this.#packed === undefined ? this.#rows.map(({ terms }) => terms) : [this.#packed.terms];
  }

  weigh(): number {
    if (this.#packed !== undefined)
      return PAGE_BYTES + this.#packed.terms.byteLength + this.#packed.rows.length;
    let bytes = PAGE_BYTES;
    for (const { key, terms } of this.#rows) bytes += ROW_BYTES + key.length + 8 * terms.length;
    return bytes;
  }

  encode(): Uint8Array {
    const { rows } = this;
    const terms = Buffer.allocUnsafe(4 * rows.reduce((count, row) => count + row.terms.length, 0));
    const view = new DataView(terms.buffer, terms.byteOffset, terms.length);
    let at = 0;
    const encoded = rows.map((row): pb.RunIndexRows.Row => {
      for (const term of row.terms) {
        view.setInt32(at, term, true);
        at += 4;
      }
      return {
        key: fromLatin1(row.key),
        hashHigh: row.hash?.high ?? 0,
        hashLow: row.hash?.low ?? 0,
        termCount: row.terms.length,
        summary: encodeSummary(row.summary),
        revision: row.revision,
      };
    });
    return pb.RunIndexPage.encode({
      terms,
      summary: encodeSummary(this.summary),
      rowCount: rows.length,
      rows: pb.RunIndexRows.encode({ rows: encoded }).finish(),
    }).finish();
  }
}

function encodeSummary(summary: Summary): pb.RunIndexSummary | null {
  if (summary === NO_SUMMARY) return null;
  const { sweepMs, holdMs, tasks } = summary;
  return { sweepMs, holdMs, owes: [...tasks.counts], owedSinceMs: [...tasks.sinceMs] };
}

function decodeSummary(summary: pb.RunIndexSummary | null | undefined): Summary {
  if (!summary) return NO_SUMMARY;
  const tasks = { counts: summary.owes, sinceMs: summary.owedSinceMs };
  return {
    sweepMs: summary.sweepMs,
    holdMs: summary.holdMs,
    tasks: hasTasks(tasks) ? tasks : NO_TASKS,
  };
}
