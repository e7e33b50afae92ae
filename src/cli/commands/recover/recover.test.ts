import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { type GroupStatus, type NodeStatus, RailkvError } from '../../../client/index.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { readPlan } from '../../../ops/recovery/plan-file.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { each, type FakeApis, FakeTerminal, type Ran, runWith } from '../../testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode } from '../../testing/samples.js';

let folder: string;
let file: string;

beforeEach(() => {
  folder = temporaryFolder();
  file = join(folder, 'plan.json');
});

const own: Partial<GroupStatus> = { lastTerm: 4, lastIndex: 9 };

/** Only n1 answers. */
function survivor(change: Partial<GroupStatus> = {}, node: Partial<NodeStatus> = {}): FakeApis {
  return {
    cluster: {
      nodes: () => Promise.resolve([]),
      routes: () => Promise.resolve([]),
      nodeStatus: (address) =>
        address === '127.0.0.1:1'
          ? Promise.resolve(sampleNode('n1', [sampleGroup(3, 1, 2, { ...own, ...change })], node))
          : Promise.reject(new RailkvError('UNREACHABLE', 'gone')),
      recover: () => Promise.reject(new Error('nobody should be asked')),
    },
  };
}

const run = (args: readonly string[], apis: FakeApis, terminal = new FakeTerminal()): Promise<Ran> =>
  runWith(['recover', ...args, '--cluster', '127.0.0.1:1,127.0.0.1:2'], apis, terminal);

const plan = (apis = survivor()): Promise<Ran> => run(['plan', '--lost', 'n2,n3', '--out', file], apis);

describe('railkv recover', () => {
  it('plans from the responding nodes, writes the plan and changes nothing', async () => {
    const ran = await plan();
    expect(ran.code, ran.stderr).toBe(EXIT.ok);
    expect(ran.stdout).toContain('term 4, index 9');
    expect(ran.stdout).toContain('n2 n3');
    expect(ran.stdout).toContain('nothing was changed');
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ plan: { lostNodes: ['n2', 'n3'] } });
  });

  it('prints only the plan file on standard output with --out -', async () => {
    const ran = await run(['plan', '--lost', 'n2,n3', '--out', '-'], survivor());
    expect(ran.code, ran.stderr).toBe(EXIT.ok);
    expect(ran.stderr).toContain('term 4, index 9');
    writeFileSync(file, ran.stdout);
    expect(readPlan(file).lostNodes).toEqual(['n2', 'n3']);
  });

  it.each([
    [2, true],
    [3, false],
  ])('names the backup only if sales may be lost (ack quorum %i)', async (ackQuorum, isNamed) => {
    const { stdout } = await plan(
      survivor({ configuration: { ...sampleGroup(3, 1, 2).configuration, ackQuorum } }),
    );
    expect(stdout.includes('railkv backup list')).toBe(isNamed);
  });

  it('skips and names a group whose leader is alive', async () => {
    const configuration = { ...sampleGroup(3, 1, 2).configuration, ackQuorum: 1 };
    const leading = { role: 'leader', configuration };
    const ran = await plan(survivor(leading));
    expect(ran.code, ran.stderr).toBe(EXIT.ok);
    expect(ran.stdout).toContain(
      'has a leader: group 3 (-) is led by n1 with 1 of 3 voters, ack quorum 1: it keeps selling and is left alone',
    );
    expect(ran.stdout).toContain('nothing to recover');
    const deposed = { role: 'leader', configuration: { ...configuration, ackQuorum: 2 } };
    const stale = await plan(survivor(deposed));
    expect(stale.stdout).toContain('term 4, index 9');
  });

  it('warns that a plan cannot use the directory of a refused node', async () => {
    const peers = [{ nodeId: 'n2', silentMs: 0, heard: false, clockOffsetMs: 0, oldCopy: true as const }];
    const ran = await plan(survivor({}, { peers }));
    expect(ran.code, ran.stderr).toBe(EXIT.ok);
    expect(ran.stderr).toMatch(/the directories of n2, .* run railkv recover directories/);
  });

  it('makes no plan while a node is neither reachable nor declared lost', async () => {
    const ran = await run(['plan', '--lost', 'n3', '--out', file], survivor());
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain('node n2 neither answers nor is declared lost');
  });

  it('makes no plan for an unknown node, and lists the known ones', async () => {
    const ran = await run(['plan', '--lost', 'n9', '--out', file], survivor());
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain('PLAN_REFUSED');
    expect(ran.stderr).toContain('unknown node n9: the responding nodes know n1, n2, n3');
    const empty = survivor();
    const [listedNode] = sampleCluster.nodes;
    if (listedNode === undefined) throw new Error('the sample has nodes');
    const listed: FakeApis = {
      cluster: { ...empty.cluster, nodes: () => Promise.resolve([{ ...listedNode, nodeId: 'n4' }]) },
    };
    const idle = await run(['plan', '--lost', 'n2,n3,n4', '--out', file], listed);
    expect(idle.code, idle.stderr).toBe(EXIT.ok);
  });

  it('refuses a plan that was edited', async () => {
    await plan();
    writeFileSync(file, readFileSync(file, 'utf8').replace('"lastIndex": 9', '"lastIndex": 8'));
    const ran = await run(['apply', file, '--yes'], survivor());
    expect(ran.code).toBe(EXIT.usage);
    expect(ran.stderr).toContain('corrupt or was edited');
  });

  it('rejects a plan once the log has advanced, and sends no recovery request', async () => {
    await plan();
    const ran = await run(['apply', file, '--yes'], survivor({ lastIndex: 10 }));
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain('PLAN_STALE');
    expect(ran.stderr).toContain('index 10, the plan says term 4, index 9');
  });

  it('applies nothing without a yes', async () => {
    await plan();
    const silent = await run(['apply', file], survivor());
    expect([silent.code, silent.stderr.includes('CONFIRMATION_NEEDED')]).toEqual([EXIT.refused, true]);
    const terminal = new FakeTerminal();
    terminal.inIsTty = true;
    terminal.answer = 'n';
    const asked = await run(['apply', file], survivor(), terminal);
    expect(asked.stderr).toContain('NOT_CONFIRMED');
  });

  it('verifies with exit code 5 while the plan is not in effect', async () => {
    await plan();
    const ran = await run(['verify', file], survivor());
    expect(ran.code).toBe(EXIT.attention);
    expect(ran.stdout).toContain('replica 1 from before the recovery still runs on node n1');
    const done = { replicaId: 2 ** 32 + 1, role: 'leader', recoveryEpoch: 1 };
    const after = await run(['verify', file], survivor(done, { recoveryEpoch: 1, lostNodes: ['n2', 'n3'] }));
    expect(after.code, after.stdout).toBe(EXIT.ok);
    const alone = { ...sampleGroup(3, 1, 2).configuration, voters: [done.replicaId], ackQuorum: 1 };
    const one = await run(
      ['verify', file],
      survivor({ ...done, configuration: alone }, { recoveryEpoch: 1, lostNodes: ['n2', 'n3'] }),
    );
    expect(one.stderr).toContain(' next: ack quorum below 2 in 1 group');
    expect(one.stderr).toMatch(/railkv group set-ack-quorum --cluster \S+ 2 --all --only-raise\n$/);
  });

  it('names a group whose replicas never stand at one index, and reports one whose replicas differ', async () => {
    await plan();
    const verify = (scanned: (address: string) => { index: number; digest: string }): Promise<Ran> => {
      const recovered = { recoveryEpoch: 1, lostNodes: ['n2', 'n3'] };
      const replica = (id: number, role: string) =>
        sampleGroup(3, 1, 2, { ...own, replicaId: 2 ** 32 + id, role, recoveryEpoch: 1 });
      const cluster: FakeApis['cluster'] = {
        ...survivor().cluster,
        nodeStatus: async (address) =>
          address === '127.0.0.1:1'
            ? sampleNode('n1', [replica(1, 'leader')], recovered)
            : sampleNode('n4', [replica(2, 'follower')], recovered),
        scanReplica: (address) => {
          const { index, digest } = scanned(address);
          return each([{ header: { index }, footer: { digest } }] as never[]);
        },
      };
      return run(['verify', file], { cluster });
    };
    let index = 0;
    const busy = await verify(() => ({ index: ++index, digest: 'same' }));
    expect(busy.code, busy.stdout).toBe(EXIT.ok);
    expect(busy.stdout).toContain('not compared: group 3 kept applying entries');
    expect(busy.stderr).toContain('again when sales are quiet');
    const differing = await verify((address) => ({ index: 9, digest: address }));
    expect(differing.code).toBe(EXIT.attention);
    expect(differing.stdout).not.toContain('not compared');
  });

  it('says why a plan cannot be read in words', async () => {
    const gone = await run(['apply', join(folder, 'none.json')], survivor());
    expect(gone.code).toBe(EXIT.usage);
    expect(gone.stderr).toContain('none.json: there is no such file');
    expect(gone.stderr).not.toContain('ENOENT');
    writeFileSync(file, '# no plan');
    expect((await run(['verify', file], survivor())).stderr).toContain('it is not JSON');
  });
});
