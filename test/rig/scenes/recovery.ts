/**
 * The scene of a lost quorum. Two of five disks are lost after a split that the line's only survivor has missed. The operator follows
 * "Lost quorum" in docs/disasters.md, while the services and the buyers' client keep running.
 */
import { auditLostSales } from '../checks/lost-sales.js';
import { ALL_SERVICES } from '../cluster/cluster.js';
import { CONNECTION_FARES, singlesAndItineraries } from '../load/connections.js';
import { railkv, type Scene, type Stage, type Step, showStatus } from '../stage.js';
import { loseAfterSplit } from '../steps/missed-split.js';
import { expectOrders } from '../steps/restore.js';

/** One buyer for each train of the line, so that a round sells on both sides of the split. */
const BUYERS_A_ROUND = 6;
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];

const sell = (stage: Stage): Promise<void> => expectOrders(stage, BUYERS_A_ROUND, 'ok');
const lostOf = ({ cluster }: Stage): string[] => NODES.filter((node) => !cluster.nodeIds.includes(node));

const loseTwoDisks: Step = (stage) => {
  const meanwhile = (): Promise<void> => stage.phase('after the split', () => sell(stage));
  return loseAfterSplit(stage.cluster, stage.cluster.cli, { line: 'north', train: 'A3', meanwhile });
};

export const RECOVERY: Scene = {
  name: 'recovery',
  summary:
    'two of five disks are lost after a split that the survivor has missed, and the operator follows the manual',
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
  ],
  checks: [
    (stage) =>
      auditLostSales(stage, {
        event: 'the split',
        atMs: stage.phases[0]!.fromMs,
        lossSeconds: 0,
        isExact: false,
      }),
  ],
};
