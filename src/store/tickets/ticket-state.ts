/** Everything a ticket group's machine has decoded: the group's clock, its lines, runs and plain keys. Loads nothing itself;
 *  says what is missing. Commands change it, reads look at it. */

import { fail } from '../../env/invariant.js';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { SPACE_LINES } from '../../proto/keys.js';
import type { GroupId } from '../../raft/ids.js';
import type { BucketId, BucketStore, RowKey, Rows } from '../bucket.js';
import type { GroupRange } from '../state-machine.js';
import {
  BUCKET_GROUP,
  BUCKET_LINE,
  BUCKET_PLAIN,
  eventRow,
  eventsBucket,
  groupBucket,
  groupLineRow,
  lineBucket,
  lineRouteSpan,
  plainBucket,
  ROW_CLOCK,
  ROW_LEDGER,
  runBucket,
} from './buckets.js';
import { undamaged } from './damage.js';
import { DueRuns } from './due-runs.js';
import { ENTRY_EVENT_DELETES_MAX, EVENT_ENTRIES_KEPT, NOT_AFTER_AHEAD_MS_MAX } from './limits.js';
import { LineIndex } from './line-index.js';
import { heldUntilMs } from './order.js';
import { GroupOwes } from './owed-orders.js';
import { PlainBucket } from './plain-keys.js';
import { Run } from './run.js';
import { splitTrain, trainRowIn } from './train-rows.js';

/** A few milliseconds of encoding. */
const FLUSH_COMMANDS = 1_000;

/** Whether any key of the line lies in the range. A split may cut a line between two trains. */
function overlaps(line: string, start: string, end: string): boolean {
  const [from, to] = lineRouteSpan(line);
  return to > start && (end === '' || from < end);
}

const foreign = (): RailkvError => new RailkvError('EPOCH_STALE', 'another group holds what is asked for');

export class TicketState {
  /** Effective time of the last entry. */
  timeMs = 0;
  /** What had a notAfter up to this may be done and forgotten, or was refused as too late; 0: not known. */
  forgottenMs = 0;
  /** Whether orders note what happens to them until their buyer was told. */
  notes = false;
  #eventsFrom = 0;
  #rangeStart = '';
  #rangeEnd = '';
  range: GroupRange;

  #clockKnown = false;
  #clockDirty = false;
  /** Whether some order has, or had, what programs before it do not know. */
  #hasLedger = false;
  #ledgerDirty = false;
  /** Lines with runs, and the bucket of each. */
  readonly #lineNames = new Map<string, BucketId>();
  readonly #dirtyLineNames = new Set<string>();
  readonly #lines = new Map<BucketId, LineIndex>();
  readonly #runs = new Map<BucketId, Run>();
  readonly #plains = new Map<BucketId, PlainBucket>();
  readonly dueRuns = new DueRuns();
  readonly owes = new GroupOwes();
  readonly #touched = new Set<Run | PlainBucket | LineIndex>();
  /** Runs in which orders were placed since their full rows were encoded. */
  readonly #selling = new Set<Run>();
  #uses = 0;
  /** Commands applied since the last flush. */
  #unflushed = 0;

  constructor(
    readonly group: GroupId,
    private readonly store: BucketStore,
    range: GroupRange,
  ) {
    this.range = range;
    this.setRange(range);
  }

  // --- range ---

  setRange(range: GroupRange): void {
    this.range = range;
    this.#rangeStart = Buffer.from(range.start).toString('latin1');
    this.#rangeEnd = Buffer.from(range.end).toString('latin1');
  }

  /** @param key a routed key as a latin1 string, whose order is byte order */
  owns(key: string): boolean {
    return key >= this.#rangeStart && (this.#rangeEnd === '' || key < this.#rangeEnd);
  }

  /** Rows of a key that another group holds stand in the same database, and are none of this group's: they must not be loaded
   *  here, whatever route the caller believed in. @throws RailkvError EPOCH_STALE */
  refuseForeign(key: string): void {
    if (!this.owns(key)) throw foreign();
  }

  /** Encodes everything as the two halves of the range will have it; afterwards this state is done with.
   *  @returns the group rows of the child */
  split(parent: GroupRange, child: GroupRange): Rows {
    this.flush();
    const cut = Buffer.from(child.start).toString('latin1');
    const end = Buffer.from(child.end).toString('latin1');
    const rows = new Map<RowKey, Uint8Array>([[ROW_CLOCK, this.#clockRow(0)]]);
    if (this.#hasLedger) rows.set(ROW_LEDGER, this.#ledgerRow());
    for (const line of [...this.#lineNames.keys()].sort()) {
      if (overlaps(line, cut, end)) rows.set(groupLineRow(line), pb.GroupLineRow.encode({ line }).finish());
      const index = this.#lines.get(lineBucket(line));
      if (index !== undefined)
        for (const [row, value] of splitTrain(index, this.#rangeStart, cut, this.#rangeEnd))
          this.store.put(index.bucket, row, value);
      if (overlaps(line, this.#rangeStart, cut)) continue;
      this.#lineNames.delete(line);
      this.#dirtyLineNames.add(line);
    }
    this.setRange(parent);
    this.flush();
    return rows;
  }

  // --- buckets ---

  /** See `StateMachine.adopt`. */
  adopt(bucket: BucketId, rows: Rows): Iterable<number> {
    return undamaged(`bucket ${Buffer.from(bucket, 'latin1').toString('hex')}`, this.#decode(bucket, rows));
  }

  *#decode(bucket: BucketId, rows: Rows): Generator<number, void> {
    const kind = bucket.charCodeAt(0);
    if (kind === BUCKET_GROUP) this.#adoptGroup(rows);
    else if (kind === BUCKET_LINE)
      this.#adoptLine(yield* LineIndex.adopt(bucket, rows, (line, train) => this.#trainRowOf(line, train)));
    else if (kind === SPACE_LINES) this.#adoptRun(yield* Run.adopt(bucket, rows));
    else if (kind === BUCKET_PLAIN)
      this.#use(this.#keep(this.#plains, yield* PlainBucket.adopt(bucket, rows)));
    else fail(`a ticket group has no bucket of kind ${kind}`);
  }

  #keep<T extends { readonly bucket: BucketId }>(kept: Map<BucketId, T>, decoded: T): T {
    kept.set(decoded.bucket, decoded);
    return decoded;
  }

  #adoptGroup(rows: Rows): void {
    for (const [key, value] of rows) {
      if (key === ROW_CLOCK) {
        const { timeMs, eventsFrom, forgottenMs } = pb.GroupClockRow.decode(value);
        this.timeMs = timeMs ?? 0;
        this.forgottenMs = forgottenMs ?? 0;
        this.#eventsFrom = eventsFrom ?? 0;
      } else if (key === ROW_LEDGER) {
        this.notes = pb.GroupLedgerRow.decode(value).notes;
        this.#hasLedger = true;
      } else {
        const line = pb.GroupLineRow.decode(value).line ?? '';
        this.#lineNames.set(line, lineBucket(line));
      }
    }
    this.#clockKnown = true;
  }

  #trainRowOf(line: string, train: string): RowKey {
    return trainRowIn(line, train, this.#rangeStart, this.#rangeEnd);
  }

  #adoptLine(index: LineIndex): void {
    this.#lines.set(index.bucket, index);
    for (const { bucket, deadlineMs, owes } of index.due.values()) {
      this.dueRuns.set(bucket, deadlineMs || undefined);
      this.owes.setRun(bucket, owes);
    }
  }

  #adoptRun(run: Run): void {
    this.#use(this.#keep(this.#runs, run));
    run.owes.join(this.owes);
  }

  /** What has to be loaded before anything can be said: the group's rows and those of its lines. */
  missingResident(): BucketId[] {
    if (!this.#clockKnown) return [groupBucket(this.group)];
    const missing: BucketId[] = [];
    for (const bucket of this.#lineNames.values()) if (!this.#lines.has(bucket)) missing.push(bucket);
    return missing;
  }

  /** What has to be loaded before the index of a line can be looked at. @throws RailkvError EPOCH_STALE */
  missingOfLine(line: string): readonly BucketId[] {
    if (!overlaps(line, this.#rangeStart, this.#rangeEnd)) throw foreign();
    const bucket = lineBucket(line);
    const missing = this.missingResident();
    if (!this.#lines.has(bucket) && !missing.includes(bucket)) missing.push(bucket);
    return missing;
  }

  /** Those of these runs that are not loaded. @throws RailkvError EPOCH_STALE when one is another group's */
  missingRuns(buckets: readonly BucketId[]): readonly BucketId[] {
    const missing: BucketId[] = [];
    for (const bucket of buckets) {
      this.refuseForeign(bucket);
      if (!this.#runs.has(bucket)) missing.push(bucket);
    }
    return missing;
  }

  isKnown(bucket: BucketId): boolean {
    return this.#lines.has(bucket) || this.#runs.has(bucket) || this.#plains.has(bucket);
  }

  unknown(buckets: Iterable<BucketId>): BucketId[] {
    return [...buckets].filter((bucket) => !this.isKnown(bucket));
  }

  line(name: string): LineIndex {
    return this.#lines.get(lineBucket(name)) ?? fail('a line was not loaded before use');
  }

  run(bucket: BucketId): Run {
    return this.#use(this.#runs.get(bucket) ?? fail('a run was not loaded before use'));
  }

  runs(buckets: readonly BucketId[]): readonly Run[] {
    return buckets.map((bucket) => this.run(bucket));
  }

  loadedRun(line: string, train: string, date: string): Run | undefined {
    return this.#runs.get(runBucket(line, train, date));
  }

  plain(key: string): PlainBucket {
    return this.#use(this.#plains.get(plainBucket(key)) ?? fail('a hash bucket was not loaded before use'));
  }

  #use<T extends { lastUsed: number }>(decoded: T): T {
    this.#uses += 1;
    decoded.lastUsed = this.#uses;
    return decoded;
  }

  // --- changes ---

  touch(changed: Run | PlainBucket | LineIndex): void {
    this.#touched.add(changed);
  }

  orderPlaced(run: Run): void {
    this.#selling.add(run);
  }

  advance(timeMs: number): number {
    if (!this.#clockKnown) fail('an entry was applied before the group rows were loaded');
    if (timeMs > this.timeMs) {
      this.timeMs = timeMs;
      this.#clockDirty = true;
    }
    return this.timeMs;
  }

  /** From here on it is known what was forgotten: all of it had passed by the last entry's time. */
  countForgotten(): void {
    if (this.forgottenMs > 0) return;
    this.forgottenMs = Math.max(1, this.timeMs - 1);
    this.#clockDirty = true;
  }

  get countsForgotten(): boolean {
    return this.forgottenMs > 0;
  }

  /** @param notAfterMs the latest that may have been swept, or of what was called too late */
  forget(notAfterMs: number): void {
    if (this.forgottenMs === 0 || notAfterMs <= this.forgottenMs) return;
    this.forgottenMs = notAfterMs;
    this.#clockDirty = true;
  }

  /** From here on orders note what happens to them, or do not. */
  setNotes(notes: boolean): void {
    if (notes === this.notes) return;
    this.notes = notes;
    this.#hasLedger = true;
    this.#ledgerDirty = true;
  }

  /** An order is about to have a price, or money that somebody paid for it. */
  useLedger(): void {
    if (this.#hasLedger) return;
    this.#hasLedger = true;
    this.#ledgerDirty = true;
  }

  /** To a time before that of the last entry. What has ended stays ended. Runs with holds are looked at again as if they were
   *  due (`expireDue`): a hold made at a later time lasts from now on as long as it was given. */
  setBack(timeMs: number): void {
    this.timeMs = timeMs;
    // Whoever counts on a later one is refused as too far ahead.
    this.forgottenMs = Math.min(this.forgottenMs, timeMs + NOT_AFTER_AHEAD_MS_MAX);
    this.#clockDirty = true;
    for (const index of this.#lines.values()) {
      for (const { bucket, train, date, deadlineMs } of [...index.due.values()]) {
        if (deadlineMs <= timeMs) continue;
        index.setDue(bucket, train, date, timeMs);
        this.dueRuns.set(bucket, timeMs);
        this.touch(index);
      }
    }
  }

  addLine(name: string): void {
    if (this.#lineNames.has(name)) return;
    this.#lineNames.set(name, lineBucket(name));
    this.#dirtyLineNames.add(name);
  }

  /** After the run's holds have changed, or when none of them is due although the run is. */
  noteDue(run: Run): void {
    if (run.bringBackHolds(this.timeMs)) this.touch(run);
    const hold = run.firstHold();
    const deadlineMs = hold && heldUntilMs(hold.outcome.order);
    const index = this.line(run.line);
    index.setDue(run.bucket, run.train, run.date, deadlineMs);
    this.dueRuns.set(run.bucket, deadlineMs);
    this.touch(index);
  }

  /** Events are written as they come: their bucket is append-only. Old ones go, a few an entry. */
  writeEvents(index: number, row: Uint8Array | undefined): void {
    const bucket = eventsBucket(this.group);
    if (row !== undefined) {
      this.store.put(bucket, eventRow(index), row);
      if (this.#eventsFrom === 0) {
        this.#eventsFrom = index;
        this.#clockDirty = true;
      }
    }
    if (this.#eventsFrom === 0) return;
    for (let n = 0; n < ENTRY_EVENT_DELETES_MAX && this.#eventsFrom <= index - EVENT_ENTRIES_KEPT; n += 1) {
      this.store.put(bucket, eventRow(this.#eventsFrom), undefined);
      this.#eventsFrom += 1;
      this.#clockDirty = true;
    }
  }

  // --- rows ---

  commandsApplied(count: number): void {
    this.#unflushed += count;
  }

  /** Everything every so many commands, so that a checkpoint finds little left to encode and does not stop the node for seconds; rows
   *  that stay hot are still encoded once for many commands. Full rows of orders at once: what is decoded of them is still in the
   *  processor's cache, and dies young. */
  flushWhatIsDue(): void {
    for (const { requests, bucket } of this.#selling)
      requests.flushFilled((row, value) => this.store.put(bucket, row, value));
    this.#selling.clear();
    if (this.#unflushed >= FLUSH_COMMANDS) this.flush();
  }

  flush(): void {
    this.#unflushed = 0;
    for (const changed of [...this.#touched]) if (changed instanceof Run) this.#noteOwes(changed);
    for (const changed of this.#touched)
      changed.flush((row, value) => this.store.put(changed.bucket, row, value));
    this.#touched.clear();
    this.#selling.clear();
    const bucket = groupBucket(this.group);
    for (const line of this.#dirtyLineNames) {
      const row = this.#lineNames.has(line) ? pb.GroupLineRow.encode({ line }).finish() : undefined;
      this.store.put(bucket, groupLineRow(line), row);
    }
    this.#dirtyLineNames.clear();
    if (this.#ledgerDirty) this.store.put(bucket, ROW_LEDGER, this.#ledgerRow());
    this.#ledgerDirty = false;
    if (!this.#clockDirty) return;
    this.#clockDirty = false;
    this.store.put(bucket, ROW_CLOCK, this.#clockRow(this.#eventsFrom));
  }

  /** What the index of its line says that a run owes, for whoever has not loaded the run. */
  #noteOwes(run: Run): void {
    const { tally } = run.owes;
    if (!this.owes.setRun(run.bucket, tally)) return;
    const index = this.line(run.line);
    index.setOwes(run.bucket, run.train, run.date, tally);
    this.touch(index);
  }

  #ledgerRow(): Uint8Array {
    return pb.GroupLedgerRow.encode({ notes: this.notes }).finish();
  }

  #clockRow(eventsFrom: number): Uint8Array {
    const { timeMs, forgottenMs } = this;
    return pb.GroupClockRow.encode({ timeMs, eventsFrom, forgottenMs }).finish();
  }

  /** About what the decoded runs and hash buckets weigh. */
  get bytes(): number {
    let bytes = 0;
    for (const run of this.#runs.values()) bytes += run.bytes;
    for (const plain of this.#plains.values()) bytes += plain.bytes;
    return bytes;
  }

  trim(bytesMax: number): number {
    let { bytes } = this;
    if (bytes <= bytesMax) return bytes;
    const candidates = [...this.#runs.values(), ...this.#plains.values()].sort(
      (a, b) => a.lastUsed - b.lastUsed,
    );
    for (const candidate of candidates) {
      if (bytes <= bytesMax) return bytes;
      // While a split ends, the store has let go of all of them already: this machine is about to be made anew.
      if (!this.store.isLoaded(candidate.bucket)) continue;
      if (candidate.isDirty || this.store.isDirty(candidate.bucket)) continue;
      bytes -= candidate.bytes;
      this.store.forget(candidate.bucket);
      this.#runs.get(candidate.bucket)?.owes.leave();
      this.#runs.delete(candidate.bucket);
      this.#plains.delete(candidate.bucket);
    }
    return bytes;
  }
}
