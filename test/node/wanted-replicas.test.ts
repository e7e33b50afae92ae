/** Tests how an administrator's changes set the number of voters that the placement driver maintains. */
import { expect, it, onTestFinished } from 'vitest';
import { changeGroup } from '../sim/change-group.js';
import { Cluster } from '../sim/cluster.js';

it('the removal of a voter sets the wanted number, but that of a learner does not', async () => {
  const cluster = await Cluster.start({ seed: 1, nodes: 4, replicas: 3 });
  onTestFinished(() => cluster.shutDown());
  const leader = await cluster.waitForLeader(1);
  const wantedAfterRemoving = async (nodeId: string) => {
    await changeGroup(cluster, 1, { removeReplica: { nodeId } });
    await cluster.run(3_000);
    return cluster.leaderOf(0)!.running.core.view.group(1)!.wantedReplicas;
  };
  const voters = leader.replica(1)!.meta.members.map(({ node }) => node);
  const spare = cluster.nodes.find(({ id }) => !voters.includes(id))!.id;
  await changeGroup(cluster, 1, { addReplica: { nodeId: spare, learner: true } });
  expect(await wantedAfterRemoving(spare)).toBe(0); // the cluster's default
  expect(await wantedAfterRemoving(voters.find((id) => id !== leader.id)!)).toBe(2);
});
