/**
 * The scene of a lost quorum. The operator follows "Lost quorum" in docs/disasters.md, while the services and the buyers keep running.
 *
 * First two of five disks are lost after a split that the line's only survivor has missed, which loses sales. `--short` ends there.
 * Then the ack quorum becomes 3, and three disks are lost during a sale, which costs group 0 its quorum too, but must lose no sale.
 */

import { fail } from '../../../src/env/invariant.js';
import { eventually } from '../../eventually.js';
import { auditLostSales } from '../checks/lost-sales.js';
import { auditReplicas } from '../checks/replicas.js';
import { ALL_SERVICES } from '../cluster/cluster.js';
import { CONNECTION_FARES, singlesAndItineraries } from '../load/connections.js';
import { railkv, type Scene, type Stage, type Step, showStatus } from '../stage.js';
import { loseAfterSplit } from '../steps/missed-split.js';
import { untilWhole } from '../steps/placement.js';
import { expectOrders, untilNextSale } from '../steps/restore.js';

/** One buyer for each train of the line, so that a round sells on both sides of the split. */
const BUYERS_A_ROUND = 6;
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const ACK_QUORUM = 3;
const SET_ACK_QUORUM = `group set-ack-quorum ${ACK_QUORUM} --all --yes`;

const sell = (stage: Stage): Promise<void> => expectOrders(stage, BUYERS_A_ROUND, 'ok');
const lostOf = ({ cluster }: Stage): string[] => NODES.filter((node) => !cluster.nodeIds.includes(node));

const loseTwoDisks: Step = (stage) => {
  const meanwhile = (): Promise<void> => stage.phase('after the split', () => sell(stage));
  return loseAfterSplit(stage.cluster, stage.cluster.cli, { line: 'north', train: 'A3', meanwhile });
};

/** Returns three nodes whose loss leaves each group a replica. Two nodes always do, because there are fewer groups than pairs. */
async function threeVictims({ cluster }: Stage): Promise<string[]> {
  const { nodeIds } = cluster;
  const routes = await cluster.railkv.cluster.routes();
  const pairs = nodeIds.flatMap((one, at) => nodeIds.slice(at + 1).map((other) => [one, other]));
  const survivors = pairs.find((pair) =>
    routes.every(({ replicas }) => replicas.some(({ nodeId }) => pair.includes(nodeId))),
  );
  return nodeIds.filter((node) => !(survivors ?? fail('no two nodes have all groups')).includes(node));
}

/** A recovered group starts with one voter and an ack quorum of 1. Both must be restored without a command. */
const untilAckQuorumReturns: Step = async (stage) => {
  const hasReturned = async (): Promise<boolean> =>
    (await stage.cluster.railkv.cluster.routes()).every(
      ({ group, ackQuorum }) => group === 0 || ackQuorum === ACK_QUORUM,
    );
  await eventually(`an ack quorum of ${ACK_QUORUM} in every line`, hasReturned, 250, 300_000);
  const { out } = await stage.done(...SET_ACK_QUORUM.split(' '));
  stage.check('nothing is left to set manually', out.includes('done: 0 groups changed'));
};

const loseThreeDisks: Step = async (stage) => {
  if (stage.options.short) return;
  const { cluster, load } = stage;
  await railkv(SET_ACK_QUORUM)(stage);
  await untilAckQuorumReturns(stage);
  await stage.startLoad({ ...load.plan, name: 'steady', isOnDemand: false, rate: 5 });
  await untilNextSale(stage);
  const lost = await threeVictims(stage);
  await stage.load.untilInFlight();
  await cluster.lose(...lost);
  stage.say(`kill -9 ${lost.join(' ')}, and the disks are deleted`);
  for (const command of ['status', 'doctor']) await stage.operate(command, '--timeout', '5s');
  await stage.done('recover', 'plan', '--lost', lost.join(), '--out', 'plan-2.json');
  await stage.done('recover', 'apply', 'plan-2.json', '--yes');
  await eventually('the recovery to end', () => cluster.cli.done('recover', 'verify', 'plan-2.json'));
  // A group with two survivors needs no recovery, but can settle no payment until it has a third replica.
  await cluster.cli.beginReplacing(lost, ['n8']);
  await untilWhole(stage);
  await untilAckQuorumReturns(stage);
  await stage.done('payments', 'reconcile');
  await untilNextSale(stage);
  await cluster.cli.untilHealthy();
};

export const RECOVERY: Scene = {
  name: 'recovery',
  summary:
    'lines lose their quorum after a missed split, then group 0 does, and the operator follows the manual',
  cluster: { nodes: NODES.length, services: [ALL_SERVICES, ALL_SERVICES], fares: CONNECTION_FARES },
  load: singlesAndItineraries({ isOnDemand: true }),
  steps: [
    sell,
    loseTwoDisks,
    railkv('maintenance off'),
    showStatus,
    (stage) => stage.done('recover', 'plan', '--lost', lostOf(stage).join()),
    railkv('recover apply recovery-plan-1.json --yes'),
    railkv('recover verify recovery-plan-1.json'),
    (stage) => expectOrders(stage, BUYERS_A_ROUND, 'SALE_CLOSED'),
    railkv('payments reconcile --single-copy'),
    sell,
    (stage) => stage.cluster.cli.replace(lostOf(stage), ['n6', 'n7']),
    sell,
    loseThreeDisks,
  ],
  checks: [
    (stage) =>
      auditLostSales(stage, {
        event: 'the split',
        atMs: stage.phases[0]!.fromMs,
        lossSeconds: 0,
        untilMs: stage.phases[0]!.toMs,
        isExact: false,
      }),
    auditReplicas,
  ],
};
