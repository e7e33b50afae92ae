import { describe, expect, it } from 'vitest';
import type { OperationsApi } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { pb } from '../../proto/index.js';
import { runWith } from '../testing/fakes.js';

/** Voters, ack quorum, wanted voters and wanted ack quorum. */
type Numbers = readonly [number, number, number, number];
const ONE: Numbers = [1, 1, 1, 1];
const GROWING: Numbers = [2, 1, 3, 2];
const THREE: Numbers = [3, 2, 3, 2];

/** @param views The numbers of group 0 and of the other groups: before the write, and then at each poll. */
function cluster(
  views: readonly (readonly [Numbers, Numbers])[],
  more: { on?: true; stalled?: true; overridden?: true } = {},
) {
  const writes: object[] = [];
  let at = 0;
  const shape = ([voters, ackQuorum, wantedVoters, wantedAckQuorum]: Numbers, groups: number[]) => ({
    voters,
    ackQuorum,
    wantedVoters,
    wantedAckQuorum,
    groups,
    count: groups.length,
  });
  const operations: Partial<OperationsApi> = {
    nodes: () => {
      if (writes.length > 0) at = Math.min(at + 1, views.length - 1);
      const [placement, data] = views[at] ?? [ONE, ONE];
      const replication = new pb.Replication({
        defaultReplicas: data[2],
        defaultAckQuorum: data[3],
        shapes: [shape(placement, [0]), shape(data, [1, 2])],
        stalled: more.stalled ? [{ group: 2, text: 'no other node can take a replica: add a node' }] : [],
      });
      return Promise.resolve({ nodes: [], settings: { maintenance: { on: more.on } }, replication } as never);
    },
    setReplication: (asked, { dryRun } = {}) => {
      const changed = writes.length === 0 || more.overridden === true;
      if (dryRun !== true) writes.push(asked);
      const { replicas = 0, ackQuorum = Math.floor(replicas / 2) + 1 } = asked;
      return Promise.resolve({ replicas, ackQuorum, changed, groups: changed && asked.all ? 3 : 0 } as never);
    },
    explainGroup: () => Promise.resolve({ checkers: [] } as never),
  };
  return {
    writes,
    polls: () => at,
    run: (line: string) => runWith(['replication', ...line.split(' ').filter(Boolean)], { operations }),
  };
}

describe('railkv replication', () => {
  it('shows the defaults, and the actual numbers beside the wanted ones', async () => {
    const { stdout, stderr } = await cluster([[THREE, GROWING]]).run('');
    expect(stdout).toContain('new groups get 3 voters, ack quorum 2');
    expect(stdout).toMatch(/^ +2 +2 +3 +1 +2 +1 2$/m);
    expect(stderr).toContain('railkv group why 1');
  });

  it('waits until every group has its numbers, although the first polls show the earlier wanted state', async () => {
    const growing = cluster([
      [ONE, ONE],
      [ONE, ONE],
      [GROWING, GROWING],
      [ONE, THREE],
      [THREE, THREE],
    ]);
    const ran = await growing.run('set 3 --all');
    expect(ran.stdout).toContain('done every group has 3 replicas and ack quorum 2');
    expect(growing.polls()).toBe(4);
  });

  it('reports the numbers that group 0 keeps when the others shrink', async () => {
    const five: Numbers = [5, 3, 5, 3];
    const { stdout } = await cluster([
      [five, five],
      [five, THREE],
    ]).run('set 3 --all --yes');
    expect(stdout).toContain('keys have 3 replicas and ack quorum 2, and group 0 has 5 replicas');
  });

  it('says that existing groups keep their numbers without --all', async () => {
    const ran = await cluster([[ONE, ONE]]).run('set 3');
    expect(ran.code).toBe(EXIT.ok);
    expect(ran.stderr).toContain('existing groups keep their numbers');
  });

  it('writes nothing in a dry run, for bad numbers, or without the confirmation of a lower fault tolerance', async () => {
    const three = cluster([[THREE, THREE]]);
    expect((await three.run('set 1 --all --dry-run')).code).toBe(EXIT.ok);
    expect((await three.run('set 1')).stderr).toContain('CONFIRMATION_NEEDED');
    expect((await three.run('set 0 --yes')).code).toBe(EXIT.usage);
    expect((await three.run('set 3 --ack-quorum 0 --yes')).stderr).toContain('ACK_QUORUM_INVALID');
    expect(three.writes).toEqual([]);
    expect((await three.run('set 1 --all --yes --no-wait')).stdout).toContain('recorded');
    expect(three.writes).toEqual([{ replicas: 1, all: true }]);
  });

  it.each([
    [{ on: true }, EXIT.unavailable, 'railkv maintenance off'],
    [{ stalled: true }, EXIT.unavailable, 'group 2 is stalled: no other node can take a replica'],
    [{ overridden: true }, EXIT.refused, 'CHANGE_SUPERSEDED'],
  ] as const)('stops waiting if the change cannot finish: %j', async (more, code, text) => {
    const ran = await cluster(
      [
        [ONE, ONE],
        [THREE, GROWING],
      ],
      more,
    ).run('set 3 --all');
    expect(ran.code).toBe(code);
    expect(ran.stderr).toContain(text);
  });
});
