/** A cluster grows from one node to three and to five, and shrinks to three. One node is killed while the groups grow. */
import { eventually } from '../../eventually.js';
import { auditPurchases } from '../checks/purchases.js';
import { showFigures, withinOverload } from '../checks/steady-sale.js';
import { steadySale } from '../load/steady-sale.js';
import { phase, quiet, railkv, type Scene, type Step } from '../stage.js';
import { joinNodes } from '../steps/placement.js';

const EXIT_UNKNOWN = 3;
const EXIT_MS_MAX = 300_000;
/** Any node serves routes, and its table may trail that of the placement driver's leader. */
const ROUTES_LAG_MS = 5_000;
const PAUSE_MS_MAX = 5_000;
/**
 * The sale runs at half of one node's peak. If each of five replicas cost as much as that node, the machine would still carry a fifth
 * of the peak, which is two fifths of the sale. The additional replicas therefore cannot explain a lower share.
 */
const SUCCESS_SHARE_MIN = 0.4;

const replicate = (replicas: number): Step => railkv(`replication set ${replicas} --all --yes`);

/** Checks that every group has one voter on each of `nodes`, no other replica, and this ack quorum. */
const expectGroups =
  (ackQuorum: number, ...nodes: string[]): Step =>
  ({ cluster }) => {
    const areAsRequested = async (): Promise<boolean> =>
      (await cluster.railkv.cluster.routes()).every((route) => {
        const members = route.replicas.map(({ nodeId, learner }) => (learner ? `learner ${nodeId}` : nodeId));
        return route.ackQuorum === ackQuorum && members.sort().join() === nodes.join();
      });
    return eventually(
      `voters on ${nodes} and an ack quorum of ${ackQuorum}`,
      areAsRequested,
      250,
      ROUTES_LAG_MS,
    );
  };

/** Kills the leader of the placement driver as soon as it has stored five replicas as the default, and starts it again. */
const growUnderKill: Step = async (stage) => {
  const { cluster } = stage;
  const leader = await cluster.placementLeader();
  const kill = async (): Promise<void> => {
    await eventually(
      'five replicas to be the default',
      async () => (await cluster.railkv.operations.nodes()).replication?.defaultReplicas === 5,
    );
    await cluster.nodes.end(leader, 'SIGKILL');
    stage.say(`kill -9 ${leader}, which led the placement driver`);
    await cluster.placementLeader(cluster.nodeIds.filter((each) => each !== leader));
    await cluster.startNodes(leader);
  };
  const command = ['replication', 'set', '5', '--all', '--yes'];
  const [{ code }] = await Promise.all([stage.operate(...command), kill()]);
  // The kill may come before the response. The outcome is then unknown, and an operator repeats the command.
  if (code === EXIT_UNKNOWN) await stage.done(...command);
  else if (code !== 0) throw new Error(`railkv ${command.join(' ')} has exited with ${code}`);
};

const decommission =
  (node: string): Step =>
  async (stage) => {
    await stage.done('node', 'decommission', node, '--yes');
    await eventually(`${node} to exit`, () => !stage.cluster.nodes.running.has(node), 250, EXIT_MS_MAX);
  };

export const GROW_AND_SHRINK: Scene = {
  name: 'grow-and-shrink',
  summary: "one node becomes three, five and three, and the placement driver's leader is killed meanwhile",
  cluster: { nodes: 1, zones: 1 },
  load: steadySale(),
  steps: [
    quiet('before'),
    phase('one to three', joinNodes(['n2', 'n3']), replicate(3)),
    expectGroups(2, 'n1', 'n2', 'n3'),
    phase('three to five', joinNodes(['n4', 'n5']), growUnderKill),
    expectGroups(3, 'n1', 'n2', 'n3', 'n4', 'n5'),
    phase('five to three', replicate(3), decommission('n2'), decommission('n3')),
    quiet('after'),
    expectGroups(2, 'n1', 'n4', 'n5'),
    railkv('status'),
  ],
  checks: [showFigures, withinOverload(PAUSE_MS_MAX, SUCCESS_SHARE_MIN), auditPurchases],
};
