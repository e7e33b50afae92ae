/** A withdrawal on real processes, of which each has its own folder of certificates, as on separate machines. */
import { randomBytes } from 'node:crypto';
import { cpSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { until } from '../until.js';
import { railkvInProcess } from './faults/in-process.js';
import { freePorts, mainOf } from './node-processes.js';
import { ServerProcess } from './server-process.js';

const NODES = ['n1', 'n2', 'n3'];
const running = new Map<string, ServerProcess>();
const stop = (...names: string[]) => Promise.all(names.map(async (name) => running.get(name)?.end()));
afterEach(() => stop(...running.keys()));

it('lasts at nodes, services and gateways through lost files, restarts and a restore, until it is lifted', async () => {
  const cwd = temporaryFolder();
  const at = (path: string): string => join(cwd, path);
  const ports = await freePorts(14);
  const address = (n: number): string => `127.0.0.1:${ports[n]}`;
  const run = (...args: string[]) => railkvInProcess(args, { cwd });
  const must = async (...args: string[]): Promise<string> => {
    const { code, out, err } = await run(...args);
    expect(code, err).toBe(0);
    return out;
  };
  const cert = (...args: string[]) => must('cert', ...args, '--dir', 'certs');
  const as = (name: string, node = 0): string[] => [
    '--cluster',
    address(3 * node + 1),
    '--ca',
    'certs/client-ca.crt',
    '--cert',
    `certs/${name}.crt`,
  ];
  const clusterFile = (certs: string): string => `cluster: { name: main }
security:
  peer: { ca: certs/peer-ca.crt, cert: 'certs/{node}.peer.crt', key: 'certs/{node}.peer.key' }
  client: { ca: '${certs}/client-ca.crt', cert: 'certs/{node}.client.crt', key: 'certs/{node}.client.key' }
  tokens: certs/token.pub
dataDirectory: data
nodes: [${NODES.map((id, n) => `{ id: ${id}, peer: '${address(3 * n)}', client: '${address(3 * n + 1)}', http: '${address(3 * n + 2)}' }`)}]
services: { client: '${address(9)}', http: '${address(10)}', fares: fares.csv, console: true, passengerKeyFrom: secret, bank: { address: 'http://${address(13)}', secret: secret } }
web: { shop: '${address(11)}', http: '${address(12)}', sessionKeys: secret, nameKey: secret }
`;
  writeFileSync(at('nodes.yaml'), clusterFile('{node}'));
  writeFileSync(at('edge.yaml'), clusterFile('edge'));
  writeFileSync(at('secret'), randomBytes(32).toString('hex'), { mode: 0o600 });
  writeFileSync(at('fares.csv'), 'from,to,class,fare,currency\nA,B,second,50.00,EUR\n');
  await cert('ca', '--cluster-name', 'main');
  for (const id of NODES) await cert('node', id, '--host', '127.0.0.1');
  await cert('client', 'service', '--role', 'service', '--host', '127.0.0.1');
  for (const role of ['shop', 'operator']) await cert('client', role, '--role', role);
  await cert('client', 'south', '--role', 'operator');
  const token = (await cert('token', 'south', '--role', 'seller')).trim();
  for (const folder of [...NODES, 'edge']) cpSync(at('certs'), at(folder), { recursive: true });
  const { clusterId } = JSON.parse(await must('init', '--config', 'nodes.yaml', '-o', 'json'));

  const start = (name: string, http: number, ...args: string[]): ServerProcess => {
    const responds = async () => (await fetch(`http://${address(http)}/readyz`)).ok;
    const environment = { RAILKV_WARM_UP: 'off', UV_THREADPOOL_SIZE: '16' };
    const server = new ServerProcess(name, [mainOf(), ...args], at(`${name}.log`), responds, {
      cwd,
      environment,
    });
    running.set(name, server);
    server.start();
    return server;
  };
  const startNode = (n: number) =>
    start(NODES[n]!, 3 * n + 2, 'serve', '--config', 'nodes.yaml', '--node', NODES[n]!);
  const startNodes = () => Promise.all(NODES.map((_, n) => startNode(n).untilReady()));
  const contact = (init: RequestInit = {}): Promise<Response> =>
    fetch(`http://${address(11)}/v1/contact`, {
      ...init,
      headers: {
        authorization: `Bearer ${token}`,
        'railkv-buyer': '1001',
        'content-type': 'application/json',
      },
    });
  const startEdge = async (): Promise<void> => {
    const services = start(
      'services',
      10,
      'services',
      '--config',
      'edge.yaml',
      '--cluster-id',
      clusterId,
      '--only',
      'orders',
    );
    const web = start('web', 12, 'web', '--config', 'edge.yaml', '--only', 'shop');
    await services.until(async () => (await run('contact', '--buyer', '1001', ...as('operator'))).code === 0);
    await web.until(async () => (await contact()).status < 500);
  };
  const isRefused = async (node: number): Promise<boolean> =>
    (await run('kv', 'put', 'probe', 'x', '--timeout', '1s', ...as('south', node))).err.includes(
      'access of south was withdrawn',
    );
  const isWebhookDisabled = async (): Promise<boolean> =>
    JSON.parse(await must('contact', '--buyer', '1001', ...as('operator'), '-o', 'json')).webhookGone !==
    null;
  const everywhere = async (): Promise<boolean[]> => [
    await isRefused(0),
    await isRefused(1),
    await isRefused(2),
    (await contact()).status === 401,
    await isWebhookDisabled(),
  ];

  await startNodes();
  await startEdge();
  const set = await contact({
    method: 'PUT',
    body: JSON.stringify({ webhook: 'https://south.example/hook' }),
  });
  expect(set.status, await set.text()).toBe(200);
  expect(await everywhere()).not.toContain(true);

  // Only n1 gets the file, while n3 is down.
  await stop('n3');
  await cert('withdraw', 'south');
  const withdrawn = readFileSync(at('certs/withdrawn.txt'));
  writeFileSync(at('n1/withdrawn.txt'), withdrawn);
  await until(() => isRefused(1));
  await startNode(2).untilReady();
  await until(async () => !(await everywhere()).includes(false));
  for (const file of ['withdrawals', 'uses-tls'])
    expect(statSync(at(`data/n3/${file}`)).mode & 0o077).toBe(0);
  await must('snapshot', 'save', 'saved', ...as('operator'));

  await stop(...running.keys());
  rmSync(at('n1/withdrawn.txt'));
  await startNodes();
  await startEdge();
  expect(await everywhere()).not.toContain(false);

  await cert('withdraw', 'south', '--lift');
  cpSync(at('certs/withdrawn.txt'), at('n2/withdrawn.txt'));
  writeFileSync(at('n1/withdrawn.txt'), withdrawn);
  await until(async () => !(await everywhere()).includes(true));

  // A restored node refuses the holder although it has no file and no quorum.
  await stop(...running.keys());
  rmSync(at('data'), { recursive: true });
  await must('snapshot', 'restore', 'saved', '--config', 'nodes.yaml');
  await startNode(2).until(() => isRefused(2));
});
