/**
 * Tests `railkv start --secure` as a new user runs it: certificate creation, the ready line, authentication and order ownership.
 */
import { execSync } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { until } from '../until.js';
import { railkv, type Said, type Watched } from './faults/command-line.js';
import { railkvInProcess } from './faults/in-process.js';
import { freePorts } from './node-processes.js';

let directory: string;
let seed: string;
let started: Watched | undefined;

beforeEach(async () => {
  directory = temporaryFolder();
  const ports = await freePorts(9);
  const at = (node: number, port: number): string => `127.0.0.1:${ports[node * 3 + port]}`;
  seed = at(0, 1);
  writeFileSync(
    join(directory, 'cluster.yaml'),
    [
      'cluster: { name: mine }',
      'insecure: true',
      'dataDirectory: data',
      'nodes:',
      ...[0, 1, 2].map(
        (node) =>
          `  - { id: n${node + 1}, peer: ${at(node, 0)}, client: ${at(node, 1)}, http: ${at(node, 2)} }`,
      ),
      '',
    ].join('\n'),
  );
});
afterEach(async () => {
  if (started !== undefined && !started.isOver) started.child.kill('SIGKILL'); // its nodes notice and stop
  await started?.ended;
  started = undefined;
});

const run = (...args: string[]): Promise<Said> => railkvInProcess(args, { cwd: directory });
const as = (role: string): string[] => ['--config', 'secure.yaml', '--cert', `certs/${role}.crt`];
const TRIP = ['--from', '北京南', '--to', '上海虹桥', '--date', '+2d'];

describe('railkv start --secure', () => {
  it('advises a command that starts a stopped node, and gives up TLS only by the step of the manual', async () => {
    const inFolder = (...args: string[]): Watched => railkv(args, { cwd: directory });
    started = inFolder('start', '--secure', '--no-sample');
    await started.printed(/^ready: /m);
    const status = async () => JSON.parse((await run('status', ...as('operator'), '-o', 'json')).out);
    process.kill(
      Number(/"pid":(\d+)/.exec(readFileSync(join(directory, 'logs/n3.log'), 'utf8'))?.[1]),
      'SIGKILL',
    );
    let advice: string | undefined;
    await until(async () => {
      advice = /railkv (serve [^;,"]+)/.exec(JSON.stringify((await status()).problems))?.[1];
      return advice !== undefined;
    });

    const plain = await inFolder('serve', '--node', 'n3').ended;
    expect(plain.code).not.toBe(0);
    expect(plain.err.replaceAll(/\s+/g, ' ')).toContain(`railkv ${advice}`);
    const n3 = inFolder(...(advice ?? '').split(' '));
    try {
      await until(async () => !JSON.stringify((await status()).problems).includes('railkv serve'));
    } finally {
      n3.child.kill('SIGINT');
      await n3.ended;
    }
    started.child.kill('SIGINT');
    await started.ended;

    expect((await inFolder('start').ended).err).toMatch(/belongs to a cluster that uses TLS/);
    const manual = readFileSync(new URL('../../docs/security.md', import.meta.url), 'utf8');
    execSync(/^ {4}(rm .*uses-tls)$/m.exec(manual)![1]!.replace('.railkv/', ''), { cwd: directory });
    started = inFolder('start', '--no-sample');
    await started.printed(/^ready: /m);
    expect(await run('kv', 'put', 'probe', 'x')).toMatchObject({ code: 0 });
  });

  it('is required after a restore from a snapshot, a continuous backup or directories', async () => {
    const inFolder = (...args: string[]): Watched => railkv(args, { cwd: directory });
    const done = async (...args: string[]): Promise<void> =>
      expect(await run(...args)).toMatchObject({ code: 0 });
    const [target, keyFrom] = [join(directory, 'backups'), join(directory, 'keys/backup.key')];
    mkdirSync(target);
    await done('cert', 'backup', '--dir', 'keys');
    appendFileSync(join(directory, 'cluster.yaml'), `backup: ${JSON.stringify({ to: target, keyFrom })}\n`);
    started = inFolder('start', '--secure', '--no-sample');
    await started.printed(/^ready: /m);
    await done('kv', 'put', 'probe', 'x', ...as('operator'));
    await done('snapshot', 'save', 'saved', ...as('operator'));
    const backup = inFolder('backup', 'run', ...as('operator'));
    try {
      await until(async () => backup.isOver || (await run('backup', 'verify', '--drill')).code === 0);
      if (backup.isOver) throw new Error((await backup.ended).err);
    } finally {
      backup.child.kill('SIGTERM');
      await backup.ended;
    }
    started.child.kill('SIGINT');
    await started.ended;
    renameSync(join(directory, 'data'), join(directory, 'former'));
    const images = ['--data', 'former/n1', 'former/n2', 'former/n3', '--taken', new Date().toISOString()];
    await done('recover', 'directories', ...images, '--out', 'rebuilt');

    const fromBackup = ['backup', 'restore'];
    for (const restore of [
      ['snapshot', 'restore', 'saved'],
      ['snapshot', 'restore', 'rebuilt'],
      fromBackup,
    ]) {
      const { code, err } = await run(...restore);
      expect([code, err]).toEqual([1, expect.stringMatching(/used TLS[\s\S]*--secure/)]);
      expect(existsSync(join(directory, 'data'))).toBe(false);
    }
    await done('snapshot', 'restore', 'saved', '--config', 'secure.yaml', '--data', 'other');
    await done(...fromBackup, '--secure');
    expect((await inFolder('start').ended).err).toMatch(/belongs to a cluster that uses TLS/);
    started = inFolder('start', '--secure', '--no-sample');
    await started.printed(/^ready: /m);
    expect((await run('kv', 'get', 'probe', ...as('operator'))).out).toContain('x');
  }, 180_000);

  it('creates certificates, admits clients that present one of them, and sells on behalf of a buyer', async () => {
    started = railkv(['start', '--secure'], { cwd: directory });
    await started.printed(/^ready: 3 nodes, \d+ groups with leaders in .+; Ctrl-C stops all\n$/m);
    for (const file of ['peer-ca.crt', 'client-ca.crt', 'n3.peer.crt', 'n1.client.crt', 'seller.crt'])
      expect(existsSync(join(directory, 'certs', file)), file).toBe(true);
    expect(statSync(join(directory, 'certs/operator.key')).mode & 0o077).toBe(0);

    const found = await run('query', ...TRIP, ...as('buyer'), '-o', 'json');
    expect(found).toMatchObject({ code: 0, err: '' });
    const { offers } = JSON.parse(found.out) as { offers: { train: string }[] };
    const train = offers[0]?.train ?? '';

    // Other clients are rejected: those without a certificate, without TLS, or with another cluster's certificate.
    expect(await run('query', ...TRIP, '--config', 'secure.yaml')).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringMatching(/\(UNAUTHENTICATED\)\n next: authenticate with --cert FILE/) as string,
    });
    expect(await run('query', ...TRIP, '--cluster', seed)).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringMatching(/\(TLS_REQUIRED\)\n next: pass the CA of the cluster: --ca FILE/) as string,
    });
    expect(await run('cert', 'ca', '--dir', 'others', '--cluster-name', 'mine')).toMatchObject({ code: 0 });
    expect(await run('cert', 'client', 'eve', '--role', 'operator', '--dir', 'others')).toMatchObject({
      code: 0,
    });
    const eve = await run('status', '--config', 'secure.yaml', '--cert', 'others/eve.crt');
    expect(eve).toMatchObject({ code: 1, out: '' });
    expect(eve.err).toMatch(/\(UNAUTHENTICATED\)/);

    // An order that a seller places for a buyer belongs to that buyer. A buyer cannot place an order for another buyer.
    const trip = ['--train', train, ...TRIP, '--class', 'second'];
    const sold = await run('buy', ...trip, '--passenger', 'P1', ...as('seller'), '--buyer', 'buyer');
    expect(sold).toMatchObject({ code: 0 });
    const reference = /^order (\S+)$/m.exec(sold.out)?.[1] ?? '';
    expect(sold.err).toBe(
      `ordered ${reference}\n next: railkv refund --config secure.yaml --cert certs/seller.crt ${reference} --buyer buyer\n`,
    );
    expect(await run('order', reference, ...as('buyer'))).toMatchObject({ code: 0 });
    const own = await run('order', reference, ...as('seller'));
    expect(own.err).toMatch(/\(ORDER_NOT_FOUND\)/);
    const posing = await run('refund', reference, ...as('buyer'), '--buyer', 'somebody');
    expect(posing).toMatchObject({ code: 1, out: '' });
    expect(posing.err).toMatch(
      /a buyer may not act for others, only seller, agency, operator, service, shop, clerk may.*\(PERMISSION_DENIED\)/,
    );
    expect(await run('refund', reference, ...as('seller'), '--buyer', 'buyer')).toMatchObject({ code: 0 });

    const status = await railkv(['status', ...as('operator')], { cwd: directory }).ended;
    expect(status).toMatchObject({ code: 0, err: '' });
    expect(status.out).toMatch(/ CERTIFICATE /);
    expect(status.out).toMatch(/^n1 .* 36[45] days /m);

    started.child.kill('SIGINT');
    expect(await started.ended).toMatchObject({ code: 0 });
  });
});
