/** A node or a whole zone fails during a steady sale. */
import { setTimeout as sleep } from 'node:timers/promises';
import { UNNOTICED } from '../checks/steady-sale.js';
import { movesBetween } from '../cluster/layout.js';
import { steadySale } from '../load/steady-sale.js';
import { phase, quiet, railkv, type Scene, type Step, showStatus } from '../stage.js';
import { replaceSoon, untilWhole, waitForLayout } from '../steps/placement.js';

const OUTAGE_MS = 20_000;
const ZONES: Readonly<Record<string, string>> = { n1: 'a', n2: 'b', n3: 'c', n4: 'a', n5: 'b' };
const ZONE_A = ['n1', 'n4'];

const killLeaderInMaintenance: Step = async (stage) => {
  const { cluster } = stage;
  const before = await cluster.layout();
  const leader = await cluster.leaderOf(stage.lines[0]!);
  await cluster.nodes.end(leader, 'SIGKILL');
  stage.say(`kill -9 ${leader}, which led ${stage.lines[0]}`);
  await sleep(OUTAGE_MS);
  const { copies } = movesBetween(before, await cluster.layout());
  stage.check(`no replica has moved in ${OUTAGE_MS / 1_000} s of maintenance (${copies} have)`, copies === 0);
};

const untilInAllZones: Step = (stage) =>
  waitForLayout(stage, 'every line has a replica in each zone', ({ carriers }) =>
    [...carriers.values()].every((nodes) => new Set(nodes.map((node) => ZONES[node])).size === 3),
  );

/** Only running nodes are asked what they lead, so all these leaders are outside the zone. */
const killZone: Step = async (stage) => {
  await Promise.all(ZONE_A.map((node) => stage.cluster.nodes.end(node, 'SIGKILL')));
  stage.say(`kill -9 ${ZONE_A.join(' ')}`);
  await waitForLayout(
    stage,
    'every line has a leader',
    ({ carriers, leaders }) => leaders.size === carriers.size,
  );
  await sleep(OUTAGE_MS);
};

export const OUTAGES: readonly Scene[] = [
  {
    name: 'dead-node',
    summary: 'one of five nodes dies: nothing moves in maintenance mode, and then every line is repaired',
    cluster: { nodes: 5, zones: 5 },
    load: steadySale(),
    steps: [
      replaceSoon,
      railkv('maintenance on'),
      quiet('before'),
      phase('dead, maintenance', killLeaderInMaintenance),
      showStatus,
      phase('repair', railkv('maintenance off'), untilWhole),
      quiet('after'),
    ],
    checks: UNNOTICED,
  },
  {
    name: 'zones',
    summary: 'one of three zones is killed, the others keep selling, and the zone returns',
    cluster: { nodes: 5, zones: 3 },
    load: steadySale(),
    steps: [
      untilInAllZones,
      quiet('before'),
      phase('zone a is dead', killZone),
      showStatus,
      phase('zone a returns', ({ cluster }) => cluster.startNodes(...ZONE_A)),
      quiet('after'),
    ],
    checks: UNNOTICED,
  },
];
