/**
 * The case with three data centres. The buyers, the bank, m1, s1 and w1 are in zone a, m2 and s2 are a round trip of 30 ms away in
 * zone b, and m3 is 80 ms away in zone c. VDE's wirefilter delays the packets, because not every kernel has netem.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import type { RailkvClient, Trip } from '../../src/client/index.js';
import { eventually } from '../eventually.js';
import { submitCard } from '../rig/load/passengers.js';
import { type Host, heal, ip, ipOf, vanish } from './hosts.js';
import { LINES } from './load.js';
import { railkv, tokenOf, tryRailkv, withClient } from './site.js';
import type { Case, Trial } from './trial.js';

interface Site {
  readonly zone: string;
  readonly hosts: readonly [Host, ...Host[]];
  readonly roundTripMs: number;
}

const DISTANT: readonly Site[] = [
  { zone: 'b', hosts: ['m2', 's2'], roundTripMs: 30 },
  { zone: 'c', hosts: ['m3'], roundTripMs: 80 },
];
const HTTP_PORT = 7301;
const WARM_UP_ROUNDS = 12;
/** A step of an order may wait for an extra round trip, so the median of a few dozen orders varies by about that much from run to run. */
const ROUNDS = 201;
/** The sample of the steadier times, and of an order that is not judged. */
const FEW_ROUNDS = 25;
const PAID_ORDER_MS = 250;
const SEARCH_MS = 15;
const RETURN_MS = 60_000;

/** Moves a site's hosts to a switch of their own, behind a delayed link. The link's processes are added to `started`. */
async function separate({ zone, hosts, roundTripMs }: Site, started: ChildProcess[]): Promise<void> {
  const socket = `/run/vde-${zone}`;
  const start = (command: string, ...words: string[]): void => {
    started.push(spawn(command, words, { stdio: ['pipe', 'ignore', 'ignore'] }));
  };
  ip([], `link add name site-${zone} up type bridge`);
  for (const [tap, bridge] of [
    [`near-${zone}`, 'switch'],
    [`far-${zone}`, `site-${zone}`],
  ])
    ip([], `tuntap add mode tap name ${tap}\nlink set ${tap} up txqueuelen 10000 master ${bridge}`);
  start('vde_switch', '--hub', '--tap', `near-${zone}`, '--sock', socket);
  await eventually(`the switch of zone ${zone}`, () => existsSync(`${socket}/ctl`));
  start('wirefilter', '-v', `${socket}:tap://far-${zone}`, '-d', String(roundTripMs / 2));
  for (const host of hosts) ip([], `link set to-${host} master site-${zone}`);
}

/** Collects durations by name. */
class Timings {
  readonly #ms = new Map<string, number[]>();

  async time<T>(name: string, operation: () => Promise<T>): Promise<T> {
    const startMs = performance.now();
    const result = await operation();
    this.#ms.set(name, [...(this.#ms.get(name) ?? []), performance.now() - startMs]);
    return result;
  }

  medianMs(name: string): number {
    const times = (this.#ms.get(name) ?? []).slice(WARM_UP_ROUNDS).sort((a, b) => a - b);
    return Math.round(times[times.length >> 1] ?? Number.NaN);
  }
}

async function medianMs(rounds: number, operation: (round: number) => Promise<void>): Promise<number> {
  const timings = new Timings();
  for (let round = 0; round < WARM_UP_ROUNDS + rounds; round += 1)
    await timings.time('all', () => operation(round));
  return timings.medianMs('all');
}

async function checkDistance(trial: Trial, { zone, hosts, roundTripMs }: Site): Promise<void> {
  const ms = await medianMs(FEW_ROUNDS, async () => {
    const socket = connect(HTTP_PORT, ipOf(hosts[0]));
    await once(socket, 'connect');
    socket.destroy();
  });
  trial.note(`zone ${zone} is ${ms} ms away`);
  trial.expect(ms >= 0.9 * roundTripMs, `the link to zone ${zone} is not delayed`);
}

async function measure(trial: Trial, { tickets, orders }: RailkvClient, offer: Trip): Promise<void> {
  const judge = (what: string, ms: number, targetMs: number): void =>
    trial.figure({ measured: `${what} takes ${ms} ms`, target: `${targetMs} ms`, isMet: ms <= targetMs });
  const steps = new Timings();
  const order = async (round: number): Promise<void> => {
    const buyer = `three-sites-${round}`;
    const { reference } = (
      await steps.time('place', () => orders.place({ offer, class: 'second', passengers: [buyer], buyer }))
    ).order;
    const { url } = await steps.time('pay', () => orders.pay(reference, { buyer }));
    await steps.time('bank', () => submitCard(url));
    const { state } = (await steps.time('get', () => orders.get(reference, { buyer }))).order;
    trial.expect(state === 'sold', `a paid order is ${state}`);
  };
  const search = async (): Promise<void> => {
    const { offers } = await tickets.search({
      from: offer.from.station,
      to: offer.to.station,
      date: trial.session.date,
    });
    trial.expect(offers.length > 0, 'a search found no train');
  };
  judge('a paid order', await medianMs(trial.session.isTimed ? ROUNDS : FEW_ROUNDS, order), PAID_ORDER_MS);
  trial.note(['place', 'pay', 'bank', 'get'].map((step) => `${step} ${steps.medianMs(step)} ms`).join(', '));
  judge('a search', await medianMs(FEW_ROUNDS, search), SEARCH_MS);
}

const awaitLeaders = (): Promise<boolean> =>
  eventually(
    'all leaders to be in zone a',
    async () => /leads (\d+) of \1 groups/.test(await railkv('leaders show')),
    1_000,
  );

async function run(trial: Trial): Promise<void> {
  if (spawnSync('sh', ['-c', 'command -v vde_switch && command -v wirefilter']).status !== 0)
    throw new Error('this case needs the packages vde-switch and vde-wirefilter');
  const started: ChildProcess[] = [];
  try {
    for (const site of DISTANT) await separate(site, started);
    for (const site of DISTANT) await checkDistance(trial, site);
    await trial.startLoad();
    await railkv('leaders prefer a');
    await awaitLeaders();

    await vanish('m1');
    await trial.awaitSales(Date.now());
    await eventually('status to report the zone', async () =>
      (await tryRailkv('status -o json')).out.includes('leaders-outside-zone'),
    );
    await heal();
    const healedMs = Date.now();
    await awaitLeaders();
    trial.within('the leaders returned after', Date.now() - healedMs, RETURN_MS);
    await trial.awaitSales(Date.now());
    await trial.stopLoad();

    await withClient((client) => measure(trial, client, trial.offerOn(LINES[0])), await tokenOf('seller'));
  } finally {
    await heal();
    for (const host of DISTANT.flatMap(({ hosts }) => hosts)) ip([], `link set to-${host} master switch`);
    for (const child of started) child.kill();
    await railkv('leaders clear');
  }
}

export const THREE_SITES: Case = {
  name: 'three-sites',
  summary:
    "with sites 30 and 80 ms away, leaders return to the buyers' site, and orders and searches stay there",
  steps: [run],
};
