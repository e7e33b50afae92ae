import { describe, expect, it } from 'vitest';
import { until } from '../../../../test/until.js';
import { FIRST_EPOCH } from '../../../proto/epoch.js';
import { pb } from '../../../proto/index.js';
import { lineRange } from '../../../rules/cluster/line-ranges.js';
import { groupToWire, type PlacedGroup } from '../../../shard/descriptor.js';
import { PlacementView } from '../../../shard/placement-view.js';
import { hard, metaOf, newDisk, newGroup, openNode, testEnv } from '../../../store/testing/world.js';
import { type AgentNode, PlacementAgent } from './placement-agent.js';

const REPLICA = 1;

/** As group 0 says of it: new, on n1 alone. */
const placed = (group: number, line: string): PlacedGroup => ({
  group,
  range: lineRange(line),
  epoch: FIRST_EPOCH,
  replicas: [{ replica: REPLICA, node: 'n1', learner: false }],
  ackQuorum: 1,
  revision: 1,
  createdAtMs: 0,
  leader: { replica: 0, term: 0 },
  wantedReplicas: 0,
  placementLearners: [],
});

/** What a node answers, or throws. */
type Pulls = (node: string) => pb.PlacementDelta.$Properties;

/** An agent over a store in memory, in a time that moves when the test lets a timer run. */
async function agentOf(
  group: PlacedGroup,
  pulls: Pulls = () => ({ revision: 1, groups: [groupToWire(group)] }),
) {
  const base = testEnv();
  const timers: (() => void)[] = [];
  const said: string[] = [];
  const log = { ...base.log, info: (_: object, what: string) => said.push(what) };
  const env = {
    ...base,
    log: { ...log, warn: (_: object, what: string) => said.push(what) },
    clock: {
      ...base.clock,
      after: (_: number, run: () => void) => {
        timers.push(run);
        return { cancel: () => undefined };
      },
    },
  };
  const store = await openNode(await newDisk(), base);
  const opened: number[] = [];
  const node = {
    env,
    config: { nodeId: 'n1', nodes: [{ nodeId: 'n2', placement: true }] },
    liveness: { isReachable: () => true },
    placement: undefined,
    view: new PlacementView(),
    registry: {
      has: (hosted: number) => opened.includes(hosted),
      open: (made: number) => {
        opened.push(made);
        return { closed: true };
      },
    },
    neighbours: { follow: () => undefined },
  } as unknown as AgentNode;
  const agent = new PlacementAgent(node, store, {
    pullPlacement: async (asked) => new pb.PlacementDelta(pulls(asked)),
  });
  return { agent, node, store, opened, timers, said, fatals: base.fatals };
}

describe('a replica that group 0 assigns to this node', () => {
  it('is created once no other local replica owns its range', async () => {
    const { agent, store, opened, timers, said } = await agentOf(placed(7, 'jinghu'));
    await newGroup(store, metaOf(2, 'jinghu'));
    agent.nudge();
    await until(() => timers.length > 0 && !agent.isCreating(7));
    expect(said).toEqual(['replica not created yet: another local replica still owns its range']);
    await store.removeGroup(2, 2);
    timers.shift()?.();
    await until(() => opened.length > 0);
    expect(opened).toEqual([7]);
  });

  it('is not created if a later replica of its group has a log here', async () => {
    const { agent, store, opened, timers, said } = await agentOf(placed(7, 'jinghu'));
    await new Promise<void>((done) => {
      store.log.submit({ group: 7, replica: 4, hardState: hard(3), entries: [], done });
    });
    agent.nudge();
    await until(() => said.length > 0);
    expect(said).toEqual(['replica not created: its group has changed since its creation']);
    expect([opened, timers]).toEqual([[], []]);
  });

  it('ends the process if it is in the store but was never opened', async () => {
    const { agent, store, fatals } = await agentOf(placed(7, 'jinghu'));
    await newGroup(store, metaOf(7, 'jinghu'));
    agent.nudge();
    await until(() => fatals.length > 0);
    expect(fatals.join()).toContain('the replica of group 7 is in the store, but was never opened');
  });
});

describe('an unknown node from which the state of group 0 is pulled', () => {
  const node = (nodeId: string, state = 0) => ({ nodeId, peerAddress: `${nodeId}:1`, state, revision: 5 });
  const answers = (nodes: pb.PlacementDelta.$Properties['nodes']): Pulls => {
    return (asked) => {
      if (asked === 'n2') throw new Error('n2 is gone');
      return { revision: 5, whole: true, nodes: nodes ?? [] };
    };
  };
  const REMOVED = 3;

  it('is trusted if it lists itself and this node as members', async () => {
    const { agent, node: asking } = await agentOf(placed(7, 'jinghu'), answers([node('n1'), node('n4')]));
    agent.nudge('n4');
    await until(() => asking.view.revision === 5);
    expect(asking.view.node('n4')?.state).toBe('active');
  });

  it.each([
    ['does not count itself', [node('n1')]],
    ['does not count this node', [node('n4')]],
    ['says that this node was removed', [node('n1', REMOVED), node('n4')]],
  ])('is not believed when it %s', async (_name, nodes) => {
    const asked: string[] = [];
    const pulls = answers(nodes);
    const { agent, node: asking } = await agentOf(placed(7, 'jinghu'), (whom) => {
      asked.push(whom);
      return pulls(whom);
    });
    agent.nudge('n4');
    await until(() => asked.includes('n4'));
    await new Promise((resolve) => setImmediate(resolve));
    expect(asking.view.revision).toBe(0);
  });

  it('is tried next if it appears during another pull', async () => {
    const asked: string[] = [];
    const { agent, timers } = await agentOf(placed(7, 'jinghu'), (whom) => {
      asked.push(whom);
      throw new Error(`${whom} is gone`);
    });
    agent.nudge();
    agent.nudge('n4');
    await until(() => timers.length > 0);
    timers.shift()?.();
    await until(() => timers.length > 0);
    agent.nudge('n5');
    timers.shift()?.();
    await until(() => timers.length > 0);
    expect(asked).toEqual(['n2', 'n4', 'n5']);
  });
});
