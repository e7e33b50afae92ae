/** Runs the examples of docs/keys.md as they are written, against a secure cluster and with a token that is limited to a prefix. */
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { beforeAll, expect, it } from 'vitest';
import { railkv, type Watched, watch } from '../cluster/faults/command-line.js';
import { projectRoot } from '../cluster/project-root.js';
import { codeBlocks, readPage } from '../markdown.js';
import { cluster, tokenOf } from './shared-cluster.js';

let token: string;
beforeAll(async () => {
  const args = ['cert', 'token', 'reports', '--dir', 'certs', '--role', 'keys', '--prefix', 'jobs/'];
  token = (await railkv(args, { cwd: cluster.directory }).ended).out.trim();
});

const start = (program: string, ...args: string[]): Watched =>
  watch(program, args, { cwd: cluster.directory, env: { TOKEN: token, no_proxy: '127.0.0.1' } });

const codeIn = (language: string): string =>
  codeBlocks(readPage('docs/keys.md'))
    .flatMap((block) => (block.language === language ? block.code : []))
    .join('')
    .replaceAll('http://127.0.0.1:7500', cluster.shop);

it('the SDK snippets run with the role keys', async () => {
  const client = await cluster.connect('keys');
  const printed: string[] = [];
  const log = (...words: string[]) => printed.push(words.join(' '));
  await runInThisContext(`async (railkv, console) => {${codeIn('js')}}`)(client, { log });
  expect(printed).toEqual(['session/7 ada', 'session/7 ada']);
  expect(await client.kv.getMany(['{acct7}/savings', '{report}/runs'])).toMatchObject([
    { text: '5' },
    { text: '1' },
  ]);
});

it('the curl commands take, renew and release a lock', async () => {
  const said = await start('bash', '-eu', '-o', 'pipefail', '-c', codeIn('sh')).ended;
  expect(said).toMatchObject({ code: 0, err: '' });
  expect(said.out).toMatch(/^\{"succeeded":true.*"value":"host-1".*\{"found":true,"revision":\d+\}$/);
});

it("the Python program waits for the SDK's lock, and then takes, renews and releases it", async () => {
  const { kv } = await cluster.connect('keys');
  const lock = await kv.lock('jobs/{report}/lock');
  const python = start('python3', join(projectRoot, 'examples/lock.py'), cluster.shop);
  await python.printed(/waiting\nwaiting/);
  await lock.release();
  const { out } = await python.ended;
  expect(out).toContain('written: True\nrenewed: True\nreleased: True\nwritten after the release: False\n');
  expect(Number(/token: (\d+)/.exec(out)?.[1])).toBeGreaterThan(lock.token);
  expect(await kv.getMany([lock.key, 'jobs/{report}/runs'], { read: 'linearizable' })).toMatchObject([
    undefined,
    { text: '1' },
  ]);
});

it('a request needs a token with the role keys, and stays within its prefixes', async () => {
  const status = async (bearer: string, path: string, method = 'GET'): Promise<number> =>
    (await fetch(`${cluster.shop}/v1${path}`, { method, headers: { authorization: `Bearer ${bearer}` } }))
      .status;
  for (const invalid of ['', 'nonsense']) expect(await status(invalid, '/key?name=jobs/a')).toBe(401);
  expect(await status(tokenOf('reports', 'seller'), '/key?name=jobs/a')).toBe(403);
  expect(await status(token, '/key?name=jobs/a')).toBe(404);
  for (const path of ['/key?name=other', '/keys', '/keys?prefix=job', '/keys?name=other', '/orders'])
    expect(await status(token, path), path).toBe(403);
  expect(await status(token, '/key?name=other', 'DELETE')).toBe(403);
});
