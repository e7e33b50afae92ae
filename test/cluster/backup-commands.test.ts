/** Follows docs/backup.md with real processes and a directory as the target. */
import { existsSync, mkdirSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { segmentName } from '../../src/ops/backup/continuous/segments.js';
import { until } from '../until.js';
import { startBackup } from './backup-process.js';
import { TicketCluster } from './faults/ticket-cluster.js';

interface Point {
  readonly number: number;
  readonly at: string;
}

it('backs up across a key rotation, restores a time and a point, and refuses what would lose data', async () => {
  const cluster = await TicketCluster.start({ lines: 1 });
  onTestFinished(() => cluster.end());
  const { clusterId } = await cluster.client.cluster.describe();
  const kept = await cluster.buy();
  const backup = await startBackup(cluster.nodes, { to: 'backups' });
  onTestFinished(() => backup.process.end());
  const pathOf = (...names: string[]): string => join(cluster.directory, ...names);
  const done = async (...args: string[]): Promise<string> => {
    const { code, out, err } = await cluster.cli(args);
    if (code !== 0) throw new Error(err);
    return out;
  };
  const command = (...args: string[]): Promise<string> => done('backup', ...args, '--config', 'backup.yaml');
  const refuses = (text: string, ...args: string[]): Promise<void> =>
    expect(command(...args)).rejects.toThrow(text);

  // The base's first point may be inexact, but a lag is reported only for an exact one.
  await until(async () => (await cluster.status('n1'))?.backup?.lagMs !== undefined);
  await backup.process.end();
  await done('cert', 'backup', '--rotate');
  const lost = await cluster.buy();
  await cluster.client.tickets.cancelRun({ run: cluster.runs[1]!, reason: 'a mistake' });
  backup.process.start();
  let before!: Point;
  await until(async () => {
    const { clusters } = JSON.parse(await command('list', '--changes', '1h', '-o', 'json')) as {
      clusters: [{ changes: { before: Point }[] }];
    };
    return clusters[0].changes.some((change) => (before = change.before));
  });

  expect(await command('base')).toBe('saved a new base\n');

  await done('cert', 'backup', '--dir', 'other');
  const wrongKey = ['--key-from', pathOf('other/backup.key')];
  await refuses('ALREADY_EXISTS', 'prune', clusterId, '--yes');
  await refuses('BACKUP_KEY_WRONG', 'prune', clusterId, '--yes', ...wrongKey);
  await backup.process.end('SIGTERM');
  expect(await command('off')).toContain('expects no continuous backup');
  await refuses('BACKUP_NOT_RUNNING', 'base');
  await cluster.nodes.endAll('SIGKILL');
  renameSync(pathOf('data'), pathOf('former'));

  expect(await command('verify', '--drill')).toContain('restored and audited 3 groups');
  await refuses('BACKUP_KEY_WRONG', 'restore', ...wrongKey);
  await refuses('NO_RESTORE_POINT', 'restore', '--to', '2020-01-01 08:00+08');
  await refuses('CONFIRMATION_NEEDED', 'restore', '--to', before.at);
  expect(existsSync(pathOf('data'))).toBe(false);
  await backup.command('restore', '--to', before.at, '--yes');

  const segments = readdirSync(pathOf('backups', clusterId, 'log')).filter((name) => /^\d+$/.test(name));
  for (const number of segments.map(Number).filter((each) => each > before.number))
    writeFileSync(pathOf('backups', clusterId, segmentName(number)), 'corrupt');
  await refuses(`the last usable point is point ${before.number} `, 'verify');
  // Like a mount point, a link to a folder cannot be replaced by a rename.
  mkdirSync(pathOf('volume'));
  symlinkSync(pathOf('volume'), pathOf('link'));
  await command('restore', '--point', `${before.number}`, '--snapshot', pathOf('link'), '--yes');
  expect(await cluster.cli(['snapshot', 'verify', 'volume'])).toMatchObject({ code: 0 });
  await command('prune', clusterId, '--yes');
  expect(readdirSync(pathOf('backups'))).toEqual([]);

  cluster.nodes.startAll();
  await cluster.nodes.ready();
  const restored = await cluster.connect();
  onTestFinished(() => restored.close());
  const call = { timeoutMs: 60_000 };
  expect(await restored.tickets.order(kept.reference, call)).toMatchObject({ state: 'sold' });
  await expect(restored.tickets.order(lost.reference, call)).rejects.toMatchObject({
    reason: 'ORDER_NOT_FOUND',
  });
});
