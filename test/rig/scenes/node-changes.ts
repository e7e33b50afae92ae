/** Nodes join, leave and restart during a steady sale. */
import { eventually } from '../../eventually.js';
import { UNNOTICED } from '../checks/steady-sale.js';
import { copiesOn } from '../cluster/layout.js';
import { steadySale } from '../load/steady-sale.js';
import { phase, quiet, railkv, type Scene, type Step } from '../stage.js';
import { isEven, joinNodes, untilWhole, waitForLayout } from '../steps/placement.js';

/** This is long enough to move hundreds of lines on a busy machine. */
const DECOMMISSION_MS_MAX = 600_000;

const untilEven: Step = (stage) =>
  waitForLayout(stage, 'the nodes are balanced', (layout) => isEven(layout, stage.cluster.nodeIds));

const decommissionUnderKill: Step = async (stage) => {
  const { cluster } = stage;
  const killed = await cluster.placementLeader();
  const layout = await cluster.layout();
  const [node = ''] = cluster.nodeIds
    .filter((each) => each !== killed)
    .sort((a, b) => copiesOn(layout, b) - copiesOn(layout, a));
  await cluster.railkv.operations.decommission(node, { timeoutMs: 30_000, reason: 'a test' });
  await cluster.nodes.end(killed, 'SIGKILL');
  stage.say(`${node} is being decommissioned; kill -9 ${killed}, which led the placement driver`);
  await cluster.startNodes(killed);
  await eventually(`${node} to exit`, () => !cluster.nodes.running.has(node), 250, DECOMMISSION_MS_MAX);
  stage.say(`${node} was removed, and has exited: ${cluster.nodes.logTail(node, 1)}`);
};

const restartInTurn: Step = async (stage) => {
  const { cluster } = stage;
  for (const node of cluster.nodeIds)
    await stage.phase(`restart of ${node}`, async () => {
      const beganMs = Date.now();
      const code = await cluster.nodes.end(node, 'SIGTERM');
      stage.check(`${node} has exited with 0 after ${Date.now() - beganMs} ms`, code === 0);
      await cluster.startNodes(node);
      // If the next node stopped before this one has caught up, two replicas of a line would be unavailable.
      await eventually(`${node} to catch up`, async () => (await cluster.cli.run('status')).code === 0);
    });
};

export const NODE_CHANGES: readonly Scene[] = [
  {
    name: 'join',
    summary: 'two nodes join three, and replicas and leaders move until they are balanced',
    cluster: { nodes: 3, zones: 3 },
    load: steadySale(),
    steps: [
      quiet('before'),
      phase('join', joinNodes(['n4', 'n5']), untilEven),
      railkv('status'),
      quiet('after'),
    ],
    checks: UNNOTICED,
  },
  {
    name: 'decommission',
    summary: "one of five nodes is decommissioned, and the placement driver's leader is killed meanwhile",
    cluster: { nodes: 5, zones: 5 },
    load: steadySale(),
    steps: [
      quiet('before'),
      phase('decommission', decommissionUnderKill, untilWhole),
      quiet('after'),
      untilWhole,
    ],
    checks: UNNOTICED,
  },
  {
    name: 'compact',
    summary: 'every node compacts its databases in turn',
    cluster: { nodes: 3 },
    load: steadySale(),
    steps: [
      quiet('before'),
      phase('compact', async (stage) => {
        for (const node of stage.cluster.nodeIds) await stage.done('node', 'compact', node);
      }),
      quiet('after'),
    ],
    checks: UNNOTICED,
  },
  {
    name: 'rolling',
    summary: 'every node is stopped with SIGTERM and restarted in turn',
    cluster: { nodes: 5, zones: 5 },
    load: steadySale(),
    steps: [quiet('before'), restartInTurn, quiet('after')],
    checks: UNNOTICED,
  },
];
