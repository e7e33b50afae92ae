/** Measures what a flood on one line costs the other lines of its group. `npm run bench -- --neighbours --help` lists the options. */
import { Option } from 'commander';
import type { RunKey } from '../src/client/index.js';
import { count, developmentCommand, positive } from '../test/command-line.js';
import { BenchCluster } from './cluster/bench-cluster.js';
import { ownDist } from './cluster/builds.js';
import { removeScratch, scratchDirectory } from './cluster/scratch.js';
import { publishTrain } from './cluster/trains.js';
import { type Driven, dismissLoadOf, drive, type Loop } from './load/drive.js';
import { type SdkOptions, sdkRequests } from './load/sdk-requests.js';
import { markdown, whole } from './markdown.js';

const flags = developmentCommand('bench --neighbours')
  .description("The sales of a group's other lines in the first seconds of a flood on one of its trains.")
  .option('--lines <n>', 'lines on sale, which share groups by default', count, 400)
  .option('--rate <n>', 'purchases a second on the other lines of the group', count, 200)
  .option('--flood <n>', 'concurrent buyers of the flooded train', count, 20_000)
  .option('--seconds <s>', 'length of each measurement', positive, 10)
  .option('--one-caller', 'send both loads under one name, as a single backend does')
  .addOption(new Option('-o, --output <format>', 'output format').choices(['text', 'json']).default('text'))
  .parse()
  .opts<Record<'lines' | 'rate' | 'flood' | 'seconds', number> & { oneCaller?: true; output: string }>();

const directory = scratchDirectory();
const cluster = await BenchCluster.start(directory, ownDist, flags.lines, 2);
const client = await cluster.connect();

/** @param servers The processes whose CPU is measured. Loads with different lists get different generators. */
function sell(
  runs: readonly RunKey[],
  loop: Pick<Loop, 'rate' | 'atOnce'>,
  servers: number[],
): Promise<Driven> {
  const options: SdkOptions = {
    ...{ dist: ownDist, seeds: cluster.processes.seeds, work: 'buy', read: 'session', runs },
    ...(flags.oneCaller && { as: 'backend' }),
  };
  return drive(
    { ...loop, module: sdkRequests, options, warmupMs: 0, measureMs: 1_000 * flags.seconds },
    1,
    servers,
  );
}

try {
  const lines = await client.tickets.lines();
  const [hot, ...others] = lines.filter(({ group }) => group === lines[0]?.group).map(({ line }) => line);
  if (hot === undefined || others.length === 0) throw new Error('no lines share a group: raise --lines');
  const flooded = await publishTrain(client, [hot], 'RUSH');
  const neighbours = cluster.runs.filter(({ line }) => others.includes(line));
  const usual = (): Promise<Driven> => sell(neighbours, { rate: flags.rate, atOnce: 100 * flags.rate }, []);
  const before = await usual();
  const [during, flood] = await Promise.all([
    usual(),
    sell(flooded, { rate: 0, atOnce: flags.flood }, cluster.pids),
  ]);
  const groups = new Set((await client.tickets.lines()).map(({ group }) => group)).size;
  const kept = during.perSecond / before.perSecond;
  const row = (name: string, { perSecond, p50Ms, p99Ms, failures }: Driven): string[] => [
    name,
    ...[perSecond, p50Ms, p99Ms].map(whole),
    Object.entries(failures)
      .map(([reason, times]) => `${times} ${reason}`)
      .join(', '),
  ];
  const table = markdown([
    ['load', 'sales a second', 'p50 ms', 'p99 ms', 'failures'],
    row(`${others.length} neighbours, alone`, before),
    row('the neighbours, during the flood', during),
    row('the flood', flood),
  ]);
  process.stdout.write(
    flags.output === 'json'
      ? `${JSON.stringify({ before, during, flood, kept, groups })}\n`
      : `${table}\n\nThe neighbours kept ${Math.round(100 * kept)} % of their sales. The lines are in ${groups} groups.\n`,
  );
} finally {
  dismissLoadOf([]);
  await client.close();
  await cluster.stop();
  removeScratch(directory);
}
