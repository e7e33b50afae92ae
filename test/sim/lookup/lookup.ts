/**
 * Buys tickets on an awkward feed, copies the code, train, date and stations from each rendered ticket and e-mail, and types them
 * into every search. The expected order and run are those of the purchase, which names its offer by ids.
 *
 * - OrderIsFound: the staff site and the CLI find the order.
 * - RunIsFound: the staff site, the console, the shop and the CLI list the run.
 * - OwnRunIsCancelled: a dispatcher who types the train and its day of departure, and follows the advice, cancels exactly that run.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Order } from '../../../src/client/index.js';
import { offerIdOf, orderIdOf } from '../../../src/railway/sales/ids.js';
import { readTemplates } from '../../../src/railway/services/main/template-files.js';
import { mailContent } from '../../../src/railway/services/notifications/mail-content.js';
import { messagesOf } from '../../../src/railway/services/notifications/message.js';
import { publishPlan } from '../../../src/railway/timetable/publish/publish-plan.js';
import { readTimetable } from '../../../src/railway/timetable/read-timetable.js';
import { DEFAULTS, type FeedFiles, writeFeed } from '../../../src/railway/timetable/testing/feeds.js';
import { consoleApp } from '../../../src/railway/web/console/app.js';
import { ClusterPoller } from '../../../src/railway/web/console/poller.js';
import { shopApp } from '../../../src/railway/web/shop/app.js';
import { Visitor } from '../../../src/railway/web/shop/testing/visitor.js';
import { clerkOf, headerIdentity, type SimGateway, simGateway } from '../../web/sim-gateway.js';
import { projectRoot } from '../planted/project-root.js';
import { SeededRandom } from '../seeded-random.js';
import type { Failure } from '../simulation.js';
import { PropertyViolation } from '../world.js';
import { CODES, drawFeed, type Trip } from './awkward-feed.js';
import { hurried, readMail, readTicket, type Shown } from './shown-ticket.js';

const TICKETS = 4;
/** The service date of every ticket. The trains also run on the two days before and after it, so a wrong day finds a wrong run. */
const DATE = '2026-12-06';
const WINDOW = { from: '2026-12-04', days: 5 };
const ALICE = { buyer: 'alice' };

export async function simulateLookups(
  seed: number,
): Promise<{ failure: Failure | undefined; searches: number }> {
  const random = new SeededRandom(seed);
  const { trips, files } = drawFeed(random);
  const sim = await simGateway({ seed });
  let desk: Desk | undefined;
  try {
    await publish(sim, files);
    desk = await Desk.open(sim);
    for (const trip of random.shuffled(trips).slice(0, TICKETS)) {
      const boards = random.pick([0, 0, 1]);
      const order = await buy(sim, trip, boards);
      const ticket = await desk.ticketOf(order, random.pick(['en', 'zh']));
      await desk.search(order, ticket);
      await desk.search(order, hurried(await desk.mailOf(order), random));
      if (boards === 0) await desk.cancel(order, ticket);
    }
    return { failure: undefined, searches: desk.searches };
  } catch (error) {
    if (!(error instanceof PropertyViolation)) throw error;
    return {
      failure: { property: error.property, message: error.message, dialogue: [] },
      searches: desk?.searches ?? 0,
    };
  } finally {
    sim.cluster.shutDown();
  }
}

async function publish(sim: SimGateway, files: FeedFiles): Promise<void> {
  const folder = writeFeed(files);
  const plan = await readTimetable(folder, { ...DEFAULTS, ...WINDOW }).finally(() =>
    rmSync(folder, { recursive: true }),
  );
  const env = {
    client: sim.railway,
    nowMs: () => sim.gateway.clock.wallMs(),
    wait: sim.sleep,
    onProgress: () => {},
  };
  await publishPlan(plan, { isWhole: false }, env);
  const pairs = CODES.flatMap((from) =>
    CODES.map((to) => ({ at: 'fares.csv:2', line: '', from, to, class: 'second', amount: 5_000 })),
  );
  sim.services.fares = { ...sim.services.fares, pairs };
  await sim.sleep(15_000);
}

/** Buys from a stop of the trip to its end. The run is recognised by its first departure, which no other trip has. */
async function buy(sim: SimGateway, { id, route, stations, minute }: Trip, boards: number): Promise<Order> {
  const { tickets, orders } = sim.gateway.railkv;
  const departureMs = Date.parse(`${DATE}T00:00-05:00`) + 60_000 * minute;
  for await (const summary of tickets.runs(route, { date: DATE })) {
    if (summary.departureMs !== departureMs) continue;
    const at = (stop: number): { stop: number; station: string } => ({ stop, station: stations[stop]! });
    const offer = { run: summary.run, from: at(boards), to: at(stations.length - 1) };
    const { reference } = (await orders.place({ offer, class: 'second', passengers: [`p-${id}`], ...ALICE }))
      .order;
    await sim.payAtBank((await orders.pay(reference, ALICE)).payment);
    return (await orders.get(reference, ALICE)).order;
  }
  throw new Error(`the trip ${id} was not published`);
}

/** A person with the shop, the staff site, the console and a terminal. */
class Desk {
  searches = 0;

  private constructor(
    private readonly sim: SimGateway,
    private readonly shop: Visitor,
    private readonly staff: Visitor,
    private readonly operations: Visitor,
  ) {}

  static async open(sim: SimGateway): Promise<Desk> {
    const { gateway } = sim;
    const staff = await clerkOf(sim);
    const ofOperator = { ...gateway, railkv: sim.railway };
    const poller = new ClusterPoller(ofOperator);
    poller.start();
    await sim.sleep(2_000);
    poller.stop();
    const shop = new Visitor(shopApp(gateway, sim.sales, headerIdentity));
    return new Desk(sim, shop, staff, new Visitor(consoleApp(ofOperator, poller, undefined)));
  }

  async ticketOf({ reference }: Order, language: string): Promise<Shown> {
    return readTicket((await this.shop.open(`/${language}/orders/${orderIdOf(reference)}`)).markup);
  }

  async mailOf(order: Order): Promise<Shown> {
    // Orders record their changes only in the sales modes that notify.
    const [message] = messagesOf(
      { ...order, changes: [{ kind: 'sold', atMs: order.createdMs }] },
      ALICE.buyer,
    );
    const templates = readTemplates(join(projectRoot(), 'examples/messages'));
    return readMail(
      (await mailContent(message!, templates, 'en', { tickets: this.sim.railway.tickets })).text,
    );
  }

  async search(order: Order, shown: Shown): Promise<void> {
    const { code, train, date, from, to } = shown;
    const { run, reference } = order;
    const passenger = order.tickets[0]!.passengerId;
    const expect = (property: string, where: string, output: string, wanted: string): void => {
      this.searches += 1;
      if (!output.includes(wanted))
        throw new PropertyViolation(
          property,
          `${where} does not find ${reference} by ${JSON.stringify(shown)}: ${output.slice(-600)}`,
        );
    };
    const page = async (visitor: Visitor, path: string, query: Record<string, string>): Promise<string> =>
      (await visitor.open(`${path}?${new URLSearchParams(query)}`)).markup.replaceAll('&amp;', '&');

    for (const form of [
      { by: 'byTicket', text: code, train, date },
      { by: 'byPassengerId', text: passenger, train, date },
    ]) {
      const { url, text } = await this.staff.open('/en/orders', new URLSearchParams(form));
      expect(
        'OrderIsFound',
        `the staff site (${form.by})`,
        `${text} ${url}`,
        `${new URLSearchParams({ reference })}`,
      );
    }
    for (const args of [
      ['order', code, '--train', train, '--date', date],
      ['passengers', '--passenger', passenger, '--date', date],
    ])
      expect(
        'OrderIsFound',
        `railkv ${args[0]}`,
        await this.#cli(...args, '-o', 'json'),
        JSON.stringify(reference),
      );

    const address = `${new URLSearchParams({ ...run })}`;
    for (const text of [train, from, to]) {
      expect(
        'RunIsFound',
        `the staff's list (${text})`,
        await page(this.staff, '/en/trains', { date, text }),
        address,
      );
      expect(
        'RunIsFound',
        `the console (${text})`,
        await page(this.operations, '/runs', { date, q: text }),
        address,
      );
    }
    expect(
      'RunIsFound',
      'the shop',
      await page(this.shop, '/en/trains', { from, to, date }),
      offerIdOf(order),
    );
    const offers = await this.#cli(
      'query',
      '--from',
      from,
      '--to',
      to,
      '--date',
      date,
      '--train',
      train,
      '-o',
      'json',
    );
    const key = JSON.stringify({ train: run.train, date: run.date }).slice(1, -1);
    expect('RunIsFound', 'railkv query', JSON.stringify(JSON.parse(offers)), key);
  }

  /** @param shown The ticket of a passenger who boards at the first stop, so its time is the run's first departure. */
  async cancel({ run, reference }: Order, { train, date, time }: Shown): Promise<void> {
    const before = await this.#cancelled();
    const command = ['run', 'cancel', '--reason', 'Works', '--yes'];
    let output = await this.#cli(...command, '--train', train, '--date', date);
    const advice = new RegExp(`^ +(--train .*?)  \\(${date} ${time} `, 'm').exec(output)?.[1];
    const words = advice?.match(/'[^']*'|\S+/g)?.map((word) => word.replaceAll("'", ''));
    if (words !== undefined) output += await this.#cli(...command, ...words);
    const added = (await this.#cancelled()).filter((each) => !before.includes(each));
    if (added.join() !== JSON.stringify(run))
      throw new PropertyViolation(
        'OwnRunIsCancelled',
        `${train} of ${date} ${time} is the train of ${reference}, but [${added}] was cancelled: ${output}`,
      );
  }

  async #cancelled(): Promise<string[]> {
    const { tickets } = this.sim.railway;
    const runs: string[] = [];
    for (const { line } of await tickets.lines())
      for await (const { run } of tickets.runs(line, { cancelled: true, read: 'linearizable' }))
        runs.push(JSON.stringify(run));
    return runs;
  }

  async #cli(...args: string[]): Promise<string> {
    const { out, err } = await this.sim.cli(args, this.sim.railway);
    return out + err;
  }
}
