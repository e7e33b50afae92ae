/**
 * The scene of a lost data centre. During paid sales with itineraries, all nodes and the backup process are killed, and the disks are
 * deleted. The cluster is restored from S3, and is compared with the buyers' receipts and the bank's ledger.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type BackupProcess, startBackup } from '../../cluster/backup-process.js';
import { startS3 } from '../../cluster/s3-server.js';
import { auditLostSales } from '../checks/lost-sales.js';
import { ALL_SERVICES } from '../cluster/cluster.js';
import { CONNECTION_FARES, singlesAndItineraries } from '../load/connections.js';
import type { Scene, Stage, Step } from '../stage.js';
import { expectOrders, loseSite, reconcile, startRestored, untilNextSale } from '../steps/restore.js';

async function loseAndRestore(stage: Stage, backup: BackupProcess): Promise<void> {
  const { orders = 300, lossSeconds = 3 } = stage.options;
  const load = await stage.startLoad(await singlesAndItineraries()(stage));
  await load.until(() => load.served >= orders);
  const atMs = Date.now();
  await backup.process.end();
  // The nodes outlive the backup by one whole purchase, so that every run has a sale to refund.
  await untilNextSale(stage);
  await loseSite(stage);
  rmSync(join(stage.directory, 'data'), { recursive: true });

  stage.say((await backup.command('list')).trimEnd());
  const { clusterId, from, point } = JSON.parse(await backup.command('restore', '-o', 'json'));
  stage.say(`restored point ${point.number} of ${from} as ${clusterId}`);
  await startRestored(stage, from, clusterId);
  await reconcile(stage);
  await expectOrders(stage, 2, 'ok');
  await auditLostSales(stage, { atMs, event: 'the backup was killed', lossSeconds, isExact: true });
}

const withBackup: Step = async (stage) => {
  const s3 = await startS3(join(stage.directory, 's3'));
  const backup = await startBackup(stage.cluster.nodes, s3.section);
  await loseAndRestore(stage, backup).finally(() => Promise.all([backup.process.end(), s3.server.end()]));
};

export const DISASTER: Scene = {
  name: 'disaster',
  summary:
    'all disks are deleted during paid sales, and the cluster is restored from S3; it needs SeaweedFS (weed)',
  cluster: { services: [ALL_SERVICES, ALL_SERVICES], fares: CONNECTION_FARES },
  steps: [withBackup],
  checks: [],
};
