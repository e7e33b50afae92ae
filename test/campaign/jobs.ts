/** The jobs of the release campaign, in their order. */
import { shellWord } from '../../src/text/shell-word.js';
import { BASE_IMAGE, missingForContainers } from '../containers/requirements.js';
import { missingForGoAndJava } from '../history/go-java-requirements.js';
import { OPERATIONS as ALL_SCENARIOS } from '../rig/scenes/all.js';

export interface Job {
  readonly name: string;
  /** A bash command, which runs in the root of the checkout. */
  readonly command: string;
  /** A control run passes only if it exits with 1 and prints this, because a crash would prove nothing about the checker. */
  readonly mustReport?: RegExp;
  /** The option or program without which the job cannot run, if that is missing. */
  readonly lacks?: string;
}

export interface JobOptions {
  readonly older?: string;
  readonly feed?: string;
  readonly from?: string;
  readonly baseImage?: string;
}

const SIM = 'node dist/test/sim/main.js';
const DEMO = 'node dist/test/rig/main.js';
const HISTORY = 'node dist/test/history/main.js';
const BENCH = 'node dist/bench/main.js';

/** The 1,000 seeds are several jobs, so that an interruption loses little. */
const SEED_JOBS = 4;
const SEEDS_PER_JOB = 250;

const DEMOS: Readonly<Record<string, string>> = {
  sale: '',
  'lose-disks': '--ack-quorum 3 --lose-disks',
  'five-nodes': '--nodes 5 --ack-quorum 2',
  'kill-all': '--scenario kill-all',
  'power-cut': '--scenario power-cut',
  'change-quorum': '--scenario change-quorum',
  move: '--scenario move',
  split: '--scenario split',
  'small-cache': '--cache 16KiB',
  orders: 'orders',
  stripe: 'orders --provider stripe',
  alipay: 'orders --provider alipay',
  nats: 'orders --nats',
  apart: 'orders --orders 10000 --apart',
  'orders-small-cache': 'orders --cache 16KiB',
  bookings: 'orders --scene bookings',
  disaster: 'orders --scene disaster',
  images: 'orders --scene images',
  recovery: 'orders --scene recovery',
  storm: 'storm',
  rush: 'rush',
};

const job = (name: string, command: string, more: Partial<Job> = {}): Job => ({
  name,
  command: command.trim(),
  ...more,
});

/** The seeds follow from the commit, so that each commit gets new ones and a repeated job gets the same. */
export function jobsOf(commit: string, { older, feed, from, baseImage = BASE_IMAGE }: JobOptions): Job[] {
  const first = Number.parseInt(commit.slice(0, 7), 16);
  const seeds = (count: number, offset = 0): string =>
    `--keep-going --first ${first + offset} --seeds ${count}`;
  const needsOlder = older === undefined ? { lacks: '--older' } : {};
  const olderPath = shellWord(older ?? '');
  const timetable = `${feed ? `--feed ${shellWord(feed)}` : ''}${from ? ` --from ${shellWord(from)}` : ''}`;
  const lacksEngine = missingForContainers(baseImage);
  const lacksCompilers = missingForGoAndJava();
  return [
    // The folder is readable for all, because the deployed nodes run as their own user.
    job(
      'ci',
      `clone=$(mktemp -d) && trap 'rm -rf "$clone"' EXIT && chmod 755 "$clone" && git clone -q . "$clone" && "$clone/.ci/run"`,
    ),
    job('tagged-tests', 'RAILKV_CI=1 npx vitest run --project slow --tags-filter campaign'),
    ...Array.from({ length: SEED_JOBS }, (_, at) =>
      job(`sim/nodes/${at + 1}`, `${SIM} ${seeds(SEEDS_PER_JOB, at * SEEDS_PER_JOB)}`),
    ),
    job('sim/railway', `${SIM} --railway ${seeds(50)}`),
    job('sim/reverts', `${SIM} --reverts ${seeds(300)}`),
    job('sim/lasting', `${SIM} --lasting ${seeds(300)}`),
    job('sim/advice', `${SIM} --advice ${seeds(300)}`),
    job('sim/disasters', `${SIM} --disasters ${seeds(500)}`),
    job('sim/overload', `${SIM} --overload ${seeds(50)}`),
    job('sim/target', `SIM_SEED=${first} SIM_SEEDS=20 npx vitest run test/sim/target`),
    job('sim/planted', `${SIM} --planted`),
    ...ALL_SCENARIOS.map(({ name }) =>
      job(`operations/${name}`, `node dist/test/cluster/operations/main.js --scenario ${name}`),
    ),
    ...Object.entries(DEMOS).map(([name, args]) => job(`demo/${name}`, `${DEMO} ${args}`)),
    job('demo/unsynced-control', `${DEMO} --scenario power-cut --unsynced`, {
      mustReport: /but batch \d+ was durable/,
    }),
    job('upgrade', `${DEMO} upgrade --from ${olderPath}`, needsOlder),
    job('downgrade', `${DEMO} downgrade --from ${olderPath}`, needsOlder),
    job('hosts', `node dist/test/hosts/main.js --older ${olderPath}`, needsOlder),
    job(
      'containers',
      `node dist/test/containers/main.js --base-image ${shellWord(baseImage)}`,
      lacksEngine === undefined ? {} : { lacks: lacksEngine },
    ),
    job('history/keys', HISTORY),
    job('history/stale-control', `${HISTORY} --stale-read --operations 5000`, {
      mustReport: /keys are not linearizable/,
    }),
    job('python-failover', 'node dist/test/history/python-failover.js'),
    job(
      'go-java-failover',
      'node dist/test/history/go-java-failover.js',
      lacksCompilers === undefined ? {} : { lacks: lacksCompilers },
    ),
    job('bench/builds', `${BENCH} --against ${olderPath} ${timetable}`, needsOlder),
    job('bench/day', `${BENCH} --day ${timetable}`),
    job(
      'bench/searches',
      `${BENCH} --peers --systems PostgreSQL --works search --days 1 --seconds 5 ${timetable}`,
    ),
    job(
      'bench/sales',
      `${BENCH} --peers --systems PostgreSQL,etcd --works hot-1000,lines-400,alone --at-once 1000 --cold 60 --warm 1`,
    ),
    job(
      'bench/paid',
      `${BENCH} --peers --systems PostgreSQL --works store-paid,store-paid-400 --cold 60 --warm 1 --seconds 4`,
    ),
    job('bench/failover', `${BENCH} --failover --kills 4`),
    job('bench/backup-size', `${BENCH} --backup-size`),
  ];
}
