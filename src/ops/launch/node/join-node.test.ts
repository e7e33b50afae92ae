import { existsSync, writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { TestAuthority } from '../../../../test/security/certificates.js';
import { FakeTerminal, runWith } from '../../../cli/testing/fakes.js';
import { EXIT } from '../../../proto/exit-codes.js';

const authority = new TestAuthority().node('n4', 10, ['rail.example']);
afterAll(() => authority.remove());
const [data, config] = [authority.path('data'), authority.path('cluster.yaml')];
writeFileSync(
  config,
  `cluster: { name: main, replicas: 1 }
security:
  peer: { ca: peer-ca.crt, cert: n4.peer.crt, key: n4.peer.key }
  client: { ca: client-ca.crt, cert: n4.client.crt, key: n4.client.key }
dataDirectory: data
nodes: [{ id: n4, peer: '127.0.0.1:0', client: '127.0.0.1:0', http: '127.0.0.1:0' }]`,
);

it.each([
  [
    'options',
    [
      '--id',
      'n4',
      '--data',
      data,
      '--certs',
      authority.directory,
      '--peer',
      '127.0.0.1:0',
      '--client',
      '127.0.0.1:0',
    ],
  ],
  ['a cluster file', ['--config', config, '--node', 'n4']],
])('a node that is described by %s does not join with a certificate for another address', async (_, args) => {
  const terminal = new FakeTerminal();
  Object.assign(terminal.env, { UV_THREADPOOL_SIZE: '16' });
  const ran = await runWith(['serve', '--join', '127.0.0.1:1', ...args], {}, terminal);
  expect(ran.code).toBe(EXIT.usage);
  expect(ran.stderr).toContain('railkv cert node n4 --host 127.0.0.1 --force');
  expect(existsSync(data)).toBe(false);
});
