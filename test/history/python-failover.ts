/** `npm run failover:python`: runs the Python program of docs/grpc.md through faults, and measures its pauses. */

import { execSync, spawn } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Watched } from '../cluster/faults/command-line.js';
import { grpcExample, PYTHON } from '../cluster/grpc-examples.js';
import { developmentCommand } from '../command-line.js';
import { targetsOption } from '../figures.js';
import { DATE, MANUAL_ENV, report, runFaults, startSale } from './failover.js';
import { FAULTS } from './faulty-cluster.js';

const flags = developmentCommand('npm run failover:python --')
  .description(
    'Run the Python program of docs/grpc.md while each node is killed, frozen and cut off, and print its pauses.',
  )
  .addOption(targetsOption())
  .parse()
  .opts<{ targets?: true }>();

const cwd = mkdtempSync(join(tmpdir(), 'railkv-python-'));
execSync(grpcExample('--python_out', []), { cwd, env: MANUAL_ENV });
const cluster = await startSale(cwd);
const { seeds } = cluster.nodes;
writeFileSync(join(cwd, 'cluster.py'), grpcExample('healthCheckConfig', seeds));
const program = new Watched(spawn(PYTHON, ['-u', '-c', grpcExample('SalesStub', seeds), DATE], { cwd }));
let visits = 0;

/** Gives the program a passenger, and waits until it has bought the seat and its watch has reported the key. */
async function visit(): Promise<void> {
  const passenger = `P${++visits}`;
  program.child.stdin?.write(`${passenger}\n`);
  await program.printed(new RegExp(`trip-${passenger} sold .*\nwatched ${passenger}\n`));
}

const problems = await runFaults(cluster, FAULTS, { name: 'Python', program, visit }, flags);
program.child.kill();
await cluster.end();
console.log(`one process put, bought and watched ${visits} times`);
report(problems);
