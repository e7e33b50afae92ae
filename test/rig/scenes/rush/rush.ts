/** The course of the rush: a train goes on sale behind a waiting room, the crowd arrives, processes are killed, and the result is audited. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Room, Trip } from '../../../../src/client/index.js';
import { auditOrders } from '../../checks/orders.js';
import { ALL_SERVICES, type Cluster } from '../../cluster/cluster.js';
import type { Scene, Stage } from '../../stage.js';
import { settle } from '../../steps/settle.js';
import { type Buyer, CLASS, Crowd, ROOM, type RushPlan } from './crowd.js';
import { Gateways } from './gateways.js';
import { People } from './people.js';
import { Scripts } from './scripts.js';
import { judge, type Outcome } from './verdict.js';

const FULL: RushPlan = { buyers: 20_000, seats: 1_000, lateMs: 10_000, scriptShareMax: 0.15 };
/** With so few seats, chance alone often gives the scripts more than 15 %, so only the lottery's own bound applies. */
const SHORT: RushPlan = { buyers: 1_000, seats: 150, lateMs: 3_000 };
const LINE = 'jinghu';
/** The sample fares have a price for this journey. */
const STATIONS = [
  { code: 'VNP', name: '北京南' },
  { code: 'AOH', name: '上海虹桥' },
] as const;
const SEATS_PER_COACH = 50;
const DAY_MS = 86_400_000;
const PATIENT = { timeoutMs: 120_000 } as const;
/** The rush fails if no buyer joins, orders or gets a ticket for this long after the opening. */
const STALL_MS = 120_000;
const PROGRESS_MS = 5_000;
/** How long a killed process stays down. */
const DEAD_MS = 2_000;
/** The early people arrive during this share of the time before the opening. */
const EARLY_SHARE = 0.8;
/** The number of joins with which the speed of the machine is measured. */
const SAMPLE_JOINS = 300;

export const RUSH: Scene = {
  name: 'rush',
  summary:
    '20,000 people and scripts compete for one train through a waiting room, while a gateway and a leader are killed',
  cluster: { services: [ALL_SERVICES, ALL_SERVICES], secure: true },
  steps: [rush],
  checks: [(stage) => auditOrders(stage, { withoutMessages: true })],
};

async function rush(stage: Stage): Promise<void> {
  const { short, rate } = stage.options;
  const plan = { ...(short ? SHORT : FULL), ...(rate && { rateMax: rate }) };
  const crowd = new Crowd(plan.buyers, stage);
  const gateways = await Gateways.start(stage.cluster, crowd);
  try {
    await new Rush(stage, plan, crowd, gateways).play(await publishTrain(stage.cluster, plan.seats));
  } finally {
    crowd.isOver = true;
    for (const each of gateways.processes) await each.end();
  }
}

async function publishTrain({ railkv }: Cluster, seats: number): Promise<Trip> {
  const date = new Date(Date.now() + 14 * DAY_MS).toISOString().slice(0, 10);
  const run = { line: LINE, train: 'G1', date };
  await railkv.tickets.registerLines([{ line: LINE, name: LINE, stations: STATIONS }], PATIENT);
  const stops = STATIONS.map(({ code: station, name }, at) => {
    const timeS = (9 + 5 * at) * 3_600;
    return { station, name, arrivalS: timeS, departureS: timeS };
  });
  const coach = { class: CLASS, rows: SEATS_PER_COACH / 5, letters: 'ABCDF', windows: 'AF', aisles: 'CD' };
  const coaches = Array.from({ length: seats / SEATS_PER_COACH }, (_, at) => ({ ...coach, number: at + 1 }));
  const dayStartMs = Date.parse(`${date}T00:00:00+08:00`);
  await railkv.tickets.publish({ run, stops, coaches, dayStartMs, timezone: 'Asia/Shanghai' }, PATIENT);
  return { run, from: { station: STATIONS[0].code, stop: 0 }, to: { station: STATIONS[1].code, stop: 1 } };
}

class Rush {
  #opensMs = 0;

  constructor(
    private readonly stage: Stage,
    private readonly plan: RushPlan,
    private readonly crowd: Crowd,
    private readonly gateways: Gateways,
  ) {}

  async play(trip: Trip): Promise<void> {
    const { stage, plan, crowd, gateways } = this;
    const people = new People(crowd, gateways, await this.#offer(trip));
    const scripts = await Scripts.connect(stage.cluster, crowd, gateways, trip);
    this.#opensMs = Date.now() + (await this.#leadMs());
    const times = { opensMs: this.#opensMs, endsMs: this.#opensMs + DAY_MS / 24 };
    await stage.cluster.railkv.rooms.create(
      { id: ROOM, date: trip.run.date, ...times, ...(plan.rateMax && { rateMax: plan.rateMax }) },
      PATIENT,
    );
    this.stage.say(
      `${plan.buyers} buyers, a tenth of them scripts, for ${plan.seats} seats; the room opens in ${Math.round((this.#opensMs - Date.now()) / 1_000)} s`,
    );
    const watching = scripts.watch();
    for (const buyer of crowd.buyers)
      crowd.begin(buyer, buyer.isScript ? scripts.run(buyer) : people.run(buyer, this.#arrivalOf(buyer)));
    const selling = this.#untilSoldOut().finally(() => {
      crowd.isOver = true;
    });
    const reporting = selling.then((lastSeatMs) => this.#report(people, lastSeatMs));
    const [admittedWhenFull] = await Promise.all([this.#whenFull(), reporting, this.#kill(), watching]);
    await this.#audit(trip, admittedWhenFull);
  }

  /**
   * Returns how long the room must take buyers before it opens. In a real sale that is hours. Here it is twice the time that this
   * machine needs for the joins, as measured in a room without trains, because the scripts would otherwise be nearly alone in the lottery.
   */
  async #leadMs(): Promise<number> {
    const { stage, crowd, gateways, plan } = this;
    const startedMs = Date.now();
    const room = {
      id: 'rehearsal',
      date: '2099-01-01',
      opensMs: startedMs + DAY_MS / 24,
      endsMs: startedMs + DAY_MS / 12,
    };
    await stage.cluster.railkv.rooms.create(room, PATIENT);
    const creationMs = Date.now() - startedMs;
    const join = { what: 'rehearsal', path: `/rooms/${room.id}/passes`, body: {} };
    const timeJoins = async (from: number): Promise<number> => {
      const fromMs = Date.now();
      await Promise.all(
        crowd.buyers.slice(from, from + SAMPLE_JOINS).map((buyer) => gateways.call(buyer, join)),
      );
      return Date.now() - fromMs;
    };
    await timeJoins(0); // The first joins open the connections.
    const msPerJoin = (await timeJoins(SAMPLE_JOINS)) / SAMPLE_JOINS;
    await stage.cluster.railkv.rooms.end(room.id, PATIENT);
    return Math.round(creationMs + 2_000 + 2 * plan.buyers * msPerJoin);
  }

  /** Searches for the train as a visitor does. */
  async #offer({ from, to, run }: Trip): Promise<{ id: string; price: number }> {
    const path = `/offers?from=${from.station}&to=${to.station}&date=${run.date}`;
    type Offers = { data: { id: string; classes: { price?: number }[] }[] };
    for (const endMs = Date.now() + PATIENT.timeoutMs; Date.now() < endMs; await sleep(250)) {
      const { data } = await this.gateways.call<Offers>(this.crowd.buyers[0]!, { what: 'search', path });
      const price = data[0]?.classes[0]?.price;
      if (price !== undefined) return { id: data[0]!.id, price };
    }
    throw new Error('the gateway does not offer the train at a price');
  }

  /** Returns how long from now a person arrives. One in nine comes after the opening. */
  #arrivalOf({ number }: Buyer): number {
    const { buyers, lateMs } = this.plan;
    const leadMs = this.#opensMs - Date.now();
    const share = number / buyers;
    return number % 10 === 5 ? leadMs + share * lateMs : share * EARLY_SHARE * leadMs;
  }

  /** Waits until the buyers hold this share of the seats. Returns false if the rush ends without that. */
  async #untilHeld(share: number): Promise<boolean> {
    const { crowd, plan } = this;
    const isReached = (): boolean => crowd.counts.ordered - crowd.counts.cancelled >= share * plan.seats;
    while (!isReached() && !crowd.isOver) await sleep(10);
    return isReached();
  }

  /** Returns the last admitted place at the moment when the train is full for the first time. */
  async #whenFull(): Promise<number> {
    if (!(await this.#untilHeld(1))) return 0;
    this.stage.say(`${this.#time()} every seat is held or sold`);
    return (await this.#room()).serving;
  }

  async #kill(): Promise<void> {
    const { stage, crowd } = this;
    const gateway = this.gateways.processes[0]!;
    const killed = (name: string): void =>
      this.stage.say(`${this.#time()} kill -9 ${name}, after ${crowd.counts.ordered} orders`);
    await Promise.all([
      this.#untilHeld(0.2).then(async (isReached) => {
        if (!isReached) return;
        await gateway.end();
        killed(gateway.name);
        await sleep(DEAD_MS);
        gateway.start();
        await gateway.untilReady();
      }),
      this.#untilHeld(0.1).then(async () => {
        // The leader is looked up in advance, because the lookup could otherwise outlast the sale on a busy machine.
        const id = await stage.cluster.leaderOf(LINE);
        if (!(await this.#untilHeld(0.4))) return;
        const leader = stage.cluster.targets.find(({ name }) => name === id)!;
        await leader.kill();
        killed(`${id}, the leader of the train's line`);
        await sleep(DEAD_MS);
        await leader.start();
      }),
    ]);
  }

  /** Shows the progress, and returns the time at which the last ticket was shown to its buyer. */
  async #untilSoldOut(): Promise<number> {
    const { crowd, plan } = this;
    let last = { count: 0, atMs: this.#opensMs };
    for (let showMs = Date.now() + PROGRESS_MS; crowd.winners.length < plan.seats; await sleep(10)) {
      if (crowd.wrong.length > 0) throw new Error(crowd.wrong.slice(0, 10).join('\n'));
      const count = crowd.counts.joined + crowd.counts.ordered + crowd.winners.length;
      if (count !== last.count) last = { count, atMs: Math.max(Date.now(), this.#opensMs) };
      if (Date.now() > last.atMs + STALL_MS) throw new Error(`the sale has stalled:\n${this.#refusals()}`);
      if (Date.now() < showMs) continue;
      showMs += PROGRESS_MS;
      void this.#showProgress();
    }
    return Date.now();
  }

  async #showProgress(): Promise<void> {
    const { counts, winners } = this.crowd;
    const room = await this.stage.cluster.railkv.rooms.get(ROOM, { timeoutMs: 1_000 }).catch(() => undefined);
    const admitted =
      room?.seed === undefined ? '' : `, ${room.serving} places admitted (${Math.round(room.rate)} a second)`;
    const byScripts = winners.filter(({ isScript }) => isScript).length;
    this.stage.say(
      `${this.#time()} ${counts.joined} buyers joined${admitted}, ${winners.length} seats sold, ${byScripts} to scripts`,
    );
  }

  async #report(people: People, lastSeatMs: number): Promise<void> {
    const { crowd } = this;
    const tell = (who: string, buyer: Buyer): void => {
      this.stage.say(`${who} (${buyer.name}) saw:`);
      for (const { atMs, text } of buyer.story) this.stage.say(`${this.#time(atMs)} ${text}`);
    };
    this.stage.say(
      `the last seat was sold ${((lastSeatMs - this.#opensMs) / 1_000).toFixed(1)} s after the opening`,
    );
    const delays = people.turnDelaysMs.toSorted((a, b) => a - b);
    const [median, p90, longest] = [0.5, 0.9, 1].map((share) =>
      ((delays[Math.ceil(share * delays.length) - 1] ?? 0) / 1_000).toFixed(1),
    );
    this.stage.say(
      `the polls that announced a turn took ${median} s (median), ${p90} s (p90) and at most ${longest} s`,
    );
    const isPerson = ({ isScript }: Buyer): boolean => !isScript;
    const lastWinner = crowd.winners.findLast(isPerson);
    if (lastWinner !== undefined) tell('the last person to get a seat', lastWinner);
    const last = crowd.buyers.filter(isPerson).reduce((a, b) => ((b.place ?? 0) > (a.place ?? 0) ? b : a));
    await people.lookAtSeats(last);
    tell('the last person in the queue', last);
    this.stage.say(`refusals and failures:\n${this.#refusals()}`);
  }

  async #audit({ run }: Trip, admittedWhenFull: number): Promise<void> {
    const { stage, plan, crowd } = this;
    await settle(stage);
    const byName = new Map(crowd.buyers.map((buyer) => [buyer.name, buyer]));
    const orders: Outcome['orders'][number][] = [];
    for await (const { buyer, orderId, tickets } of stage.cluster.railkv.staff.orders(run, PATIENT)) {
      const { isScript = false, place } = byName.get(buyer) ?? {};
      const seats = tickets
        .filter(({ state }) => state === 'sold')
        .map(({ coach, seat }) => `${coach}-${seat}`);
      orders.push({ buyer, orderId, isScript, place, seats });
    }
    const { drawn, serving: admitted } = await this.#room();
    const early = crowd.buyers.filter(({ isEarly }) => isEarly);
    const earlyScripts = early.filter(({ isScript }) => isScript).length;
    const { sold, scriptSeats, bound, wrong, isShareMet } = judge(plan, {
      orders,
      earlyScripts,
      drawn,
      admitted,
      admittedWhenFull,
    });
    const percent = (part: number, whole: number): string => `${((100 * part) / whole).toFixed(1)} %`;
    this.stage.say(
      `audit: ${sold} of ${plan.seats} seats sold; ${crowd.counts.cancelled} orders were cancelled, and their seats sold again`,
    );
    this.stage.say(
      `audit: the scripts were ${percent(earlyScripts, early.length)} of the ${early.length} early buyers, and won ${scriptSeats} seats: ${percent(scriptSeats, plan.seats)} (limit ${percent(bound, plan.seats)})`,
    );
    if (plan.scriptShareMax !== undefined)
      stage.figure({
        measured: `the scripts won ${percent(scriptSeats, plan.seats)} of the seats`,
        target: percent(plan.scriptShareMax, 1),
        isMet: isShareMet,
      });
    stage.report([...wrong, ...crowd.wrong]);
  }

  #room(): Promise<Room> {
    return this.stage.cluster.railkv.rooms.get(ROOM, { ...PATIENT, fresh: true });
  }

  #refusals(): string {
    return [...this.crowd.refusals]
      .sort()
      .map(([what, count]) => `${String(count).padStart(10)}  ${what}`)
      .join('\n');
  }

  /** Formats a time relative to the opening. */
  #time(atMs = Date.now()): string {
    const seconds = (atMs - this.#opensMs) / 1_000;
    return `${`${seconds < 0 ? '' : '+'}${seconds.toFixed(1)}`.padStart(8)} s `;
  }
}
