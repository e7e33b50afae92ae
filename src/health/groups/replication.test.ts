import { describe, expect, it } from 'vitest';
import { runWith } from '../../cli/testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode, sampleTimetable } from '../../cli/testing/samples.js';
import { EXIT } from '../../proto/exit-codes.js';
import { pb } from '../../proto/index.js';
import { NODE_HEALTHS } from '../../proto/placement-names.js';
import { replicationOf } from './replication.js';

interface Seen {
  readonly nodes?: number;
  /** The replica that leads group 2, or 0. */
  readonly leader?: number;
}

async function status(replication: object, { nodes = 3, leader = 1 }: Seen = {}) {
  const listed = sampleCluster.nodes.slice(0, nodes).map(({ nodeId }) => ({ node: { nodeId } }));
  const { code, stdout } = await runWith(['status', '-o', 'json'], {
    cluster: {
      describe: () => Promise.resolve(sampleCluster),
      routes: () => Promise.resolve([]),
      nodeStatus: (node) => {
        const group = sampleGroup(2, Number(node.slice(1)) as 1 | 2 | 3, leader);
        return Promise.resolve(sampleNode(node, [group]));
      },
    },
    tickets: sampleTimetable(),
    operations: {
      nodes: () => Promise.resolve({ nodes: listed, replication: new pb.Replication(replication) } as never),
      operators: () => Promise.resolve({ operators: [], more: false } as never),
    },
  });
  const { problems, notes } = JSON.parse(stdout) as Record<
    'problems' | 'notes',
    { kind: string; next: string }[]
  >;
  const next = (kind: string) => [...problems, ...notes].find((each) => each.kind === kind)?.next;
  return { code, problems: problems.map(({ kind }) => kind), next };
}

describe('the replication in railkv status', () => {
  it.each([
    { defaultReplicas: 1 },
    { defaultReplicas: 3, shapes: [{ voters: 1, wantedVoters: 1, count: 2 }] },
  ])('notes one replica if the cluster has three nodes: %j', async (replication) => {
    const noted = await status(replication);
    expect(noted.code).toBe(EXIT.ok);
    expect(noted.next('single-replica')).toBe('railkv replication set 3 --all');
    expect((await status(replication, { nodes: 2 })).next('single-replica')).toBeUndefined();
  });

  it('notes a learner without a purpose', async () => {
    const replication = { unexplainedLearners: [{ group: 2, nodeId: 'n4' }] };
    const noted = await status(replication);
    expect(noted.code).toBe(EXIT.ok);
    expect(noted.next('learner-unexplained')).toContain('railkv group add-replica 2 --node n4 --learner');
  });

  it('notes an ack quorum that stays above the recorded one, but not one that is being lowered', async () => {
    const shape = { voters: 3, ackQuorum: 3, wantedVoters: 3, wantedAckQuorum: 2, count: 1, groups: [2] };
    const noted = await status({ shapes: [{ ...shape, keepsAckQuorum: true }] });
    expect(noted.code).toBe(EXIT.ok);
    expect(noted.next('ack-quorum-differs')).toMatch(/set-ack-quorum 2 3;.*set-ack-quorum 2 2$/);
    expect((await status({ shapes: [shape] })).next('ack-quorum-differs')).toBeUndefined();
  });

  it('reports a stalled group, unless it is reported for having no leader', async () => {
    const replication = { stalled: [{ group: 2, text: 'add a node' }], stalledCount: 1 };
    expect(await status(replication)).toMatchObject({ code: EXIT.attention, problems: ['group-stalled'] });
    expect((await status(replication, { leader: 0 })).problems).toEqual(['group-without-leader']);
  });
});

it('counts a joined node as unavailable only after its first report', () => {
  const joined = { joinId: 'j', health: NODE_HEALTHS.indexOf('disconnected'), stateSinceMs: 5 };
  const nodes = [
    { node: { ...joined, nodeId: 'new', healthSinceMs: 5 } },
    { node: { ...joined, nodeId: 'dead', healthSinceMs: 9 } },
  ];
  expect(replicationOf({ nodes } as never)?.unavailable).toEqual(['dead']);
});
