/** The upgrades of clusters below the floor, which this build cannot join: those of 0.2 to 0.9, and one of 0.10 that holds level 31. */
import { execFileSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../../src/client/index.js';
import { FLOOR_LEVEL, VERSIONS } from '../../../../src/proto/versions.js';
import { mainOf } from '../../../cluster/node-processes.js';
import { projectRoot } from '../../../cluster/project-root.js';
import { eventually } from '../../../eventually.js';
import { auditBuyers } from '../../checks/buyer-lists.js';
import { auditOrders } from '../../checks/orders.js';
import { OperatorCli } from '../../cluster/operator-cli.js';
import { isSold } from '../../history.js';
import { paidOrders } from '../../load/paid-orders.js';
import type { Scene, Stage } from '../../stage.js';
import { settle } from '../../steps/settle.js';
import { KeyWriters } from './key-writers.js';
import { connectOld, olderCluster } from './older-cluster.js';

const EARLY = 'n3';
const DEAD = 'n2';
/** Longer than a node waits for absent members before it raises the level. */
const BESIDE_MS = 20_000;
/** The rate is limited, so that the trains still have seats in the last step. */
const PASSENGERS = { fates: 'quick', buyersMin: 40, atOnce: 8, rate: 4 } as const;

/** Upgrades one node during a sale. It must name the next step, and the other nodes must go on selling. */
async function startTooEarly(stage: Stage, step: string): Promise<void> {
  const { nodes } = stage.cluster;
  const oldCli = new OperatorCli(nodes, nodes.options.dist);
  const { level } = await oldCli.status();
  const load = await stage.startLoad(await paidOrders(stage, { ...PASSENGERS, name: 'early' }));
  await nodes.end(EARLY, 'SIGTERM');
  nodes.upgraded.add(EARLY);
  nodes.start(EARLY);
  const { http } = nodes.nodes.find(({ id }) => id === EARLY)!;
  const said = await eventually(`${EARLY} to say "${step}"`, async () => {
    const text = await (await fetch(`http://${http}/rolloutz`)).text();
    return text.includes(step) && text;
  });
  stage.say(`${EARLY} is upgraded too early, and its /rolloutz says: ${said.trim()}`);
  await sleep(BESIDE_MS);
  const before = load.history.filter(isSold).length;
  await eventually('further sales', () => load.history.filter(isSold).length >= before + 10);
  await load.end('stop');
  stage.check(`the log of ${EARLY} names the step`, nodes.logTail(EARLY, 1_000).includes(step));
  stage.check('every node still runs', nodes.running.size === nodes.nodes.length);
  // Each new client asks a random node.
  const clients = await Promise.all(Array.from({ length: 20 }, () => connectOld(stage)));
  const found = await Promise.all(clients.map((each) => each.cluster.describe().finally(() => each.close())));
  stage.check(
    'new clients of the older SDK find the services',
    found.every(({ services }) => services.length > 0),
  );
  const old = await connectOld(stage);
  await auditBuyers(stage, old).finally(() => old.close());
  stage.check(`the older nodes have sold at level ${level}`, (await oldCli.status()).level === level);
}

async function untilUpgraded({ cluster: { cli } }: Stage, wanted: number): Promise<void> {
  await cli.until(
    `the level is ${wanted}, and the plain keys are migrated`,
    ({ level, migratingGroups }) => level === wanted && migratingGroups.length === 0,
  );
}

async function sellAndCheck(stage: Stage, keys: KeyWriters, name: string): Promise<void> {
  const plan = await paidOrders(stage, { ...PASSENGERS, name, rate: 20, dist: undefined });
  await keys.during(async () => void (await stage.serve(plan)));
  const [{ summary, wrong }] = await Promise.all([keys.check(), auditBuyers(stage, stage.cluster.railkv)]);
  stage.report(wrong);
  stage.check(
    `${name}: the order, list and contact of ${stage.history.length} buyers are kept, ${summary}`,
    stage.failures.length === 0,
  );
}

/** @param isRough One node is upgraded too early, and another is dead at the start of the new build. */
async function upgradeWithOneStop(stage: Stage, isRough: boolean): Promise<void> {
  const { nodes, services, bank, railkv } = stage.cluster;
  const { level, levelHeld } = await new OperatorCli(nodes, nodes.options.dist).status();
  if (level >= FLOOR_LEVEL) throw new Error(`${stage.options.from} has level ${level}, and needs no stop`);
  stage.say(`3 nodes and 2 service processes of ${stage.options.from}, at level ${level}`);
  const old = await connectOld(stage);
  const keys = new KeyWriters(old.kv, stage.options.keys);
  await keys.seed();
  if (isRough) await keys.during(() => startTooEarly(stage, 'stop all nodes'));
  const plan = await paidOrders(stage, { fates: 'quick', name: 'before', atOnce: 16 });
  await keys.during(async () => void (await stage.serve(plan, stage.options.orders ?? 200)));
  await Promise.all([nodes.endAll('SIGKILL'), ...[bank, ...services].map((each) => each.end())]);
  await old.close();

  const present = stage.cluster.nodeIds.filter((id) => !isRough || id !== DEAD);
  const startMs = Date.now();
  for (const id of present) nodes.upgraded.add(id);
  await stage.cluster.startNodes(...present);
  await untilUpgraded(stage, isRough || levelHeld ? FLOOR_LEVEL : VERSIONS.level);
  const seconds = ((Date.now() - startMs) / 1_000).toFixed(1);
  stage.say(`every process was killed, and ${present.join(', ')} have raised the level within ${seconds} s`);
  for (const each of [bank, ...services]) {
    each.install(mainOf());
    each.start();
    await each.untilReady();
  }
  await eventually('the services to register', () => railkv.orders.available());
  // A request id belongs to its caller.
  const client = await connect({ seeds: nodes.seeds, caller: 'counter' });
  keys.kv = client.kv;
  await sellAndCheck(stage, keys, 'after');
  if (levelHeld) {
    const held = await stage.cluster.cli.status();
    stage.check(`the hold has kept the cluster at level ${FLOOR_LEVEL}`, held.level === FLOOR_LEVEL);
    await stage.done('level', 'release');
    await untilUpgraded(stage, VERSIONS.level);
    await sellAndCheck(stage, keys, 'released');
  }
  if (isRough) {
    nodes.start(DEAD);
    const code = await nodes.ended(DEAD);
    const isRefused = code !== 0 && nodes.logTail(DEAD).includes(`start ${DEAD} with the version`);
    stage.check(`${DEAD} returns with the older build, and exits with the step`, isRefused);
    nodes.upgraded.add(DEAD);
    await stage.cluster.startNodes(DEAD);
    await untilUpgraded(stage, VERSIONS.level);
    await sellAndCheck(stage, keys, 'returned');
  }
  await client.close();
  await settle(stage);
}

/** Unpacks the directories of three nodes of release 0.9, whose level is held at 31. */
function unpackHeld(configPath: string): void {
  const files = join(projectRoot, 'test/cluster/written-by-b520e9d8/files.tar.gz');
  execFileSync('tar', ['-xzf', files, '-C', dirname(configPath), 'data']);
}

async function releaseAndGoOn(stage: Stage): Promise<void> {
  const { nodes, cli } = stage.cluster;
  const load = await stage.startLoad(await paidOrders(stage, { ...PASSENGERS, name: 'released' }));
  await stage.done('level', 'release');
  await untilUpgraded(stage, FLOOR_LEVEL);
  for (const { id } of nodes.nodes) {
    if (nodes.upgraded.has(id)) continue;
    await nodes.ready();
    await nodes.end(id, 'SIGTERM');
    nodes.upgraded.add(id);
    await stage.cluster.startNodes(id);
    await cli.untilUp(id);
  }
  await untilUpgraded(stage, VERSIONS.level);
  await load.end('stop');
  await auditBuyers(stage, stage.cluster.railkv);
  stage.check(
    'after the release of the level, the upgrade has gone on node by node',
    stage.failures.length === 0,
  );
  await settle(stage);
}

const checks: Scene['checks'] = [(stage) => auditOrders(stage)];

export const BELOW_THE_FLOOR: readonly Scene[] = [
  {
    name: 'one-stop',
    summary: 'a cluster of --from (0.2 to 0.9) is filled and killed, and starts with this build',
    cluster: olderCluster({ days: 2 }),
    steps: [(stage) => upgradeWithOneStop(stage, false)],
    checks,
  },
  {
    name: 'rough-stop',
    summary: 'like one-stop, but one node is upgraded too early, and another is dead and returns later',
    cluster: olderCluster({ days: 2 }),
    steps: [(stage) => upgradeWithOneStop(stage, true)],
    checks,
  },
  {
    name: 'held-stop',
    summary: 'like one-stop, but for a cluster of --from (0.10) that holds level 31',
    cluster: olderCluster({ days: 2, made: unpackHeld }),
    steps: [(stage) => upgradeWithOneStop(stage, false)],
    checks,
  },
  {
    name: 'held-too-low',
    summary: 'a node is upgraded in a selling cluster of --from (0.10) that holds level 31',
    cluster: olderCluster({ days: 2, made: unpackHeld }),
    steps: [(stage) => startTooEarly(stage, 'railkv level release'), releaseAndGoOn],
    checks,
  },
];
