/** Tests that running clients find a recovered group whose survivor is not in their route. */
import { expect, it } from 'vitest';
import { changeGroup } from '../sim/change-group.js';
import { connect, runOf, soldOf } from '../sim/split-world.js';
import { SplitDisaster } from './split-disaster.js';

it('a discarded replica sends buyers and readers to the learner that has taken over', async () => {
  const disaster = await SplitDisaster.start();
  const { cluster, parent } = disaster;
  const reader = await connect(cluster, 'reader');
  await disaster.buy('G1');
  await soldOf(cluster, reader, runOf('G1'));
  const learner = cluster.live().find((node) => !node.replica(parent))!;
  await disaster.stopSurvivor();
  await changeGroup(cluster, parent, { addReplica: { nodeId: learner.id, learner: true } });
  await cluster.run(2_000);
  await disaster.loseDisks();
  expect((await disaster.recover()).plan).toMatch(new RegExp(`jinghu +${learner.id} `));
  expect((await disaster.buy('G1')).seat).toBe('1-1B');
  expect(await soldOf(cluster, reader, runOf('G1'))).toBe(2);
});
