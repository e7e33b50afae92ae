/** An operator changes the group of the busiest line: its ack quorum, its leader, its replicas and its range. */
import { inRange, trainKey } from '../../../src/proto/keys.js';
import { eventually } from '../../eventually.js';
import { auditPurchases } from '../checks/purchases.js';
import { showFigures, UNNOTICED } from '../checks/steady-sale.js';
import { HOT_LINE_TRAINS, hotTrain } from '../load/hot-train.js';
import { steadySale } from '../load/steady-sale.js';
import { phase, quiet, railkv, type Scene, type Stage, type Step } from '../stage.js';

const routeOf = ({ cluster, lines }: Stage) => cluster.groupOf(lines[0]!);

/** Runs a `railkv group` command while purchases are in flight. */
async function change(stage: Stage, command: string, group: number, ...args: string[]): Promise<void> {
  await stage.load.untilInFlight();
  await stage.done('group', command, String(group), ...args);
}

/** Every sale must be acknowledged under either the old or the new quorum. */
const setAckQuorum = (to: number): Step =>
  phase(`to ack quorum ${to}`, async (stage) => {
    await change(stage, 'set-ack-quorum', (await routeOf(stage)).group, String(to), '--yes');
    await eventually(
      `the route to have the ack quorum ${to}`,
      async () => (await routeOf(stage)).ackQuorum === to,
    );
  });

const setAllAckQuorums = (to: number): Step =>
  phase(`all to ack quorum ${to}`, async (stage) => {
    const command = ['group', 'set-ack-quorum', String(to), '--all', '--yes'];
    await stage.done(...command);
    const again = await stage.done(...command);
    stage.check('the same command again changes nothing', again.out.includes('done: 0 groups changed'));
  });

const leadInTurn = phase('leader to each replica', async (stage) => {
  const { group, replicas } = await routeOf(stage);
  for (const { nodeId } of [...replicas, replicas[0]!])
    await change(stage, 'transfer-leader', group, '--to', nodeId);
});

/** Maintenance mode keeps the placement driver from putting a replica on the vacated node between two moves. */
const moveEveryReplica = phase('every replica moved', railkv('maintenance on'), async (stage) => {
  const { group, replicas } = await routeOf(stage);
  const members = replicas.map(({ nodeId }) => nodeId);
  let to = stage.cluster.nodeIds.find((node) => !members.includes(node));
  if (to === undefined) throw new Error('a move needs more nodes than replicas: use --nodes 4 or more');
  for (const from of members) {
    await change(stage, 'move-replica', group, '--from', from, '--to', to, '--yes');
    to = from;
  }
});

/** Splits the upper part of the hot line again and again, until each train has a group of its own. */
const splitAtEveryTrain = phase('splits', async (stage) => {
  const parents = new Set<number>();
  for (const train of HOT_LINE_TRAINS.slice(1)) {
    const key = trainKey(stage.lines[0]!, train);
    const parent = await eventually('the routes to show the last split', async () => {
      const routes = await stage.cluster.railkv.cluster.routes({ keys: [key] });
      return routes.find(({ group, range }) => inRange(key, range.start, range.end) && !parents.has(group))
        ?.group;
    });
    await change(stage, 'split', parent, '--train', train, '--yes');
    parents.add(parent);
  }
});

export const GROUP_CHANGES: readonly Scene[] = [
  {
    name: 'ack-quorum',
    summary: 'the ack quorum of one line becomes 3, 2, 3, 1 and 3, and then that of all lines 3 and 2',
    cluster: { nodes: 5, zones: 5 },
    load: steadySale(),
    steps: [
      quiet('before'),
      ...[3, 2, 3, 1, 3].map(setAckQuorum),
      ...[3, 2].map(setAllAckQuorums),
      quiet('after'),
    ],
    checks: UNNOTICED,
  },
  {
    name: 'move',
    summary: 'each replica of one line leads in turn, and then moves to another node',
    cluster: { nodes: 5, zones: 5 },
    load: steadySale(),
    steps: [quiet('before'), leadInTurn, moveEveryReplica, railkv('maintenance off'), quiet('after')],
    checks: UNNOTICED,
  },
  {
    name: 'hot-changes',
    summary: "a hot train's group changes its ack quorum, moves every replica, and splits twice",
    cluster: { nodes: 4 },
    load: hotTrain,
    steps: [...[3, 1, 2].map(setAckQuorum), moveEveryReplica, splitAtEveryTrain, railkv('group list')],
    checks: [showFigures, auditPurchases],
  },
];
