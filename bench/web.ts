/**
 * Measures the web gateway on a real 3-node cluster with the services and the sandbox bank: cached searches beside a bare node:http server,
 * paid orders beside the SDK, and a steady mix of both. `npm run bench -- --web --help` lists the options.
 */
import { Option } from 'commander';
import { SEARCH_SHED } from '../src/railway/web/http/request-guard.js';
import { count, developmentCommand, positive } from '../test/command-line.js';
import { ownDist } from './cluster/builds.js';
import { scratchDirectory } from './cluster/scratch.js';
import { type Driven, drive, type Loop } from './load/drive.js';
import { type PaidOrderOptions, paidOrders } from './load/paid-orders.js';
import { markdown, whole } from './markdown.js';
import { median, ratioOf } from './statistics.js';
import { incompleteAlone, type SearchOptions, searches } from './web/searches.js';
import { startWebCluster } from './web/web-cluster.js';

const PARTS = ['searches', 'orders', 'mix'] as const;

interface Flags {
  readonly only?: (typeof PARTS)[number];
  readonly seconds: number;
  readonly turns: number;
  readonly mixSeconds: number;
  readonly orderRate: number;
  readonly searchRate: number;
  readonly output: 'human' | 'json';
}

const flags = developmentCommand('bench -- --web')
  .description('Cached searches and paid orders through one web gateway, beside their baselines.')
  .addOption(new Option('--only <part>', 'run one part of the benchmark').choices(PARTS))
  .option('--seconds <s>', 'duration of each measurement of a comparison', positive, 5)
  .option('--turns <n>', 'measurements of each side of a comparison, after one for warming up', count, 3)
  .option('--mix-seconds <s>', 'duration of the mix', positive, 60)
  .option('--order-rate <n>', 'paid orders a second in the mix', count, 50)
  .option('--search-rate <n>', 'searches a second in the mix, over 100 station pairs', count, 3_000)
  .addOption(new Option('-o, --output <format>', 'output format').choices(['human', 'json']).default('human'))
  .parse()
  .opts<Flags>();

const CONCURRENCY = 64;
/** In the mix, a request that is due while this many are in progress is not sent, and counts as shed. */
const MIX_CONCURRENCY_MAX = 500;

/** The medians of one kind of load. CPU is in microseconds a request. */
interface Row {
  readonly name: string;
  /** The number of successful requests, including those of the warm-up. */
  readonly answered: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The CPU of the gateway or the bare server; of the nodes, services and bank; and of the load generator. */
  readonly httpUs: number;
  readonly clusterUs: number;
  readonly generatorUs: number;
  readonly failures: Readonly<Record<string, number>>;
}

type Load = Pick<Loop, 'module' | 'options'>;

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
const cluster = await startWebCluster(scratchDirectory());
const rows: Row[] = [];
const verdicts: string[] = [];

const searchLoad = (origin: string, paths: readonly string[]): Load => ({
  module: searches,
  options: { origin, paths, shedMessage: SEARCH_SHED.error.message } satisfies SearchOptions,
});

function orderLoad(gateway?: string, expected = 0): Load {
  const { seeds, runs } = cluster;
  const options: PaidOrderOptions = {
    dist: ownDist,
    seeds,
    runs,
    work: 'paid',
    expected,
    ...(gateway && { gateway }),
  };
  return { module: paidOrders, options };
}

function measure(load: Load, seconds: number, rate = 0): Promise<Driven> {
  const [measureMs, atOnce] = [1_000 * seconds, rate === 0 ? CONCURRENCY : MIX_CONCURRENCY_MAX];
  return drive(
    { ...load, rate, atOnce, measureMs, warmupMs: Math.min(2_000, measureMs / 4) },
    1,
    cluster.pids,
  );
}

function record(name: string, turns: readonly Driven[]): void {
  const of = (pick: (turn: Driven) => number): number => median(turns.map(pick));
  const failures: Record<string, number> = {};
  for (const turn of turns)
    for (const [reason, times] of Object.entries({
      ...turn.failures,
      ...(turn.shed > 0 && { shed: turn.shed }),
    }))
      failures[reason] = (failures[reason] ?? 0) + times;
  rows.push({
    name,
    answered: of(({ answered }) => answered),
    perSecond: of(({ perSecond }) => perSecond),
    p50Ms: of(({ p50Ms }) => p50Ms),
    p99Ms: of(({ p99Ms }) => p99Ms),
    httpUs: of(({ serverUs }) => sum(serverUs.slice(0, 2))),
    clusterUs: of(({ serverUs }) => sum(serverUs.slice(2))),
    generatorUs: of(({ clientUs }) => sum(clientUs)),
    failures,
  });
}

/** Measures both sides in turns, so that a change in the machine's speed affects them alike. */
async function compare(
  work: string,
  target: number,
  baseline: string,
  loads: readonly [Load, Load],
): Promise<void> {
  const turns: readonly [Driven[], Driven[]] = [[], []];
  for (let turn = 0; turn <= flags.turns; turn += 1) {
    process.stderr.write(`${work}: ${turn === 0 ? 'warming up' : `turn ${turn} of ${flags.turns}`}\n`);
    for (const side of [0, 1] as const) {
      const driven = await measure(loads[side], flags.seconds);
      const cpuUs = whole(sum(driven.serverUs.slice(0, 2)));
      process.stderr.write(
        `  ${side === 0 ? baseline : 'gateway'}: ${whole(driven.perSecond)} a second, ${cpuUs} µs in the HTTP server\n`,
      );
      if (turn > 0) turns[side].push(driven);
    }
  }
  record(`${work}, ${baseline}`, turns[0]);
  record(`${work}, gateway`, turns[1]);
  const rates = (side: 0 | 1): number[] => turns[side].map(({ perSecond }) => perSecond);
  const ratio = ratioOf(rates(1), rates(0));
  const range = `${ratio.lowest.toFixed(2)} to ${ratio.highest.toFixed(2)}`;
  verdicts.push(
    `${work}: ${ratio.median.toFixed(2)} (${range}) of the rate of ${baseline}; the target is ${target}`,
  );
}

async function mix(): Promise<void> {
  const both = (seconds: number): Promise<[Driven, Driven]> =>
    Promise.all([
      measure(orderLoad(cluster.gateway, seconds * flags.orderRate), seconds, flags.orderRate),
      measure(searchLoad(cluster.gateway, cluster.searchPaths), seconds, flags.searchRate),
    ]);
  process.stderr.write(`mix: warming up, and then ${flags.mixSeconds} s\n`);
  await both(flags.seconds);
  const busyBefore = await cluster.busyRefusals();
  const [orders, found] = await both(flags.mixSeconds);
  record('mix, paid orders', [orders]);
  record('mix, searches', [found]);
  const busy = (await cluster.busyRefusals()) - busyBefore;
  const failed = sum(Object.values(orders.failures)) + orders.shed;
  const rates = `${whole(orders.perSecond)} of ${flags.orderRate} orders and ${whole(found.perSecond)} of ${whole(flags.searchRate)} searches a second`;
  verdicts.push(
    `mix: at ${rates}, ${failed} orders failed, and ${busy} calls were refused as busy; the target is 0`,
  );
}

try {
  const runs = (part: Flags['only']): boolean => (flags.only ?? part) === part;
  const popular = cluster.searchPaths.slice(0, 1);
  if (runs('searches'))
    await compare('cached searches', 0.5, 'bare node:http', [
      searchLoad(cluster.bare, popular),
      searchLoad(cluster.gateway, popular),
    ]);
  if (runs('orders')) await compare('paid orders', 0.7, 'the SDK', [orderLoad(), orderLoad(cluster.gateway)]);
  if (runs('mix')) await mix();
  const incomplete = await incompleteAlone({ origin: cluster.gateway, paths: cluster.searchPaths });
  verdicts.push(`after the load: ${incomplete ?? 'every search is complete'}`);
} finally {
  await cluster.stop();
}

const table = markdown([
  ['work', 'a second', 'p50 ms', 'p99 ms', 'µs HTTP server', 'µs cluster', 'µs generator', 'failures'],
  ...rows.map(({ name, perSecond, p50Ms, p99Ms, httpUs, clusterUs, generatorUs, failures }) => [
    name,
    whole(perSecond),
    p50Ms.toFixed(1),
    p99Ms.toFixed(1),
    ...[httpUs, clusterUs, generatorUs].map(whole),
    Object.entries(failures)
      .map(([reason, times]) => `${times} ${reason}`)
      .join(', '),
  ]),
]);
const NOTE = "µs is CPU time a request. In the mix, each row is charged with all of the servers' CPU.";
const text =
  flags.output === 'json' ? JSON.stringify({ rows, verdicts }) : [table, '', NOTE, ...verdicts].join('\n');
process.stdout.write(`${text}\n`);
