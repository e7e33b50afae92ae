/**
 * Measures purchases per second on a real 3-node cluster, with nodes and buyers in separate processes. `npm run bench:sale --
 * --help` lists the options.
 */
import { count, counts, developmentCommand, positive, whole } from '../test/command-line.js';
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
  .option('--against <tree>', 'another built tree, in turns with this one, and the ratios', builtTree)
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
  readonly dist: string;
  readonly secure: boolean;
  readonly backup?: true;
}

const own: Variant = { name: 'this', dist: ownDist, secure: false };
/** The variants to compare. Each round runs them one after the other. */
const variants: Variant[] = [own];
if (values.against !== undefined) variants.unshift({ name: 'other', dist: values.against, secure: false });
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

say(HEADING);
const cases: string[] = [];
for (const ack of values.ack) {
  for (let turn = 0; turn < values.turns; turn += 1) {
    for (const { name, dist, secure, backup } of variants) {
      const directory = scratchDirectory();
      const cluster = await BenchCluster.start(directory, dist, Math.max(...values.lines), ack, { secure });
      try {
        for (const lines of values.lines) {
          for (const rate of new Set([0, values.rate])) {
            const loop = rate === 0 ? `closed ${values.atOnce}` : `open ${rate}/s`;
            const title = `ack ${ack}, ${lines} line${lines === 1 ? '' : 's'}, ${loop}`;
            if (!cases.includes(title)) cases.push(title);
            const endTail = backup && (await tailLogs(cluster));
            await measure(cluster, `${name}: ${title}`, lines, rate);
            if (endTail) say(await endTail());
          }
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
  if (values.against !== undefined) say(ratio(title, of('other', title), of('this', title)));
  if (values.backup) say(ratio(`backup, ${title}`, of('this', title), of('backup', title)));
  if (values.tls) say(ratio(`TLS, ${title}`, of('this', title), of('TLS', title)));
}
