/** Tests that the points of a continuous backup record whether their cluster uses TLS. */

import { expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { readContents } from '../../src/ops/backup/continuous/backup-contents.js';
import { snapshotOfPoint } from '../../src/ops/backup/continuous/point-snapshot.js';
import { choosePoint } from '../../src/ops/backup/continuous/restore-point.js';
import { Shipper } from '../../src/ops/backup/continuous/shipper.js';
import { MemoryTarget, seededStore } from '../../src/ops/backup/continuous/testing/memory-target.js';
import { readManifest } from '../../src/ops/backup/manifest.js';
import { DAY_MS } from '../../src/rules/dates.js';
import { dial, processEnv } from '../sim/connect-over.js';
import { JOB } from '../sim/recover.js';
import { simGateway } from '../web/sim-gateway.js';

it('saves a base when the cluster begins or ceases to use TLS, so that new points record that', async () => {
  const work = temporaryFolder();
  const sim = await simGateway();
  const { cluster, services } = sim;
  const env = processEnv(cluster);
  const client = await cluster.finish(dial(cluster, 'backup', { env, services: () => services }));
  const store = seededStore(new MemoryTarget(), 'tickets', cluster.random.fork());
  for (const usesTls of [false, true, false]) {
    const stop = new AbortController();
    const shipper = new Shipper({ client, env, store, keepMs: DAY_MS, version: 'test', usesTls });
    const ended = shipper.run(stop.signal);
    await sim.sleep(30_000);
    stop.abort();
    await cluster.finish(ended);
    const contents = await readContents(store);
    const folder = await snapshotOfPoint(JOB, contents, await choosePoint(JOB, contents, {}), [], work);
    expect(readManifest(folder).usesTls ?? false).toBe(usesTls);
  }
});
