/** The load of a hot train: a dozen trains on four lines, one of them with a hundred times more buyers than seats. */
import type { Coach, RunKey, StopTime } from '../../../src/client/index.js';
import { seededRandom } from '../../../src/env/seeded-random.js';
import { DAY_MS } from '../../../src/rules/dates.js';
import type { Stage } from '../stage.js';
import type { LoadPlan, Purchase } from './plan.js';

const STATIONS = ['北京南', '天津南', '济南西', '徐州东', '南京南', '苏州北', '上海虹桥', '杭州东'];
const LINES = ['sale-1', 'sale-2', 'sale-3', 'sale-4'];
/** The trains of the first line. The first of them is the hot one. */
export const HOT_LINE_TRAINS = ['G100', 'G101', 'G102'];
/** Each ending with the share of the purchases that have it or an earlier one. */
const ENDINGS = [
  [0.7, 'buy'],
  [0.82, 'hold-confirm'],
  [0.88, 'hold-cancel'],
  [0.93, 'hold-expire'],
  [1, 'buy-refund'],
] as const;

const stops: StopTime[] = STATIONS.map((name, i) => ({
  station: `S${i}`,
  name,
  arrivalS: 8 * 3600 + i * 1800,
  departureS: 8 * 3600 + i * 1800 + (i === STATIONS.length - 1 ? 0 : 120),
}));

const secondClass = (number: number, rows: number): Coach => ({
  number,
  class: 'second',
  rows,
  letters: 'ABCDF',
  windows: 'AF',
  aisles: 'CD',
});
const firstClass = (number: number): Coach => ({
  number,
  class: 'first',
  rows: 7,
  letters: 'ACDF',
  windows: 'AF',
  aisles: 'CD',
});

async function publish({ cluster }: Stage, hotSeats: number): Promise<RunKey[]> {
  const { tickets } = cluster.railkv;
  const dayStartMs = (Math.floor(Date.now() / DAY_MS) + 14) * DAY_MS;
  const date = new Date(dayStartMs).toISOString().slice(0, 10);
  const stations = stops.map(({ station: code, name }) => ({ code, name }));
  await tickets.registerLines(LINES.map((line) => ({ line, name: line, stations })));
  const runs = LINES.flatMap((line, at) =>
    HOT_LINE_TRAINS.map((_, number) => ({ line, train: `G${100 * (at + 1) + number}`, date })),
  );
  for (const [at, run] of runs.entries()) {
    const coaches =
      at === 0 ? [secondClass(1, hotSeats / 5)] : [firstClass(1), secondClass(2, 17), secondClass(3, 17)];
    await tickets.publish({ run, stops, coaches, dayStartMs, timezone: 'UTC' }, { timeoutMs: 30_000 });
  }
  return runs;
}

export async function hotTrain(stage: Stage): Promise<LoadPlan> {
  const { seats = 60, pressure = 100, buyers = 2_400, seconds = 20 } = stage.options;
  const runs = await publish(stage, seats);
  const random = seededRandom(20_260_101);
  const below = (end: number): number => Math.floor(random.next() * end);
  const last = STATIONS.length - 1;
  const total = seats * pressure + buyers;
  const wishes = Array.from({ length: total }, (): Purchase => {
    const isHot = below(total) < seats * pressure;
    const from = isHot && random.next() < 0.6 ? 0 : below(last);
    const to = isHot && random.next() < 0.6 ? last : from + 1 + below(last - from);
    const run = runs[isHot ? 0 : 1 + below(runs.length - 1)]!;
    const trip = { run, from: { station: `S${from}`, stop: from }, to: { station: `S${to}`, stop: to } };
    const fate = random.next();
    return {
      kind: 'purchase',
      journey: { trip, class: isHot || random.next() < 0.8 ? 'second' : 'first' },
      passengers: random.next() < 0.85 ? 1 : 2 + below(4),
      ending: ENDINGS.find(([share]) => fate < share)![1],
    };
  });
  stage.lines = LINES;
  stage.say(
    `${runs.length} trains on ${LINES.length} lines; ${total} buyers, about ${seats * pressure} of them for the ${seats} seats of G100`,
  );
  const access = { seeds: stage.cluster.nodes.seeds, caller: 'seller' };
  return { name: 'buyer', wishes, rate: total / seconds, buyersMin: total, patienceMs: 60_000, access };
}
