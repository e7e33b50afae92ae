/** A cluster grows from one node to three and to five, and shrinks to three. One node is killed while the groups grow. */
import type { Scenario, Stage } from '../stage.js';

const WITHIN_MS = 300_000;
const ROUTES_LAG_MS = 5_000;
/**
 * The sale runs at half of one node's peak. If each of five replicas cost as much as that node, the machine would still carry a fifth
 * of the peak, which is two fifths of the sale. The additional replicas therefore cannot explain a lower share.
 */
const SUCCESS_SHARE_MIN = 0.4;

async function joinAll(stage: Stage, ...ids: string[]): Promise<void> {
  const { processes } = stage.cluster;
  for (const id of ids) {
    await processes.join(id, { zone: `z${id.slice(1)}`, host: `h${id.slice(1)}` });
    await processes.ready([id]);
    stage.say(`${id} has joined`);
  }
}

const replicate = (stage: Stage, replicas: number) =>
  stage.done('replication', 'set', String(replicas), '--all', '--yes');

/** Checks that every group has one voter on each of `nodes`, no other replica, and a majority as its ack quorum. */
async function expectGroupsOn(stage: Stage, nodes: readonly string[]): Promise<void> {
  const ackQuorum = Math.floor(nodes.length / 2) + 1;
  const read = async () => {
    const routes = await stage.cluster.client.cluster.routes(undefined, { timeoutMs: 20_000 });
    const differing = routes.filter(({ replicas, ackQuorum: actual }) => {
      const members = replicas.map(({ nodeId, learner }) => (learner ? `learner ${nodeId}` : nodeId));
      return actual !== ackQuorum || members.sort().join() !== nodes.join();
    });
    return { routes, differing };
  };
  // Any node serves routes, and its table may trail that of the placement driver's leader.
  // The check uses the first table that agrees, because another read could go to a node that still trails.
  const agreeing = async () => {
    const seen = await read();
    return seen.differing.length === 0 ? seen : undefined;
  };
  const { routes, differing } = await stage.cluster
    .until('the routes are as requested', agreeing, ROUTES_LAG_MS)
    .catch(read);
  stage.check(
    `all ${routes.length} groups have voters on ${nodes.join(', ')} and an ack quorum of ${ackQuorum} (${differing.length} differ)`,
    differing.length === 0,
  );
}

/** Kills the leader of the placement driver as soon as it has stored five replicas as the default, and starts it again. */
async function killPlacementLeader(stage: Stage, node: string): Promise<void> {
  const { cluster } = stage;
  await cluster.until('five replicas are the default', async () =>
    (await cluster.client.operations.nodes()).replication?.defaultReplicas === 5 ? true : undefined,
  );
  await cluster.processes.end(node, 'SIGKILL');
  stage.say(`kill -9 ${node}, which led the placement driver`);
  const others = cluster.nodes.filter((each) => each !== node);
  await cluster.until(
    'group 0 has another leader',
    async () => (await cluster.layout(others)).placement.leader,
  );
  cluster.processes.start(node);
  await cluster.processes.ready([node]);
}

async function decommission(stage: Stage, node: string): Promise<void> {
  const { cluster } = stage;
  await stage.done('node', 'decommission', node, '--yes');
  await cluster.until(
    `${node} has exited`,
    async () => (cluster.processes.running.has(node) ? undefined : true),
    WITHIN_MS,
  );
}

export const growAndShrink: Scenario = {
  name: 'grow-and-shrink',
  summary: 'one node becomes three, five and three again, and the placement leader is killed on the way',
  nodes: 1,
  zones: 1,
  mayFail: false,
  overload: { pauseMsMax: 5_000, successShareMin: SUCCESS_SHARE_MIN },
  async play(stage) {
    const { cluster } = stage;
    await stage.quiet('before');
    await stage.phase('one to three', async () => {
      await joinAll(stage, 'n2', 'n3');
      await replicate(stage, 3);
    });
    await expectGroupsOn(stage, ['n1', 'n2', 'n3']);
    await stage.phase('three to five', async () => {
      await joinAll(stage, 'n4', 'n5');
      const victim = await cluster.until(
        'group 0 has a leader',
        async () => (await cluster.layout()).placement.leader,
      );
      await Promise.all([replicate(stage, 5), killPlacementLeader(stage, victim)]);
    });
    await expectGroupsOn(stage, cluster.nodes);
    await stage.phase('five to three', async () => {
      await replicate(stage, 3);
      for (const node of ['n2', 'n3']) await decommission(stage, node);
    });
    await stage.quiet('after');
    await expectGroupsOn(stage, ['n1', 'n4', 'n5']);
    await stage.done('status');
  },
};
