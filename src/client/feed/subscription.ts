/**
 * One consumer's progress through a change feed. The followed keys are divided into parts, one for each Raft group, and a part is
 * divided again when its group splits. Each part has at most one request or unprocessed page, so a slow consumer slows the reads.
 */

import { onAbort } from '../../env/on-abort.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { compareKeys } from '../../proto/keys.js';
import { type KeyRange, RangeMap } from '../../rules/cluster/range-map.js';
import type { CallOptions, ReadLevel } from '../call-options.js';
import type { ClientContext } from '../context.js';
import { Backoff } from '../retry/backoff.js';
import { Deadline } from '../retry/deadline.js';
import { isTransient } from '../retry/retrying.js';
import { copyOf } from '../routing/cluster-results.js';
import { type CursorPart, type FeedScope, formatCursor, parseCursor } from './cursor.js';
import type { ChangeBatch, FeedOptions } from './feed-types.js';

/** How long a request waits for a change. It also bounds how long a node that has vanished can delay changes. */
const WAIT_MS = 10_000;
/** How many parts read their backlog concurrently. */
const BACKLOG_READS_MAX = 8;
/** The interval at which a feed of all railway lines checks for new lines. */
const NEW_LINES_MS = 10_000;
/** Pages of keys share a batch only up to this size, so that the batch of a slow consumer fits into one gRPC message. */
const BATCH_BYTES = 256 * 1_024;
/** An upper bound on the encoded size of a changed key, apart from its name and value. */
const CHANGE_BYTES = 32;

const NO_CURSOR = new Uint8Array(0);

export interface PageRequest {
  readonly part: CursorPart;
  readonly level: ReadLevel;
  readonly skipExisting: boolean;
  readonly waitMs: number;
}

/** The signal aborts when the subscription ends. */
export type PageCall = CallOptions & { readonly signal: AbortSignal };

export interface FeedSource<Change> {
  readonly scope: FeedScope;
  page(request: PageRequest, call: PageCall): Promise<pb.ChangesResponse | undefined>;
  /** Returns the range of every group that holds runs. */
  lineRanges(call: CallOptions): Promise<readonly KeyRange[]>;
  changesOf(page: pb.ChangesResponse): readonly Change[];
}

interface Part extends CursorPart {
  /** True if the last page completed a pass that this subscription began, so that the next request may wait. */
  readonly isCurrent: boolean;
  /** True during a pass that an earlier subscription began. Another pass must follow, because the earlier pages may be out of date. */
  readonly resumesPass: boolean;
  readonly skipExisting: boolean;
}

export class Subscription<Change> {
  readonly #parts = new RangeMap<Part>();
  /** The parts that need a request. */
  #due: Part[] = [];
  /** The responses that the consumer has not received yet. */
  readonly #arrived: { readonly part: Part; readonly page: pb.ChangesResponse | undefined }[] = [];
  #backlogReads = 0;
  #failure: { readonly error: unknown } | undefined;
  #wake: () => void = () => {};
  readonly #stop = new AbortController();
  /** Ends with the subscription or the client, and has no time limit. */
  readonly #lifetime: Deadline;
  readonly #call: PageCall;
  readonly #follows: boolean;

  constructor(
    private readonly context: ClientContext,
    private readonly source: FeedSource<Change>,
    private readonly options: FeedOptions,
  ) {
    const { signal } = this.#stop;
    this.#lifetime = new Deadline(context.env.clock, context.lifetime, Number.POSITIVE_INFINITY, signal);
    this.#call = { signal, ...(options.timeoutMs !== undefined && { timeoutMs: options.timeoutMs }) };
    this.#follows = options.follow ?? true;
  }

  async *batches(): AsyncGenerator<ChangeBatch<Change>, void, undefined> {
    const { signal } = this.options;
    signal?.throwIfAborted();
    const stopListening = onAbort(signal, () => this.#stop.abort(signal?.reason));
    try {
      await this.#begin();
      for (let wasCaughtUp = false; ; await this.#arrival()) {
        const { changes, hasMoved } = this.#takeArrived();
        const parts = this.#parts.values();
        const caughtUp = this.#arrived.length === 0 && parts.every(({ isCurrent }) => isCurrent);
        if (hasMoved || changes.length > 0 || (caughtUp && !wasCaughtUp))
          yield batchOf(this.source.scope, parts, changes, caughtUp);
        if (caughtUp && !this.#follows) return;
        wasCaughtUp = caughtUp;
      }
    } finally {
      stopListening();
      this.#stop.abort();
    }
  }

  async #begin(): Promise<void> {
    const { cursor, skipExisting = false } = this.options;
    const { scope } = this.source;
    for (const part of cursor === undefined ? [] : parseCursor(scope, cursor))
      this.#add({ ...part, isCurrent: false, resumesPass: part.more, skipExisting: false });
    this.#addNew(scope.ranges ?? (await this.#lineRanges()), skipExisting && cursor === undefined);
    if (scope.ranges === undefined && this.#follows)
      this.#findNewLines().catch((error: unknown) => this.#fail(error));
  }

  async #findNewLines(): Promise<never> {
    for (;;) {
      await this.#lifetime.sleep(NEW_LINES_MS);
      this.#addNew(await this.#lineRanges(), false);
      this.#wake();
    }
  }

  #lineRanges(): Promise<readonly KeyRange[]> {
    return this.#outlastingOutages(() => this.source.lineRanges(this.#call));
  }

  /** Adds the ranges that no part overlaps. */
  #addNew(ranges: readonly KeyRange[], skipExisting: boolean): void {
    for (const { start, end } of ranges)
      this.#add({
        start,
        end,
        cursor: NO_CURSOR,
        more: false,
        isCurrent: false,
        resumesPass: false,
        skipExisting,
      });
  }

  #add(part: Part): void {
    if (this.#parts.add(part, part)) this.#due.push(part);
  }

  /** Sends the requests that are due, and waits until there is something to do. */
  async #arrival(): Promise<void> {
    this.#lifetime.throwIfEnded();
    const due = this.#due;
    this.#due = [];
    const readsMax = Math.min(BACKLOG_READS_MAX, this.context.transport.backlogReadsMax ?? Infinity);
    for (const part of due) {
      if (part.isCurrent && !this.#follows) continue;
      if (part.isCurrent || this.#backlogReads < readsMax) this.#request(part);
      else this.#due.push(part);
    }
    if (this.#arrived.length === 0 && this.#failure === undefined)
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  #request(part: Part): void {
    if (!part.isCurrent) this.#backlogReads += 1;
    // The first page makes the whole first pass linearizable, because no later page is older than its cursor.
    const beginsWatch = this.source.scope.kind === 'keys' && part.cursor.length === 0;
    const level = this.#follows && !beginsWatch ? 'session' : 'linearizable';
    const { skipExisting } = part;
    this.#outlastingOutages((isRetry) => {
      const waitMs = part.isCurrent && !isRetry ? WAIT_MS : 0;
      return this.source.page({ part, level, skipExisting, waitMs }, this.#call);
    }).then(
      (page) => {
        this.#arrived.push({ part, page });
        this.#wake();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wake();
  }

  /** Repeats a request after each temporary error, unless the feed does not follow. */
  async #outlastingOutages<T>(request: (isRetry: boolean) => Promise<T>): Promise<T> {
    for (let backoff: Backoff | undefined; ;) {
      try {
        return await request(backoff !== undefined);
      } catch (error) {
        this.#lifetime.throwIfEnded();
        if (!this.#follows || !isTransient(error, this.#lifetime)) throw error;
        this.options.onError?.(error);
        backoff ??= new Backoff(this.context.env.random);
        await this.#lifetime.sleep(backoff.longest(error.retryAfterMs));
      }
    }
  }

  #pagesOfBatch(): number {
    let bytes = 0;
    for (const [at, { page }] of this.#arrived.entries()) {
      for (const { key, value } of page?.keys ?? [])
        bytes += Buffer.byteLength(key) + value.length + CHANGE_BYTES;
      if (bytes > BATCH_BYTES) return Math.max(1, at);
    }
    return this.#arrived.length;
  }

  /** Advances the parts past the pages of the next batch, and returns the changes of those pages. */
  #takeArrived(): { readonly changes: readonly Change[]; readonly hasMoved: boolean } {
    const arrived = this.#arrived.splice(0, this.#pagesOfBatch());
    let hasMoved = false;
    const changes = arrived.flatMap(({ part, page }) => {
      if (!part.isCurrent) this.#backlogReads -= 1;
      if (page === undefined) {
        this.#due.push(part);
        return [];
      }
      hasMoved ||= compareKeys(page.cursor, part.cursor) !== 0;
      this.#advance(part, page);
      return this.source.changesOf(page);
    });
    return { changes, hasMoved };
  }

  #advance(part: Part, page: pb.ChangesResponse): void {
    const { start } = part;
    const end = page.rest.length > 0 ? copyOf(page.rest) : part.end;
    if (compareKeys(start, end) >= 0 || compareKeys(end, part.end) > 0)
      throw new RailkvError('INTERNAL', 'the node divided a range of the change feed outside that range');
    this.#parts.delete(start);
    this.#add({
      start,
      end,
      cursor: copyOf(page.cursor),
      more: page.more,
      isCurrent: !page.more && !part.resumesPass,
      resumesPass: page.more && part.resumesPass,
      skipExisting: false,
    });
    // The group has split. The keys that it no longer holds continue from the cursor that they had before this page.
    if (page.rest.length > 0) this.#add({ ...part, start: end, isCurrent: false });
  }
}

/** The cursor is formatted on demand, because it is long for a feed of hundreds of lines, and many consumers never store it. */
function batchOf<Change>(
  scope: FeedScope,
  parts: readonly CursorPart[],
  changes: readonly Change[],
  caughtUp: boolean,
): ChangeBatch<Change> {
  return {
    changes,
    caughtUp,
    get cursor() {
      return formatCursor(scope, parts);
    },
  };
}
