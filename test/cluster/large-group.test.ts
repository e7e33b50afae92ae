/** A group of lines that outgrows `limits.groupSize` on a real disk. */
import { expect, it, onTestFinished } from 'vitest';
import { publishTrain, purchase, registerLines, soldOn } from '../../bench/cluster/trains.js';
import { connect } from '../../src/client/index.js';
import { inParallel } from '../../src/env/in-parallel.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { eventually } from '../eventually.js';
import { NodeProcesses } from './node-processes.js';

it('a shared group that has grown too large splits between its lines, and keeps every sale', async () => {
  const yaml = 'limits:\n  groupSize: 128KiB\n  checkpointAge: 100ms\n';
  const nodes = await NodeProcesses.create({ directory: temporaryFolder(), nodes: 1, yaml });
  onTestFinished(() => nodes.endAll('SIGKILL'));
  nodes.startAll();
  await nodes.ready();
  const client = await connect({ seeds: nodes.seeds, caller: 'bench' });
  onTestFinished(() => client.close());
  await client.operations.setSettings({ splitAfterMs: 1_000, splitCommandsPerSecond: 10_000_000 });
  const runs = await publishTrain(client, await registerLines(client, 8, 8), 'G1');
  const buyers = Array.from({ length: 6_000 }, (_, n) => n);
  await inParallel(buyers, 256, async (n) => void (await client.tickets.buy(purchase(runs, n, `P${n}`))));
  // The size counts only the rows that have left LevelDB's write buffer.
  const groups = await eventually('a split', async () => {
    nodes.railkv('node', 'compact', 'n1');
    const found = new Set((await client.tickets.lines()).map(({ group }) => group));
    return found.size > 1 && found;
  });
  expect(groups.size).toBeLessThan(8);
  expect(await soldOn(client, runs)).toBe(buyers.length);
});
