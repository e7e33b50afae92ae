import { describe, expect, it } from 'vitest';
import { fakeClient, runWith } from '../cli/testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode, sampleTimetable } from '../cli/testing/samples.js';
import { type RailkvClient, RailkvError } from '../client/index.js';
import { EXIT } from '../proto/exit-codes.js';
import { lineKey, prefixEnd } from '../proto/keys.js';
import { viewCluster } from './cluster-view.js';
import { problemsOf } from './problems.js';
import { viewSales } from './sales/sales.js';

type Nodes = Readonly<Record<string, ReturnType<typeof sampleNode> | undefined>>;

const jinghu = { range: { start: lineKey('jinghu'), end: prefixEnd(lineKey('jinghu')) } };

const all: Nodes = {
  n1: sampleNode('n1', [sampleGroup(0, 1, 1), sampleGroup(2, 1, 3, jinghu)]),
  n2: sampleNode('n2', [sampleGroup(0, 2, 1), sampleGroup(2, 2, 3, jinghu)]),
  n3: sampleNode('n3', [sampleGroup(0, 3, 1), sampleGroup(2, 3, 3, jinghu)]),
};

function apisOf(nodes: Nodes) {
  return {
    cluster: {
      describe: () => Promise.resolve(sampleCluster),
      routes: () => Promise.resolve([]),
      nodeStatus: (node: string) => {
        const status = nodes[node];
        return status === undefined
          ? Promise.reject(new RailkvError('UNREACHABLE', 'connection refused'))
          : Promise.resolve(status);
      },
    },
    tickets: sampleTimetable(),
    ledger: { listOutbox: () => Promise.reject(new RailkvError('PERMISSION_DENIED', 'not for a reader')) },
    operations: {
      nodes: () => Promise.resolve({ nodes: [] } as never),
      operators: () => Promise.resolve({ operators: [], more: false } as never),
    },
  };
}

const viewOf = async (client: RailkvClient, call: object) =>
  viewSales(client, await viewCluster(client, call), call);

async function kindsOf(nodes: Nodes): Promise<string[]> {
  const view = await viewOf(fakeClient(apisOf(nodes)), {});
  return problemsOf(view).map((problem) => `${problem.kind} ${problem.subject}`);
}

describe('the status of a cluster', () => {
  it('is well when every node answers and every group has a leader', async () => {
    expect(await kindsOf(all)).toEqual([]);
  });

  it('notes an overloaded node with its refusals and its busiest caller, but not as a failure', async () => {
    const n2 = { ...all.n2!, overload: { refused: ['query'], busiestCaller: 'partner' } };
    const { stdout, code } = await runWith(['status'], apisOf({ ...all, n2 }));
    expect(code).toBe(0);
    expect(stdout).toMatch(/n2 is overloaded, and refuses some searches and scans; the caller\s+partner/);
  });

  it('names a cache as too small only when reloading takes much of the time', async () => {
    const withCache = (reloadShare: number): Nodes => ({
      ...all,
      n2: { ...all.n2!, cache: { bytes: 2 ** 26, limitBytes: 2 ** 26, reloadShare } },
    });
    expect(await kindsOf(withCache(0.05))).toEqual([]);
    expect(await kindsOf(withCache(0.45))).toEqual(['cache-too-small n2']);
    const { stdout, code } = await runWith(['status'], apisOf(withCache(0.45)));
    expect(code).toBe(EXIT.attention);
    expect(stdout).toMatch(/the cache of n2 \(64.0 MiB\) is too small: the node spent 45%/);
    expect(stdout).toMatch(/next: raise limits.cache/);
  });

  it('reports an audit log whose size limit has cut its days short', async () => {
    const auditCut = { untilMs: Date.UTC(2027, 0, 2), limitBytes: 2 ** 30 };
    const nodes = { ...all, n2: { ...all.n2!, auditCut } };
    expect(await kindsOf(nodes)).toEqual(['audit-log-short n2']);
    const { stdout, code } = await runWith(['status'], apisOf(nodes));
    expect(code).toBe(EXIT.attention);
    expect(stdout).toMatch(/n2 has deleted audit records up to 2027-01-02/);
  });

  it('reports a corrupt table with its step, and a missed deadline of an erasure', async () => {
    const nodes = {
      ...all,
      n2: { ...all.n2!, corruptTable: 'in the table 7.ldb, a block is corrupt', erasureOverdueSinceMs: 0 },
    };
    expect(await kindsOf(nodes)).toEqual(['table-corrupt n2', 'erasure-overdue n2']);
    const { stdout, code } = await runWith(['status'], apisOf(nodes));
    expect([code, stdout]).toEqual([EXIT.attention, expect.stringContaining('railkv node decommission n2')]);
  });

  it('notes a limit of open files that lowers the client connections', async () => {
    const loweredConnections = { configured: 1_024, allowed: 457, openFilesLimit: 1_024 };
    const nodes = { ...all, n2: { ...all.n2!, loweredConnections } };
    expect(await kindsOf(nodes)).toEqual(['open-files-limit n2']);
    const { stdout, code } = await runWith(['status'], apisOf(nodes));
    expect(code).toBe(EXIT.ok);
    expect(stdout).toMatch(/n2 accepts only 457 client connections instead of 1024/);
  });

  it('shows a migration of plain keys without counting it as a problem', async () => {
    const groups = [...all.n1!.groups, sampleGroup(1, 1, 1, { migratingKeys: true })];
    const led = (id: 'n2' | 'n3', at: 2 | 3) => sampleNode(id, [...all[id]!.groups, sampleGroup(1, at, 1)]);
    const apis = apisOf({ n1: sampleNode('n1', groups), n2: led('n2', 2), n3: led('n3', 3) });
    const { stdout, code } = await runWith(['status'], apis);
    expect(code).toBe(EXIT.ok);
    expect(stdout).toMatch(/group 1 is migrating its plain keys/);
    expect(JSON.parse((await runWith(['status', '-o', 'json'], apis)).stdout)).toMatchObject({
      migratingGroups: [1],
    });
  });

  it('names an unreachable node, while its groups keep selling', async () => {
    expect(await kindsOf({ ...all, n2: undefined })).toEqual(['node-silent n2']);
  });

  it('reports outbox tasks that no service processes or that need manual action', async () => {
    const { owed } = sampleNode('n1', []);
    const owing = (over: Partial<typeof owed>): Nodes => {
      const n3 = sampleNode('n3', [sampleGroup(0, 3, 1), sampleGroup(2, 3, 3, jinghu)], {
        owed: { ...owed, ...over },
      });
      return { ...all, n3 };
    };
    const hourMs = 3_600_000;
    expect(await kindsOf(owing({ messages: 3, messagesWaitMs: hourMs, followers: 1 }))).toEqual([
      'messages-late orders',
    ]);
    expect(await kindsOf(owing({ messages: 3, messagesWaitMs: 90_000, followers: 1 }))).toEqual([]);
    expect(await kindsOf(owing({ messages: 3, messagesWaitMs: hourMs }))).toEqual([
      'orders-unattended orders',
    ]);
    const nextOf = async (nodes: Nodes) =>
      problemsOf(await viewOf(fakeClient(apisOf(nodes)), {})).map(({ next }) => next);
    expect(await nextOf(owing({ messages: 3, messagesWaitMs: hourMs }))).toEqual([
      expect.stringMatching(
        /^start the notification service: railkv services --cluster-id \S+ --only notifications/,
      ),
    ]);
    expect(await nextOf(owing({ money: 1, moneyWaitsMs: hourMs }))).toEqual([
      expect.stringMatching(/: railkv services --cluster-id \S+ --sandbox$/),
    ]);
    expect(await kindsOf(owing({ money: 1, moneyWaitsMs: hourMs, followers: 1 }))).toEqual([
      'money-late orders',
    ]);
    expect(await kindsOf(owing({ failedMoney: 1, untold: 2 }))).toEqual([
      'money-failed orders',
      'messages-given-up orders',
    ]);
    const { stdout } = await runWith(
      ['status'],
      apisOf(owing({ messages: 3, messagesWaitMs: hourMs, followers: 1 })),
    );
    expect(stdout).toContain('3 orders with pending notifications (the oldest for 1h 00m');
  });

  it('never says to start a node that a recovery declared lost', async () => {
    const recoveries = [
      { epoch: 1, lostNodes: ['n2'] },
      { epoch: 2, lostNodes: ['n3'] },
    ];
    const n1 = sampleNode('n1', [sampleGroup(0, 1, 1), sampleGroup(2, 1, 3)], { recoveries });
    const view = await viewOf(fakeClient(apisOf({ n1, n2: undefined, n3: undefined })), {});
    const problems = problemsOf(view);
    const of = (subject: string) => problems.find((problem) => problem.subject === subject);
    expect(of('n2')?.message).toContain('declared lost in recovery epoch 1');
    expect(of('n3')?.message).toContain('declared lost in recovery epoch 2');
    expect(of('n2')?.next).toContain('railkv node decommission n2 --lost');
    expect(of('group 2')?.next).toContain('railkv recover plan --lost n2,n3');
    expect(problems.map(({ next }) => next).join(' ')).not.toMatch(/start (it|n2|n3)/);
    const half = sampleNode('n1', [sampleGroup(2, 1, 3)], { recoveries: recoveries.slice(0, 1) });
    const mixed = problemsOf(await viewOf(fakeClient(apisOf({ n1: half })), {}));
    expect(mixed.find(({ subject }) => subject === 'group 2')?.next).toMatch(
      /^start n3: .*railkv recover plan --lost n2,n3$/,
    );
  });

  it('lists a group that has lost its leader first', async () => {
    expect(await kindsOf({ ...all, n3: undefined })).toEqual([
      'group-without-leader group 2',
      'node-silent n3',
    ]);
  });

  it('reports refused sales when fewer replicas are up than the ack quorum', async () => {
    const alone = await kindsOf({ n1: undefined, n2: undefined, n3: all['n3'] });
    expect(alone).toContain('sales-refused group 2');
    expect(alone).toContain('group-without-leader group 0');
  });

  it('explains the effect of a leaderless placement group, and how to recover it', async () => {
    const nodes = { n1: undefined, n2: undefined, n3: all['n3'] };
    const problems = problemsOf(await viewOf(fakeClient(apisOf(nodes)), {}));
    const placement = problems.find(({ subject }) => subject === 'group 0');
    expect(placement?.message).toContain('but this alone does not stop sales');
    expect(placement?.next).toContain('railkv recover plan');
  });

  it('says that replicas differ once for the group, and which node can decide', async () => {
    const told = { dispute: 'as of entry 17 replicas have different rows' };
    const nodes = {
      n1: sampleNode('n1', [sampleGroup(2, 1, 3, told)]),
      n2: undefined,
      n3: sampleNode('n3', [sampleGroup(2, 3, 3, told)]),
    };
    const view = await viewOf(fakeClient(apisOf(nodes)), {});
    const problems = problemsOf(view).filter(({ kind }) => kind === 'replicas-differ');
    expect(problems).toHaveLength(1);
    expect(problems[0]?.next).toContain('n2');
  });

  it('names a replica without rows that cannot break a tie, and the command that resolves it', async () => {
    const told = { dispute: 'as of entry 17 replicas have different rows' };
    const differing = ([1, 2] as const).map((id) => sampleNode(`n${id}`, [sampleGroup(2, id, 2, told)]));
    const nodes = { n1: differing[0], n2: differing[1], n3: sampleNode('n3', [sampleGroup(0, 3, 1)]) };
    const problems = problemsOf(await viewOf(fakeClient(apisOf(nodes)), {}));
    const next = problems.find(({ kind }) => kind === 'replicas-differ')?.next ?? '';
    expect(next).toContain('n3 cannot break the tie');
    expect(next).toContain('railkv group remove-replica 2 --node NODE --ack-quorum 1');
    expect(next).toContain('railkv group set-ack-quorum 2 2');
  });

  it('removes that replica first in the placement group, whose ack quorum is its majority', async () => {
    const told = { dispute: 'as of entry 17 replicas have different rows' };
    const differing = ([1, 2] as const).map((id) => sampleNode(`n${id}`, [sampleGroup(0, id, 2, told)]));
    const nodes = { n1: differing[0], n2: differing[1], n3: sampleNode('n3', []) };
    const problems = problemsOf(await viewOf(fakeClient(apisOf(nodes)), {}));
    const next = problems.find(({ kind }) => kind === 'replicas-differ')?.next ?? '';
    expect(next).toMatch(/remove-replica 0 --node n3\); then .*remove-replica 0 --node NODE$/);
  });

  it('suggests a recovery if corrupt replicas have cost the quorum, and not starting a running node', async () => {
    const broken = (id: 1 | 2) => sampleGroup(2, id, 3, { role: 'damaged', damage: 'entry 17: CRC' });
    const nodes = { ...all, n1: sampleNode('n1', [broken(1)]), n2: sampleNode('n2', [broken(2)]) };
    const problems = problemsOf(await viewOf(fakeClient(apisOf(nodes)), {}));
    expect(problems.find(({ kind }) => kind === 'sales-refused')?.next).toBe(
      'turn n1 off permanently, and recover: railkv recover plan --lost n1',
    );
    expect(problems.find(({ kind }) => kind === 'replica-damaged')?.next).toContain('railkv group why 2');
  });

  it('suggests removing one of three different replicas, without changing the ack quorum', async () => {
    const told = { dispute: 'as of entry 17 replicas have different rows' };
    const nodes = Object.fromEntries(
      ([1, 2, 3] as const).map((id) => [`n${id}`, sampleNode(`n${id}`, [sampleGroup(2, id, 2, told)])]),
    );
    const problems = problemsOf(await viewOf(fakeClient(apisOf(nodes)), {}));
    const next = problems.find(({ kind }) => kind === 'replicas-differ')?.next ?? '';
    expect(next).toMatch(/remove-replica 2 --node NODE$/);
  });

  it('shows corruption with the message of the replica', async () => {
    const broken = sampleGroup(2, 2, 3, { role: 'damaged', damage: 'entry 17: CRC' });
    const kinds = await kindsOf({ ...all, n2: sampleNode('n2', [sampleGroup(0, 2, 1), broken]) });
    expect(kinds).toEqual(['replica-damaged group 2 on n2']);
  });

  it('believes the leader of the highest term', async () => {
    const deposed = sampleGroup(2, 1, 1, { term: 1 });
    const view = await viewOf(
      fakeClient(apisOf({ ...all, n1: sampleNode('n1', [sampleGroup(0, 1, 1), deposed]) })),
      {},
    );
    expect(view.groups.find((group) => group.group === 2)?.leader?.nodeId).toBe('n3');
  });

  it('notices that the clocks of all nodes differ from its own machine', async () => {
    const ahead = Object.entries(all).map(([id, node]) => [
      id,
      { ...node, wallClockMs: node!.wallClockMs + 3_600_000 },
    ]);
    const { stdout, code } = await runWith(['status', '-o', 'json'], apisOf(Object.fromEntries(ahead)));
    expect(code).toBe(EXIT.attention);
    expect(JSON.parse(stdout).problems).toMatchObject([
      { kind: 'clock', subject: 'cluster', step: { action: 'set-clock', nodes: ['n1', 'n2', 'n3'] } },
    ]);
    expect(stdout).toMatch(/passengers can buy only if the nodes' clocks are right/);
  });

  it('blames the hung disk of a leader, and neither an election nor a stopped node', async () => {
    const faults = [{ reason: 'disk-hung' as const, forMs: 1 }];
    const condition = {
      canAcknowledge: false,
      shouldLead: false,
      faults,
      syncMs: 0,
      unreachable: [],
      clockDiffers: [],
      clockAgrees: [],
    };
    const nodes = { ...all, n3: { ...all.n3!, condition }, n2: { ...all.n2!, condition } };
    const problems = problemsOf(await viewOf(fakeClient(apisOf(nodes)), {}));
    expect(problems[0]?.step).toEqual({
      action: 'repair-disk',
      nodes: ['n2', 'n3'],
      otherwise: { action: 'recover', nodes: ['n2', 'n3'] },
    });
    expect(problems.map(({ next }) => next).join()).not.toMatch(/start|election/);
  });

  it('points at a clock that is off against most others', async () => {
    const peers = ['n1', 'n2'].map((nodeId) => ({
      nodeId,
      heard: true,
      silentMs: 100,
      clockOffsetMs: 4_000,
    }));
    const n3 = sampleNode('n3', all['n3']!.groups, { peers });
    expect(await kindsOf({ ...all, n3 })).toEqual(['clock n3']);
  });
});

describe('railkv status', () => {
  it('exits 0 when all is well', async () => {
    const ran = await runWith(['status', '--groups'], apisOf(all));
    expect(ran.code).toBe(EXIT.ok);
    expect(ran.stdout).toMatch(/^ok passengers can buy; no single failure would stop that/);
    expect(ran.stdout).toMatch(/2 +jinghu +n3 +2 +40 +2 +n1 {2}n2 {2}n3/);
  });

  it('says problems first and exits 5', async () => {
    const ran = await runWith(['status'], apisOf({ ...all, n3: undefined }));
    expect(ran.code).toBe(EXIT.attention);
    expect(ran.stdout).toMatch(
      /^attention: passengers cannot buy, .*\nproblem: group 2 \(jinghu\) has no leader/,
    );
    expect(ran.stdout).toContain('railkv serve --node n3');
  });

  it('names a group that has no replica on a reachable node', async () => {
    const replicas = [2, 3].map((id) => ({ replicaId: id, nodeId: `n${id}`, learner: false }));
    const epoch = { confVersion: 1, rangeVersion: 1 };
    const range = { start: lineKey('huning'), end: prefixEnd(lineKey('huning')) };
    const route = { group: 5, range, epoch, replicas, leaderReplicaId: 2, ackQuorum: 2 };
    const nodes = apisOf({ ...all, n2: undefined, n3: undefined });
    const apis = { ...nodes, cluster: { ...nodes.cluster, routes: () => Promise.resolve([route]) } };
    const ran = await runWith(['status'], apis);
    expect(ran.code).toBe(EXIT.attention);
    expect(ran.stdout).toContain('group 5 (huning) has no leader: it cannot serve writes or sales');
    const { problems } = JSON.parse((await runWith(['status', '-o', 'json'], apis)).stdout);
    expect(problems.find(({ subject }: { subject: string }) => subject === 'group 5').step).toEqual({
      action: 'start',
      nodes: ['n2', 'n3'],
      command: 'railkv serve --node n2',
      commands: ['railkv serve --node n2', 'railkv serve --node n3'],
      otherwise: { action: 'restore', nodes: [], group: 5 },
    });
    expect(ran.stdout).toContain('3 groups, 1 with a leader');
  });

  it('lists groups in JSON only when asked', async () => {
    const short = await runWith(['status', '-o', 'json'], apisOf(all));
    expect(JSON.parse(short.stdout)).toMatchObject({
      clusterId: 'test-1',
      groupCount: 2,
      groupsLed: 2,
      problems: [],
    });
    expect(JSON.parse(short.stdout)).not.toHaveProperty('groups');
    const long = await runWith(['status', '--groups', '-o', 'json'], apisOf(all));
    expect(JSON.parse(long.stdout)).toMatchObject({ groups: [{ group: 0 }, { group: 2, leader: 'n3' }] });
  });

  it('is unavailable when no node answers', async () => {
    const ran = await runWith(['status'], {
      ...apisOf(all),
      cluster: { describe: () => Promise.reject(new RailkvError('UNREACHABLE', 'nobody')) },
    });
    expect(ran.code).toBe(EXIT.unavailable);
  });
});
