/** Tests that `snapshot save` takes all groups at one cut, and what it does if it cannot. */

import { readdirSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { isSnapshotFile } from '../../src/ops/backup/manifest.js';
import { verifyDirectory } from '../../src/ops/backup/verify.js';
import { pb } from '../../src/proto/index.js';
import { trainKey } from '../../src/proto/keys.js';
import { findOrphans } from '../../src/railway/services/payments/orphans.js';
import { RIGS } from '../../src/railway/services/payments/testing/fakes/provider-rigs.js';
import { changeGroup } from '../sim/change-group.js';
import { JOB } from '../sim/recover.js';
import { connect } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { type Sale, World } from './linked-sale.js';
import { restoreFiles, saveFiles } from './snapshot-files.js';

it('twenty snapshots during linked sales and splits have no orphan', async () => {
  const world = await World.open(...RIGS.find(([name]) => name === 'sandbox')!);
  onTestFinished(() => world.close());
  const { cluster } = world;
  const client = await connect(cluster, 'operator');
  const exportReplica = client.cluster.exportReplica.bind(client.cluster);
  let meanwhile: (() => Promise<void>) | undefined;
  // Each itinerary is sold after the export of group 2, which has its first leg, and before that of the other legs.
  vi.spyOn(client.cluster, 'exportReplica').mockImplementation(async function* (node, group, options) {
    yield* exportReplica(node, group, options);
    if (group === 2) await meanwhile?.();
  });
  const sales: Sale[] = [];
  while (sales.length < 20) sales.push(await world.sale());
  for (const [round, sale] of sales.entries()) {
    meanwhile = async () => {
      meanwhile = undefined;
      await sale.book();
      await sale.pay();
      await sale.settled();
      if (round % 5 === 1)
        await changeGroup(cluster, 3, { splitGroup: { key: trainKey('b', `G${8 - Math.ceil(round / 3)}`) } });
    };
    const { directory, manifest } = await saveFiles(cluster, client);
    expect(manifest.exact).toBe(true);
    expect(manifest.groups).toHaveLength(5 + Math.ceil(round / 5));
    expect(readdirSync(directory).filter((name) => !isSnapshotFile(name))).toEqual([]);
    const next = await restoreFiles(cluster, directory);
    const store = await connect(next, 'services');
    expect(
      await next.finish(
        store.tickets.order(sale.reference('c'), { buyer: sale.buyer, read: 'linearizable' }),
      ),
    ).toMatchObject({ state: 'sold' });
    expect(await next.finish(findOrphans(store, store, 0))).toEqual([]);
  }
});

it('if a node has dropped the pinned log, the exported groups are the snapshot', async () => {
  const { cluster } = await trainOnSale({});
  const client = await connect(cluster, 'operator');
  const exportReplica = client.cluster.exportReplica.bind(client.cluster);
  vi.spyOn(client.cluster, 'exportReplica').mockImplementationOnce(async function* (...call) {
    await client.kv.put('key', 'value');
    vi.spyOn(client.cluster, 'readLog').mockImplementation(
      async (_node, { ranges }) =>
        new pb.ReadLogResponse({ truncated: (ranges ?? []).map(({ group }) => group ?? 0) }),
    );
    yield* exportReplica(...call);
  });
  const { directory, whyInexact } = await saveFiles(cluster, client);
  expect(whyInexact).toMatch(/group \d/);
  expect((await verifyDirectory(JOB, directory)).manifest.exact).toBe(false);
});
