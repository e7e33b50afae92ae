import { once } from 'node:events';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { RailkvError } from '../../client/index.js';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { EXIT } from '../../proto/exit-codes.js';
import { runWith } from '../testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode, sampleTimetable } from '../testing/samples.js';

const cause =
  'mail to ann@example.com for jinghu/G1/2027-01-05/ann/key-1 failed at https://hook.example/x?token=s3cret';

const running = {
  cluster: {
    describe: async () => ({ ...sampleCluster, services: ['s1:1'] }),
    routes: async () => [],
    nodeStatus: async (id: string) => sampleNode(id, [sampleGroup(0, Number(id[1]) as 1, 1)]),
    serviceStatus: async () => ({ services: [], faults: [{ kind: 'mail-failing', cause, next: 'retry' }] }),
  },
  tickets: sampleTimetable(),
  operations: {
    nodes: async () => ({ nodes: [] }) as never,
    operators: async () => ({ operators: [] }) as never,
  },
};

async function scene() {
  const server = createServer((_, response) => response.end('# HELP x\nrailkv_groups_led 2\n'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const http = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const folder = temporaryFolder();
  const config = join(folder, 'cluster.yaml');
  writeFileSync(
    config,
    `# the root password is s3cret
cluster: { name: test, replicas: 1, ackQuorum: 1 }
insecure: true
dataDirectory: data
nodes: [{ id: n1, peer: '127.0.0.1:1', client: '127.0.0.1:2', http: '${http}' }]
services:
  http: '${http}'
  mail: { server: 'smtps://app:s3cret,s3cret@mail.example', from: 'tickets@rail.example' }
  barcodeKeyFrom: env:BARCODE_KEY
  passengerKeyFrom: s3cret-instead-of-its-file
`,
  );
  const file = join(folder, 'support.json');
  return { http, config, file, args: ['doctor', '--bundle', file, '--config', config] };
}

describe('railkv doctor --bundle', () => {
  it("collects the cluster's state without secrets or a buyer's data", async () => {
    const { http, file, args } = await scene();
    expect((await runWith(args, running)).code).toBe(EXIT.ok);
    const text = readFileSync(file, 'utf8');
    expect(JSON.parse(text)).toMatchObject({
      missing: [],
      versions: { railkv: '0.0.0-test' },
      status: { clusterId: 'test-1', problems: [{ kind: 'mail-failing' }] },
      findings: expect.arrayContaining([expect.objectContaining({ kind: 'mail-failing' })]) as unknown,
      configuration: { cluster: { name: 'test' }, services: { mail: { server: 'smtps://mail.example' } } },
      metrics: [{ address: http, lines: ['railkv_groups_led 2'] }],
    });
    expect(text).not.toMatch(/s3cret|\bann\b/);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  it('lists the parts that it could not read while the cluster is down, and never replaces a file', async () => {
    const { file, args } = await scene();
    const refuse = () =>
      Promise.reject(new RailkvError('UNREACHABLE', 'no route to nats://app:s3cret@queue:4222'));
    const down = { cluster: { describe: refuse, routes: refuse }, operations: running.operations };
    const { stdout } = await runWith(args, down);
    expect(stdout).toMatch(/1 page of metrics\n {2}without (status|findings): .*nats:\/\/queue:4222/);
    const text = readFileSync(file, 'utf8');
    expect(text).not.toContain('s3cret');
    expect((await runWith(args, running)).code).toBe(EXIT.usage);
    expect(readFileSync(file, 'utf8')).toBe(text);
  });
});
