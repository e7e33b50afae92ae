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
/** A long timeout for setup and audit calls, which may have to wait for hundreds of first elections or for a cold cache. */
export const PATIENT = { timeoutMs: 60_000 } as const;
export const PATIENT_READ = { ...PATIENT, read: 'linearizable' } as const;

const STOPS = 33;
/** The number of legs of a train. Each buyer takes a seat on one leg, from one stop to the next. */
export const LEGS = STOPS - 1;
/** A train gets the maximum number of seats that a run may have, so that the hot train does not sell out during a measurement. */
const COACHES = 40;
const ROWS = 50;
const LETTERS = 'ABCDF';
export const SEATS = COACHES * ROWS * LETTERS.length;
export const CLASS = 'second';
/** The step from one buyer's leg to the next buyer's. It is coprime to `LEGS`, so that all legs are sold equally often. */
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
/**
 * With more lines than this, each train has only a tenth of the coaches. It still does not sell out during a measurement, because
 * the buyers are spread over all lines.
 */
const FULL_TRAINS_MAX = 100;
const SHORT = FULL.slice(0, COACHES / 10);
/** A layout with a single seat. The train is sold out once each leg has been bought. */
const ONE_SEAT: readonly Coach[] = [{ number: 1, class: CLASS, rows: 1, letters: 'A' }];

const planOf = (run: RunKey, coaches: readonly Coach[], dayStartMs: number): RunPlan => ({
  run,
  stops,
  coaches,
  dayStartMs,
  timezone: 'UTC',
});

/** Registers `lines` railway lines, and returns their names. */
export async function registerLines(
  { tickets }: RailkvClient,
  lines: number,
  linesPerGroup?: number,
): Promise<string[]> {
  const names = Array.from({ length: lines }, (_, i) => `bench-${i + 1}`);
  const stations = stops.map(({ station, name }) => ({ code: station, name }));
  await tickets.registerLines(
    names.map((line) => ({ line, name: line, stations })),
    { ...PATIENT, ...(linesPerGroup !== undefined && { linesPerGroup }) },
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

/** Returns the train and the leg that the nth buyer of a process asks for, out of `trains` trains. */
export const wanted = (n: number, trains: number): { readonly train: number; readonly leg: number } => ({
  train: n % trains,
  leg: (n * LEG_STEP) % LEGS,
});

/**
 * Builds a purchase request.
 * @param n The sequence number of the purchase among those of its caller.
 * @param passenger Must differ for every purchase.
 */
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

/** Counts the seats sold on these trains, over all legs. This equals the number of orders, because each order covers one leg. */
export async function soldOn({ tickets }: RailkvClient, runs: readonly RunKey[]): Promise<number> {
  let total = 0;
  await inParallel(runs, SETUP_CONCURRENCY, async (run) => {
    const { inventory } = await tickets.run(run, PATIENT_READ);
    for (const seats of inventory.flatMap(({ sold }) => sold)) total += seats;
  });
  return total;
}

/** Looks up the line's leader, and the group id and epoch that a caller without the SDK must send to it. */
export async function leaderOf(
  { cluster }: RailkvClient,
  line: string,
): Promise<{ readonly nodeId: string } & Pick<Route, 'group' | 'epoch'>> {
  const [route] = await cluster.routes({ lines: [line] });
  const leader = route?.replicas.find(({ replicaId }) => replicaId === route.leaderReplicaId);
  if (route === undefined || leader === undefined) throw new Error(`${line} has no leader`);
  return { nodeId: leader.nodeId, group: route.group, epoch: route.epoch };
}
