/**
 * A national sale day through one gateway: random searches, one paid order for each 50 of them, an overload, and an audit.
 * bench/README.md describes the method, and `npm run bench -- --day --help` lists the options.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Option } from 'commander';
import { developmentCommand, positive } from '../test/command-line.js';
import { builtTree, ownDist } from './cluster/builds.js';
import { scratchDirectory } from './cluster/scratch.js';
import { audit, collectEvidence } from './day/audit.js';
import { PROCESS_KINDS, startDayCluster } from './day/day-cluster.js';
import {
  type Outcome,
  type PassengerOptions,
  passengers,
  type Receipt,
  SEARCHES_PER_ORDER,
} from './day/passengers.js';
import { readTimetable, searchPaths, type TimetableFlags, withTimetableOptions } from './day/timetable.js';
import { type Driven, drive, type Loop, percentiles } from './load/drive.js';
import { memoryMbOf, quiet } from './load/process-usage.js';
import { markdown, whole } from './markdown.js';
import { type SearchOptions, searches } from './web/searches.js';

interface Flags extends TimetableFlags {
  readonly seconds: number;
  readonly phaseSeconds: number;
  readonly times: number;
  readonly build?: string;
  readonly output: 'human' | 'json';
}

const flags = withTimetableOptions(developmentCommand('bench -- --day'))
  .description(
    'Searches and paid orders on a national timetable. Exits with 1 if an order or the audit fails.',
  )
  .option(
    '--seconds <s>',
    `duration of the day, with one paid order for each ${SEARCHES_PER_ORDER} searches`,
    positive,
    180,
  )
  .option(
    '--phase-seconds <s>',
    'duration of each of the two warm-ups and the three other phases',
    positive,
    20,
  )
  .option('--times <n>', 'searches offered in the overload, as a multiple of their peak rate', positive, 5)
  .option('--build <tree>', 'measure the servers of another built tree of railkv', builtTree)
  .addOption(new Option('-o, --output <format>', 'output format').choices(['human', 'json']).default('human'))
  .parse()
  .opts<Flags>();

const CLOSED_LOOP = { rate: 0, atOnce: 64 };
/** More requests may be in flight than the gateway queues, so that the gateway and not the generator sheds them. */
const openLoop = (rate: number): Pace => ({ rate: Math.max(1, rate), atOnce: 2_000 });
const KINDS = ['gateway', 'nodes', 'services', 'bank'] as const;
const PROBLEMS_SHOWN = 20;

type Pace = Pick<Loop, 'rate' | 'atOnce'>;
type ByKind = Readonly<Record<string, number>>;

interface Row extends Pick<Driven, 'answered' | 'perSecond' | 'p50Ms' | 'p99Ms' | 'failures'> {
  readonly name: string;
  /** CPU for each request. It is absent in phases that have both searches and orders. */
  readonly cpuUs?: ByKind;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
const byKind = (values: readonly number[]): ByKind =>
  Object.fromEntries(KINDS.map((kind) => [kind, sum(values.filter((_, at) => PROCESS_KINDS[at] === kind))]));
const cpuOf = ({ serverUs, clientUs }: Driven): ByKind => ({ ...byKind(serverUs), generator: sum(clientUs) });
const listed = (counts: ByKind): string =>
  Object.entries(counts)
    .map(([name, number]) => `${name} ${whole(number)}`)
    .join(', ');
const progress = (text: string): void => void process.stderr.write(`${whole(process.uptime())} s: ${text}\n`);

const timetable = await readTimetable(flags);
progress(`starting a cluster with ${timetable.title}`);
const directory = scratchDirectory();
const cluster = await startDayCluster(directory, flags.build ?? ownDist, timetable, flags.linesPerGroup);
const { origin, pids } = cluster;
const paths = searchPaths(timetable);
const rows: Row[] = [];
const receipts: Receipt[] = [];
let failedOrders = 0;

function record(
  name: string,
  { answered, perSecond, p50Ms, p99Ms, failures }: Omit<Row, 'name'>,
  cpuUs?: ByKind,
): void {
  rows.push({ name, answered, perSecond, p50Ms, p99Ms, failures, ...(cpuUs && { cpuUs }) });
  progress(`${name}: ${whole(perSecond)} a second ${listed(failures)}`);
}

function searchLoad(pace: Pace): Loop {
  const options: SearchOptions = { origin, paths, isChecked: true };
  return { module: searches, options, ...pace, warmupMs: 0, measureMs: 1_000 * flags.phaseSeconds };
}

/**
 * Sells among searches in a closed loop, or sells alone in an open loop.
 * @param rate Orders a second. Among searches it is only an estimate, for which buyers are registered beforehand.
 */
async function sell(
  how: 'among searches' | 'alone',
  rate: number,
  seconds: number,
  started?: () => void,
): Promise<{ readonly load: Driven; readonly orders: Omit<Row, 'name'> }> {
  const options: PassengerOptions = {
    origin,
    seeds: cluster.processes.seeds,
    trips: timetable.journeys(Math.ceil(rate * seconds) + 1),
    paths: how === 'alone' ? undefined : paths,
    outcomeFile: join(directory, 'outcome.json'),
  };
  const pace = how === 'alone' ? openLoop(rate) : CLOSED_LOOP;
  const load = await drive(
    { module: passengers, options, ...pace, warmupMs: 0, measureMs: 1_000 * seconds },
    1,
    pids,
    started,
  );
  const outcome = JSON.parse(readFileSync(options.outcomeFile, 'utf8')) as Outcome;
  const failures = { ...outcome.failures, ...(load.shed > 0 && { NOT_SENT: load.shed }) };
  for (const receipt of outcome.receipts) receipts.push(receipt);
  failedOrders += sum(Object.values(failures));
  const answered = outcome.receipts.length;
  return {
    load,
    orders: { answered, perSecond: answered / seconds, ...percentiles(outcome.latenciesMs), failures },
  };
}

/** @returns The searches that reached the gateway in the overload, as a multiple of their peak rate. */
async function runPhases(): Promise<number> {
  const { seconds, phaseSeconds, times } = flags;
  progress(`warming up for twice ${phaseSeconds} s`);
  const cold = await drive(searchLoad(CLOSED_LOOP), 1, pids);
  record('warm-up, searches', cold);
  const warm = await sell('among searches', cold.perSecond / SEARCHES_PER_ORDER, phaseSeconds);
  record('warm-up, paid orders', warm.orders);

  progress(`running the day for ${seconds} s`);
  const day = await sell('among searches', 1.5 * warm.orders.perSecond, seconds);
  record('the day, searches', day.load);
  record('the day, paid orders', day.orders);

  const alone = await sell('alone', day.orders.perSecond, phaseSeconds);
  record('paid orders alone', alone.orders, cpuOf(alone.load));
  await quiet(pids);
  const peak = await drive(searchLoad(CLOSED_LOOP), 1, pids);
  record('searches alone', peak, cpuOf(peak));

  let flooding: Promise<Driven> | undefined;
  const { orders } = await sell('alone', day.orders.perSecond, phaseSeconds, () => {
    flooding = drive(searchLoad(openLoop(times * peak.perSecond)), 1, pids);
  });
  const flood = await flooding!;
  record('overload, searches', {
    ...flood,
    failures: { ...flood.failures, ...(flood.shed > 0 && { NOT_SENT: flood.shed }) },
  });
  record('overload, paid orders', orders);
  return (flood.answered + sum(Object.values(flood.failures))) / phaseSeconds / peak.perSecond;
}

try {
  const overloadTimes = await runPhases();
  const memoryMb = byKind(memoryMbOf(pids));
  progress(`auditing ${whole(receipts.length)} orders`);
  const problems = audit(
    receipts,
    await collectEvidence(cluster, join(directory, 'bank'), timetable.runs, receipts),
  );
  const { linesPerGroup = 1 } = flags;
  const figures = {
    timetable: timetable.title,
    linesPerGroup,
    rows,
    overloadTimes,
    memoryMb,
    orders: receipts.length,
    failedOrders,
    problems,
  };
  const table = markdown([
    ['work', 'a second', 'p50 ms', 'p99 ms', 'µs of CPU for each', 'failures'],
    ...rows.map((row) => [
      row.name,
      ...[row.perSecond, row.p50Ms, row.p99Ms].map(whole),
      listed(row.cpuUs ?? {}),
      listed(row.failures),
    ]),
  ]);
  const lines = [
    `${timetable.title}; lines per group: ${linesPerGroup}\n\n${table}\n`,
    `overload: searches were due at ${flags.times} times their peak, and were sent at ${overloadTimes.toFixed(1)} times`,
    `memory in MB: ${listed(memoryMb)}`,
    `audit: ${whole(receipts.length)} paid orders, ${failedOrders} failed orders, ${problems.length} problems`,
    ...problems.slice(0, PROBLEMS_SHOWN),
  ];
  process.stdout.write(`${flags.output === 'json' ? JSON.stringify(figures) : lines.join('\n')}\n`);
  if (failedOrders + problems.length > 0) process.exitCode = 1;
} finally {
  await cluster.stop();
}
