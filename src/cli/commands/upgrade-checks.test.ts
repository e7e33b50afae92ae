import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { RailkvError } from '../../client/index.js';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { BREAKS } from '../../health/upgrade/breaks.js';
import { VERSIONS } from '../../proto/versions.js';
import { newKeyRecord } from '../../rules/orders/passenger-key-record.js';
import { runWith } from '../testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode, sampleTimetable } from '../testing/samples.js';

/** A cluster of the previous release, which differs from the samples by the given fields. */
function apisOf({ cluster = {}, node = {}, service = {}, apis = {} } = {}) {
  const level = VERSIONS.level - 1;
  return {
    cluster: {
      describe: async () => ({ ...sampleCluster, services: ['a:1'], ...cluster }),
      routes: async () => [],
      serviceStatus: async () => ({ services: ['orders'], faults: [], ...service }),
      nodeStatus: async (id: string) =>
        sampleNode(id, [sampleGroup(0, Number(id.slice(1)) as 1, 1)], {
          level,
          clusterLevel: level,
          ...node,
        }),
    },
    operations: {
      nodes: async () => ({ nodes: [] }) as never,
      operators: async () => ({ operators: [], more: false }) as never,
    },
    tickets: sampleTimetable(),
    orders: { fares: () => Promise.reject(new RailkvError('UNREACHABLE', 'the order service is down')) },
    ...apis,
  };
}

const doctor = (differences: object, ...more: string[]) =>
  runWith(['doctor', '--recheck', '0', ...more], apisOf(differences));

async function named(differences: object = {}): Promise<string[]> {
  const { stdout } = await doctor(differences, '-o', 'json');
  return JSON.parse(stdout).upgrade.map(({ id }: { id: string }) => id);
}

describe('railkv doctor before an upgrade', () => {
  const service = { freeAlone: ['infant'] };

  it('names a break with its cause and its step, and keeps its exit code', async () => {
    const { stdout, code } = await doctor({ service });
    const text = stdout.replaceAll(/\s+/g, ' ');
    expect(text).toContain('because its rules let infant travel free and alone');
    expect(text).toContain(BREAKS['free-passengers'].step);
    expect(code).toBe((await doctor({})).code);
  });

  const selling = (fares?: string) => ({
    tickets: { ...sampleTimetable(), lines: async () => [{ line: 'jinghu', name: '', group: 2, fares }] },
  });
  const addresses = (count: number) => Array.from({ length: count }, (_, at) => `a:${at + 1}`);
  const noLines = { tickets: { ...sampleTimetable(), lines: async () => [] } };
  const unmatched = { faults: [{ kind: 'fares-unmatched', cause: 'fares.csv:2 matches nothing', next: '' }] };
  const deployed = (name: string) => ({
    node: { deployed: { changedMs: 0, services: [], jobs: [{ name, machine: 'm1', sinceMs: 0 }] } },
    apis: { kv: { async *scan() {} } },
  });
  it.each([
    ['chart-size', { cluster: { services: addresses(33) } }, { cluster: { services: addresses(32) } }],
    ['stop-after-restore', { apis: selling() }, { apis: selling('recorded') }],
    ['contradictory-plans', { apis: selling() }, { apis: noLines }],
    ['present-replays', { apis: selling() }, { apis: noLines }],
    ['run-results', { apis: selling() }, { apis: noLines }],
    ['all-passengers', { apis: selling() }, { apis: noLines }],
    ['relative-changes', { apis: selling() }, { apis: noLines }],
    ['latest-reads', {}, { cluster: { nodes: sampleCluster.nodes.slice(0, 1) } }],
    ['archive-copy', deployed('archive'), deployed('snapshot')],
    ['former-backups', { node: { backup: { lagMs: 0, reportAgeMs: 0, cause: '' } } }, {}],
    ['lines-with-fares', { apis: selling('recorded') }, { apis: selling() }],
    ['sample-fares', { apis: selling('recorded') }, { apis: selling() }],
    ['trusted-agencies', { cluster: { sales: 'paid' } }, { cluster: { sales: 'paid', trustedAgencies: [] } }],
    ['trusted-agencies', { apis: selling('assumed'), cluster: { trustedAgencies: [] } }, {}],
    [
      'paying-buyers-notified',
      { apis: selling('recorded') },
      { apis: selling('recorded'), cluster: { sales: 'notify' } },
    ],
    ['floor', { node: { clusterLevel: 30 } }, {}],
    ['notify-mode', { cluster: { sales: 'notify' } }, {}],
    ['doubtful-fares', { apis: selling('recorded') }, { apis: selling() }],
    ['report-archive', deployed('archive'), deployed('snapshot')],
    ['stray-fares', { service: unmatched }, {}],
    [
      'stray-transfers',
      { service: { faults: [{ kind: 'transfers-unmatched', cause: 'NHK', next: '' }] } },
      {},
    ],
    [
      'agencies-after-restore',
      { cluster: { trustedAgencies: ['north'] } },
      { cluster: { trustedAgencies: [] } },
    ],
    ['resume-single-copy', { apis: selling() }, { apis: selling(), cluster: { defaultAckQuorum: 1 } }],
    ['retry-option', { apis: selling('recorded') }, { apis: selling() }],
    ['reconcile-archive', { apis: selling('recorded') }, { apis: selling() }],
    ['retry-after-restore', { apis: selling('recorded') }, { apis: selling() }],
  ])('names %s only for a cluster that it concerns', async (id, concerned, other) => {
    expect(await named(concerned)).toContain(id);
    expect(await named(other)).not.toContain(id);
  });

  it('names the lifetime of request ids for every cluster', async () => {
    expect(await named()).toContain('own-ids');
  });

  it('leaves out a break that does not concern the cluster', async () => {
    expect(await named()).not.toContain('free-passengers');
  });

  it('names the breaks of access only for a cluster with TLS, and those of withdrawals only if it has some', async () => {
    const ofAccess = async (node: object): Promise<string[]> =>
      (await named({ node })).filter((id) => /^(token|tls|withdrawals|withdrawn)-/.test(id));
    const credentials = { certificates: [], findings: [] };
    const withdrawn = { holders: 1, latestMs: 1, checksum: 1 };
    expect(await ofAccess({})).toEqual([]);
    // The cluster file in the working directory is the project's own, which has no security section.
    expect(await ofAccess({ credentials })).toEqual(['token-milliseconds', 'tls-record']);
    expect((await ofAccess({ credentials, withdrawn })).slice(2)).toEqual([
      'withdrawals-stay',
      'withdrawn-webhooks',
    ]);
  });

  it('names nothing once the cluster has the level of this release', async () => {
    expect(await named({ service, node: { clusterLevel: VERSIONS.level } })).toEqual([]);
  });
});

describe('railkv doctor before the upgrade to private data', () => {
  it.each([
    ['has no secret', newKeyRecord('salt', ''), true],
    ['has a secret', newKeyRecord('salt', 'secret'), false],
    ['is not begun', undefined, true],
  ])('judges a passenger key that %s', async (_, value, isNamed) => {
    const kv = {
      get: async (key: string) => (key === 'railkv/passenger-key' ? value && { value } : undefined),
    };
    expect((await named({ apis: { kv } })).includes('passenger-secret')).toBe(isNamed);
  });

  it.each([
    [0o755, true],
    [0o700, false],
  ])('judges a folder of logs with the mode %i', async (mode, isNamed) => {
    const folder = temporaryFolder();
    const config = join(folder, 'cluster.yaml');
    const nodes = "[{ id: n1, peer: '127.0.0.1:1', client: '127.0.0.1:2', http: '127.0.0.1:3' }]";
    writeFileSync(
      config,
      `cluster: { name: a, replicas: 1, ackQuorum: 1 }\ninsecure: true\ndataDirectory: data\nnodes: ${nodes}\n`,
    );
    mkdirSync(join(folder, 'logs'));
    chmodSync(join(folder, 'logs'), mode);
    const { stdout } = await doctor({}, '--config', config, '-o', 'json');
    expect(stdout.includes('private-files')).toBe(isNamed);
  });
});

describe('railkv doctor before the upgrade of a local cluster', () => {
  it('names the project name only for the container trial', async () => {
    expect(await named({ cluster: { services: ['services:7401'] } })).toContain('trial-name');
    expect(await named()).not.toContain('trial-name');
  });

  it.each([
    ['darwin', true],
    ['linux', false],
  ] as const)('judges a node of this machine that others reach, on %s', async (name, isNamed) => {
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue(name);
    onTestFinished(() => platform.mockRestore());
    const nodes = sampleCluster.nodes.map((node) => ({ ...node, clientAddress: '192.0.2.1:7201' }));
    const found = await named({ cluster: { nodes }, node: { dataDirectory: temporaryFolder() } });
    expect(found.includes('macos-loopback')).toBe(isNamed);
  });
});
