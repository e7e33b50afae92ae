import { describe, expect, it } from 'vitest';
import { runWith } from '../cli/testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode, sampleTimetable } from '../cli/testing/samples.js';
import { connectionHint } from '../client/grpc/channel-credentials.js';
import { RailkvError } from '../client/index.js';
import { EXIT } from '../proto/exit-codes.js';
import { lineKey, plainKey, prefixEnd } from '../proto/keys.js';
import { DAY_MS } from '../rules/dates.js';

const IDS = ['n1', 'n2', 'n3'];
const range = { start: lineKey('jinghu'), end: prefixEnd(lineKey('jinghu')) };
const RANGES: Record<number, typeof range> & Record<1 | 3, typeof range> = {
  1: { start: plainKey(''), end: new Uint8Array(0) },
  3: { start: lineKey('other'), end: prefixEnd(lineKey('other')) },
};
const NOW_MS = sampleNode('n1', []).wallClockMs;
const ALL_SERVICES = ['orders', 'payments', 'notifications'];
const noBank = { kind: 'provider-unreachable', cause: 'the bank does not respond', next: 'check it' };

const lost = (node: string) => ({
  kind: 'node-unreachable',
  node,
  cause: `${node} is lost`,
  next: 'check it',
});

interface Scene {
  /** The directions in which nothing arrives, as `FROM>TO`. */
  readonly drops?: readonly string[];
  readonly silentMs?: number;
  /** The uptime of n3. The other nodes have run for an hour. */
  readonly uptimeMs?: number;
  /** Nodes whose disks are full. With two or more, the leader refuses new data. */
  readonly full?: readonly string[];
  readonly stopped?: readonly string[];
  /** Nodes that run, but that the caller cannot reach. */
  readonly hidden?: readonly string[];
  /** The node whose log of the line ends before those of its peers begin. */
  readonly behind?: string;
  /** The node that has closed its replica of the line to install a snapshot. */
  readonly installing?: string;
  /** The groups of which these nodes report a possible loss. With it, the cluster has the plain keys and a second line too. */
  readonly losses?: { readonly groups: readonly number[]; readonly at: readonly string[] };
  readonly services?: Readonly<Record<string, object>>;
  /** Service processes whose streams to the nodes have broken. */
  readonly disconnected?: Readonly<Record<string, object | undefined>>;
}

/** Returns a cluster of three nodes in which n1 leads both groups. */
function clusterOf(scene: Scene) {
  const { drops = [], silentMs = 8_000, stopped = [], hidden = [], services, disconnected = {} } = scene;
  const unreachable = () => Promise.reject(new RailkvError('UNREACHABLE', 'no route'));
  const nodeStatus = (id: string) => {
    if (stopped.includes(id) || hidden.includes(id)) return unreachable();
    const replica = (IDS.indexOf(id) + 1) as 1 | 2 | 3;
    const peers = IDS.filter((peer) => peer !== id).map((nodeId) => {
      const heard = !stopped.includes(nodeId) && !drops.includes(`${nodeId}>${id}`);
      return { nodeId, heard, silentMs: heard ? 50 : silentMs, clockOffsetMs: 0 };
    });
    const { full = [] } = scene;
    const refusal = full.length > 1 && replica === 1 && { spaceRefusal: 'the disks are full' };
    const disk = full.includes(id) && {
      lowOnDisk: true,
      diskFreeBytes: 2 ** 28,
      diskFull: { neededBytes: 2 ** 29, exhausted: id === 'n3' },
      condition: {
        canAcknowledge: id !== 'n3',
        shouldLead: false,
        faults: [{ reason: 'disk-full' as const, forMs: 1_000 }],
        syncMs: 0,
        unreachable: [],
        clockDiffers: [],
        clockAgrees: [],
      },
    };
    const log = scene.behind !== undefined && scene.behind !== id && { firstIndex: 42, lastIndex: 90 };
    const groups = [sampleGroup(0, replica, 1), sampleGroup(2, replica, 1, { range, ...refusal, ...log })];
    if (scene.installing === id) groups.pop();
    if (scene.losses)
      groups.push(
        ...([1, 3] as const).map((group) => sampleGroup(group, replica, 1, { range: RANGES[group] })),
      );
    const losses = (scene.losses?.at.includes(id) ? scene.losses.groups : []).map((group) => ({
      ...{ group, range: RANGES[group] ?? range, leader: replica === 1 },
      ...{ recoveryEpoch: 1, sinceMs: NOW_MS, resumed: false },
    }));
    const uptimeMs = (id === 'n3' && scene.uptimeMs) || 3_600_000;
    const disconnectedServices = Object.keys(disconnected);
    return Promise.resolve(
      sampleNode(id, groups, { losses, peers, uptimeMs, disconnectedServices, ...disk }),
    );
  };
  return {
    cluster: {
      describe: () =>
        Promise.resolve({
          ...sampleCluster,
          ...(services && { sales: 'paid' as const, services: Object.keys(services) }),
        }),
      routes: () => Promise.resolve([]),
      nodeStatus,
      serviceStatus: (address: string) => {
        const own = services?.[address] ?? disconnected[address];
        if (own instanceof RailkvError) return Promise.reject(own);
        return own ? Promise.resolve({ services: ALL_SERVICES, faults: [], ...own }) : unreachable();
      },
    },
    tickets: sampleTimetable(),
    orders: {
      fares: () =>
        Promise.resolve([{ currency: 'EUR', classes: [{ class: 'second', amount: 100 }] }] as never),
    },
    operations: {
      nodes: () => Promise.resolve({ nodes: [] } as never),
      operators: () => Promise.resolve({ operators: [], more: false } as never),
    },
  };
}

async function statusIn(scene: Scene) {
  const { stdout, code } = await runWith(['status'], clusterOf(scene));
  const json = JSON.parse((await runWith(['status', '-o', 'json'], clusterOf(scene))).stdout) as {
    problems: { kind: string; subject: string }[];
    notes: { kind: string }[];
    availability: object;
  };
  const found = json.problems.map(({ kind, subject }) => `${kind} ${subject}`);
  return { stdout, code, found, json, first: stdout.split('\n')[0] };
}

it('counts a voter that installs a snapshot as no spare, even if its leader does not know that yet', async () => {
  const { json } = await statusIn({ installing: 'n3' });
  expect(json.availability).toMatchObject({ canBuy: 'yes', singlePointsOfFailure: ['n1', 'n2'] });
});

it.each([
  [[2, 3], 'n1', 'no', ['recovery-stops-sales orders']],
  [[1, 2], 'n1', 'partly', ['recovery-stops-sales orders']],
  [[0, 1], 'n1', 'yes', ['recovery-unreconciled orders']],
  [[2, 3], 'n2', 'yes', []],
])(
  'believes only the leader n1 about who can buy after a recovery (groups %j at %s)',
  async (groups, node, canBuy, problems) => {
    const { json, found } = await statusIn({ losses: { groups, at: [node] } });
    expect([json.availability, found]).toEqual([expect.objectContaining({ canBuy }), problems]);
  },
);

describe('status with full disks', () => {
  it('counts a full node as no spare for a sale', async () => {
    const { found, json, stdout } = await statusIn({ full: ['n3'] });
    expect(found).toEqual(['disk-full n3', 'low-disk n3']);
    expect(json.availability).toMatchObject({ canBuy: 'yes', singlePointsOfFailure: ['n1', 'n2'] });
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/stopped appending.* 256 MiB free, and needs 512 MiB/);
  });

  it('says that passengers cannot buy if the leaders refuse new data', async () => {
    const { found, json, first, code } = await statusIn({ full: ['n1', 'n2'] });
    expect(found[0]).toBe('writes-refused cluster');
    expect(json.availability).toMatchObject({ canBuy: 'no' });
    expect(first).toMatch(/passengers cannot buy.*disks are full/);
    expect(code).toBe(EXIT.attention);
  });
});

describe('status on a network with faults', () => {
  it.each([
    [
      ['n1>n3', 'n2>n3', 'n3>n1', 'n3>n2'],
      'nothing from n1, n2 arrives at n3, and nothing from n3 arrives at n1, n2',
    ],
    [['n1>n3', 'n2>n3'], 'peers: nothing from n1, n2 arrives at n3 next:'],
    [['n3>n1', 'n3>n2'], 'peers: nothing from n3 arrives at n1, n2 next:'],
  ])('reports one isolated node for %j, so that a rolling upgrade waits', async (drops, text) => {
    const { found, code, stdout, first } = await statusIn({ drops });
    expect(found).toEqual(['node-isolated n3']);
    expect(code).toBe(EXIT.attention);
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(text);
    expect(first).toBe('attention: passengers can buy; one more failure would stop that (n1 or n2)');
  });

  it('reports a partial partition, and that the node between the two has become essential', async () => {
    const { found, json } = await statusIn({ drops: ['n2>n1'] });
    expect(found).toEqual(['network-partition n1, n2']);
    expect(json.availability).toMatchObject({ canBuy: 'yes', singlePointsOfFailure: ['n3'] });
  });

  it('ignores a short gap between heartbeats, but not a peer that has never connected', async () => {
    expect((await statusIn({ drops: ['n2>n1'], silentMs: 1_500 })).found).toEqual([]);
    expect((await statusIn({ drops: ['n2>n1'], silentMs: 0 })).found).toEqual(['network-partition n1, n2']);
  });

  it.each([
    [['n1>n3', 'n2>n3', 'n3>n1', 'n3>n2'], 0],
    [['n1>n3'], 0],
    [['n3>n1', 'n3>n2'], 50_000],
  ])('says that a node which has just started is connecting, for %j', async (drops, silentMs) => {
    const { found, code } = await statusIn({ drops, silentMs, uptimeMs: 40_000 });
    expect(found).toEqual(['node-connecting n3']);
    expect(code).toBe(EXIT.attention);
  });

  it('reports a link that has broken since the start of a node, or that stays down', async () => {
    const drops = ['n3>n1', 'n3>n2'];
    expect((await statusIn({ drops, uptimeMs: 40_000 })).found).toEqual(['node-isolated n3']);
    expect((await statusIn({ drops, silentMs: 0, uptimeMs: 100_000 })).found).toEqual(['node-isolated n3']);
  });

  it('reports no network fault while the services have not found a restarted node', async () => {
    const services = { 's:1': { faults: [lost('n3')] } };
    expect((await statusIn({ services, uptimeMs: 40_000 })).found).toEqual(['node-connecting s:1']);
    expect((await statusIn({ services, hidden: ['n3'] })).found).toEqual([
      'node-silent n3',
      'node-silent s:1',
    ]);
  });

  it('does not report a stopped node as a network fault', async () => {
    const { found, first } = await statusIn({ stopped: ['n3'] });
    expect(found).toEqual(['node-silent n3']);
    expect(first).toBe('attention: passengers can buy; one more failure would stop that (n1 or n2)');
  });

  it('does not call a group leaderless if only the caller is cut from its leader', async () => {
    const { found, stdout, json } = await statusIn({ hidden: ['n1'] });
    expect(found).toEqual(['node-silent n1']);
    expect(stdout).toContain('although n2, n3 receive its heartbeats');
    expect(json.availability).toMatchObject({ canBuy: 'yes' });
  });

  it('finds a voter that needs a snapshot although the caller cannot reach its leader', async () => {
    const { found, json } = await statusIn({ hidden: ['n1'], behind: 'n3' });
    expect(found).toEqual(['node-silent n1', 'node-behind n3']);
    expect(json.availability).toMatchObject({ canBuy: 'yes', singlePointsOfFailure: ['n1', 'n2'] });
  });

  it('says that nothing sells if the last two nodes are partitioned', async () => {
    const { found, first } = await statusIn({ stopped: ['n3'], drops: ['n2>n1'] });
    expect(found).toContain('network-partition n1, n2');
    expect(first).toBe('attention: passengers cannot buy, because no group can acknowledge a sale');
  });

  it('makes doctor name the fault instead of the healthy state', async () => {
    const { stdout, code } = await runWith(['doctor', '--recheck', '0'], clusterOf({ stopped: ['n3'] }));
    expect(code).toBe(EXIT.attention);
    expect(stdout).toMatch(/^failed: n3 \(.*\) does not respond/);
  });
});

describe('the first line of status', () => {
  it('says that a healthy cluster survives any single failure', async () => {
    const { first, code } = await statusIn({ services: { 's1:1': {}, 's2:1': {} } });
    expect(first).toBe('ok passengers can buy; no single failure would stop that');
    expect(code).toBe(EXIT.ok);
  });

  it('counts only the service processes that reach their provider', async () => {
    const sick = { faults: [noBank] };
    expect((await statusIn({ services: { 's1:1': {}, 's2:1': sick } })).first).toBe(
      'attention: passengers can buy; one more failure would stop that (services at s1:1)',
    );
    expect((await statusIn({ services: { 's1:1': sick, 's2:1': sick } })).first).toBe(
      'attention: passengers cannot buy, because no service process can complete an order',
    );
  });
});

describe('the service processes in status', () => {
  it('include the faults of a process that has lost every node, but not a process that has exited', async () => {
    const disconnected = { 's2:1': { faults: IDS.map(lost) }, 's3:1': undefined };
    const { found, json } = await statusIn({ services: { 's1:1': {} }, disconnected });
    expect(found).toEqual(IDS.map(() => 'node-unreachable s2:1'));
    expect(json.availability).toMatchObject({ singlePointsOfFailure: ['s1:1'] });
  });

  it('include a process that has lost only the node that listed the services', async () => {
    const { found, json } = await statusIn({
      services: {},
      disconnected: { 's1:1': { faults: [lost('n1')] } },
    });
    expect(found).toEqual(['node-unreachable s1:1']);
    expect(json.availability).toMatchObject({ canBuy: 'yes' });
  });

  it('do not repeat that a node has stopped', async () => {
    const { found } = await statusIn({ stopped: ['n3'], services: { 's1:1': { faults: [lost('n3')] } } });
    expect(found).toEqual(['node-silent n3']);
  });

  it('name an expired certificate as the reason why passengers cannot buy', async () => {
    const expired = new RailkvError('UNREACHABLE', connectionHint('certificate has expired', true));
    const { first, found, stdout } = await statusIn({ services: {}, disconnected: { 's1:1': expired } });
    expect(first).toBe(
      'attention: passengers cannot buy, because the certificate of the services has expired',
    );
    expect(found).toEqual(['service-silent s1:1']);
    expect(stdout).toContain('--role service --force');
  });

  it('need attention for a certificate that expires within 14 days', async () => {
    const expiring = (notAfterMs: number) => ({
      certificateUntilMs: notAfterMs,
      credentials: {
        certificates: [{ use: 'service', file: 'own.crt', notAfterMs, limitedBy: '' }],
        findings: [],
      },
    });
    const until = (days: number) => expiring(NOW_MS + days * DAY_MS);
    const { json, code, stdout } = await statusIn({ services: { 's1:1': until(3), 's2:1': until(30) } });
    expect(code).toBe(EXIT.attention);
    expect(json.problems).toMatchObject([{ kind: 'service-certificate', subject: 's1:1' }]);
    expect(stdout).toContain('expires in 3 days');
  });
});
