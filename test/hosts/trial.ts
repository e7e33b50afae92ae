/** The context of one case: its loads, its figures, the targets that it has missed, and the check of the guarantees at its end. */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RailkvClient } from '../../src/client/index.js';
import { eventually } from '../eventually.js';
import { booksOf } from './books.js';
import { type Books, faultsOf, isLinearizable } from './checker.js';
import { pathOn } from './hosts.js';
import { type Entry, LINES, Load, type LoadOptions, type OrderEntry } from './load.js';
import { AUTHORITY, adminFile, BANK, withClient } from './site.js';

export interface Case {
  readonly name: string;
  readonly summary: string;
  run(trial: Trial): Promise<void>;
}

/** What the cases on one deployment share. */
export interface Session {
  /** Whether durations and failed orders are judged. Both depend on the machine's load. */
  readonly isTimed: boolean;
  readonly hasProgram: boolean;
  /** The date for which the loads order. */
  readonly date: string;
  /** The orders of all loads so far, which the cluster must keep. */
  orders: OrderEntry[];
}

export const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

export class Trial {
  readonly figures: string[] = [];
  readonly faults: string[] = [];
  readonly #loads: Load[] = [];
  #running: Load | undefined;

  constructor(
    readonly name: string,
    readonly session: Session,
  ) {}

  note(figure: string): void {
    this.figures.push(figure);
    console.log(`    ${figure}`);
  }

  /** Judges an outcome that must hold on any machine. */
  expect(holds: boolean, fault: string): void {
    if (holds) return;
    this.faults.push(fault);
    console.log(`    fault: ${fault}`);
  }

  /** Records a duration, and judges it against its target. */
  within(what: string, ms: number, targetMs: number): void {
    this.note(`${what} ${seconds(ms)}`);
    this.expect(
      !this.session.isTimed || ms <= targetMs,
      `${what} ${seconds(ms)}, but the target is ${seconds(targetMs)}`,
    );
  }

  /** Judges that none of the operations has failed. */
  noFailure(entries: readonly Entry[], when: string): void {
    const failed = entries.filter(({ error }) => error);
    const [first] = failed;
    this.expect(
      !this.session.isTimed || first === undefined,
      `${failed.length} of ${entries.length} operations failed ${when}, the first (${first?.kind}) with ${first?.error?.reason}: ${first?.error?.message}`,
    );
  }

  /** Lets time pass for a measurement. */
  async measureUntil(ms: number): Promise<void> {
    if (this.session.isTimed) await sleep(Math.max(0, ms - Date.now()));
  }

  async startLoad(options: LoadOptions = {}): Promise<Load> {
    const load = await Load.connect(`${this.name}-${this.#loads.length}`, options);
    this.#loads.push(load);
    this.#running = load;
    await load.start(this.session.date);
    return load;
  }

  /** Ends the load, and records how many of its orders failed and the longest time without a sale on either line. */
  async stopLoad(): Promise<void> {
    const load = this.#running;
    if (load === undefined) return;
    this.#running = undefined;
    await load.stop();
    const { orders, history } = load;
    this.session.orders.push(...orders);
    writeFileSync(
      pathOn('admin', `../${this.name}.jsonl`),
      history.map((entry) => `${JSON.stringify(entry)}\n`).join(''),
      { flag: 'a' },
    );
    const pauses = LINES.flatMap((line) => {
      const ends = orders.filter((order) => order.line === line && order.isSold).map(({ endMs }) => endMs);
      return ends.sort((a, b) => a - b).map((ms, at) => ms - (ends[at - 1] ?? ms));
    });
    const failed = orders.filter(({ error }) => error).length;
    this.note(
      `${failed} of ${orders.length} orders failed, longest pause ${seconds(Math.max(0, ...pauses))}`,
    );
  }

  /** Checks the guarantees, and returns how much was checked. */
  async check(): Promise<string> {
    for (const { history } of this.#loads)
      this.expect(
        isLinearizable(history.filter((entry) => entry.kind === 'key')),
        'the history of the plain key is not linearizable',
      );
    // A buyer whose order failed after the payment opens it again, which completes it. The bank repeats its webhook only after minutes.
    await withClient(async ({ orders }) => {
      for (const { buyer, seat, error } of this.#loads.flatMap((load) => load.orders))
        if (error && seat !== undefined)
          for (const { order } of (await orders.list({ buyer })).orders)
            await orders.get(order.reference, { buyer });
    });
    // A webhook or a refund may still be on its way, so a difference in the money counts only if it lasts.
    return await eventually(
      'the bank to agree with the orders',
      async () => {
        const books = await withClient((client) => readBooks(client, this.session.orders));
        const faults = faultsOf(books);
        const broken = faults.filter((fault) => !fault.startsWith('money'));
        if (faults.length > 0 && broken.length === 0)
          throw new Error(`${faults.length} differences, such as ${faults[0]}`);
        this.expect(broken.length === 0, `${broken.length} broken guarantees, such as ${broken[0]}`);
        return `${books.orders.length} orders and ${books.payments.length} payments checked`;
      },
      2_000,
    );
  }
}

export const readBooks = (client: RailkvClient, seen: Books['seen']): Promise<Books> =>
  booksOf(client, LINES, { url: BANK, secret: adminFile(`${AUTHORITY}/bank.secret`) }, seen);
