/** The warm-up of a real node with default settings. */
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { publishScratchRuns } from '../../src/ops/launch/warm-up/scratch-trains.js';
import { NodeProcesses } from './node-processes.js';
import { START_MS_MAX } from './server-process.js';

it('railkv serve loads only the schemas of railway/, even when it rehearses paid orders', async () => {
  const directory = temporaryFolder();
  const environment: Record<string, string> = {};
  const cluster = await NodeProcesses.create({ directory, nodes: 1, environment });
  onTestFinished(async () => {
    await cluster.endAll('SIGKILL');
  });
  environment['NODE_DEBUG'] = 'esm'; // logs the URL of every module that is loaded
  cluster.startAll();
  delete environment['NODE_DEBUG'];
  await cluster.ready();
  const railkv = await connect({ seeds: [cluster.nodes[0]!.client], caller: 'railway' });
  onTestFinished(() => railkv.close());
  cluster.railkv('sales', 'paid');
  const [run] = await publishScratchRuns(railkv);
  const log = (): string => readFileSync(cluster.logPath('n1'), 'utf8');

  // A node on a busy machine may miss an opening. The next is set only after it has passed, because the node remembers an
  // imminent opening that was moved, and does not rehearse so shortly before it.
  let opensMs = 0;
  await vi.waitUntil(
    async () => {
      if (Date.now() > opensMs) {
        opensMs = Date.now() + 22_000;
        await railkv.tickets.setSaleTimes(run!, { opensMs });
      }
      return /warm-up (finished|failed)/.test(log());
    },
    { interval: 2_000, timeout: START_MS_MAX },
  );

  expect(log().match(/^.*warm-up failed.*$/m)?.[0]).toBeUndefined();
  const modules = [...new Set(log().match(/(?<=\/dist\/src\/|\/node_modules\/)[\w@/.-]+\.m?js/g))];
  expect(modules).toContain('ops/launch/warm-up/scratch-orders.js');
  const forbidden = /^(railway\/(?!config\/)|ops\/launch\/(services|web)\/|hono\/|nodemailer\/)/;
  expect(modules.filter((path) => forbidden.test(path))).toEqual([]);
});
