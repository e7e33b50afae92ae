/**
 * Runs one seed in which a railway lives through three weeks. The feed changes at night, tickets are sold by day, trains run on one
 * day of each week, and the cluster is split, archived, lost and restored in between. audit.ts checks the result.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Figures } from '../figures.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Failure } from '../simulation.js';
import { PropertyViolation } from '../world.js';
import { audit } from './audit.js';
import { Bookings } from './bookings.js';
import { Diary, ensure } from './diary.js';
import { DISRUPTION_RULES, Disruptions } from './disruptions.js';
import { Follower, WINDOW_DAYS, writeLayout } from './follower.js';
import { Installation } from './installation.js';
import { Operator, type Paths } from './operator.js';
import { Passengers } from './passengers.js';
import { type Scene, ServiceDay } from './service-day.js';
import { StaticFeed } from './static-feed.js';
import {
  dateOf,
  isConfusable,
  Journey,
  MINUTE_MS,
  type Move,
  makeNetwork,
  RETIMING_MINUTES_MAX,
  type Train,
  timeOf,
} from './trains.js';

/** Trains run on only one day of each week, because such a day costs as much as the other six. */
const WEEKS = 3;
/** Passengers choose among this many of a day's trains, so that these fill up. */
const POPULAR_TRAINS = 5;
const ORDERS_A_SALE = 3;
const DIALOGUE_LINES = 60;
const NEW_NAMES = ['Harbour', 'University', 'Market', 'Airport', 'Castle', 'Meadow', 'Quarry'];

export interface RailwayOutcome {
  readonly hash: string;
  readonly figures: Figures;
  readonly failure: Failure | undefined;
  readonly shape: string;
  /** Everything that happened, one event on each line. */
  readonly diary: readonly string[];
}

export async function simulateRailway(seed: number): Promise<RailwayOutcome> {
  const directory = mkdtempSync(join(tmpdir(), 'railkv-railway-'));
  const railway = new Railway(seed, directory);
  const { diary, site, feed } = railway;
  let failure: Failure | undefined;
  try {
    await railway.live();
    await disrupt(seed, diary, railway.paths);
  } catch (error) {
    const dialogue = diary.lines.slice(-DIALOGUE_LINES);
    failure =
      error instanceof PropertyViolation
        ? { property: error.property, message: error.message, dialogue }
        : {
            property: 'NoException',
            message: (error instanceof Error && error.stack) || String(error),
            dialogue,
          };
  } finally {
    site.stop();
    rmSync(directory, { recursive: true, force: true });
  }
  const figures = new Figures();
  figures.simulatedMs = site.cluster.time.nowMs;
  figures.happened = diary.counts;
  figures.sales = diary.counts.sale ?? 0;
  const shape = `a feed ${feed.hasNumbers ? 'with' : 'without'} train numbers, sales mode ${site.sales}, service processes: ${site.processCount}`;
  return { hash: diary.hash, figures, failure, shape, diary: diary.lines };
}

async function disrupt(seed: number, diary: Diary, paths: Paths): Promise<void> {
  const site = new Installation(seed, diary, DISRUPTION_RULES);
  diary.nowMs = () => site.nowMs;
  await new Disruptions(site, diary, paths).live().finally(() => site.stop());
}

class Railway implements Scene {
  readonly random: SeededRandom;
  readonly diary = new Diary(() => this.site.nowMs);
  readonly site: Installation;
  readonly feed: StaticFeed;
  readonly passengers: Passengers;
  readonly operator: Operator;
  follower: Follower;
  readonly #bookings = new Bookings(this);
  readonly paths: Paths;
  readonly #network = makeNetwork();
  /** The retimings since the feed was last published. */
  readonly #moves = new Map<Train, Move>();
  readonly #journeys: Journey[] = [];
  readonly #popular: Journey[] = [];
  readonly #unusedNames = [...NEW_NAMES];
  /** The actions to come, in the order of their times. */
  readonly #agenda: { readonly atMs: number; readonly act: () => Promise<unknown> }[] = [];

  constructor(seed: number, directory: string) {
    const { stations, trains } = this.#network;
    const [feed = '', layout = '', archive = '', snapshots = ''] = [
      'feed',
      'layout.yaml',
      'archive',
      'snapshots',
    ].map((name) => join(directory, name));
    this.paths = { feed, layout, archive, snapshots };
    writeLayout(layout);
    this.site = new Installation(seed, this.diary);
    this.random = this.site.cluster.random.fork();
    this.feed = new StaticFeed(feed, stations, trains, this.random);
    this.passengers = new Passengers(this.site, this.diary, this.random);
    this.operator = new Operator(this.site, this.paths, this.passengers, this.diary);
    this.follower = new Follower(this.site, feed, layout);
  }

  at(atMs: number, act: () => Promise<unknown>): void {
    const next = this.#agenda.findIndex((each) => each.atMs > atMs);
    this.#agenda.splice(next < 0 ? this.#agenda.length : next, 0, { atMs, act });
  }

  restartFollower(): void {
    this.follower = new Follower(this.site, this.paths.feed, this.paths.layout);
    this.diary.count('follower restart');
  }

  async live(): Promise<void> {
    const { site } = this;
    this.#plan();
    await site.start();
    await this.#publishFeed();
    await this.#import();
    await site.restartServices();
    for (let next = this.#agenda.shift(); next !== undefined; next = this.#agenda.shift()) {
      await site.jumpTo(next.atMs);
      await next.act();
      await this.#bookings.watchWaitlist();
    }
  }

  #plan(): void {
    const { random, operator } = this;
    for (const train of this.#network.trains) if (random.chance(0.15)) this.#reshape(train.number);
    for (let day = 1; day <= 7 * WEEKS; day += 1) {
      const changes = random.chance(0.25) ? random.between(1, 3) : 0;
      const hasNewDate = (day + WINDOW_DAYS) % 7 === 0 && day + WINDOW_DAYS <= 7 * WEEKS;
      if (changes > 0 || hasNewDate) this.at(timeOf(day, 2), () => this.#night(day, changes));
    }
    for (let day = 7; day <= 7 * WEEKS; day += 7) {
      const journeys = this.#network.trains.map((train) => new Journey(train, day));
      const popular = random.shuffled(journeys).slice(0, POPULAR_TRAINS);
      this.#journeys.push(...journeys);
      this.#popular.push(...popular);
      const sales = [day - random.between(4, 7), day - 2, day - 1];
      for (const sale of sales) this.at(timeOf(sale, 16), () => this.#sell(sale));
      this.at(timeOf(day, 6), () => this.#beginService(popular, day));
      this.at(timeOf(day, 20), () => this.#audit());
      if (random.chance(0.5))
        this.at(timeOf(day + 3, 18), () => operator.archive().then(() => this.#audit()));
      if (random.chance(0.5)) continue;
      // A snapshot is saved during a sale, while some orders are not paid yet. The cluster is lost hours or days later.
      const saved = random.pick(sales);
      this.at(timeOf(saved, 16, 2), () => operator.saveSnapshot());
      this.at(timeOf(random.pick([saved, day - 1, day, day + 3]), 21), () => this.#restore());
    }
  }

  /** The popular trains that are on sale and have not run. */
  #ahead(day: number): Journey[] {
    return this.#popular.filter(
      (each) => each.day > day && each.day <= day + WINDOW_DAYS && !each.isWithdrawn,
    );
  }

  /** A night in which the feed changes, or in which a day with trains enters the window of the sale. */
  async #night(day: number, changes: number): Promise<void> {
    if (this.random.chance(0.15)) this.restartFollower();
    for (let left = changes; left > 0; left -= 1) this.#changeFeed(day);
    if (changes > 0) await this.#publishFeed();
    await this.#import();
    for (const journey of this.#popular)
      if (journey.day > day && !journey.runsAsPlanned) await this.passengers.checkEntitlements(journey);
  }

  #changeFeed(day: number): void {
    const { random, feed, diary } = this;
    const ahead = this.#ahead(day);
    const journey = ahead.length > 0 ? random.pick(ahead) : undefined;
    const change = random.pick([
      'ids',
      'ids',
      'ids',
      'name',
      'parents',
      'times',
      'parts',
      'withdrawal',
    ] as const);
    if (change === 'ids') {
      const how = random.pick(['new', 'shuffled'] as const);
      const kinds = random.pick([['trip'], ['route'], ['stop'], ['trip', 'route', 'stop']] as const);
      for (const kind of kinds) feed.ids[kind].change(how, random);
      diary.count(`${how} ids`, kinds.join(', '));
    } else if (change === 'name' && this.#unusedNames.length > 0) {
      const station = random.pick(this.#network.stations);
      const before = station.name;
      station.name = this.#unusedNames.pop() ?? before;
      diary.count('renamed station', `${before} to ${station.name}`);
    } else if (change === 'parents' && !feed.hasParents) {
      feed.hasParents = true;
      diary.count('parent stations');
    } else if (change === 'times' && journey !== undefined) this.#retime(journey, day);
    else if (change === 'parts' && journey !== undefined) this.#reshape(journey.train.number);
    else if (change === 'withdrawal' && journey !== undefined) {
      if ([...this.#moves].some(([train, move]) => isConfusable(train, move, journey))) return;
      journey.isWithdrawn = true;
      journey.lastStop = -1;
      diary.count('withdrawn train', journey.name);
    }
  }

  #reshape(number: number): void {
    const train = this.#network.trains.find((each) => each.number === number)!;
    this.diary.count('train in parts', `train ${number} is listed as ${this.feed.reshape(train)}`);
  }

  /** An import leaves a run alone that the operator has amended, so a train that lacks a coach keeps its times. */
  #retime({ train }: Journey, day: number): void {
    const coming = this.#journeys.filter((each) => each.train === train && each.day >= day);
    if (coming.some(({ missingCoach }) => missingCoach !== undefined)) return;
    const from = this.#moves.get(train)?.from ?? train.retimedMinutes;
    const move = { from, to: this.random.between(-RETIMING_MINUTES_MAX, RETIMING_MINUTES_MAX) };
    if (this.#journeys.some((each) => each.isWithdrawn && each.day >= day && isConfusable(train, move, each)))
      return;
    this.#moves.set(train, move);
    train.retimedMinutes = move.to;
    for (const journey of coming)
      Object.assign(journey, { retimedMinutes: train.retimedMinutes, wasRetimed: true });
    this.diary.count('retimed train', `train ${train.number} by ${train.retimedMinutes} minutes`);
  }

  async #publishFeed(): Promise<void> {
    this.#moves.clear();
    this.feed.write(this.#journeys);
    await this.site.loadFares(this.paths.feed);
  }

  /** The follower imports until no change is waiting. The operator imports instead now and then, and when the follower asks for it. */
  async #import(): Promise<void> {
    const { site, diary } = this;
    if (site.nowMs > timeOf(7 * WEEKS + 1, 0)) return; // The feed has no later dates.
    if (this.random.chance(0.15)) return await this.operator.import();
    for (let rounds = 0; rounds < 2; rounds += 1) {
      const { tally, amending } = await this.follower.import();
      const changes = (amending?.changes ?? []).map(
        ({ run, amendment }) => `${run.train} ${amendment ? 'amended' : 'cancelled'}`,
      );
      diary.note(`import: ${[`${tally.published} published`, ...changes].join(', ')}`);
      if (amending?.heldDays.length) return await this.operator.import();
      if (!amending?.waiting) return;
      await site.jumpTo(site.nowMs + 31 * MINUTE_MS);
    }
  }

  async #sell(day: number): Promise<void> {
    const { random, passengers, operator, site, diary } = this;
    const ahead = this.#ahead(day);
    if (ahead.length === 0) return;
    for (let orders = 0; orders < ORDERS_A_SALE; orders += 1) {
      const purchase = await passengers.order(random.pick(ahead));
      if (purchase === undefined) continue;
      if (random.chance(0.75)) await passengers.pay(purchase);
      else if (random.chance(0.8)) this.at(timeOf(day, 16, 5), () => passengers.pay(purchase));
    }
    const bookings = this.#bookings;
    if (random.chance(0.8)) await bookings.itinerary(ahead);
    if (random.chance(0.25)) await bookings.waitlist(ahead);
    if (random.chance(0.8)) this.at(timeOf(day, 16, random.pick([1, 6])), () => bookings.change(ahead));
    const journey = random.pick(ahead);
    const sold = passengers.on(journey);
    if (sold.length > 0 && random.chance(0.6))
      this.at(timeOf(day, 16, 5), () => passengers.giveBack(random.pick(sold)));
    if (sold.length > 0 && journey.missingCoach === undefined && random.chance(0.25))
      await operator.removeCoach(journey, random.between(1, 2));
    if (random.chance(0.2)) await operator.split(journey, random);
    if (!random.chance(0.15)) return;
    diary.count('crash');
    await (random.chance(0.5) ? site.restartNode() : site.restartServices());
  }

  /** No train of the day may have a second run, whatever the feed has been through. */
  async #beginService(popular: readonly Journey[], day: number): Promise<void> {
    const { tickets } = this.site.railkv;
    const runs: string[] = [];
    for (const { line } of await tickets.lines())
      for await (const { run, cancelled } of tickets.runs(line, { date: dateOf(day), read: 'linearizable' }))
        if (!cancelled) runs.push(`${line}/${run.train}`);
    const trains = this.#journeys.filter((each) => each.day === day && !each.isWithdrawn).length;
    const property = runs.length > trains ? 'OneRunATrain' : 'TrainsAreOnSale';
    ensure(
      runs.length === trains,
      property,
      `${trains} trains run today, but there are ${runs.length} runs: ${runs.join(' ')}`,
    );
    for (const journey of popular) await this.passengers.find(journey);
    new ServiceDay(this).plan(popular.filter(({ isWithdrawn }) => !isWithdrawn));
  }

  async #restore(): Promise<void> {
    // A train that was published after the snapshot may be published again under another name.
    for (const journey of this.#journeys) journey.run = undefined;
    await this.operator.restore(async () => {
      this.restartFollower();
      await this.#import();
    });
    await this.#audit();
  }

  async #audit(): Promise<void> {
    await this.site.settle();
    await audit(this.site, this.passengers.purchases, this.paths.archive, this.diary);
  }
}
