/** Runs a cluster under the umask 0, in folders that are open to everybody, and checks what its files and its snapshots reveal. */
import { execFileSync, spawn } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { PassengerKey } from '../../src/rules/orders/passenger-document.js';
import { newKeyRecord, PASSENGER_KEY } from '../../src/rules/orders/passenger-key-record.js';
import { eventually } from '../eventually.js';
import { RAILKV, Watched } from './faults/command-line.js';
import { freePorts } from './node-processes.js';

const TRAIN = ['--train', 'G105', '--date', '+2d'];
const BUY = ['buy', ...TRAIN, '--from', 'Beijing South', '--to', 'Shanghai Hongqiao', '--class', 'second'];

async function site(more = '') {
  const folder = temporaryFolder();
  const at = (path: string): string => join(folder, path);
  const [peer, client, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const nodes = JSON.stringify([{ id: 'n1', peer, client, http }]);
  writeFileSync(
    at('cluster.yaml'),
    `cluster: { name: one, replicas: 1, ackQuorum: 1 }\ninsecure: true\ndataDirectory: data\nnodes: ${nodes}\n${more}`,
  );
  function launch(...args: string[]): Watched {
    const command = ['-c', 'umask 0; exec "$@"', 'sh', process.execPath, RAILKV, ...args];
    const env = { ...process.env, RAILKV_CALLER: 'me', RAILKV_WARM_UP: 'off' };
    const watched = new Watched(spawn('sh', command, { cwd: folder, env }));
    onTestFinished(() => stop(watched));
    return watched;
  }
  async function run(...args: string[]): Promise<string> {
    const { code, out, err } = await launch(...args).ended;
    expect(code, `${args.join(' ')}: ${out}${err}`).toBe(0);
    return out;
  }
  async function start(...args: string[]): Promise<Watched> {
    const started = launch('start', '--no-web', ...args);
    await started.printed(/^ready: /m);
    return started;
  }
  /** Returns every file, with its mode. */
  const files = (): [path: string, mode: number][] =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).flatMap((path) => {
      const stats = statSync(at(path), { throwIfNoEntry: false });
      return stats?.isFile() ? [[path, stats.mode & 0o777]] : [];
    });
  return { at, launch, run, start, files };
}

async function stop(watched: Watched): Promise<void> {
  if (!watched.isOver) watched.child.kill('SIGTERM');
  await watched.ended;
}

it('only the owner can read what the commands write, and everybody can read certificates', async () => {
  const { at, launch, run, start, files } = await site('backup: { to: backup, keyFrom: keys/backup.key }\n');
  for (const path of [
    'data/n1',
    'logs',
    'bank',
    'certs',
    'keys',
    'snapshot',
    'backup',
    'archive',
    'rebuilt',
    'copy',
  ]) {
    mkdirSync(at(path), { recursive: true });
    chmodSync(at(path), 0o777);
  }
  for (const path of ['orders.jsonl', 'logs/n1.log', 'logs/n1.log.1', 'logs/services.log']) {
    writeFileSync(at(path), '');
    chmodSync(at(path), 0o666);
  }
  await run('cert', 'backup', '--dir', 'keys');
  await run('cert', 'ca', '--cluster-name', 'one', '--dir', 'keys');
  await run('cert', 'token', 'ann', '--role', 'buyer', '--dir', 'keys', '--out', 'ann.token');
  const cluster = await start();
  const backup = launch('backup', 'run');
  const reference = /^order (\S+)$/m.exec(await run(...BUY, '--document', 'E12345678'))?.[1] ?? '';
  await run('ticket', reference, '--file', 'ticket.html');
  await run('check', '--save', 'train.list', '--keys', 'certs/barcode.pub', ...TRAIN);
  await run('export', 'orders', '--cursor', 'orders.cursor', '--out', 'orders.jsonl');
  for (const [file, ...args] of [
    ['list.csv', 'passengers', ...TRAIN],
    ['all.jsonl', 'export', 'orders'],
  ] as const)
    execFileSync('sh', ['-c', `umask 0; "$@" > ${file}`, 'sh', process.execPath, RAILKV, ...args], {
      cwd: at('.'),
    });
  await run('snapshot', 'save', 'snapshot');
  await launch('doctor', '--recheck', '0', '--bundle', 'bundle.json').ended;
  await eventually('a base of the backup', () => files().some(([path]) => /^backup\/.*base/.test(path)));
  await stop(backup);
  await stop(cluster);
  await run(
    'recover',
    'directories',
    '--data',
    'data/n1',
    '--taken',
    new Date().toISOString(),
    '--out',
    'rebuilt',
  );
  cpSync(at('cluster.yaml'), at('copy/cluster.yaml'));
  await run('snapshot', 'restore', 'snapshot', '--config', 'copy/cluster.yaml');

  const open = files().filter(([, mode]) => (mode & 0o077) !== 0);
  expect(open.filter(([path]) => !path.endsWith('cluster.yaml')).sort()).toEqual(
    ['certs/barcode.pub', 'keys/client-ca.crt', 'keys/peer-ca.crt', 'keys/token.pub'].map((path) => [
      path,
      0o644,
    ]),
  );
  expect(files().map(([path]) => path)).toEqual(
    expect.arrayContaining([
      'certs/passenger.key',
      'data/n1/state/CURRENT',
      'copy/data/n1/log/CURRENT',
      'rebuilt/manifest.json',
      'bank/secret',
      'bundle.json',
    ]),
  );
  expect(existsSync(at('copy/certs')), 'a restore generates no secret').toBe(false);

  // An older release has left its files open.
  for (const [path] of files()) if (path.startsWith('data/n1/')) chmodSync(at(path), 0o644);
  await stop(await start('--no-services'));
  expect(files().filter(([path, mode]) => path.startsWith('data/') && mode !== 0o600)).toEqual([]);
  expect(statSync(at('data/n1')).mode & 0o777).toBe(0o700);
});

it.each([
  ['', 'certs/passenger.key'],
  ['services: { passengerKeyFrom: own/secret }\n', 'own/secret'],
])('init generates the passenger secret, but not beside an existing cluster: %s', async (section, path) => {
  const { at, launch, run } = await site(section);
  expect(await run('init')).toContain(`back up ${at(path)}`);
  expect(readFileSync(at(path), 'utf8')).toMatch(/^[0-9a-f]{64}\n$/);
  rmSync(at(path));
  expect([(await launch('init').ended).code, existsSync(at(path))]).toEqual([1, false]);
});

it('start gives an existing cluster a passenger secret, which keeps its ids and is in no snapshot', async () => {
  const { at, launch, run, start, files } = await site();
  const salt = 'the-salt-of-a-cluster-without-a-secret';
  const id = new PassengerKey(salt, '').idOf('E12345678');
  const problems = async (): Promise<string> => (await launch('status', '-o', 'json').ended).out;
  const hasSalt = (folder: string): boolean =>
    files().some(([path]) => path.startsWith(folder) && readFileSync(at(path)).includes(salt));

  const nodes = await start('--no-services');
  rmSync(at('certs/passenger.key'));
  await run('kv', 'put', PASSENGER_KEY, String(newKeyRecord(salt, '')));
  const { clusterId } = JSON.parse(await problems()) as { clusterId: string };
  const services = launch(
    'services',
    '--sandbox',
    '--cluster-id',
    clusterId,
    '--client',
    '127.0.0.1:0',
    '--http',
    '127.0.0.1:0',
  );
  await eventually('the problem', async () => (await problems()).includes('passenger-secret-missing'));
  expect(await run(...BUY, '--document', 'E12345678', '-o', 'json')).toContain(id);
  await run('saved-passengers', '--save', 'Mei', '--document', 'E12345678');
  await run('snapshot', 'save', 'before');
  services.child.kill('SIGKILL');
  await stop(nodes);

  const upgraded = await start();
  expect(upgraded.out).toContain('passenger secret created');
  await eventually('the wrapped salt', async () =>
    (await run('kv', 'get', PASSENGER_KEY)).includes('wrappedSalt'),
  );
  expect(await problems()).not.toContain('passenger-');
  expect((await launch(...BUY, '--document', 'E12345678').ended).err).toContain('PASSENGER_HOLDS_TRAIN');
  expect(await run('passengers', '--document', 'E12345678', ...TRAIN, '-o', 'json')).toContain(id);
  expect(await run('saved-passengers', '-o', 'json')).toContain(id);
  await run('snapshot', 'save', 'after');
  expect([hasSalt('before'), hasSalt('after')]).toEqual([true, false]);
  await stop(upgraded);

  // A lost secret is reported, and not replaced.
  rmSync(at('certs/passenger.key'));
  await start();
  await eventually('the problem', async () => (await problems()).includes('passenger-key-differs'));
  expect(existsSync(at('certs/passenger.key'))).toBe(false);
});
