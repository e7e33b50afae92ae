/**
 * The trains that benchmarks sell, and the request of the nth buyer. Both are the same for every build and every kind of client.
 */

import type {
  BuyRequest,
  Coach,
  RailkvClient,
  Route,
  RunKey,
  RunPlan,
  StopTime,
  Trip,
} from '../../src/client/index.js';
import { inParallel } from '../../src/env/in-parallel.js';

/** Calls in flight while a benchmark is set up or audited. */
export const SETUP_CONCURRENCY = 32;
/** For those calls, which may have to wait for hundreds of first elections or for a cold cache. */
export const PATIENT = { timeoutMs: 60_000 } as const;
export const PATIENT_READ = { ...PATIENT, read: 'linearizable' } as const;

const STOPS = 33;
/** What one buyer takes: a seat from a stop to the next. */
export const LEGS = STOPS - 1;
/** As many seats as a run may have: the hot train must outlast a measurement. */
const COACHES = 40;
const ROWS = 50;
const LETTERS = 'ABCDF';
export const SEATS = COACHES * ROWS * LETTERS.length;
export const CLASS = 'second';
/** Coprime to the legs, so that all of them are sold alike. */
const LEG_STEP = 7;

const stops: StopTime[] = Array.from({ length: STOPS }, (_, i) => ({
  station: `S${i}`,
  name: `Station ${i}`,
  arrivalS: 8 * 3_600 + i * 600,
  departureS: 8 * 3_600 + i * 600 + (i === STOPS - 1 ? 0 : 60),
}));

const FULL: readonly Coach[] = Array.from({ length: COACHES }, (_, i) => ({
  number: i + 1,
  class: CLASS,
  rows: ROWS,
  letters: LETTERS,
  windows: 'AF',
  aisles: 'CD',
}));
/** Where more lines than this share the buyers, a train has a tenth of the coaches: it still outlasts a measurement. */
const FULL_TRAINS_MAX = 100;
const SHORT = FULL.slice(0, COACHES / 10);
/** One seat: sold out once each leg was bought. */
const ONE_SEAT: readonly Coach[] = [{ number: 1, class: CLASS, rows: 1, letters: 'A' }];

const planOf = (run: RunKey, coaches: readonly Coach[], dayStartMs: number): RunPlan => ({
  run,
  stops,
  coaches,
  dayStartMs,
  timezone: 'UTC',
});

/** @param lines so many, each with a group of its own @returns their names */
export async function registerLines({ tickets }: RailkvClient, lines: number): Promise<string[]> {
  const names = Array.from({ length: lines }, (_, i) => `bench-${i + 1}`);
  const stations = stops.map(({ station, name }) => ({ code: station, name }));
  await tickets.registerLines(
    names.map((line) => ({ line, name: line, stations })),
    PATIENT,
  );
  return names;
}

/** Puts one train on sale on each line. */
export async function publishTrain(
  { tickets }: RailkvClient,
  lines: readonly string[],
  train: string,
  seats: 'all' | 'one' = 'all',
): Promise<RunKey[]> {
  const dayStartMs = (Math.floor(Date.now() / 86_400_000) + 14) * 86_400_000;
  const date = new Date(dayStartMs).toISOString().slice(0, 10);
  const runs = lines.map((line) => ({ line, train, date }));
  const coaches = { one: ONE_SEAT, all: lines.length > FULL_TRAINS_MAX ? SHORT : FULL }[seats];
  await inParallel(runs, SETUP_CONCURRENCY, async (run) => {
    await tickets.publish(planOf(run, coaches, dayStartMs), PATIENT);
  });
  return runs;
}

/** What the nth buyer of a process wants, of so many trains. */
export const wanted = (n: number, trains: number): { readonly train: number; readonly leg: number } => ({
  train: n % trains,
  leg: (n * LEG_STEP) % LEGS,
});

/** @param n counts a caller's purchases @param passenger never the same twice */
export function purchase(
  runs: readonly RunKey[],
  n: number,
  passenger: string,
): BuyRequest & { readonly offer: Trip } {
  const { train, leg } = wanted(n, runs.length);
  return {
    offer: {
      run: runs[train]!,
      from: { station: `S${leg}`, stop: leg },
      to: { station: `S${leg + 1}`, stop: leg + 1 },
    },
    class: CLASS,
    passengers: [passenger],
  };
}

/** Seats sold on these trains: on one leg each, hence as many as there are orders. */
export async function soldOn({ tickets }: RailkvClient, runs: readonly RunKey[]): Promise<number> {
  const details = await Promise.all(runs.map((run) => tickets.run(run, PATIENT_READ)));
  return details
    .flatMap(({ inventory }) => inventory.flatMap(({ sold }) => sold))
    .reduce((sum, seats) => sum + seats, 0);
}

/** Whom a caller without the SDK has to ask, and what it has to say of the line's group. */
export async function leaderOf(
  { cluster }: RailkvClient,
  line: string,
): Promise<{ readonly nodeId: string } & Pick<Route, 'group' | 'epoch'>> {
  const [route] = await cluster.routes({ lines: [line] });
  const leader = route?.replicas.find(({ replicaId }) => replicaId === route.leaderReplicaId);
  if (route === undefined || leader === undefined) throw new Error(`${line} has no leader`);
  return { nodeId: leader.nodeId, group: route.group, epoch: route.epoch };
}
