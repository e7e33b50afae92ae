/**
 * Measures purchases per second on a real 3-node cluster, with nodes and buyers in separate processes. `npm run bench:sale --
 * --help` lists the options.
 */
import { count, counts, developmentCommand, positive, whole } from '../test/command-line.js';
import { compareBuilds } from './builds/compare.js';
import { BenchCluster, type Measured } from './cluster/bench-cluster.js';
import { builtTree, ownDist } from './cluster/builds.js';
import { HEADING, line, ratio } from './cluster/report.js';
import { removeScratch, scratchDirectory } from './cluster/scratch.js';
import { tailLogs } from './cluster/tailing.js';

interface Flags {
  readonly ack: readonly number[];
  readonly seconds: number;
  readonly atOnce: number;
  readonly rate: number;
  readonly lines: readonly number[];
  readonly processes: number;
  readonly against?: string;
  readonly tls?: true;
  readonly backup?: true;
  readonly turns: number;
}

const values = developmentCommand('bench:sale')
  .description('Purchases a second of a real 3-node cluster, closed loop and open loop.')
  .option('--ack <list>', 'ack quorums, separated by commas', counts, [2])
  .option('--seconds <s>', 'of each measurement', positive, 8)
  .option('--at-once <n>', 'purchases under way', count, 1_000)
  .option('--rate <n>', 'also an open loop of so many a second', whole, 0)
  .option('--lines <list>', 'how many lines are sold, separated by commas', counts, [1, 40])
  .option('--processes <n>', 'of buyers', count, 2)
  .option('--against <tree>', 'compare with another built tree, as bench --builds does', builtTree)
  .option('--tls', 'also with TLS, turn by turn, and the ratios to plain text')
  .option(
    '--backup',
    'also while a backup reads the logs, turn by turn, with its exact points and the ratios',
  )
  .option('--turns <n>', 'of each', count, 1)
  .parse()
  .opts<Flags>();

const say = (text: string): void => void process.stdout.write(`${text}\n`);
const WARMUP_MS = 3_000;

interface Variant {
  readonly name: string;
  readonly secure: boolean;
  readonly backup?: true;
}

const own: Variant = { name: 'this', secure: false };
/** The variants to compare. Each round runs them one after the other. */
const variants: Variant[] = [own];
if (values.tls) variants.push({ ...own, name: 'TLS', secure: true });
if (values.backup) variants.push({ ...own, name: 'backup', backup: true });
const measured = new Map<string, Measured[]>();

async function measure(cluster: BenchCluster, name: string, lines: number, rate: number): Promise<void> {
  const found = await cluster.measure(
    {
      work: 'buy',
      read: 'stale',
      atOnce: values.atOnce,
      rate,
      warmupMs: WARMUP_MS,
      measureMs: values.seconds * 1_000,
    },
    lines,
    values.processes,
  );
  say(line(name, found));
  measured.set(name, [...(measured.get(name) ?? []), found]);
}

const loops = values.lines.flatMap((lines) =>
  [...new Set([0, values.rate])].map((rate) => {
    const loop = rate === 0 ? `closed ${values.atOnce}` : `open ${rate}/s`;
    return { trains: lines, rate, title: `${lines} line${lines === 1 ? '' : 's'}, ${loop}` };
  }),
);

if (values.against !== undefined) {
  const builds = { own: { dist: ownDist }, other: { dist: values.against } };
  for (const ackQuorum of values.ack) {
    const works = loops.map((loop) => {
      const title = `ack ${ackQuorum}, ${loop.title}`;
      return { ...loop, title, name: title, kind: 'sale', atOnce: values.atOnce, by: 'perSecond' } as const;
    });
    if ((await compareBuilds({ ...values, ...builds, works, ackQuorum, warm: 3 })) !== 0)
      process.exitCode = 1;
  }
  if (variants.length === 1) process.exit();
}

say(HEADING);
const cases: string[] = [];
for (const ack of values.ack) {
  for (let turn = 0; turn < values.turns; turn += 1) {
    for (const { name, secure, backup } of variants) {
      const directory = scratchDirectory();
      const cluster = await BenchCluster.start(directory, ownDist, Math.max(...values.lines), ack, {
        secure,
      });
      try {
        for (const loop of loops) {
          const title = `ack ${ack}, ${loop.title}`;
          if (!cases.includes(title)) cases.push(title);
          const endTail = backup && (await tailLogs(cluster));
          await measure(cluster, `${name}: ${title}`, loop.trains, loop.rate);
          if (endTail) say(await endTail());
        }
      } finally {
        await cluster.stop();
        removeScratch(directory);
      }
    }
  }
}
const of = (name: string, title: string): Measured[] => measured.get(`${name}: ${title}`) ?? [];
for (const title of cases) {
  if (values.backup) say(ratio(`backup, ${title}`, of('this', title), of('backup', title)));
  if (values.tls) say(ratio(`TLS, ${title}`, of('this', title), of('TLS', title)));
}
