/** The rig for one scene on the hosts: its figures, the targets that it has missed, and the check of the guarantees at its end. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { RailkvClient, Trip } from '../../src/client/index.js';
import { eventually } from '../eventually.js';
import { type Figure, figureLine } from '../figures.js';
import { describeFailure, type Entry, hasFailed, isSold, ordersIn } from '../rig/history.js';
import type { Load } from '../rig/load/load.js';
import type { LoadPlan } from '../rig/load/plan.js';
import { Rig, type Script, type Step } from '../rig/rig.js';
import { booksOf } from './books.js';
import { type Books, faultsOf, isLinearizable } from './checker.js';
import { pathOn } from './hosts.js';
import { LINES, type LoadOptions, mixedLoad } from './load.js';
import { AUTHORITY, adminFile, BANK, withClient } from './site.js';

/** A scene on the hosts. All of them share one deployment, and end with `Trial.checkGuarantees`. */
export type Case = Omit<Script<Trial>, 'checks'>;

/** What the cases on one deployment share. */
export interface Session {
  /** Whether the targets are judged. Otherwise each fault ends as soon as it is reported. */
  readonly isTimed: boolean;
  readonly hasProgram: boolean;
  /** The date for which the loads order. */
  readonly date: string;
  /** The orders of all loads so far, which the cluster must keep. */
  orders: Entry[];
}

export const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

/** The `load` of a scene in which the buyers begin before the first step. */
export const mixed = (trial: Trial): Promise<LoadPlan> => trial.planLoad();

/** The last step of a procedure that buyers must not notice. */
export const nothingHasFailed: Step<Trial> = async (trial) => {
  await trial.awaitSales(Date.now());
  await trial.stopLoad();
  trial.noFailure(trial.load.history, `during ${trial.name}`);
};

export class Trial extends Rig {
  readonly figures: string[] = [];
  readonly #stopped = new Set<Load>();

  constructor(
    readonly name: string,
    readonly session: Session,
  ) {
    super(pathOn('admin', '..'));
  }

  note(figure: string): void {
    this.figures.push(figure);
    this.say(`    ${figure}`);
  }

  /** Prints a figure, which fails the case only if the session is timed. */
  figure(figure: Figure): void {
    this.figures.push(figure.measured);
    this.say(`    ${figureLine({ ...figure, measured: `${this.name}: ${figure.measured}` })}`);
    this.expect(
      !this.session.isTimed || figure.isMet,
      `${figure.measured}, but the target is ${figure.target}`,
    );
  }

  within(what: string, ms: number, targetMs: number): void {
    this.figure({ measured: `${what} ${seconds(ms)}`, target: seconds(targetMs), isMet: ms <= targetMs });
  }

  /** Judges that none of the operations has failed. */
  noFailure(entries: readonly Entry[], when: string): void {
    const failed = entries.filter(hasFailed);
    if (failed[0] !== undefined)
      this.report([
        `${failed.length} of ${entries.length} operations failed ${when}: ${describeFailure(failed[0])}`,
      ]);
  }

  /** Judges the operations that began after a time limit. Only a timed session has waited for them. */
  noLateFailure(entries: readonly Entry[], when: string): void {
    if (this.session.isTimed) this.noFailure(entries, when);
  }

  /** Lets time pass for a measurement. */
  async measureUntil(ms: number): Promise<void> {
    if (this.session.isTimed) await sleep(Math.max(0, ms - Date.now()));
  }

  planLoad(options: LoadOptions = {}): Promise<LoadPlan> {
    return mixedLoad(`${this.name}-${this.loads.length}`, this.session.date, options);
  }

  /** Resolves once every kind of operation has succeeded. */
  override async startLoad(plan?: LoadPlan): Promise<Load> {
    const load = await super.startLoad(plan ?? (await this.planLoad()));
    await this.awaitSales(0);
    return load;
  }

  /** Returns a journey on which the load has found seats. */
  offerOn(line: string): Trip {
    const trips = this.load.plan.wishes.flatMap((wish) => (wish.kind === 'order' ? wish.journey.trip : []));
    return trips.find(({ run }) => run.line === line)!;
  }

  /** Waits until orders that began after `sinceMs` were sold on each line and by each channel, and a key was written. */
  async awaitSales(sinceMs: number): Promise<void> {
    const kinds = (entry: Entry): string[] =>
      isSold(entry) ? [entry.line, entry.via ?? 'sdk'] : entry.swapped ? ['key'] : [];
    await eventually('sales on every line and by every channel', () => {
      const later = this.load.history.filter(({ startMs }) => startMs >= sinceMs);
      const done = later.flatMap(kinds);
      const missing = [...LINES, 'sdk', 'gateway', 'key'].filter((kind) => !done.includes(kind));
      if (missing.length === 0) return true;
      throw new Error(`nothing succeeded for ${missing.join()}: ${later.findLast(hasFailed)?.message}`);
    });
  }

  /** Ends the load, and records how many of its orders failed and the longest time without a sale on either line. */
  async stopLoad(): Promise<void> {
    const load = this.loads.at(-1);
    if (load === undefined || this.#stopped.has(load)) return;
    this.#stopped.add(load);
    await load.end('stop');
    const orders = ordersIn(load.history);
    this.session.orders.push(...orders);
    const pauses = LINES.flatMap((line) => {
      const ends = orders.filter((order) => order.line === line && isSold(order)).map(({ endMs }) => endMs);
      return ends.sort((a, b) => a - b).map((ms, at) => ms - (ends[at - 1] ?? ms));
    });
    const failed = orders.filter(hasFailed).length;
    this.note(
      `${failed} of ${orders.length} orders failed, longest pause ${seconds(Math.max(0, ...pauses))}`,
    );
  }

  /** Checks the guarantees, and returns how much was checked. */
  async checkGuarantees(): Promise<string> {
    for (const { history } of this.loads)
      this.expect(
        isLinearizable(history.filter((entry) => entry.kind === 'key')),
        'the history of the plain key is not linearizable',
      );
    // A buyer whose order failed after the payment opens it again, which completes it. The bank repeats its webhook only after minutes.
    await withClient(async ({ orders }) => {
      for (const { id: buyer, order: seen } of this.history.filter(hasFailed))
        if (seen !== undefined)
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
