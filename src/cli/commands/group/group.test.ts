import { describe, expect, it } from 'vitest';
import type { GroupChange, GroupChangeProgress, RunSummary } from '../../../client/index.js';
import { RailkvError } from '../../../client/index.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { pb } from '../../../proto/index.js';
import { lineKey, plainKey, prefixEnd, trainKey } from '../../../proto/keys.js';
import { boundaryKey } from '../../../rules/cluster/boundary.js';
import { type FakeApis, FakeTerminal, runWith } from '../../testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode, sampleRoute } from '../../testing/samples.js';
import { describeVotes, losses, survivalOf } from './fault-tolerance.js';

const ROUTE = { ...sampleRoute(2, 1, 2), epoch: { confVersion: 3, rangeVersion: 1 } };

function progress(fields: Partial<GroupChangeProgress>): GroupChangeProgress {
  const votes = { voters: 3, ackQuorum: 2 };
  return { done: false, doing: 'waiting', now: votes, after: votes, route: ROUTE, ...fields };
}

/** A cluster that says what a change would mean, then that it is done. */
function cluster(plan: Partial<GroupChangeProgress>) {
  const asked: { change: GroupChange; dryRun: boolean }[] = [];
  return {
    asked,
    changeGroup: (_group: number, change: GroupChange, options: { dryRun?: boolean } = {}) => {
      asked.push({ change, dryRun: options.dryRun === true });
      return Promise.resolve(progress(options.dryRun === true ? plan : { ...plan, done: true, doing: '' }));
    },
  };
}

describe('the fault tolerance of a group', () => {
  it.each([
    [3, 1, 2, 0, 0],
    [3, 2, 1, 1, 1],
    [3, 3, 0, 1, 2],
    [5, 2, 3, 1, 1],
    [5, 3, 2, 2, 2],
    [5, 5, 0, 2, 4],
  ])(
    'is the table of the design for %i voters and an ack quorum of %i',
    (voters, ackQuorum, selling, electing, disks) => {
      expect(survivalOf({ voters, ackQuorum })).toEqual({ selling, electing, disks });
    },
  );

  it('names what gets worse, and only that', () => {
    expect(losses({ voters: 3, ackQuorum: 2 }, { voters: 3, ackQuorum: 2 })).toEqual([]);
    expect(losses({ voters: 3, ackQuorum: 2 }, { voters: 3, ackQuorum: 1 })).toEqual([
      'one lost disk can lose acknowledged sales',
      'with any voter down no leader can be elected',
    ]);
    expect(describeVotes({ voters: 3, ackQuorum: 2 })).toContain('sells with 1 down');
  });
});

describe('the wanted number of voters', () => {
  const request = {
    kind: 'repair',
    wanted: { voters: 3, ackQuorum: 2 },
    operatorId: 9,
    direct: false,
  } as const;
  const run = async (plan: Partial<GroupChangeProgress>, line: string) => {
    const { asked, changeGroup } = cluster(plan);
    const ran = await runWith(['group', ...line.split(' ')], { cluster: { changeGroup } });
    return { ...ran, stated: asked.map(({ change }) => ('voters' in change ? change.voters : undefined)) };
  };

  it('is recorded as the dry run has shown it, except for a learner', async () => {
    const ran = await run({ request }, 'remove-replica 2 --node n2 --yes');
    expect(ran.stated).toEqual([undefined, 3]);
    expect(ran.stdout).toContain('recorded as a repair with operator 9');
    expect((await run({ request }, 'add-replica 2 --node n4 --learner')).stated).toEqual([
      undefined,
      undefined,
    ]);
  });

  it('can be stated, and needs a confirmation if it lowers the fault tolerance', async () => {
    const ran = await run({ request }, 'add-replica 2 --node n4 --voters 3 -o json');
    expect(ran.stated).toEqual([3, 3]);
    expect(JSON.parse(ran.stdout)).toMatchObject({ request: { kind: 'repair', operator: 9, direct: false } });
    const fewer = { request: { ...request, wanted: { voters: 2, ackQuorum: 2 } } };
    expect((await run(fewer, 'add-replica 2 --node n4 --voters 2')).stderr).toContain('CONFIRMATION_NEEDED');
    expect((await run({}, 'add-replica 2 --node n4 --voters 0')).code).toBe(EXIT.usage);
  });
});

describe('railkv group show', () => {
  const intent = {
    wanted: { voters: 5, ackQuorum: 3, learners: ['n4'] },
    pinnedUntilMs: sampleNode('n1', []).wallClockMs + 60_000,
    requests: [{ text: 'move the replica on n1 to n4', caller: 'ann', result: 3, message: 'bob was later' }],
  };
  const show = (
    placementLeader: number,
    explained: () => Promise<pb.ExplainGroupResponse.$Properties>,
    tickets: FakeApis['tickets'] = {},
  ) =>
    runWith(['group', 'show', '2'], {
      tickets,
      cluster: {
        describe: () => Promise.resolve(sampleCluster),
        nodeStatus: (node) => {
          const replica = Number(node.slice(1)) as 1 | 2 | 3;
          return Promise.resolve(
            sampleNode(node, [sampleGroup(0, replica, placementLeader), sampleGroup(2, replica, 1)]),
          );
        },
      },
      operations: { explainGroup: async () => new pb.ExplainGroupResponse(await explained()) },
    });

  it('prints the wanted state, the pin and the requests', async () => {
    const { stdout } = await show(1, () => Promise.resolve({ wantedReplicas: 5, group: { intent } }));
    expect(stdout).toContain('5 voters, ack quorum 3, a learner on n4');
    expect(stdout).toContain('not rebalanced until');
    expect(stdout).toMatch(/ann +- +superseded +move the replica on n1 to n4: bob was later/);
  });

  it('prints times in the zone of the trains, or in UTC if no train can be read', async () => {
    const requests = [{ timeMs: Date.parse('2027-01-18T07:00Z') }];
    const explain = async () => ({ wantedReplicas: 5, group: { intent: { ...intent, requests } } });
    const inBerlin = await show(1, explain, {
      lines: async () => [{ line: 'spree', name: '', group: 2 }],
      async *runs() {
        yield { fromTimezone: 'Europe/Berlin' } as RunSummary;
      },
    });
    expect(inBerlin.stdout).toContain('2027-01-18 08:00');
    const unread = await show(1, explain, {
      lines: () => Promise.reject(new RailkvError('NO_LEADER', 'group 0 has no leader')),
    });
    expect(unread.stdout).toContain('2027-01-18 07:00');
  });

  it('works for a group without an intent, and does not ask group 0 while it has no leader', async () => {
    const older = await show(1, () => Promise.resolve({ wantedReplicas: 3, group: { ackQuorum: 2 } }));
    expect(older.stdout).toMatch(/wanted +3 voters, ack quorum 2\n/);
    const leaderless = await show(0, () => Promise.reject(new Error('group 0 must not be asked')));
    expect(leaderless.code).toBe(EXIT.ok);
    expect(leaderless.stdout).toMatch(/wanted +unknown/);
  });
});

describe('railkv group split', () => {
  const ofJinghu = { ...ROUTE, range: { start: lineKey('jinghu'), end: prefixEnd(lineKey('jinghu')) } };
  const split = async (...args: readonly string[]) => {
    const { asked, changeGroup } = cluster({});
    const ran = await runWith(['group', 'split', '2', ...args], {
      cluster: { changeGroup, routes: () => Promise.resolve([ofJinghu]) },
      tickets: {
        lines: () => Promise.resolve([{ line: 'jinghu', name: 'jinghu', group: 2 }]),
        async *runs() {
          yield { run: { line: 'jinghu', train: 'G5', date: '2026-12-01' } } as RunSummary;
        },
      },
    });
    return {
      ...ran,
      cuts: asked.flatMap(({ change }) => (change.kind === 'split' ? change.key : [])),
    };
  };

  it('rejects a train that does not exist, because groups are never merged', async () => {
    const slip = await split('--train', 'G50');
    expect(slip.code).toBe(EXIT.refused);
    expect(slip.stderr).toContain('no train G50 runs on jinghu');
    expect(slip.stderr).toContain('--at jinghu/TRAIN');
    expect(slip.cuts).toEqual([]);
    expect((await split('--train', 'G5')).cuts).toContainEqual(trainKey('jinghu', 'G5'));
    expect((await split('--at', 'jinghu/G50')).cuts).toContainEqual(trainKey('jinghu', 'G50'));
  });

  it.each([false, true])('names the new group, also if the split is already done (%s)', async (done) => {
    const { stdout } = await runWith(['group', 'split', '2', '--plain-key', 'm'], {
      cluster: cluster({ done, child: { ...ROUTE, group: 7 } }),
    });
    expect(stdout).toContain('group 7 begins at');
  });

  it('accepts a plain key as typed, but not together with line options', async () => {
    expect((await split('--plain-key', 'user/50%')).cuts).toContainEqual(plainKey('user/50%'));
    for (const args of [[''], ['k'.repeat(257)], ['m', '--train', 'G5']])
      expect(await split('--plain-key', ...args)).toMatchObject({ code: EXIT.usage, cuts: [] });
  });

  it('takes dates as every command does', async () => {
    expect((await split('--train', 'G5', '--date', '2026-13-01')).code).toBe(EXIT.usage);
    const cut = boundaryKey({ line: 'jinghu', train: 'G5', date: '2026-12-01' });
    expect((await split('--train', 'G5', '--date', '2026-12-01')).cuts).toContainEqual(cut);
  });
});

describe('railkv group', () => {
  it('changes what makes nothing worse without asking', async () => {
    const fake = cluster({});
    const ran = await runWith(['group', 'move-replica', '2', '--from', 'n1', '--to', 'n4'], {
      cluster: fake,
    });
    expect(ran).toMatchObject({ code: EXIT.ok });
    expect(ran.stdout).toContain('done group 2 is on n4 instead of n1');
    expect(fake.asked.map(({ dryRun }) => dryRun)).toEqual([true, false]);
  });

  it('requires --yes without a terminal if fault tolerance would drop', async () => {
    const after = { voters: 3, ackQuorum: 1 };
    const fake = cluster({ after });
    const refused = await runWith(['group', 'set-ack-quorum', '2', '1'], { cluster: fake });
    expect(refused.code).toBe(EXIT.refused);
    expect(refused.stderr).toContain('one lost disk can lose acknowledged sales');
    expect(fake.asked).toHaveLength(1);
    expect((await runWith(['group', 'set-ack-quorum', '2', '1', '--yes'], { cluster: fake })).code).toBe(
      EXIT.ok,
    );
  });

  it('asks at a terminal, and does nothing unless the answer is yes', async () => {
    const fake = cluster({ after: { voters: 2, ackQuorum: 2 } });
    const terminal = new FakeTerminal();
    terminal.inIsTty = true;
    terminal.answer = 'n';
    const command = ['group', 'remove-replica', '2', '--node', 'n1'];
    expect((await runWith(command, { cluster: fake }, terminal)).code).toBe(EXIT.refused);
    terminal.answer = 'y';
    expect((await runWith(command, { cluster: fake }, terminal)).code).toBe(EXIT.ok);
  });

  it('changes nothing in a dry run, or if the change is already in effect', async () => {
    const fake = cluster({ done: true, doing: '' });
    const ran = await runWith(['group', 'transfer-leader', '2', '--to', 'n1', '-o', 'json'], {
      cluster: fake,
    });
    expect(JSON.parse(ran.stdout)).toMatchObject({ done: true, changed: false, leader: 'n1' });
    await runWith(['group', 'set-ack-quorum', '2', '3', '--dry-run'], { cluster: cluster({}) });
    expect(fake.asked.every(({ dryRun }) => dryRun)).toBe(true);
  });

  it('says why the cluster refuses, and what to do', async () => {
    const refuse = () => Promise.reject(new RailkvError('LAST_COPY', 'that is the last copy'));
    const ran = await runWith(['group', 'remove-replica', '2', '--node', 'n1'], {
      cluster: { changeGroup: refuse },
    });
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain('LAST_COPY');
    expect(ran.stderr).toContain('move-replica');
  });

  it('names the nodes of each group in the same order', async () => {
    const on = (group: number, ...nodeIds: readonly string[]) => ({
      ...ROUTE,
      group,
      replicas: nodeIds.map((nodeId, at) => ({ replicaId: at + 1, nodeId, learner: nodeId === 'n4' })),
    });
    const apis = {
      cluster: { routes: () => Promise.resolve([on(2, 'n3', 'n1', 'n2'), on(3, 'n2', 'n4', 'n1')]) },
      tickets: { lines: () => Promise.resolve([]) },
    };
    const { stdout } = await runWith(['group', 'list'], apis);
    expect(stdout).toContain('2 of 3  n1 n2 n3\n');
    expect(stdout).toContain('2 of 2  n1 n2 n4 (learner)\n');
  });

  it('exits 2 for an invalid group number or count', async () => {
    expect((await runWith(['group', 'show', 'jinghu'])).code).toBe(EXIT.usage);
    expect((await runWith(['group', 'set-ack-quorum', '2', 'two'])).code).toBe(EXIT.usage);
  });
});
