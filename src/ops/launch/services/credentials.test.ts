import { chmodSync, writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { TestAuthority } from '../../../../test/security/certificates.js';
import { testEnv } from '../../../edge/grpc/testing.js';
import { warnOfReadableSecrets } from '../../../server/main/readable-secrets.js';
import { parseClusterConfig } from '../../config/cluster-config.js';
import { secretFilesOf } from '../../config/named-files.js';
import { makeCaller } from '../../deploy/pki/authority.js';
import { writeNewFiles } from '../../deploy/pki/secret-files.js';
import { credentialsOfServices } from './credentials.js';

const authority = new TestAuthority();
afterAll(() => authority.remove());

it("the services refuse another process's certificate, because buyers would reject it", () => {
  writeNewFiles(
    makeCaller(authority.directory, 's1', 'service', { nowMs: Date.now(), lengthMs: 60_000 }, ['192.0.2.7']),
    false,
  );
  const unset = { key: undefined, token: undefined, cluster: undefined, config: undefined, env: {} };
  const source = { ...unset, ca: authority.path('client-ca.crt'), cert: authority.path('s1.crt') };
  expect(credentialsOfServices(source, undefined, testEnv, '192.0.2.7:7401').listen).toBeDefined();
  expect(() => credentialsOfServices(source, undefined, testEnv, '192.0.2.8:7401')).toThrow(
    's1.crt is not valid for 192.0.2.8',
  );
});

it('a secret of the cluster file that every user can read causes a warning, and fares do not', () => {
  for (const [name, mode] of [
    ['open.key', 0o644],
    ['closed.key', 0o600],
    ['fares.csv', 0o644],
  ] as const) {
    writeFileSync(authority.path(name), '');
    chmodSync(authority.path(name), mode);
  }
  const config = parseClusterConfig(
    `cluster: { name: main, replicas: 1 }
insecure: true
dataDirectory: data
nodes: [{ id: n1, peer: '127.0.0.1:0', client: '127.0.0.1:0', http: '127.0.0.1:0' }]
services: { fares: fares.csv, barcodeKeyFrom: closed.key, passengerKeyFrom: open.key, queuePasswordFrom: 'env:QUEUE' }`,
    authority.path('cluster.yaml'),
  );
  const warned: object[] = [];
  warnOfReadableSecrets(
    { ...testEnv.log, warn: (fields: object) => warned.push(fields) },
    secretFilesOf(config, 'services'),
  );
  expect(warned).toMatchObject([{ file: authority.path('open.key'), mode: '644' }]);
});
