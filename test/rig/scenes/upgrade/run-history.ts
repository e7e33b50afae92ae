/**
 * Gives the cluster of an older build amended, delayed and cancelled runs with paid orders, an archive and a waiting room. It then
 * checks that the upgrade changes none of them. All calls go through the older SDK.
 */

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { RailkvClient, RunDetail } from '../../../../src/client/index.js';
import { findArchived } from '../../../../src/ops/backup/archive-files.js';
import { balanceOf } from '../../../../src/railway/services/payments/sandbox/book.js';
import { readLedgerFile } from '../../../../src/railway/services/payments/sandbox/main/ledger-file.js';
import { addDays, DAY_MS } from '../../../../src/rules/dates.js';
import { dayStartMs } from '../../../../src/rules/zone-offsets.js';
import { poll } from '../../../eventually.js';
import type { Cluster } from '../../cluster/cluster.js';
import { submitCard } from '../../load/passengers.js';
import type { Journey } from '../../load/plan.js';

const NOW = { read: 'linearizable', timeoutMs: 60_000 } as const;
const ROOM = 'spring';
const ARCHIVED_BUYER = 'archived';
/** One for each check, because a buyer has only one order in a room. */
const QUEUED_BUYERS = ['queued-1', 'queued-2', 'queued-3', 'queued-4'];
/** The archived run's date is this many days before the first date on sale, so that the store no longer counts it as recent. */
const ARCHIVED_DAYS_AGO = 5;

interface Recorded {
  readonly name: string;
  readonly read: () => Promise<unknown>;
  readonly value: unknown;
}

const shifted = ({ stops }: RunDetail, byS: number): RunDetail['stops'] =>
  stops.map((stop) => ({ ...stop, arrivalS: stop.arrivalS + byS, departureS: stop.departureS + byS }));

const until = (holds: () => Promise<boolean>, what: string): Promise<boolean> =>
  poll(holds, () => `timed out waiting until ${what}`, 100, NOW.timeoutMs);

export class RunHistory {
  /** The reference of the archived order. */
  archived = '';
  readonly #recorded: Recorded[] = [];
  readonly #passes: { readonly buyer: string; readonly pass: string }[] = [];
  #changed = 0;

  /** @param model a run with at least three stops, of which the history's own runs are copies */
  private constructor(
    private readonly cluster: Cluster,
    private readonly old: RailkvClient,
    private readonly model: RunDetail,
  ) {}

  static async write(cluster: Cluster, old: RailkvClient, journeys: readonly Journey[]): Promise<RunHistory> {
    const journey = journeys.find((each) => each.class === 'second' && each.trip.to.stop >= 2);
    if (journey === undefined) throw new Error('no train has second class and three stops');
    const history = new RunHistory(cluster, old, await old.tickets.run(journey.trip.run, NOW));
    await history.#archive();
    await history.#openRoom();
    await history.changeTrain();
    return history;
  }

  /** Sells tickets for three new runs, and amends, delays and cancels one each. It is also called while the nodes' versions differ. */
  async changeTrain(): Promise<void> {
    const { tickets } = this.old;
    this.#changed += 1;
    const reason = 'Storm';
    const changes: Readonly<Record<string, (detail: RunDetail) => Promise<unknown>>> = {
      amended: ({ run, planVersion, coaches }) => {
        const closed = { boarding: 'none', alighting: 'none' } as const;
        const stops = shifted(this.model, 1_200).map((stop, at) =>
          at === 1 ? { ...stop, ...closed } : stop,
        );
        const removeCoaches = coaches.filter((coach) => coach.class === 'second').map(({ number }) => number);
        const addCoaches = [{ number: 21, class: 'second', rows: 1, letters: 'AB' }];
        return tickets.amend({ run, baseVersion: planVersion, reason, stops, removeCoaches, addCoaches });
      },
      delayed: ({ run, stops }) =>
        tickets.setDelays(run, { reason, stops: stops.map(() => ({ arrivalS: 4_200, departureS: 4_200 })) }),
      cancelled: ({ run }) => tickets.cancelRun({ run, reason }),
    };
    for (const [kind, change] of Object.entries(changes)) {
      const detail = await this.#publish(`${kind}-${this.#changed}`, 0, this.model.stops);
      const { run, stops } = detail;
      const buyers = [1, stops.length - 1].map((to) => ({ buyer: `${run.train}-to-${to}`, to }));
      for (const { buyer, to } of buyers) {
        const { webhookPort, secret } = this.cluster.receiving;
        await this.old.orders.setContact({ webhook: `http://127.0.0.1:${webhookPort}/`, secret }, { buyer });
        await this.#buy(detail, buyer, to);
      }
      await change(detail);
      await this.#untilSettled(detail, (changes) => changes > 3);
      await this.#record(`the run ${run.train}`, async () => ({ ...(await tickets.run(run, NOW)), asOf: 0 }));
      await this.#record(`the orders of ${run.train}`, () => this.#ordersOf(detail));
    }
  }

  /** Reads everything that was recorded, and orders in the waiting room with a pass that the older services signed. */
  async check(): Promise<{ readonly summary: string; readonly wrong: readonly string[] }> {
    const wrong: string[] = [];
    for (const { name, read, value } of this.#recorded) {
      const found = await read();
      if (!isDeepStrictEqual(found, value))
        wrong.push(`${name} changed from ${JSON.stringify(value)} to ${JSON.stringify(found)}`);
    }
    const { buyer = '', pass = '' } = this.#passes.pop() ?? {};
    const queued = await this.old.tickets.run({ ...this.model.run, train: ROOM, date: this.#date(3) }, NOW);
    const withoutPass = await reasonOf(this.#buy(queued, buyer, 1));
    if (withoutPass !== 'PASS_REQUIRED') wrong.push(`an order without a pass got ${withoutPass}`);
    const { webhookPort, secret } = this.cluster.receiving;
    await this.old.orders.setContact({ webhook: `http://127.0.0.1:${webhookPort}/`, secret }, { buyer });
    await this.old.rooms.waitForTurn(pass);
    await this.#buy(queued, buyer, 1, pass);
    await this.#untilSettled(queued, () => true);
    const summary = `${3 * this.#changed} amended, delayed and cancelled runs, the archive and the waiting room`;
    return { summary, wrong };
  }

  /**
   * Archives a run with a paid order. No clock is moved: the run has a past date and departs days after that date begins, and an
   * amendment moves its times into the past once the ticket is sold.
   */
  async #archive(): Promise<void> {
    const { old, cluster, model } = this;
    const lateS = (ARCHIVED_DAYS_AGO * DAY_MS) / 1_000;
    const detail = await this.#publish('archived', -ARCHIVED_DAYS_AGO, shifted(model, lateS));
    this.archived = await this.#buy(detail, ARCHIVED_BUYER, 1);
    const { run, planVersion: baseVersion } = detail;
    await old.tickets.amend({ run, baseVersion, reason: 'Correction', stops: model.stops });
    await this.#untilSettled(detail, () => true);
    const { directory } = cluster.options;
    cluster.nodes.railkv(
      'archive',
      'archive',
      '--keep',
      '2d',
      '--single-copy',
      '--cluster',
      cluster.nodes.seeds.join(),
    );
    const read = async () => {
      const files = await findArchived(join(directory, 'archive'), { ...run, orderId: ARCHIVED_BUYER });
      const { accounts } = await readLedgerFile(join(directory, 'bank'));
      return {
        paid: files.map(({ order }) => order.money?.paid),
        atBank: [...accounts.values()].filter(({ order }) => order.buyer === ARCHIVED_BUYER).map(balanceOf),
        inStore: await reasonOf(old.tickets.order(this.archived, { ...NOW, buyer: ARCHIVED_BUYER })),
      };
    };
    const found = await read();
    if (found.inStore !== 'RUN_RETIRED' || !isDeepStrictEqual(found.paid, found.atBank))
      throw new Error(`the order ${this.archived} was not archived: ${JSON.stringify(found)}`);
    await this.#record('the archived order', read);
  }

  async #openRoom(): Promise<void> {
    const { rooms } = this.old;
    await rooms.create({ id: ROOM, date: this.#date(3), opensMs: Date.now(), endsMs: Date.now() + DAY_MS });
    await this.#publish(ROOM, 3, this.model.stops);
    await until(async () => (await rooms.list({ fresh: true })).length > 0, 'the services know the room');
    for (const buyer of QUEUED_BUYERS)
      this.#passes.push({ buyer, pass: (await rooms.join(ROOM, { buyer })).pass });
    await this.#record('the waiting room', async () => (await rooms.settings()).rooms);
  }

  #date(days: number): string {
    return addDays(this.model.run.date, days);
  }

  /** Publishes a copy of the model, `days` after it. */
  async #publish(train: string, days: number, stops: RunDetail['stops']): Promise<RunDetail> {
    const { run: like, coaches, timezone } = this.model;
    const run = { line: like.line, train, date: this.#date(days) };
    await this.old.tickets.publish({
      run,
      stops,
      coaches,
      timezone,
      dayStartMs: dayStartMs(run.date, timezone),
    });
    return await this.old.tickets.run(run, NOW);
  }

  /** Orders and pays for a journey from the first stop, and returns the order's reference. */
  async #buy({ run, stops }: RunDetail, buyer: string, to: number, pass?: string): Promise<string> {
    const { orders } = this.old;
    const at = (stop: number) => ({ station: stops[stop]?.station ?? '', stop });
    const request = { offer: { run, from: at(0), to: at(to) }, class: 'second', passengers: [buyer], buyer };
    const { reference } = (
      await orders.place({ ...request, ...(pass === undefined ? { key: buyer } : { pass }) })
    ).order;
    const { url } = await orders.pay(reference, { buyer });
    await submitCard(url);
    const isSold = async () => (await orders.get(reference, { buyer })).order.state === 'sold';
    await until(isSold, `${reference} is sold`);
    return reference;
  }

  async #ordersOf({ run }: RunDetail) {
    return await Array.fromAsync(this.old.staff.orders(run, NOW));
  }

  /** Waits until each order of the run has enough changes in its history, and has no pending refund or message. */
  async #untilSettled(detail: RunDetail, isEnough: (changes: number) => boolean): Promise<void> {
    const isSettled = async (): Promise<boolean> =>
      !(await this.old.tickets.run(detail.run, NOW)).adjusting &&
      (await this.#ordersOf(detail)).every(
        ({ changes = [], told, money }) =>
          isEnough(changes.length) &&
          told === changes.length &&
          money?.debts.every(({ state }) => state === 'back'),
      );
    await until(isSettled, `the orders of ${detail.run.train} are settled`);
  }

  async #record(name: string, read: () => Promise<unknown>): Promise<void> {
    this.#recorded.push({ name, read, value: await read() });
  }
}

/** The errors of the older SDK are not instances of this build's RailkvError. */
const reasonOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'OK',
    (error: unknown) => String((error as { reason?: string }).reason ?? error),
  );
