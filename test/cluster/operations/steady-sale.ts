/** Controls a steady sale: it starts the seller processes, measures their peak, sets their rate, and runs the final audit. */
import { type ChildProcess, fork, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectRoot } from '../project-root.js';
import type { Access, SaleRun } from './sale-runs.js';
import { readSamples, type Sample } from './samples.js';
import type { SellerNews, SellerOrder, SellerOrders } from './seller-process.js';

const PROCESSES = 2;
const WARM_UP_MS = 3_000;
/** Purchases that each process has in flight while the peak is measured. */
const PEAK_AT_ONCE = 64;

export interface Rate {
  readonly perSecond: number;
  /** The peak rate of the closed loop, in requests per second. 0 if it was not measured. */
  readonly peakPerSecond: number;
}

interface Seller {
  readonly child: ChildProcess;
  readonly news: SellerNews[];
  wake: () => void;
}

export class SteadySale {
  readonly ledgers: string[] = [];
  readonly #sampleFiles: string[] = [];
  readonly #sellers: Seller[] = [];
  readonly lines: readonly string[];
  settled: Readonly<Record<string, number>> = {};

  constructor(
    private readonly access: Access,
    runs: readonly SaleRun[],
    directory: string,
  ) {
    this.lines = [...new Set(runs.map(({ run }) => run.line))];
    for (let share = 0; share < PROCESSES; share += 1) {
      const ledger = join(directory, `ledger-${share}.jsonl`);
      const samples = join(directory, `samples-${share}.jsonl`);
      const orders: SellerOrders = {
        access,
        name: `seller-${share}`,
        ledger,
        samples,
        runs,
        share,
        shares: PROCESSES,
      };
      const script = join(projectRoot, 'dist/test/cluster/operations/seller-process.js');
      // Pass the instructions in a file, because a whole country's trains do not fit in a command-line argument.
      const path = join(directory, `orders-${share}.json`);
      writeFileSync(path, JSON.stringify(orders));
      const child = fork(script, [path]);
      const seller: Seller = { child, news: [], wake: () => {} };
      child.on('message', (message) => {
        seller.news.push(message as SellerNews);
        seller.wake();
      });
      child.once('exit', () => seller.wake());
      this.ledgers.push(ledger);
      this.#sampleFiles.push(samples);
      this.#sellers.push(seller);
    }
  }

  /**
   * Waits for a message of the given kind from a seller process.
   * @throws If the process exits first.
   */
  async #hear<K extends SellerNews['kind']>(
    seller: Seller,
    kind: K,
  ): Promise<Extract<SellerNews, { kind: K }>> {
    for (;;) {
      const at = seller.news.findIndex((news) => news.kind === kind);
      if (at >= 0) return seller.news.splice(at, 1)[0] as Extract<SellerNews, { kind: K }>;
      if (seller.child.exitCode !== null || seller.child.signalCode !== null)
        throw new Error(`a seller process ended with ${seller.child.exitCode ?? seller.child.signalCode}`);
      await new Promise<void>((resolve) => {
        seller.wake = resolve;
      });
    }
  }

  async #all<K extends SellerNews['kind']>(kind: K): Promise<Extract<SellerNews, { kind: K }>[]> {
    return await Promise.all(this.#sellers.map((seller) => this.#hear(seller, kind)));
  }

  #tell(order: SellerOrder): void {
    for (const { child } of this.#sellers) child.send(order);
  }

  /**
   * Starts the open loop.
   * @param rate Requests per second. If absent, the peak rate is measured for `peakMs`, and half of it is used.
   */
  async begin(rate: number | undefined, peakMs: number): Promise<Rate> {
    await this.#all('ready');
    let peakPerSecond = 0;
    if (rate === undefined) {
      // Warm up first. A line's first purchase loads its rows and every client must look up every route, which would lower the
      // peak.
      this.#tell({ kind: 'peak', forMs: WARM_UP_MS, atOnce: PEAK_AT_ONCE });
      await this.#all('peak');
      this.#tell({ kind: 'peak', forMs: peakMs, atOnce: PEAK_AT_ONCE });
      for (const { perSecond } of await this.#all('peak')) peakPerSecond += perSecond;
    }
    const perSecond = rate ?? Math.max(1, Math.ceil(peakPerSecond / 2));
    this.#tell({ kind: 'sell', rate: perSecond, fromMs: Date.now() + 100 });
    return { perSecond, peakPerSecond };
  }

  /** Sends the fraction `part` of all requests to one line. With 0, that line gets as many as any other. */
  favour(line: string, part: number): void {
    this.#tell({ kind: 'favour', line, part });
  }

  /** Ends the sale once all that is under way has been answered. */
  async stop(): Promise<readonly Sample[]> {
    this.#tell({ kind: 'stop' });
    const settled: Record<string, number> = {};
    for (const news of await this.#all('stopped'))
      for (const [outcome, count] of Object.entries(news.settled))
        settled[outcome] = (settled[outcome] ?? 0) + count;
    this.settled = settled;
    return readSamples(this.#sampleFiles);
  }

  /** Runs the audit in a separate process and passes its output to `say`. Returns true if it finds no problem. */
  audit(say: (text: string) => void): boolean {
    const { seeds } = this.access;
    const orders = JSON.stringify({
      seeds,
      ledgers: this.ledgers,
      lines: this.lines,
    });
    const script = join(projectRoot, 'dist/test/cluster/sale/audit.js');
    const run = spawnSync(process.execPath, [script, orders], { encoding: 'utf8', maxBuffer: 2 ** 28 });
    say(`${run.stdout}${run.stderr}`.trimEnd());
    return run.status === 0;
  }

  kill(): void {
    for (const { child } of this.#sellers) child.kill('SIGKILL');
  }
}
