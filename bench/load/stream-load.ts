/** A process that offers purchases over streams of commands, one for each caller, at a rate that does not depend on the answers.
 *  It repeats nothing: what is refused is counted. Told what to do by one message. */
import { Client, type ClientDuplexStream, credentials, Metadata } from '@grpc/grpc-js';
import protobuf from 'protobufjs';
import type { RunKey } from '../../src/client/index.js';
import { KnownTexts } from '../../src/proto/known-texts.js';
import { CALLER_METADATA, TICKETS } from '../../src/proto/services.js';
import { type Latencies, LatencyCounts } from './latencies.js';
import { FIRST_SEQUENCE, PurchaseBytes, type Routed } from './purchase-bytes.js';

export interface StreamLoad {
  /** Of the node that leads the line. */
  readonly address: string;
  readonly routed: Routed;
  readonly run: RunKey;
  readonly callers: readonly CallerLoad[];
  /** Each caller writes what is due this often; the wait counts in its latencies. */
  readonly everyMs: number;
  readonly warmupMs: number;
  readonly measureMs: number;
}

export interface CallerLoad {
  readonly name: string;
  /** Purchases a second. */
  readonly rate: number;
  /** At most so many unanswered: a closed loop, when the rate is more than that allows. Absent: however many. */
  readonly atOnce?: number;
}

/** Within the time that is measured. Of purchases that were due then, but for `sold`, which were answered then. */
export interface CallerResult {
  readonly name: string;
  readonly offered: number;
  readonly sold: number;
  readonly granted: number;
  /** Answered with an order at any time. */
  readonly orders: number;
  /** By reason. */
  readonly refused: Readonly<Record<string, number>>;
  /** Due, and not written: the node read no further. */
  readonly unread: number;
  readonly soldMs: Latencies;
  readonly refusedMs: Latencies;
  /** From when they were due until this process wrote them: its own part of both. */
  readonly lateMs: Latencies;
}

const BATCH_MAX = 1_000;
/** After the load: for answers that are on their way. */
const LAST_ANSWERS_MS = 2_000;
const bytesAsTheyAre = (bytes: Buffer): Buffer => bytes;

/** Fields of OutcomeBatch, Outcome, Answer and Failure. */
const FIELD = { outcome: 1, sequence: 1, answer: 2, failure: 3, refusal: 3, order: 6, reason: 1 } as const;

class CallerStream {
  private readonly client: Client;
  private readonly stream: ClientDuplexStream<Buffer, Buffer>;
  private readonly purchases: PurchaseBytes;
  private readonly soldMs = new LatencyCounts();
  private readonly refusedMs = new LatencyCounts();
  private readonly lateMs = new LatencyCounts();
  private readonly refused: Record<string, number> = {};
  /** When each was due, by its number. */
  private readonly dueMs: number[] = [];
  private offered = 0;
  private sold = 0;
  private granted = 0;
  private orders = 0;
  private unread = 0;
  unanswered = 0;
  private isFull = false;
  private fromMs = Number.POSITIVE_INFINITY;
  private toMs = Number.POSITIVE_INFINITY;
  private lastMs = 0;

  constructor(
    load: StreamLoad,
    private readonly caller: CallerLoad,
  ) {
    this.purchases = new PurchaseBytes(caller.name, load.run, load.routed);
    const options = { 'grpc.use_local_subchannel_pool': 1 }; // a connection of its own
    this.client = new Client(load.address, credentials.createInsecure(), options);
    const metadata = new Metadata();
    metadata.set(CALLER_METADATA, caller.name);
    const { path } = TICKETS.executeStream;
    this.stream = this.client.makeBidiStreamRequest(path, bytesAsTheyAre, bytesAsTheyAre, metadata);
    this.stream.on('data', (batch: Buffer) => this.answered(batch));
    this.stream.on('drain', () => {
      this.isFull = false;
    });
    this.stream.on('error', () => {}); // it was cut: what has no answer is counted
  }

  begin(nowMs: number, { warmupMs, measureMs }: StreamLoad): void {
    this.lastMs = nowMs;
    this.fromMs = nowMs + warmupMs;
    this.toMs = this.fromMs + measureMs;
  }

  /** Sends what is due by now. */
  tick(nowMs: number): void {
    const gapMs = 1_000 / this.caller.rate;
    const due = Math.floor((Math.min(nowMs, this.toMs) - this.lastMs) / gapMs);
    const room = this.isFull
      ? 0
      : Math.max(0, (this.caller.atOnce ?? Number.POSITIVE_INFINITY) - this.unanswered);
    for (let i = 0; i < due; i += 1) {
      this.lastMs += gapMs;
      const counts = this.isMeasured(this.lastMs);
      if (i < room) this.dueMs.push(this.lastMs);
      if (i < room && counts) this.lateMs.add(nowMs - this.lastMs);
      else if (this.isFull && counts) this.unread += 1;
      if (counts) this.offered += 1;
    }
    this.write(Math.min(due, room));
  }

  private write(count: number): void {
    const from = this.dueMs.length - count;
    for (let at = 0; at < count; at += BATCH_MAX) {
      const batch = this.purchases.batch(from + at, Math.min(BATCH_MAX, count - at));
      if (!this.stream.write(batch)) this.isFull = true;
    }
    this.unanswered += count;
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
      if (tag >>> 3 === FIELD.sequence) dueMs = this.dueMs[reader.uint32() - FIRST_SEQUENCE] ?? Number.NaN;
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
    else this.refused[reason] = (this.refused[reason] ?? 0) + 1;
  }

  result(): CallerResult {
    const { offered, sold, granted, orders, refused, unread } = this;
    const [soldMs, refusedMs, lateMs] = [this.soldMs.all(), this.refusedMs.all(), this.lateMs.all()];
    this.stream.cancel();
    this.client.close();
    const { name } = this.caller;
    return { name, offered, sold, granted, orders, refused, unread, soldMs, refusedMs, lateMs };
  }
}

/** Of a Failure or a Refusal: the first field of both. */
function reasonIn(reader: protobuf.Reader, end: number): string {
  return reader.pos < end && reader.uint32() >>> 3 === FIELD.reason ? textAt(reader) : 'UNNAMED';
}

const texts = new KnownTexts();

function textAt(reader: protobuf.Reader): string {
  const length = reader.uint32();
  return texts.read(reader.buf, reader.pos, reader.pos + length);
}

/** @returns undefined when the answer is an order */
function refusalIn(reader: protobuf.Reader, end: number): string | undefined {
  while (reader.pos < end) {
    const tag = reader.uint32();
    if (tag >>> 3 === FIELD.order) return undefined;
    if (tag >>> 3 === FIELD.refusal) return reasonIn(reader, reader.uint32() + reader.pos);
    reader.skipType(tag & 7);
  }
  return 'EMPTY';
}

process.once('message', (message) => {
  const load = message as StreamLoad;
  const callers = load.callers.map((caller) => new CallerStream(load, caller));
  const startMs = performance.now();
  for (const caller of callers) caller.begin(startMs, load);
  const endMs = startMs + load.warmupMs + load.measureMs;
  const timer = setInterval(() => {
    const nowMs = performance.now();
    for (const caller of callers) caller.tick(nowMs);
    const waits = callers.some(({ unanswered }) => unanswered > 0);
    if (nowMs < endMs + (waits ? LAST_ANSWERS_MS : 0)) return;
    clearInterval(timer);
    const results = callers.map((caller) => caller.result());
    process.send?.(results, () => process.exit(0));
  }, load.everyMs);
});
