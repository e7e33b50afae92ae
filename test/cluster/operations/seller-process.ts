/**
 * A seller process for a steady sale. Requests follow a fixed schedule (an open loop), whatever the cluster does. Each is sent
 * once through the SDK, which retries as it does for any application. Requests and responses go to a ledger, and their timing to
 * a file of samples. Instructions arrive as a JSON file, and later as messages.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  connect,
  formatOrderReference,
  type Order,
  type RailkvClient,
  RailkvError,
} from '../../../src/client/index.js';
import { inParallel } from '../../../src/env/in-parallel.js';
import { LedgerWriter } from '../sale/ledger.js';
import type { Access, SaleRun } from './sale-runs.js';
import { type Kind, SampleWriter } from './samples.js';

export interface SellerOrders {
  readonly access: Access;
  /** The name of this process, which its requests carry. */
  readonly name: string;
  readonly ledger: string;
  readonly samples: string;
  readonly runs: readonly SaleRun[];
  /** This process sends requests `share`, `share + shares`, ... */
  readonly share: number;
  readonly shares: number;
}

export type SellerOrder =
  /** Measures the peak rate: sends as fast as possible, with `atOnce` requests in flight. */
  | { readonly kind: 'peak'; readonly forMs: number; readonly atOnce: number }
  /** Starts the open loop. `rate` is the requests per second of all processes together. The first is due at `fromMs` (Unix ms). */
  | { readonly kind: 'sell'; readonly rate: number; readonly fromMs: number }
  /** From now on, sends the fraction `part` of all requests to one line. With 0, that line gets as many as any other. */
  | { readonly kind: 'favour'; readonly line: string; readonly part: number }
  | { readonly kind: 'stop' };

export type SellerNews =
  | { readonly kind: 'ready' }
  | { readonly kind: 'peak'; readonly perSecond: number }
  | { readonly kind: 'stopped'; readonly settled: Readonly<Record<string, number>> };

type Ending = 'buy' | 'hold-confirm' | 'buy-refund' | 'query';
const TIMEOUT_MS = 10_000;
const HOLD_MS = 120_000;
const PAYING_MS = 200;
const REGRETTING_MS = 400;
const SETTLED_AT_ONCE = 16;
/** The mix of request types, which repeats every ten requests. */
const ENDINGS: readonly Ending[] = [
  'buy',
  'buy',
  'query',
  'buy',
  'hold-confirm',
  'buy',
  'buy',
  'buy-refund',
  'buy',
  'buy',
];
const nowMs = (): number => performance.timeOrigin + performance.now();

class Sellers {
  readonly #ledger: LedgerWriter;
  readonly #samples: SampleWriter;
  readonly #byLine: readonly (readonly SaleRun[])[];
  readonly #pending = new Set<Promise<void>>();
  readonly #unknown: string[] = [];
  #favoured = { line: '', part: 0 };
  #stopping = false;
  #number = 0;

  constructor(
    private readonly orders: SellerOrders,
    private readonly railkv: RailkvClient,
  ) {
    this.#ledger = new LedgerWriter(orders.ledger);
    this.#samples = new SampleWriter(orders.samples);
    const lines = [...new Set(orders.runs.map(({ run }) => run.line))];
    this.#byLine = lines.map((line) => orders.runs.filter(({ run }) => run.line === line));
  }

  favour(line: string, part: number): void {
    this.#favoured = { line, part };
  }

  /** @returns requests a second */
  async peak(forMs: number, atOnce: number): Promise<number> {
    const fromMs = nowMs();
    let done = 0;
    await Promise.all(
      Array.from({ length: atOnce }, async () => {
        for (let at = nowMs(); at < fromMs + forMs; at = nowMs()) {
          await this.#one(at);
          done += 1;
        }
      }),
    );
    return done / ((nowMs() - fromMs) / 1_000);
  }

  async sell(rate: number, fromMs: number): Promise<void> {
    const gapMs = (this.orders.shares * 1_000) / rate;
    let dueMs = fromMs + (this.orders.share * 1_000) / rate;
    while (!this.#stopping) {
      for (; dueMs <= nowMs() && !this.#stopping; dueMs += gapMs) {
        const one: Promise<void> = this.#one(dueMs).finally(() => this.#pending.delete(one));
        this.#pending.add(one);
      }
      await sleep(1);
    }
  }

  /** Waits for the requests in flight, then looks up the result of every purchase whose outcome was unknown. */
  async stop(): Promise<Readonly<Record<string, number>>> {
    this.#stopping = true;
    while (this.#pending.size > 0) await Promise.all(this.#pending);
    this.#samples.flush();
    const settled: Record<string, number> = {};
    await inParallel(this.#unknown, SETTLED_AT_ONCE, async (reference) => {
      const outcome = await this.#settle(reference);
      settled[outcome] = (settled[outcome] ?? 0) + 1;
    });
    return settled;
  }

  async #settle(reference: string): Promise<string> {
    const id = reference.split('/').at(-1)!;
    try {
      const settlement = await this.railkv.tickets.settle(reference, { timeoutMs: 60_000 });
      if (settlement.outcome === 'done' && settlement.order !== undefined)
        this.#acknowledge(id, settlement.order);
      else if (settlement.outcome !== 'done')
        this.#ledger.write({ kind: 'refused', id, atMs: Date.now(), reason: settlement.outcome });
      return settlement.outcome;
    } catch (error) {
      if (error instanceof RailkvError) return error.reason;
      throw error;
    }
  }

  /** Chooses the run for a request. The favoured line gets its extra share, and the other requests go to the lines in turn. */
  #choose(number: number): SaleRun {
    const favoured = this.#byLine.find(([first]) => first?.run.line === this.#favoured.line);
    const isFavoured = (number * 7919) % 1_000 < this.#favoured.part * 1_000;
    const runs =
      isFavoured && favoured !== undefined ? favoured : this.#byLine[number % this.#byLine.length]!;
    return runs[Math.floor(number / this.#byLine.length) % runs.length]!;
  }

  async #one(dueMs: number): Promise<void> {
    const number = this.#number * this.orders.shares + this.orders.share;
    this.#number += 1;
    const ending = ENDINGS[Math.floor(number / this.orders.shares) % ENDINGS.length]!;
    const sale = this.#choose(number);
    if (ending === 'query') {
      await this.#timed('query', dueMs, sale, () =>
        this.railkv.tickets.run(sale.run, { timeoutMs: TIMEOUT_MS }),
      );
      return;
    }
    const id = `${this.orders.name}-${number}`;
    const order = await this.#timed(ending === 'hold-confirm' ? 'hold' : 'buy', dueMs, sale, () =>
      this.#purchase(id, number, sale, ending),
    );
    if (order === undefined || ending === 'buy' || this.#stopping) return;
    const next = nowMs() + (ending === 'hold-confirm' ? PAYING_MS : REGRETTING_MS);
    await sleep(next - nowMs());
    const kind = ending === 'hold-confirm' ? 'confirm' : 'refund';
    await this.#timed(kind, next, sale, () => this.#follow(id, order.reference, kind));
  }

  /** Runs a request and records its timing. If it fails, the failure is recorded and undefined is returned. */
  async #timed<T>(
    kind: Kind,
    dueMs: number,
    { run: { line } }: SaleRun,
    ask: () => Promise<T>,
  ): Promise<T | undefined> {
    const lateMs = nowMs() - dueMs;
    try {
      const answer = await ask();
      this.#samples.write({ dueMs, lateMs, endMs: nowMs(), kind, line, outcome: 'ok' });
      return answer;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      this.#samples.write({ dueMs, lateMs, endMs: nowMs(), kind, line, outcome: error.reason });
      return undefined;
    }
  }

  async #purchase(id: string, number: number, sale: SaleRun, ending: Ending): Promise<Order> {
    const fromStop = (number * 31) % (sale.stations.length - 1);
    const [from, to] = [fromStop, fromStop + 1].map((stop) => ({ station: sale.stations[stop]!, stop }));
    const passengers = [`rider-${id}`];
    this.#ledger.write({
      kind: 'asked',
      id,
      caller: this.orders.name,
      atMs: Date.now(),
      ...sale.run,
      fromStop,
      toStop: fromStop + 1,
      class: sale.class,
      passengers,
    });
    const request = {
      offer: { run: sale.run, from: from!, to: to! },
      class: sale.class,
      passengers,
      requestId: id,
      timeoutMs: TIMEOUT_MS,
    };
    try {
      const { tickets } = this.railkv;
      const order =
        ending === 'hold-confirm'
          ? await tickets.hold({ ...request, holdMs: HOLD_MS })
          : await tickets.buy(request);
      this.#acknowledge(id, order);
      return order;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      const { reason } = error;
      // Every reason except UNKNOWN promises that the purchase was not applied. The audit checks that promise.
      if (reason !== 'UNKNOWN') this.#ledger.write({ kind: 'refused', id, atMs: Date.now(), reason });
      else {
        this.#ledger.write({ kind: 'unknown', id, atMs: Date.now(), step: 'purchase', reason });
        this.#unknown.push(formatOrderReference({ ...sale.run, orderId: id }));
      }
      throw error;
    }
  }

  async #follow(id: string, reference: string, kind: 'confirm' | 'refund'): Promise<void> {
    const options = { requestId: `${id}-${kind}`, timeoutMs: TIMEOUT_MS };
    try {
      this.#acknowledge(id, await this.railkv.tickets[kind](reference, options));
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      if (error.reason === 'UNKNOWN')
        this.#ledger.write({ kind: 'unknown', id, atMs: Date.now(), step: kind, reason: error.reason });
      throw error;
    }
  }

  #acknowledge(id: string, { state, reference, tickets }: Order): void {
    this.#ledger.write({
      kind: 'acknowledged',
      id,
      atMs: Date.now(),
      state,
      reference,
      tickets: tickets.map(({ passengerId, coach, seat }) => ({ passenger: passengerId, coach, seat })),
    });
  }
}

const orders = JSON.parse(readFileSync(process.argv[2]!, 'utf8')) as SellerOrders;
const { seeds } = orders.access;
const railkv = await connect({ seeds, caller: orders.name });
const sellers = new Sellers(orders, railkv);
const tell = (news: SellerNews): void => {
  process.send?.(news);
};

async function carryOut(order: SellerOrder): Promise<void> {
  if (order.kind === 'peak') tell({ kind: 'peak', perSecond: await sellers.peak(order.forMs, order.atOnce) });
  else if (order.kind === 'sell') await sellers.sell(order.rate, order.fromMs);
  else if (order.kind === 'favour') sellers.favour(order.line, order.part);
  else {
    const settled = await sellers.stop();
    await railkv.close();
    process.send?.({ kind: 'stopped', settled } satisfies SellerNews, () => process.disconnect());
  }
}

process.on('message', (message) => void carryOut(message as SellerOrder));
process.once('disconnect', () => process.exit()); // the parent has exited, or the sale is over
tell({ kind: 'ready' });
