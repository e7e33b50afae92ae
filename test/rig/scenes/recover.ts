/**
 * Loses disks permanently, twice. First two of five nodes are lost. Lines with two replicas there lose their quorum and are
 * recovered from the remaining replica. Group 0 still has three of its five replicas, and restores each line to three.
 *
 * Then one more node is lost, which costs group 0 its quorum. It is recovered from two of five, and a joining machine brings
 * every line back to full replication.
 */
import { eventually } from '../../eventually.js';
import { auditPurchases } from '../checks/purchases.js';
import { showFigures } from '../checks/steady-sale.js';
import { steadySale } from '../load/steady-sale.js';
import { phase, quiet, type Scene, type Stage, type Step, showStatus } from '../stage.js';
import { joinNodes, replaceSoon, untilWhole } from '../steps/placement.js';

/** All three replicas must acknowledge a sale. With an ack quorum of 2, losing two disks could lose an acknowledged sale. */
const ACK_QUORUM = 3;
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];

async function lose(stage: Stage, nodes: readonly string[]): Promise<void> {
  await stage.cluster.lose(...nodes);
  stage.say(`kill -9 ${nodes.join(' ')}, and the disks are deleted`);
  await stage.operate('status', '--timeout', '5s');
  await stage.operate('doctor', '--timeout', '5s');
}

const loseFollowers: Step = async (stage) => {
  const { replicas } = await stage.cluster.groupOf(stage.lines[0]!);
  const leader = await stage.cluster.leaderOf(stage.lines[0]!);
  await lose(
    stage,
    replicas.map(({ nodeId }) => nodeId).filter((node) => node !== leader),
  );
};

const losePlacementLeader: Step = async (stage) => lose(stage, [await stage.cluster.placementLeader()]);

const recoverBy =
  (plan: string): Step =>
  async (stage) => {
    const { cluster } = stage;
    const lost = NODES.filter((node) => !cluster.nodeIds.includes(node));
    await stage.done('recover', 'plan', '--lost', lost.join(), '--out', plan);
    await stage.done('recover', 'apply', plan, '--yes');
    await eventually('the recovery to end', () => cluster.cli.done('recover', 'verify', plan));
    await stage.done('recover', 'verify', plan);
    await stage.done(
      'payments',
      'resume-sales',
      '--single-copy',
      '--reason',
      'the ack quorum was not lowered',
    );
  };

/** A recovered group starts with one voter and an ack quorum of 1. Both must be restored without a command. */
const untilAckQuorumReturns: Step = async (stage) => {
  const hasReturned = async (): Promise<boolean> =>
    (await stage.cluster.railkv.cluster.routes()).every(
      ({ group, ackQuorum }) => group === 0 || ackQuorum === ACK_QUORUM,
    );
  await eventually(`an ack quorum of ${ACK_QUORUM} in every line`, hasReturned, 250, 300_000);
  const { out } = await stage.done('group', 'set-ack-quorum', String(ACK_QUORUM), '--all', '--yes');
  stage.check('nothing is left to set manually', out.includes('done: 0 groups changed'));
};

export const RECOVER: Scene = {
  name: 'recover',
  summary:
    'lines lose their quorum, and then group 0 does; each time the operator plans, applies and verifies',
  cluster: { nodes: NODES.length, zones: 1, ackQuorum: ACK_QUORUM },
  load: steadySale(),
  steps: [
    replaceSoon,
    quiet('before'),
    phase('lines lost', loseFollowers),
    phase('lines recovered', recoverBy('plan-1.json')),
    phase('replicas return', untilWhole, untilAckQuorumReturns),
    quiet('between'),
    phase('placement lost', losePlacementLeader),
    phase('placement recovered', recoverBy('plan-2.json')),
    phase('a machine joins', joinNodes(['n6'], 'a'), untilWhole),
    quiet('after'),
    showStatus,
  ],
  checks: [showFigures, auditPurchases],
};
