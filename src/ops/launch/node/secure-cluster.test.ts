import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { readClusterFile } from '../../local-cluster/cluster-file.js';
import { secureCluster } from './secure-cluster.js';

it('keeps the meaning of relative paths in the derived cluster file', () => {
  const directory = temporaryFolder();
  const path = join(directory, 'cluster.yaml');
  const lines = [
    'cluster: { name: test, replicas: 1 }',
    'insecure: true',
    'dataDirectory: .railkv/data',
    'nodes: [{ id: n1, peer: 127.0.0.1:1, client: 127.0.0.1:2, http: 127.0.0.1:3 }]',
    'services:',
    '  fares: fares',
    "  mail: { server: 'smtp://mail.example', from: a@mail.example, passwordFrom: 'env:MAIL' }",
    "  bank: { address: 'http://127.0.0.1:4', secret: bank/secret }",
    'web: { sessionKeys: session.keys, shopCert: /etc/shop.crt, barcodeKeys: barcode.pub }',
    'brand: { name: Coast Rail, logo: logo.svg }',
  ];
  writeFileSync(path, lines.join('\n'));
  const { services, web, brand } = secureCluster(readClusterFile(path), Date.now()).config;
  expect(services).toMatchObject({
    fares: join(directory, 'fares'),
    mail: { from: 'a@mail.example', passwordFrom: 'env:MAIL' },
    bank: { secret: join(directory, 'bank/secret') },
  });
  expect(web).toMatchObject({ sessionKeys: join(directory, 'session.keys'), shopCert: '/etc/shop.crt' });
  expect([web?.barcodeKeys, brand?.logo]).toEqual([
    join(directory, 'barcode.pub'),
    join(directory, 'logo.svg'),
  ]);
});

it('announces the nodes under a host name, with a certificate for it', () => {
  const directory = temporaryFolder();
  const path = join(directory, 'cluster.yaml');
  const node = '{ id: n1, peer: 127.0.0.1:1, client: 127.0.0.1:2, http: 127.0.0.1:3 }';
  writeFileSync(
    path,
    `{ cluster: { name: test, replicas: 1 }, insecure: true, dataDirectory: data, nodes: [${node}] }`,
  );
  const secure = (host?: string) => secureCluster(readClusterFile(path), Date.now(), host).config;
  secure();
  expect(secure('first').nodes).toMatchObject([
    { peer: 'first:1', client: 'first:2', http: '127.0.0.1:3', listen: '0.0.0.0' },
  ]);
  const certificate = new X509Certificate(readFileSync(join(directory, 'certs/n1.client.crt')));
  expect(['first', 'localhost'].map((name) => certificate.checkHost(name))).toEqual(['first', 'localhost']);
  for (const host of ['0.0.0.0', 'first:7201', '']) expect(() => secure(host)).toThrow('is not a host name');
});
