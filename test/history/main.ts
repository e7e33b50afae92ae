/** `npm run history`: records operations on plain keys during faults and splits, and checks that they are linearizable. */
import { closeSync, mkdtempSync, openSync, readFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type RailkvClient } from '../../src/client/index.js';
import { count, developmentCommand } from '../command-line.js';
import { grpcCaller, sdkCaller } from './callers.js';
import { FAULTS, FaultyCluster } from './faulty-cluster.js';
import { checkHistory, type Entry } from './history.js';
import { plantedBuild } from './planted-build.js';
import { PREFIXES, Workload } from './workload.js';

const FAULT_MS = 6_000;
const CALM_MS = 8_000;
/** The concurrent operations of each of the three SDK clients and the three gRPC clients. */
const CONCURRENCY = { sdk: 48, grpc: 8 };
/** Group 1 is split at these keys. They descend, because the group keeps the lower part. */
const SPLITS = PREFIXES.filter((_, at) => at > 0 && at % 10 === 0).reverse();

const options = developmentCommand('npm run history --')
  .description(
    'Record operations on keys while nodes are killed, frozen and cut off, and check that they are linearizable.',
  )
  .option(
    '--operations <n>',
    'continue until this many have succeeded, and each fault has occurred',
    count,
    100_000,
  )
  .option('--out <file>', 'the file for the history (default: in a new temporary directory)')
  .option('--stale-read', 'plant a stale read in the nodes, so that the check must fail')
  .parse()
  .opts<{ operations: number; out?: string; staleRead?: true }>();

/** Returns the node that leads the most groups of keys. */
async function busiestLeader(admin: RailkvClient, { nodes }: FaultyCluster): Promise<string> {
  let busiest = { id: '', leads: -1 };
  for (const { id } of nodes.nodes) {
    const status = await admin.cluster.nodeStatus(id, { groups: true }).catch(() => undefined);
    const leads = status?.groups.filter(({ group, role }) => group > 0 && role === 'leader').length ?? 0;
    if (leads > busiest.leads) busiest = { id, leads };
  }
  return busiest.id;
}

async function record(cluster: FaultyCluster, file: number): Promise<void> {
  const { seeds } = cluster.nodes;
  const admin = await connect({ seeds, caller: 'operator' });
  const callers = [...(await Promise.all(seeds.map(() => sdkCaller(seeds)))), ...seeds.map(grpcCaller)];
  const workload = new Workload(
    callers.flatMap((caller) => Array.from({ length: CONCURRENCY[caller.via] }, () => caller)),
    (entry) => writeSync(file, `${JSON.stringify(entry)}\n`),
  );
  const say = (event: string): void =>
    console.log(`${process.uptime().toFixed(0)} s, ${workload.succeeded} succeeded: ${event}`);
  for (let round = 0; round < FAULTS.length || workload.succeeded < options.operations; round += 1) {
    const before = workload.succeeded;
    const split = SPLITS[round];
    if (split !== undefined) {
      await cluster.cli('group', 'split', '1', '--plain-key', split);
      say(`group 1 was split at ${split}`);
    }
    const fault = FAULTS[round % FAULTS.length]!;
    const node = await busiestLeader(admin, cluster);
    say(`${node} is ${fault}`);
    await cluster.during(fault, node, () => sleep(FAULT_MS));
    await sleep(CALM_MS);
    if (workload.succeeded === before)
      throw new Error(`no operation has succeeded since ${node} was ${fault}`);
  }
  await workload.stop();
  for (const client of [admin, ...callers]) await client.close();
}

/** Checks the file instead of the entries in memory, because outside checkers get the file. */
function check(path: string): boolean {
  const history = readFileSync(path, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Entry);
  const tally = new Map<string, number>();
  for (const { via, outcome, error, cancelled } of history) {
    const kind = [via, outcome, error, cancelled && '(cancelled)'].filter(Boolean).join(' ');
    tally.set(kind, (tally.get(kind) ?? 0) + 1);
  }
  for (const [kind, number] of [...tally].sort()) console.log(`${String(number).padStart(8)} ${kind}`);
  const verdicts = [...checkHistory(history)];
  console.log(`${history.length} operations on ${verdicts.length} keys are in ${path}`);
  const problems = Object.keys(CONCURRENCY)
    .filter((via) => !tally.has(`${via} ok`))
    .map((via) => `no ${via} call succeeded`);
  for (const [bad, text] of [
    ['notLinearizable', 'not linearizable'],
    ['gaveUp', 'undecided'],
  ]) {
    const keys = verdicts.filter(([, verdict]) => verdict === bad).map(([key]) => key);
    if (keys.length > 0)
      problems.push(`${keys.length} keys are ${text}, such as ${keys.slice(0, 5).join(', ')}`);
  }
  console.log(problems.length === 0 ? 'history: linearizable' : `history: FAILED: ${problems.join('; ')}`);
  return problems.length === 0;
}

const directory = mkdtempSync(join(tmpdir(), 'railkv-history-'));
const path = options.out ?? join(directory, 'history.jsonl');
const file = openSync(path, 'w');
console.log(`the nodes' logs are in ${join(directory, 'logs')}`);
const dist = options.staleRead && plantedBuild(join(directory, 'planted'), 'typed-get-reads-any-replica');
const cluster = await FaultyCluster.start(directory, dist);
await record(cluster, file);
await cluster.end();
closeSync(file);
process.exitCode = check(path) ? 0 : 1;
