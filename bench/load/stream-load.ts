/**
 * A process that offers purchases at a fixed rate over command streams, one for each caller. It counts refusals and never
 * retries. Each message to the process describes a load, and the reply reports the results.
 */

import protobuf from 'protobufjs';
import type { RunKey } from '../../src/client/index.js';
import { CALLER_METADATA, TICKETS } from '../../src/proto/services.js';
import { StringCache } from '../../src/proto/string-cache.js';
import { raisePriority } from '../../src/server/main/thread-priority.js';
import { type Call, GrpcConnection } from './grpc-connection.js';
import { type Latencies, LatencyCounts } from './latencies.js';
import { FIRST_SEQUENCE, PurchaseBytes, type Routed } from './purchase-bytes.js';

export interface StreamLoad {
  /** The address of the node that leads the line. */
  readonly address: string;
  readonly routed: Routed;
  readonly run: RunKey;
  readonly callers: readonly CallerLoad[];
  /** The interval at which each caller sends the purchases that are due. The wait for the next send counts towards their latency. */
  readonly everyMs: number;
  readonly warmupMs: number;
  readonly measureMs: number;
}

export interface CallerLoad {
  readonly name: string;
  /** Purchases a second. */
  readonly rate: number;
  /** The maximum number of unanswered purchases. If `rate` exceeds what this allows, the load is a closed loop. Absent: no limit. */
  readonly atOnce?: number;
}

/**
 * The results of one caller. Unless stated otherwise, they cover the purchases that were due in the measured interval. `sold`
 * instead counts the purchases that were answered in that interval.
 */
export interface CallerResult {
  readonly name: string;
  readonly offered: number;
  readonly sold: number;
  readonly granted: number;
  /** The number of purchases answered with an order, including those outside the measured interval. */
  readonly orders: number;
  /** The number of refused purchases, by reason. */
  readonly refused: Readonly<Record<string, number>>;
  /** The number of purchases that were due but not sent, because the node had stopped reading the stream. */
  readonly unread: number;
  /** The number of purchases that were sent, at any time, and still had no response at the end. */
  readonly unanswered: number;
  readonly soldMs: Latencies;
  readonly refusedMs: Latencies;
  /** The latency of refusals, counted from when the purchase was sent instead of from when it was due. */
  readonly refusedSinceSentMs: Latencies;
  /**
   * The delay between when a purchase was due and when it was sent. This is the generator's own share of `soldMs` and
   * `refusedMs`.
   */
  readonly lateMs: Latencies;
}

const BATCH_MAX = 1_000;
/** How long to wait for outstanding responses after the load has ended. */
const LAST_ANSWERS_MS = 2_000;
/** A caller stops sending while this many of its messages wait for the node to read them. */
const WAITING_MAX = 16;

/** Fields of OutcomeBatch, Outcome, Answer and Failure. */
const FIELD = { outcome: 1, sequence: 1, answer: 2, failure: 3, refusal: 3, order: 6, reason: 1 } as const;

class CallerStream {
  private readonly call: Call;
  private readonly purchases: PurchaseBytes;
  private readonly soldMs = new LatencyCounts();
  private readonly refusedMs = new LatencyCounts();
  private readonly refusedSinceSentMs = new LatencyCounts();
  /** The time of each `tick`, at which the due purchases were sent. */
  private readonly ticksMs: number[] = [];
  private readonly lateMs = new LatencyCounts();
  private readonly refused: Record<string, number> = {};
  /** The number of purchases that have become due so far. */
  private due = 0;
  private offered = 0;
  private sold = 0;
  private granted = 0;
  private orders = 0;
  private unread = 0;
  unanswered = 0;
  private fromMs = Number.POSITIVE_INFINITY;
  private toMs = Number.POSITIVE_INFINITY;
  private startMs = 0;

  constructor(
    load: StreamLoad,
    private readonly caller: CallerLoad,
    private readonly connection: GrpcConnection,
  ) {
    this.purchases = new PurchaseBytes(caller.name, load.run, load.routed);
    this.call = connection.begin({
      message: (batch) => this.answered(batch),
      ended: () => {
        this.refused.STREAM_ENDED = this.unanswered;
      },
    });
  }

  begin(nowMs: number, { warmupMs, measureMs }: StreamLoad): void {
    this.startMs = nowMs;
    this.fromMs = nowMs + warmupMs;
    this.toMs = this.fromMs + measureMs;
  }

  /** Sends what is due by now. */
  tick(nowMs: number): void {
    const { rate, atOnce = Number.POSITIVE_INFINITY } = this.caller;
    this.ticksMs.push(nowMs);
    const from = this.due;
    this.due = Math.floor(((Math.min(nowMs, this.toMs) - this.startMs) * rate) / 1_000);
    const isFull = this.connection.waiting >= WAITING_MAX;
    const to = isFull ? from : Math.min(this.due, from + atOnce - this.unanswered);
    for (let n = from; n < this.due; n += 1) {
      if (!this.isMeasured(this.dueMs(n))) continue;
      this.offered += 1;
      if (n < to) this.lateMs.add(nowMs - this.dueMs(n));
      else if (isFull) this.unread += 1;
    }
    for (let n = from; n < to; n += BATCH_MAX)
      this.connection.send(this.call, this.purchases.batch(n, Math.min(BATCH_MAX, to - n)), false);
    this.unanswered += to - from;
  }

  /** Returns the time at which purchase number `n` is due. */
  private dueMs(n: number): number {
    return this.startMs + ((n + 1) * 1_000) / this.caller.rate;
  }

  private sentMs(dueMs: number): number {
    let at = this.ticksMs.length - 1;
    while (at > 0 && this.ticksMs[at - 1]! >= dueMs) at -= 1;
    return this.ticksMs[at]!;
  }

  private isMeasured(ms: number): boolean {
    return ms >= this.fromMs && ms < this.toMs;
  }

  private answered(batch: Buffer): void {
    const nowMs = performance.now();
    const reader = protobuf.Reader.create(batch);
    while (reader.pos < reader.len) {
      if (reader.uint32() >>> 3 !== FIELD.outcome) throw new Error('no batch of outcomes');
      const end = reader.uint32() + reader.pos;
      this.outcome(reader, end, nowMs);
      reader.pos = end;
    }
  }

  private outcome(reader: protobuf.Reader, end: number, nowMs: number): void {
    let dueMs = Number.NaN;
    let reason: string | undefined;
    while (reader.pos < end) {
      const tag = reader.uint32();
      if (tag >>> 3 === FIELD.sequence) dueMs = this.dueMs(reader.uint32() - FIRST_SEQUENCE);
      else {
        const partEnd = reader.uint32() + reader.pos;
        reason = tag >>> 3 === FIELD.failure ? reasonIn(reader, partEnd) : refusalIn(reader, partEnd);
        reader.pos = partEnd;
      }
    }
    this.unanswered -= 1;
    const isMeasured = this.isMeasured(dueMs);
    if (reason === undefined) {
      this.orders += 1;
      if (this.isMeasured(nowMs)) this.sold += 1;
    }
    if (!isMeasured) return;
    (reason === undefined ? this.soldMs : this.refusedMs).add(nowMs - dueMs);
    if (reason === undefined) this.granted += 1;
    else {
      this.refused[reason] = (this.refused[reason] ?? 0) + 1;
      this.refusedSinceSentMs.add(nowMs - this.sentMs(dueMs));
    }
  }

  result(): CallerResult {
    const { offered, sold, granted, orders, refused, unread, unanswered } = this;
    this.connection.close();
    return {
      ...{ name: this.caller.name, offered, sold, granted, orders, refused, unread, unanswered },
      soldMs: this.soldMs.all(),
      refusedMs: this.refusedMs.all(),
      refusedSinceSentMs: this.refusedSinceSentMs.all(),
      lateMs: this.lateMs.all(),
    };
  }
}

/** Reads the reason from a Failure or a Refusal message. It is the first field of both. */
function reasonIn(reader: protobuf.Reader, end: number): string {
  return reader.pos < end && reader.uint32() >>> 3 === FIELD.reason ? textAt(reader) : 'UNNAMED';
}

const texts = new StringCache();

function textAt(reader: protobuf.Reader): string {
  const length = reader.uint32();
  return texts.read(reader.buf, reader.pos, reader.pos + length);
}

/** Returns the reason for the refusal, or undefined if the answer is an order. */
function refusalIn(reader: protobuf.Reader, end: number): string | undefined {
  while (reader.pos < end) {
    const tag = reader.uint32();
    if (tag >>> 3 === FIELD.order) return undefined;
    if (tag >>> 3 === FIELD.refusal) return reasonIn(reader, reader.uint32() + reader.pos);
    reader.skipType(tag & 7);
  }
  return 'EMPTY';
}

async function offer(load: StreamLoad): Promise<void> {
  const open = async (caller: CallerLoad): Promise<CallerStream> => {
    const headers = { [CALLER_METADATA]: caller.name };
    return new CallerStream(
      load,
      caller,
      await GrpcConnection.open(load.address, TICKETS.executeStream.path, headers),
    );
  };
  const callers = await Promise.all(load.callers.map(open));
  const startMs = performance.now();
  for (const caller of callers) caller.begin(startMs, load);
  const endMs = startMs + load.warmupMs + load.measureMs;
  const timer = setInterval(() => {
    const nowMs = performance.now();
    for (const caller of callers) caller.tick(nowMs);
    const waits = callers.some(({ unanswered }) => unanswered > 0);
    if (nowMs < endMs + (waits ? LAST_ANSWERS_MS : 0)) return;
    clearInterval(timer);
    process.send?.(callers.map((caller) => caller.result()));
  }, load.everyMs);
}

// Raise this process's priority. Real callers run on their own machines, so time that the generator spends waiting for a CPU core
// should not count as latency of the store.
process.send?.(raisePriority());
process.on('message', (load) => void offer(load as StreamLoad));
process.once('disconnect', () => process.exit(0));
