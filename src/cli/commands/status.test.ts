import { describe, expect, it } from 'vitest';
import { connectionHint } from '../../client/grpc/channel-credentials.js';
import { type GroupStatus, type NodeInfo, type PlacementOperator, RailkvError } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { lineKey, prefixEnd, trainKey } from '../../proto/keys.js';
import { DAY_MS } from '../../rules/dates.js';
import { type FakeApis, runWith } from '../testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode, sampleTimetable } from '../testing/samples.js';

const NOW = sampleNode('n1', []).wallClockMs;

interface Seen {
  readonly nodes?: Readonly<Record<string, NodeInfo>>;
  readonly operators?: readonly PlacementOperator[];
  readonly maintenance?: object;
  readonly silent?: readonly string[];
  readonly status?: Readonly<Record<string, object>>;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Three nodes without groups, as the placement driver and they themselves describe them. */
function clusterOf(seen: Seen): FakeApis {
  const { nodes, operators = [], maintenance = {}, silent = [], status = {}, labels } = seen;
  const cluster = {
    ...sampleCluster,
    nodes: sampleCluster.nodes.map((node) => ({ ...node, labels: labels ?? {} })),
  };
  const silence = () => Promise.reject(new RailkvError('UNREACHABLE', 'connection refused'));
  return {
    cluster: {
      describe: () => Promise.resolve(cluster),
      routes: () => Promise.resolve([]),
      nodeStatus: (node) =>
        silent.includes(node) ? silence() : Promise.resolve(sampleNode(node, [], status[node])),
    },
    tickets: sampleTimetable(),
    operations: {
      nodes: () =>
        nodes === undefined
          ? Promise.reject(new RailkvError('NO_LEADER', 'group 0 elects a leader'))
          : Promise.resolve({
              nodes: Object.entries(nodes).map(([nodeId, info]) => ({
                ...info,
                node: { ...info.node, nodeId },
              })),
              settings: { maintenance },
            } as never),
      operators: () => Promise.resolve({ operators, more: false } as never),
    },
  };
}

const rowOf = (text: string, node: string): string =>
  text.split('\n').find((line) => line.startsWith(`${node} `)) ?? '';

describe('railkv status during a rolling upgrade', () => {
  const beside = (n1: object, level: number): FakeApis =>
    clusterOf({ nodes: {}, status: { n1: { level, ...n1 }, n2: { level }, n3: { level } } });

  it('advises one stop, and no rolling upgrade, beside a release before 0.10', async () => {
    const { code, stdout } = await runWith(['status', '-o', 'json'], beside({ level: 33 }, 31));
    expect(JSON.parse(stdout)).toMatchObject({
      problems: [{ subject: 'n1', next: expect.stringContaining('stop all other processes and all nodes') }],
      notes: [],
    });
    expect(code).toBe(EXIT.attention);
  });

  it.each([{ version: '0.2.0' }, { level: 99 }])('notes a node with %o, and exits with 0', async (n1) => {
    const apis = beside(n1, 32);
    const ran = await runWith(['status'], apis);
    expect(ran.code).toBe(EXIT.ok);
    expect(ran.stdout).toContain('note: nodes run different versions');
    const json = await runWith(['status', '-o', 'json'], apis);
    expect(JSON.parse(json.stdout).problems).toMatchObject([{ kind: 'versions-differ' }]);
  });

  it('exits with 5 until the restarted node responds', async () => {
    const apis = clusterOf({ nodes: {}, status: { n1: { version: '0.2.0' } }, silent: ['n2'] });
    expect((await runWith(['status'], apis)).code).toBe(EXIT.attention);
  });
});

describe('the nodes in railkv status', () => {
  it('have no empty optional columns', async () => {
    const ran = await runWith(['status'], clusterOf({ nodes: {} }));
    expect(ran.stdout).toMatch(/^NODE {2}STATE {2}LEADS {2}FOLLOWS +MEMORY {2}DISK FREE +UP {2}CLIENT$/m);
    expect(ran.stdout).toContain('level 2, version 0.1.0');
    expect(ran.stdout).not.toMatch(/maintenance|operator/);
  });

  it("keep an operator's reason on its own line", async () => {
    const maintenance = { on: true, reason: 'racks\nproblem: forged', caller: 'ops' };
    const ran = await runWith(['status'], clusterOf({ nodes: {}, maintenance }));
    expect(ran.stdout).toContain('(racks\\nproblem: forged, by ops)');
  });

  it('are not suggested for a restart while they are being decommissioned', async () => {
    const nodes = { n3: { node: { state: 2, health: 2 }, leftToMove: 3 } };
    const ran = await runWith(['status'], clusterOf({ nodes, silent: ['n3'] }));
    expect(ran.stdout).toContain('it is being decommissioned');
    expect(ran.stdout).not.toContain('start n3');
  });

  it('show their lifecycle state', async () => {
    const nodes = {
      n1: { node: { state: 1 }, leftToMove: 3 },
      n2: { node: { state: 2 }, leftToMove: 2, copiesLeaving: 1 },
      n3: { node: { health: 2 } },
    };
    const ran = await runWith(['status'], clusterOf({ nodes, silent: ['n3'] }));
    expect(rowOf(ran.stdout, 'n1')).toMatch(/^n1 +up, draining, 3 left +0/);
    expect(rowOf(ran.stdout, 'n2')).toMatch(/^n2 +up, decommissioning, 2 left +0 .* -1 /);
    expect(rowOf(ran.stdout, 'n3')).toMatch(/^n3 +down +- /);
    expect(ran.stdout).toMatch(/ MOVING /);
  });

  it('show a node that responds but does not report to the placement driver', async () => {
    const ran = await runWith(['status'], clusterOf({ nodes: { n2: { node: { health: 1 } } } }));
    expect(rowOf(ran.stdout, 'n2')).toMatch(/^n2 +up, disconnected /);
    expect(rowOf(ran.stdout, 'n1')).toMatch(/^n1 +up +0/);
  });

  it('have zone and host where they are labelled', async () => {
    const ran = await runWith(['status'], clusterOf({ nodes: {}, labels: { zone: 'a', host: 'rack7' } }));
    expect(ran.stdout).toMatch(/ ZONE {2}HOST$/m);
    expect(rowOf(ran.stdout, 'n1')).toMatch(/ a {5}rack7$/);
  });

  it('show days left of certificates, and need attention two weeks before the end', async () => {
    const expiring = (notAfterMs: number) => ({
      certificateUntilMs: notAfterMs,
      credentials: {
        certificates: [{ use: 'client', file: 'own.crt', notAfterMs, limitedBy: '' }],
        findings: [],
      },
    });
    const status = {
      n1: expiring(NOW + 200 * DAY_MS),
      n2: expiring(NOW + 13.5 * DAY_MS),
      n3: expiring(NOW - DAY_MS / 2),
    };
    const ran = await runWith(['status'], clusterOf({ nodes: {}, status }));
    expect(ran.code).toBe(EXIT.attention);
    expect(ran.stdout).toMatch(/ CERTIFICATE /);
    expect(rowOf(ran.stdout, 'n1')).toContain(' 200 days ');
    expect(rowOf(ran.stdout, 'n2')).toContain(' 13 days ');
    expect(rowOf(ran.stdout, 'n3')).toContain(' expired ');
    expect(ran.stdout).toContain('problem: a certificate of n2 expires in 13 days');
    expect(ran.stdout).toContain('railkv cert node n3 --force');
    expect(ran.stdout).not.toContain('a certificate of n1');
  });

  it.each([
    [6.9, EXIT.ok],
    [2.4, EXIT.ok],
    [2.3, EXIT.attention],
  ])('with a lifetime of 7 days and %d days left give the exit code %d', async (days, code) => {
    const notAfterMs = NOW + days * DAY_MS;
    const own = {
      use: 'peer',
      file: 'a.crt',
      notAfterMs,
      notBeforeMs: notAfterMs - 7 * DAY_MS,
      limitedBy: '',
    };
    const status = {
      n1: { certificateUntilMs: notAfterMs, credentials: { certificates: [own], findings: [] } },
    };
    expect((await runWith(['status'], clusterOf({ nodes: {}, status }))).code).toBe(code);
  });

  it('are reported with a step for a refused file and an expiring CA, and with a note for an ignored part', async () => {
    const [use, file, notAfterMs] = ['peer', '/etc/n1.peer.crt', NOW + 3.5 * DAY_MS];
    const credentials = {
      certificates: [{ use, file, notAfterMs, limitedBy: 'CN=issuing' }],
      findings: (['refused', 'ignored'] as const).map((state) => ({ use, file, state, why: 'it is wrong' })),
    };
    const status = { n1: { certificateUntilMs: notAfterMs, credentials } };
    const ran = await runWith(['status', '-o', 'json'], clusterOf({ nodes: {}, status }));
    expect(ran.code).toBe(EXIT.attention);
    expect(JSON.parse(ran.stdout)).toMatchObject({
      problems: [
        { kind: 'credential-refused', step: { action: 'replace-credential', nodes: ['n1'], file } },
        { kind: 'certificate', step: { action: 'renew-certificate', ca: 'CN=issuing' } },
      ],
      notes: expect.arrayContaining([expect.objectContaining({ kind: 'credential-note' })]),
      nodes: expect.arrayContaining([expect.objectContaining({ credentials })]),
    });
  });

  it('are reported with the remedy if their certificate is not valid for their address', async () => {
    const hint = connectionHint(
      "IP: 127.0.0.1 is not in the cert's list; does not match certificate's altnames",
      true,
    );
    const apis = clusterOf({ nodes: {} });
    const nodeStatus = async (node: string) => {
      if (node === 'n2') throw new RailkvError('UNREACHABLE', `the TLS handshake failed${hint}`);
      return sampleNode(node, []);
    };
    const ran = await runWith(['status'], { ...apis, cluster: { ...apis.cluster, nodeStatus } });
    expect(ran.code).toBe(EXIT.attention);
    expect(ran.stdout).toContain('the certificate of n2 is not valid for its address 127.0.0.1:7202');
    expect(ran.stdout).toContain('railkv cert node n2 --host 127.0.0.1 --force');
    expect(ran.stdout).not.toContain('decommission');
  });

  it('name their versions where they differ', async () => {
    const ran = await runWith(['status'], clusterOf({ nodes: {}, status: { n2: { version: '0.2.0' } } }));
    expect(rowOf(ran.stdout, 'n2')).toContain(' 0.2.0 ');
    expect(ran.stdout).toMatch(/ VERSION /);
  });
});

/** What all three nodes say of group 2. */
const withGroup = (over: Partial<GroupStatus>): FakeApis =>
  clusterOf({
    nodes: {},
    status: Object.fromEntries(
      ([1, 2, 3] as const).map((at) => [`n${at}`, { groups: [sampleGroup(2, at, 1, over)] }]),
    ),
  });

describe('the groups in railkv status', () => {
  it('contain exactly their range, which may be part of a line', async () => {
    const range = { start: trainKey('jinghu', 'G5'), end: prefixEnd(lineKey('jinghu')) };
    const ran = await runWith(['status', '--groups'], withGroup({ range }));
    expect(ran.stdout).toMatch(/^ +2 +jinghu from G5 +n1 /m);
  });

  it('are mentioned, without counting as a problem, if they are below the default redundancy', async () => {
    const configuration = { ...sampleGroup(2, 1, 1).configuration, voters: [1], ackQuorum: 1 };
    const ran = await runWith(['status'], withGroup({ configuration }));
    expect(ran.code).toBe(EXIT.ok);
    expect(ran.stdout).toContain('has 1 voter and ack quorum 1');
    const whole = await runWith(['status', '-o', 'json'], withGroup({}));
    expect(JSON.parse(whole.stdout)).toMatchObject({ weakerGroups: [] });
  });

  it('are mentioned if their time is ahead of the clocks', async () => {
    const hours = 8 * 3_600_000;
    const ahead = withGroup({ timeMs: NOW + hours });
    const ran = await runWith(['status'], ahead);
    expect(ran.code).toBe(EXIT.ok);
    expect(ran.stdout).toMatch(/the time of group 2 \(.*\) is 8h 00m ahead of the clocks/);
    const told = JSON.parse((await runWith(['status', '-o', 'json'], ahead)).stdout) as object;
    expect(told).toMatchObject({ aheadGroups: [{ group: 2, aheadMs: hours }] });
    expect((await runWith(['status'], withGroup({ timeMs: NOW + 1_000 }))).stdout).not.toContain('ahead');
  });
});

describe('railkv status with rejected credentials', () => {
  const denied = new RailkvError('PERMISSION_DENIED', 'a buyer may not call Admin/NodeStatus');
  const refusedBy = (...nodes: readonly string[]): FakeApis => {
    const apis = clusterOf({ nodes: {} });
    return {
      ...apis,
      cluster: {
        ...apis.cluster,
        nodeStatus: (node) =>
          nodes.includes(node) ? Promise.reject(denied) : Promise.resolve(sampleNode(node, [])),
      },
    };
  };

  it('reports the rejection instead of listing every node as unreachable', async () => {
    const ran = await runWith(['status'], refusedBy('n1', 'n2', 'n3'));
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain('PERMISSION_DENIED');
    expect(ran.stdout).toBe('');
  });

  it('reports the rejection even if another node is down', async () => {
    const apis = refusedBy('n1', 'n2', 'n3');
    const away = new RailkvError('UNREACHABLE', 'nobody listens there');
    const nodeStatus = (node: string) => Promise.reject(node === 'n1' ? away : denied);
    const ran = await runWith(['status'], { ...apis, cluster: { ...apis.cluster, nodeStatus } });
    expect(ran.code).toBe(EXIT.refused);
  });

  it('names a single node that rejects the caller, and does not suggest removing it', async () => {
    const ran = await runWith(['status'], refusedBy('n2'));
    expect(ran.code).toBe(EXIT.attention);
    expect(ran.stdout).toContain('n2 (127.0.0.1:7202) does not respond: a buyer may not');
    expect(ran.stdout).toContain('give n2 the same CAs and token key');
    expect(ran.stdout).not.toContain('decommission');
  });
});

describe('railkv status', () => {
  it('shows that maintenance is on and how many operators are in progress', async () => {
    const maintenance = { on: true, reason: 'rack 7', caller: 'olga' };
    const ran = await runWith(
      ['status'],
      clusterOf({ nodes: {}, maintenance, operators: [{ operatorId: 4, group: 2, kind: 1 }] }),
    );
    expect(ran.code).toBe(EXIT.ok);
    expect(ran.stdout).toContain('maintenance is on (rack 7, by olga): nothing is moved');
    expect(ran.stdout).toContain('1 operator in progress: railkv operator list\n');
  });

  it('reports that node states are unknown while the placement driver does not respond', async () => {
    const ran = await runWith(['status'], clusterOf({}));
    expect(ran.stdout).toContain('the placement driver does not respond (group 0 elects a leader)');
    expect(rowOf(ran.stdout, 'n1')).toMatch(/^n1 +up /);
  });

  it('has all of it in JSON, null where it is not known', async () => {
    const ran = await runWith(
      ['status', '-o', 'json'],
      clusterOf({
        nodes: { n1: { node: { state: 1 }, leftToMove: 3 }, n2: {}, n3: {} },
        maintenance: { on: true, repairs: true, reason: 'rack 7' },
        operators: [{ operatorId: 4 }, { operatorId: 5 }],
        status: { n2: { certificateUntilMs: NOW + 20 * DAY_MS } },
      }),
    );
    expect(JSON.parse(ran.stdout)).toMatchObject({
      maintenance: { on: true, repairs: true, reason: 'rack 7' },
      operators: 2,
      nodes: [
        { nodeId: 'n1', lifecycle: 'draining', health: 'up', leftToMove: 3, certificateDaysLeft: null },
        { nodeId: 'n2', lifecycle: 'active', certificateDaysLeft: 20 },
        { nodeId: 'n3', lifecycle: 'active' },
      ],
    });
    const silent = await runWith(['status', '-o', 'json'], clusterOf({}));
    expect(JSON.parse(silent.stdout)).toMatchObject({
      maintenance: null,
      operators: null,
      nodes: [{ nodeId: 'n1', lifecycle: null, health: null }, {}, {}],
    });
  });
});
