/**
 * Publishes trains of its own, fills them, and then delays, suspends, amends, backdates and cancels them while their orders are being paid, confirmed and refunded.
 * It makes no assertions and ignores failures, because the checker `AmendedRuns` judges every entry of the log.
 */

import type { RailkvClient } from '../../../src/client/api.js';
import type { Amendment } from '../../../src/client/types/amendment-requests.js';
import type { Order, RunDetail, RunKey, RunPlan } from '../../../src/client/types/ticket-types.js';
import { ENTRY_ADJUSTS_MAX } from '../../../src/store/tickets/limits.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { Actor } from './actor.js';
import { CLASS, DATES, LINES, planOf, SEGMENTS, stationOf } from './timetable.js';
import { attempt, pause } from './until-done.js';

const FARE = 100;
const OPTIONS = { timeoutMs: 5_000 };
const TRAINS_MAX = 4;

export class Amender extends Actor {
  #passengers = 0;

  constructor(
    world: World,
    random: SeededRandom,
    private readonly hasPrices: boolean,
  ) {
    super(world, random);
  }

  protected async run(): Promise<void> {
    const client = await this.world.connect('amender');
    for (let train = 1; train <= TRAINS_MAX && !this.winding; train += 1) {
      // The orders must outnumber what one entry can adjust, or the pass that adjusts them cannot be interrupted.
      const orders = train === 1 && this.random.chance(0.5) ? ENTRY_ADJUSTS_MAX + 40 : 8;
      await this.#operate(client, { line: LINES[0] ?? '', train: `A${train}`, date: DATES[0] }, orders);
    }
    this.done = true;
  }

  async #operate(client: RailkvClient, run: RunKey, count: number): Promise<void> {
    const { random } = this;
    const plan = planOf(run, Math.ceil(count / 2));
    await attempt(client.tickets.publish(plan, OPTIONS));
    const bought = await Promise.all(Array.from({ length: count }, () => this.#buy(client, run)));
    const orders = bought.filter((order) => order !== undefined);
    for (let turn = random.between(2, 5); turn > 0 && !this.winding; turn -= 1) {
      await pause(this.world, random.between(0, 2_000));
      const present = await attempt(client.tickets.run(run, OPTIONS));
      if (present === undefined) continue;
      const base = { run, baseVersion: present.planVersion, reason: `turn ${turn}` };
      const amended =
        turn === 1 && random.chance(0.5)
          ? client.tickets.cancelRun(base, OPTIONS)
          : client.tickets.amend({ ...base, ...this.#change(plan, present) }, OPTIONS);
      const meanwhile = [0, 1, 5, 20].map(async (delayMs) => {
        await pause(this.world, delayMs);
        if (orders.length > 0) await attempt(this.#follow(client, random.pick(orders)));
      });
      await Promise.all([attempt(amended), attempt(this.#disrupt(client, present)), ...meanwhile]);
      await pause(this.world, random.between(0, 400));
      await this.#buy(client, run);
    }
  }

  /** Sends one of the commands that start a pass over the orders without making a new plan, possibly during another pass. */
  async #disrupt({ tickets }: RailkvClient, { run, stops, planVersion }: RunDetail): Promise<unknown> {
    const { random } = this;
    await pause(this.world, random.between(0, 20));
    const delayS = 900 * random.between(0, 4);
    const sinceMs = random.between(1, 1_000);
    return await random.pick<() => Promise<unknown>>([
      () => tickets.suspendRun({ run, reason: 'reported as cancelled' }, OPTIONS),
      () => tickets.resumeRun(run, { ...OPTIONS, lift: random.chance(0.3) }),
      () =>
        tickets.setDelays(
          run,
          { stops: stops.map(() => ({ arrivalS: delayS, departureS: delayS })) },
          OPTIONS,
        ),
      () =>
        tickets.skipStops(
          { run, baseVersion: planVersion, stops: [...stops.keys()].filter(() => random.chance(0.2)) },
          OPTIONS,
        ),
      () => tickets.backdate({ run, version: random.between(2, planVersion + 1), sinceMs }, OPTIONS),
    ])();
  }

  #change({ stops }: RunPlan, { coaches }: RunPlan): Partial<Amendment> {
    const { random } = this;
    if (random.chance(0.5)) {
      const [dropped, byS] = [random.between(0, SEGMENTS + 2), 60 * random.between(0, 9)];
      const later = stops.map((stop) => ({
        ...stop,
        arrivalS: stop.arrivalS + byS,
        departureS: stop.departureS + byS,
      }));
      return { stops: later.filter((_, at) => at !== dropped) };
    }
    const old = random.pick(coaches);
    const added = {
      ...old,
      number: random.between(1, 3),
      rows: Math.max(1, old.rows + random.between(-2, 1)),
    };
    return { removeCoaches: random.chance(0.8) ? [old.number] : [], addCoaches: [added] };
  }

  async #buy({ tickets, ledger }: RailkvClient, run: RunKey): Promise<Order | undefined> {
    const { random } = this;
    const from = random.between(0, SEGMENTS - 1);
    const end = (stop: number) => ({ station: stationOf(stop), stop });
    const request = {
      offer: { run, from: end(from), to: end(random.between(from + 1, SEGMENTS)) },
      class: CLASS,
      passengers: Array.from({ length: random.between(1, 2) }, () => `moved-${++this.#passengers}`),
      ...OPTIONS,
    };
    if (random.chance(0.5)) return await attempt(tickets.buy(request));
    const hold = { ...request, holdMs: random.between(2_000, 20_000) };
    if (!this.hasPrices) return await attempt(tickets.hold(hold));
    const fares = request.passengers.map(() => FARE);
    const order = await attempt(ledger.hold({ ...hold, fares, currency: 'CNY' }));
    return order && random.chance(0.6)
      ? ((await attempt(this.#follow({ tickets, ledger }, order))) ?? order)
      : order;
  }

  /** Pays for or confirms a hold, and refunds a sold order, with a fee if it has a price. The order may have changed since it was read. */
  #follow({ tickets, ledger }: Pick<RailkvClient, 'tickets' | 'ledger'>, order: Order): Promise<Order> {
    const { reference } = order;
    if (order.state !== 'held')
      return ledger.refund(reference, { owed: order.money ? FARE / 2 : 0 }, OPTIONS);
    if (!this.hasPrices) return tickets.confirm(reference, OPTIONS);
    const paid = { payment: 'p1', amount: FARE * order.tickets.length, currency: 'CNY' };
    return ledger.paid(reference, paid, OPTIONS);
  }
}
