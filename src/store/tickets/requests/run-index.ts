/**
 * The index of a run's request records. It answers "has this request id run?" and "does this passenger have a ticket?" without reading
 * any order, and it says which rows have holds, records to sweep or outbox tasks.
 *
 * The index lists every row of records with the row's hash, so a row that is lost or outdated is detected when it is read. It takes
 * about ten bytes for each order, in pages that are rewritten only when one of their rows changes.
 *
 * The index is local to a node and outside the digest, so its layout never has to agree between replicas. It is written in the same
 * checkpoint as the rows, and its header (see `run.ts`) stores the digest of the rows that it describes. An index that is missing,
 * corrupt or outdated, as after a snapshot or a rollback to an older version, is rebuilt from the rows.
 */
import type { pb } from '../../../proto/index.js';
import type { BucketId, PagedStore, RowKey } from '../../state/bucket.js';
import {
  type BucketDigest,
  EMPTY_BUCKET,
  encodeBucketDigest,
  minusRow,
  plusRow,
} from '../../state/bucket-digest.js';
import { type Digest, rowHash } from '../../state/digest.js';
import { indexBucketOf, rowKey } from '../../state/physical-key.js';
import { indexPageRow } from '../buckets.js';
import {
  type IndexedRow,
  IndexPage,
  mergeSummaries,
  NO_SUMMARY,
  PAGE_ROWS_MAX,
  type Summary,
} from './run-index-page.js';
import { TermTable, termOf } from './term-table.js';

/**
 * How many lookups scan the index's pages before a hash table is built for them. Building the table costs about as much as this
 * many scans and takes four times the memory, so it pays off only for a run that is used more often before it is evicted.
 */
const SCANS_MAX = 32;

export type IndexHead = Pick<pb.RunIndexHead, 'seed' | 'pages' | 'pagesDigest'>;

export class RunIndex {
  readonly #bucket: BucketId;
  readonly #pages = new Map<number, IndexPage>();
  readonly #withRoom = new Set<IndexPage>();
  readonly #dirty = new Set<IndexPage>();
  #digest: BucketDigest = EMPTY_BUCKET;
  #nextNumber = 0;
  #table: TermTable | undefined;
  #scans = 0;
  /** The estimated size of the pages in memory. Undefined after a change, until it is measured again. */
  #bytes: number | undefined;

  /** Makes an empty index. */
  constructor(
    private readonly store: PagedStore,
    run: BucketId,
    private readonly seed: number,
  ) {
    this.#bucket = indexBucketOf(run);
  }

  /** @returns undefined if a page is missing, or the pages do not match the digest in `head` (the stored header of the index) */
  static read(store: PagedStore, run: BucketId, head: IndexHead): RunIndex | undefined {
    const index = new RunIndex(store, run, head.seed);
    for (const number of head.pages) {
      const value = store.read(index.#bucket, indexPageRow(number));
      if (value === undefined) return undefined;
      const page = IndexPage.decode(number, value);
      page.hash = index.#hashOf(page, value);
      index.#digest = plusRow(index.#digest, page.hash);
      index.#addPage(page);
    }
    return Buffer.compare(encodeBucketDigest(index.#digest), head.pagesDigest) === 0 ? index : undefined;
  }

  #hashOf({ number }: IndexPage, value: Uint8Array): Digest {
    return rowHash(rowKey(this.#bucket, indexPageRow(number)), value);
  }

  #addPage(page: IndexPage): IndexPage {
    this.#pages.set(page.number, page);
    this.#nextNumber = Math.max(this.#nextNumber, page.number + 1);
    if (page.rowCount < PAGE_ROWS_MAX) this.#withRoom.add(page);
    return page;
  }

  // --- lookups ---

  termOf(text: string): number {
    return termOf(text, this.seed);
  }

  /**
   * Calls `visit` for the rows that may contain this request key or passenger id, until it returns true. A hash collision can cause a
   * false positive, but no row is missed.
   */
  visitCandidates(text: string, visit: (row: IndexedRow) => boolean): void {
    const term = this.termOf(text);
    if (this.#table === undefined && this.#scans >= SCANS_MAX) this.#table = this.#buildTable();
    const numbers = this.#table === undefined ? this.#pages.keys() : this.#table.pagesOf(term);
    if (numbers === undefined) return;
    this.#scans += 1;
    this.#bytes = undefined;
    for (const number of numbers) if (this.#pages.get(number)?.visit(term, visit)) return;
  }

  #buildTable(): TermTable {
    const lists = [...this.#pages.values()].map((page) => ({ page: page.number, lists: page.termLists() }));
    let count = 0;
    for (const each of lists) for (const terms of each.lists) count += terms.length;
    const table = new TermTable(count);
    for (const each of lists)
      for (const terms of each.lists)
        for (let at = 0; at < terms.length; at += 1) table.add(terms[at]!, each.page);
    return table;
  }

  /** The rows whose summary passes a test. A page is unpacked only if its own summary passes it too. */
  *rowsWith(test: (summary: Summary) => boolean): Generator<IndexedRow> {
    this.#bytes = undefined;
    for (const page of this.#pages.values())
      if (test(page.summary)) for (const row of page.rows) if (test(row.summary)) yield row;
  }

  rowOn(page: number, key: RowKey): IndexedRow | undefined {
    return this.#pages.get(page)?.rows.find((row) => row.key === key);
  }

  get summary(): Summary {
    return mergeSummaries(Array.from(this.#pages.values(), ({ summary }) => summary));
  }

  // --- changes ---

  addRow(key: RowKey): IndexedRow {
    const page = this.#withRoom.values().next().value ?? this.#addPage(new IndexPage(this.#nextNumber));
    const row: IndexedRow = { key, page, hash: undefined, terms: [], summary: NO_SUMMARY, revision: 0 };
    if (page.rows.push(row) === PAGE_ROWS_MAX) this.#withRoom.delete(page);
    return row;
  }

  /** Indexes a request key or passenger id of a row, so that `visitCandidates` finds the row even before it is written. */
  addText(row: IndexedRow, text: string): void {
    const term = this.termOf(text);
    row.terms.push(term);
    this.#table?.add(term, row.page.number);
    if (this.#table?.isFull) this.#table = this.#buildTable();
  }

  setSummary(row: IndexedRow, summary: Summary): void {
    if (summary === row.summary) return;
    row.summary = summary;
    row.page.summaryChanged();
  }

  /** Records the hash of a row that was just written. An undefined hash means that the row was deleted. */
  rowWritten(row: IndexedRow, hash: Digest | undefined): void {
    const { page } = row;
    row.hash = hash;
    this.#dirty.add(page);
    this.#bytes = undefined;
    if (hash !== undefined) return;
    page.rows.splice(page.rows.indexOf(row), 1);
    page.summaryChanged();
    row.summary = NO_SUMMARY;
    this.#withRoom.add(page);
  }

  get dirtyPages(): number {
    return this.#dirty.size;
  }

  /** Writes the changed pages. All changed rows must be written first. @returns the page list and digest for the index's stored header */
  flush(): IndexHead {
    for (const page of this.#dirty) {
      const value = page.rowCount === 0 ? undefined : page.encode();
      if (page.hash !== undefined) this.#digest = minusRow(this.#digest, page.hash);
      page.hash = value && this.#hashOf(page, value);
      if (page.hash !== undefined) this.#digest = plusRow(this.#digest, page.hash);
      this.store.put(this.#bucket, indexPageRow(page.number), value);
      if (value !== undefined) continue;
      this.#pages.delete(page.number);
      this.#withRoom.delete(page);
    }
    this.#dirty.clear();
    return { seed: this.seed, pages: [...this.#pages.keys()], pagesDigest: encodeBucketDigest(this.#digest) };
  }

  weigh(): number {
    if (this.#bytes === undefined) {
      this.#bytes = 0;
      for (const page of this.#pages.values()) this.#bytes += page.weigh();
    }
    return this.#bytes + (this.#table?.bytes ?? 0);
  }
}
