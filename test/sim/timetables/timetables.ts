/**
 * A railway changes its feed, and its staff change the runs by hand, in random order. Imports and followers run meanwhile, while nodes
 * crash, groups split and imports are interrupted. The truth is what the script has written and decided (`trains.ts`).
 *
 * - NoSaleAgainstFeed: after an import, a run sells only if each part is as the feed has it, or the feed has not changed since staff did.
 * - AgreedRunsSell: every other run sells, unless staff have closed its sale.
 * - ManualChangeIsKept: a change by staff stays, until the feed agrees with it or a person chooses the timetable.
 * - OrdersNeedAmend: without --amend, no import ends an order or moves a passenger.
 * - ChangesAreApplied: --amend applies each change of a part that staff have not changed.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { followOptions } from '../../../src/cli/commands/timetable/follow.js';
import { type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { runKey } from '../../../src/proto/keys.js';
import { STABLE_FOR_MS } from '../../../src/railway/timetable/amend/cancellation-limit.js';
import { TimetableFollower } from '../../../src/railway/timetable/follow/follower.js';
import { writeFeed } from '../../../src/railway/timetable/testing/feeds.js';
import { Cluster } from '../cluster.js';
import { crash } from '../connect-over.js';
import { Scene, type SceneResult } from '../scene.js';
import { SimSite } from '../site/site.js';
import {
  ABSENT,
  coachOf,
  DATE,
  PARTS,
  stopsOf,
  Train,
  type Versions,
  versionsOf,
  writeLayout,
  writeTrains,
} from './trains.js';

const TRAINS = 8;
/** Only the first trains change, so that their changes meet, and so that a whole feed never lacks most trains. */
const CHANGING = 3;
const ROUNDS = 10;
const COACHES = ['1,2', '1', '2', '1,2,3'];
const LINEARIZABLE = { read: 'linearizable' } as const;

export const simulateTimetables = (seed: number): Promise<SceneResult> => new TimetablesScene(seed).run();

class Site extends SimSite {
  cli(args: readonly string[], client: RailkvClient) {
    const env = { RAILKV_CLUSTER: this.seeds.join(), RAILKV_TIMEZONE: 'UTC' };
    return this.command<{ error?: { metadata?: { runs?: string } } }>(args, {
      env,
      caller: 'railway',
      client,
    });
  }
}

class TimetablesScene extends Scene {
  readonly #trains = Array.from({ length: TRAINS }, (_, at) => new Train(at + 1));
  readonly #feed = writeFeed({
    'calendar.txt': undefined,
    'calendar_dates.txt': `service_id,date,exception_type\ndaily,${DATE.replaceAll('-', '')},1\n`,
  });
  readonly #layout = join(this.#feed, 'layout.yaml');
  readonly #orders: string[] = [];
  #site!: Site;
  #client!: RailkvClient;
  #passengers = 0;

  protected async play(): Promise<void> {
    const nodes = this.random.pick([1, 3, 3]);
    this.shape = `${nodes} nodes, ${TRAINS} trains`;
    this.cluster = await Cluster.start({
      seed: this.seed,
      nodes,
      replicas: nodes,
      ackQuorum: Math.min(2, nodes),
      emit: (event) => this.see(event),
    });
    this.#site = new Site(this.cluster);
    this.#client = this.#site.driver.client(await this.#site.connect('railway'));
    try {
      await this.#import(false);
      for (let round = 0; round < ROUNDS; round += 1) {
        for (let left = this.random.between(1, 4); left > 0; left -= 1) await this.#change();
        await this.#reconcile();
        await this.#checkSales();
      }
    } finally {
      rmSync(this.#feed, { recursive: true });
    }
  }

  #event(what: string, detail = ''): void {
    this.note(`${what} ${detail}`);
    this.happened(what);
  }

  async #read({ run }: Train) {
    for (;;) {
      const detail = await this.#client.tickets.run(run, LINEARIZABLE);
      if (!detail.adjusting) return { detail, present: versionsOf(detail) };
      await this.#site.driver.sleep(100);
    }
  }

  async #change(): Promise<void> {
    const { random } = this;
    const { tickets } = this.#client;
    const train = this.#trains[random.between(0, CHANGING - 1)]!;
    const stops = train.stopsAt(random.pick([0, 0, 4, 8]), random.chance(0.7));
    const what = random.pick([
      'feed',
      'feed',
      'feed',
      'drop',
      'layout',
      'stops',
      'coaches',
      'choice',
      'choice',
      'close',
    ] as const);
    this.note(`${what} of ${train.run.train}, perhaps ${stops}`);
    if (what === 'feed' || what === 'drop') train.feed.stops = what === 'drop' ? ABSENT : stops;
    else if (what === 'layout') {
      // A layout names only trains that the feed has, and only an operator's import can change it.
      const running = this.#trains[random.between(CHANGING, CHANGING + 1)]!;
      running.feed.coaches = random.pick(COACHES);
      if (random.chance(0.5)) await this.#amendByHand(running, 'coaches', random.pick(COACHES));
    } else if (train.isCancelled) return;
    else if (what === 'stops') await this.#amendByHand(train, what, stops);
    else if (what === 'coaches') await this.#amendByHand(train, what, random.pick(COACHES));
    else if (what === 'close') {
      train.isClosed = !train.isClosed;
      await tickets.setSale(train.run, !train.isClosed);
    } else for (const each of this.#trains) if (!each.isCancelled) await this.#choose(each);
  }

  async #amendByHand(train: Train, part: keyof Versions, version: string): Promise<void> {
    const { detail, present } = await this.#read(train);
    if (present[part] === version) return;
    const [had, wanted] = [present.coaches, version].map((each) => each.split(',').map(Number)) as [
      number[],
      number[],
    ];
    const change =
      part === 'stops'
        ? { stops: stopsOf(version) }
        : {
            removeCoaches: had.filter((each) => !wanted.includes(each)),
            addCoaches: wanted.filter((each) => !had.includes(each)).map(coachOf),
          };
    await this.#client.tickets.amend({
      run: train.run,
      baseVersion: detail.planVersion,
      reason: 'Defect',
      ...change,
    });
    this.#event('change by staff', `${train.run.train} ${version}`);
    train.released.delete(part);
    if (version === train.imported[part]) train.settled[part] = version;
    if (version === train.settled[part]) delete train.manual[part];
    else train.manual[part] = version;
  }

  async #choose(train: Train): Promise<void> {
    const { present } = await this.#read(train);
    const open = PARTS.filter((part) => train.isOpen(part, present));
    if (open.length === 0) return;
    const keep = this.random.pick(['run', 'timetable'] as const);
    await this.#client.tickets.resolveRun(train.run, keep);
    this.#event(`a person keeps the ${keep}`, train.run.train);
    for (const part of open) {
      if (keep === 'timetable') train.released.add(part);
      else {
        train.released.delete(part);
        train.settled[part] = train.imported[part];
        train.manual[part] = present[part];
      }
    }
  }

  /** Runs one kind of import under a fault, and checks what it has done to the orders and to the work of staff. */
  async #reconcile(): Promise<void> {
    const { random } = this;
    const needsOperator = this.#trains.some(
      ({ feed, imported }) => feed.stops !== ABSENT && feed.coaches !== imported.coaches,
    );
    const how = needsOperator ? 'import' : random.pick(['import', 'follow', 'follow', 'cut off'] as const);
    const amends = how !== 'cut off' && random.chance(0.3);
    for (const train of this.#trains) if (!train.isCancelled) await this.#read(train);
    const before = await this.#seats();
    await this.#disturb();
    this.#event(amends ? `${how} --amend` : how);
    if (how === 'import') await this.#import(amends);
    else await this.#follow(how === 'follow' ? this.#trains : this.#trains.slice(-2), amends);
    await this.#site.driver.sleep(3_000);
    for (const train of this.#trains)
      await this.#checkRun(train, how !== 'cut off', amends && how === 'import');
    const after = await this.#seats();
    const harmed = before.find((each, at) => each !== after[at]);
    if (harmed !== undefined && !amends) this.fail('OrdersNeedAmend', `${how} has changed ${harmed}`);
    if (harmed !== undefined) this.happened('--amend ends or moves an order');
  }

  /** Schedules a crash for the time of the import, or splits the line before it. */
  async #disturb(): Promise<void> {
    const { random } = this;
    const { time, nodes } = this.#site.cluster;
    const fault = random.pick(['none', 'crash', 'crash', 'power cut', 'split'] as const);
    this.#event(fault);
    if (fault === 'split') {
      const { line, train, date } = random.pick(this.#trains).run;
      const key = runKey(line, train, date);
      const [route] = await this.#client.cluster.routes({ keys: [key] });
      if (route !== undefined && !Buffer.from(route.range.start).equals(key))
        await this.#client.cluster.changeGroup(route.group, { kind: 'split', key });
      await this.#site.driver.sleep(2_000);
    } else if (fault !== 'none')
      for (const node of fault === 'crash' ? [random.pick(nodes)] : nodes) {
        const atMs = time.nowMs + random.between(0, 80);
        time.at(atMs, () => node.kill());
        time.at(atMs + random.between(100, 2_000), () => void node.start());
      }
  }

  async #import(amends: boolean): Promise<void> {
    writeTrains(this.#feed, this.#trains);
    writeLayout(this.#layout, this.#trains);
    const args = [
      'timetable',
      'import',
      this.#feed,
      '--from',
      DATE,
      '--layout',
      this.#layout,
      '--yes',
      ...(amends ? ['--amend'] : []),
    ];
    let confirmation: string[] = [];
    await this.#untilDone(async () => {
      const { code, json, text } = await this.#site.cli([...args, ...confirmation], this.#client);
      const runs = json.error?.metadata?.runs;
      confirmation = runs === undefined ? [] : ['--confirm-cancel', runs];
      if (json.error !== undefined || code > 1) throw new RailkvError('UNKNOWN', text);
    });
  }

  /** Two rounds, between which the guard against a flapping feed ends. Another follower may crash before them. */
  async #follow(trains: readonly Train[], amends: boolean): Promise<void> {
    writeTrains(this.#feed, trains);
    const { clock, driver, cluster } = this.#site;
    let laterMs = 0;
    const followerOn = (client: RailkvClient, wait: (ms: number) => Promise<void>) =>
      new TimetableFollower({
        ...followOptions(this.#feed, { days: '4', every: '1h', layout: this.#layout }),
        amends,
        settleMs: 0,
        client: async () => client,
        clock: { nowMs: () => clock.wallMs() + laterMs, wait },
      });
    if (this.random.chance(0.3)) {
      this.#event('a follower crashes');
      const doomed = await this.#site.connect('railway');
      cluster.time.at(cluster.time.nowMs + this.random.between(1, 60), () => void crash(doomed));
      await followerOn(driver.client(doomed), () => Promise.reject(new Error('crashed')))
        .round()
        .catch(() => undefined);
    }
    const follower = followerOn(this.#client, (ms) => driver.sleep(ms));
    await this.#untilDone(() => follower.round());
    if (this.random.chance(0.2)) return;
    laterMs = STABLE_FOR_MS;
    await this.#untilDone(async () => {
      if ((await follower.round()).amending?.changes.length)
        this.happened(amends ? 'follow applies a change' : 'follow applies a harmless change');
    });
  }

  /** Repeats work that a fault has interrupted, as an operator or a follower does. */
  async #untilDone(work: () => Promise<unknown>): Promise<void> {
    for (let left = 4; ; left -= 1)
      try {
        return void (await work());
      } catch (error) {
        if (left === 0 || !(error instanceof RailkvError)) throw error;
        await this.#site.driver.sleep(3_000);
      }
  }

  async #seats(): Promise<string[]> {
    const seats: string[] = [];
    for (const reference of this.#orders) {
      const { state, tickets } = await this.#client.tickets.order(reference, LINEARIZABLE);
      seats.push(`${reference} ${state} ${tickets[0]?.coach}-${tickets[0]?.seat}`);
    }
    return seats;
  }

  async #checkRun(train: Train, isBelieved: boolean, appliesAll: boolean): Promise<void> {
    if (train.isCancelled) return;
    const { detail, present } = await this.#read(train);
    const { feed, manual, settled, released, run } = train;
    // A feed without the train says nothing about its coaches.
    if (isBelieved) train.imported = feed.stops === ABSENT ? { ...settled, stops: ABSENT } : { ...feed };
    const isProtected = (part: keyof Versions): boolean => manual[part] !== undefined && !released.has(part);
    if (detail.cancelled) {
      train.isCancelled = true;
      if (
        train.imported.stops !== ABSENT ||
        PARTS.some((part) => isProtected(part) && train.isOpen(part, present)) ||
        settled.stops === ABSENT
      )
        this.fail('ManualChangeIsKept', `${run.train} is cancelled`);
      return this.happened('a run is cancelled');
    }
    for (const part of PARTS) {
      if (isProtected(part) && present[part] !== manual[part])
        this.fail(
          'ManualChangeIsKept',
          `staff gave ${run.train} ${manual[part]}, but it has ${present[part]}`,
        );
      if (train.isOpen(part, present) && isProtected(part)) this.happened('a conflict');
      const isDue = appliesAll && train.isOpen(part, present) && !isProtected(part) && feed.stops !== ABSENT;
      if (isDue) this.fail('ChangesAreApplied', `${run.train} has ${present[part]}, not ${feed[part]}`);
      if (present[part] !== train.imported[part] || train.imported.stops === ABSENT) continue;
      settled[part] = present[part];
      delete manual[part];
      released.delete(part);
    }
  }

  /** Tries to buy on every train. Some passengers keep their tickets, so that later changes concern them. */
  async #checkSales(): Promise<void> {
    const { tickets } = this.#client;
    for (const train of this.#trains.slice(0, CHANGING + 2)) {
      if (train.isCancelled) continue;
      const { present } = await this.#read(train);
      const to = present.stops.includes('D') && this.random.chance(0.5) ? 'D' : 'B';
      const trip = { ...train.run, from: 'K', to, class: 'second', passengers: [`p${this.#passengers++}`] };
      const outcome = await tickets.buy(trip).catch((error: unknown) => {
        if (error instanceof RailkvError && ['SALE_CLOSED', 'SOLD_OUT'].includes(error.reason))
          return error.reason;
        throw error;
      });
      const facts = `${train.run.train} has ${JSON.stringify(present)}, and its feed ${JSON.stringify(train.imported)}`;
      const contradicts = PARTS.some((part) => train.isOpen(part, present));
      if (outcome !== 'SALE_CLOSED' && contradicts) this.fail('NoSaleAgainstFeed', `${facts}, but it sells`);
      if (outcome !== 'SALE_CLOSED' && train.isClosed)
        this.fail('ManualChangeIsKept', `staff have closed ${train.run.train}, but it sells`);
      if (outcome === 'SALE_CLOSED' && !contradicts && !train.isClosed)
        this.fail('AgreedRunsSell', `${facts}, but it is off sale`);
      if (contradicts) this.happened('a run is off sale');
      if (typeof outcome === 'string') continue;
      if (this.random.chance(0.3)) this.#orders.push(outcome.reference);
      else await tickets.refund(outcome.reference);
    }
  }
}
