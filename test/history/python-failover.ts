/**
 * `npm run failover:python`: runs the Python program of docs/grpc.md through faults, and measures its pauses. Each fault hits every node
 * in turn, so that it also hits the leaders and the node that streams the watch.
 */
import { execSync, spawn } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Watched } from '../cluster/faults/command-line.js';
import { grpcExample, PYTHON } from '../cluster/grpc-examples.js';
import { projectRoot } from '../cluster/project-root.js';
import { developmentCommand } from '../command-line.js';
import { FAULTS, FaultyCluster } from './faulty-cluster.js';

const PAUSE_MS_MAX = 15_000;
const STUCK_MS = 60_000;
/** The program has recovered once this many visits in a row take less than `QUICK_MS` each. */
const QUICK_VISITS = 6;
const QUICK_MS = 1_000;
/** The time that the program's channel gets to return to a node before the next fault. */
const CALM_MS = 3_000;

developmentCommand('npm run failover:python --')
  .description(
    'Run the Python program of docs/grpc.md while each node is killed, frozen and cut off, and print its pauses.',
  )
  .parse();

const cwd = mkdtempSync(join(tmpdir(), 'railkv-python-'));
console.log(`the nodes' logs are in ${join(cwd, 'logs')}`);
execSync(grpcExample('protoc', []), { cwd, env: { ...process.env, PROTO: join(projectRoot, 'proto') } });
const cluster = await FaultyCluster.start(cwd);
const { seeds, nodes } = cluster.nodes;
const date = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);
await cluster.cli(
  'timetable',
  'import',
  join(projectRoot, 'examples/sample-feed'),
  '--from',
  date,
  '--days',
  '1',
);
writeFileSync(join(cwd, 'cluster.py'), grpcExample('healthCheckConfig', seeds));
const program = new Watched(spawn(PYTHON, ['-u', '-c', grpcExample('SalesStub', seeds), date], { cwd }));
process.once('exit', () => program.child.kill('SIGKILL'));
let visits = 0;

/** Gives the program a passenger, and waits until it has bought the seat and its watch has reported the key. */
async function visit(): Promise<void> {
  const passenger = `P${++visits}`;
  program.child.stdin?.write(`${passenger}\n`);
  await program.printed(new RegExp(`trip-${passenger} sold .*\nwatched ${passenger}\n`));
}

/** Returns the time from now until the end of the first visit, or of the last slow one. */
async function measurePause(): Promise<number> {
  const startMs = performance.now();
  const stuck = setTimeout(() => program.child.kill('SIGKILL'), STUCK_MS);
  await visit();
  let recoveredMs = performance.now();
  for (let quick = 0; quick < QUICK_VISITS; ) {
    const calledMs = performance.now();
    await visit();
    quick = performance.now() - calledMs < QUICK_MS ? quick + 1 : 0;
    if (quick === 0) recoveredMs = performance.now();
  }
  clearTimeout(stuck);
  return recoveredMs - startMs;
}

await measurePause();
let hasPassed = true;
for (const fault of FAULTS)
  for (const { id } of nodes) {
    const pauseMs = await cluster.during(fault, id, measurePause);
    console.log(`${id} ${fault}: paused for ${(pauseMs / 1_000).toFixed(1)} s`);
    hasPassed &&= pauseMs <= PAUSE_MS_MAX;
    await sleep(CALM_MS);
    await measurePause();
  }
program.child.kill();
await cluster.end();
console.log(`one process put, bought and watched ${visits} times`);
console.log(hasPassed ? 'failover: passed' : `failover: FAILED: a pause exceeded ${PAUSE_MS_MAX / 1_000} s`);
process.exitCode = hasPassed ? 0 : 1;
