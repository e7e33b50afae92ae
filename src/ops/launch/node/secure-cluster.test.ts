import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readClusterFile } from '../../local-cluster/cluster-file.js';
import { secureCluster } from './secure-cluster.js';

it('keeps the meaning of relative paths in the derived cluster file', () => {
  const directory = mkdtempSync(join(tmpdir(), 'railkv-secure-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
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
