/**
 * The scene of a lost data centre. During paid sales with itineraries, all nodes and the backup process are killed, and the disks are
 * deleted. The cluster is restored from S3, and is compared with the buyers' receipts and the bank's ledger.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type RailkvClient } from '../../../src/client/index.js';
import { type BackupProcess, startBackup } from '../backup-process.js';
import { startS3 } from '../s3-server.js';
import { publishConnections } from './booking-scene.js';
import { audit, buy, type Receipt, startRestored } from './restored-sale.js';
import type { Stage } from './stage.js';

export interface DisasterOptions {
  readonly orders: number;
  readonly atOnce: number;
  /** No sale that is older than this when the backup is killed may be missing. */
  readonly lossSeconds: number;
}

export async function disaster(
  stage: Stage,
  options: DisasterOptions,
  say: (text: string) => void,
): Promise<boolean> {
  const s3 = await startS3(join(stage.options.directory, 's3'));
  let backup: BackupProcess | undefined;
  let restored: RailkvClient | undefined;
  try {
    backup = await startBackup(stage.nodes, s3.section);
    await publishConnections(stage);
    say(`the backup ships to ${s3.section.to} at SeaweedFS; ${options.atOnce} passengers buy at a time`);
    const { receipts, killedMs } = await sellUntilKilled(stage, backup, options);
    say(
      `killed all nodes, the services and the backup after ${receipts.length} orders, and deleted the nodes' disks`,
    );
    restored = await restore(stage, backup, say);
    return await audit(
      stage,
      restored,
      receipts,
      { atMs: killedMs, event: 'the backup was killed', lossSeconds: options.lossSeconds, isExact: true },
      say,
    );
  } finally {
    await Promise.all([restored?.close(), backup?.process.end(), s3.server.end()]);
  }
}

async function sellUntilKilled(
  stage: Stage,
  backup: BackupProcess,
  { orders, atOnce }: DisasterOptions,
): Promise<{ receipts: Receipt[]; killedMs: number }> {
  const { nodes, services } = stage;
  const client = await connect({ seeds: nodes.seeds, caller: 'counter' });
  const receipts: Receipt[] = [];
  let begun = 0;
  const buyers = Array.from({ length: atOnce }, async () => {
    for (;;) await buy(client, begun++, receipts);
  });
  const failure = Promise.all(buyers);
  while (receipts.filter(({ soldMs }) => soldMs).length < orders) await Promise.race([failure, sleep(50)]);
  const killedMs = Date.now();
  await backup.process.end();
  // The nodes outlive the backup by one whole purchase, so that every run has a sale to refund.
  await buy(client, begun++, receipts);
  await Promise.all([nodes.endAll('SIGKILL'), ...services.map((each) => each.end())]);
  await client.close();
  await Promise.allSettled(buyers);
  rmSync(join(nodes.options.directory, 'data'), { recursive: true });
  return { receipts, killedMs };
}

/** Takes the steps of the manual. */
async function restore(
  stage: Stage,
  backup: BackupProcess,
  say: (text: string) => void,
): Promise<RailkvClient> {
  const { nodes } = stage;
  say((await backup.command('list')).trimEnd());
  const { clusterId, from, point } = JSON.parse(await backup.command('restore', '-o', 'json'));
  say(`restored point ${point.number} of ${from} as ${clusterId}`);
  await startRestored(stage, from, clusterId);
  const { compared, differences } = JSON.parse(nodes.railkv('payments', 'reconcile', '-o', 'json'));
  say(`the reconciliation compared ${compared} payments, and repaired ${differences.length}`);
  return await connect({ seeds: nodes.seeds, caller: 'auditor' });
}
