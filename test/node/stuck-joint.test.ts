/** Tests a joint configuration that is stuck because the node of an incoming voter is permanently lost. */

import { expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { askChange } from '../sim/change-group.js';
import type { Cluster } from '../sim/cluster.js';
import { ask } from '../sim/operators.js';
import { AnsweredSales, lose } from './answered-sales.js';

let cluster: Cluster;

it('a stuck joint configuration is left once the lost node counts as down, and its replica is replaced', async () => {
  const sale = await AnsweredSales.start({ nodes: 4, replicas: 3, ackQuorum: 2 });
  ({ cluster } = sale);
  const { group } = sale;
  const settings = { disconnectedAfterMs: 2_000, downAfterMs: 6_000 };
  await ask(cluster, (operations, caller) =>
    operations.setSettings(caller, new pb.SetSettingsRequest({ settings }), 1e15),
  );
  await sale.buy(2);
  const leader = await cluster.waitForLeader(group);
  const gone = sale.carriers().find((node) => node !== leader && node !== cluster.leaderOf(0))!;
  // The node is lost after the leader has checked that it responds, and before it has stored the joint configuration.
  const replica = leader.replica(group)!;
  const propose = replica.proposeConfChange.bind(replica);
  replica.proposeConfChange = (change) => {
    if (gone.up) lose(gone);
    return propose(change);
  };
  await askChange(cluster, group, { setAckQuorum: { ackQuorum: 3 } });
  await cluster.run(3_000);
  const meta = () => cluster.leaderOf(group)?.replica(group)?.meta;
  expect(meta()?.configuration).toMatchObject({ ackQuorum: 3, ackQuorumOutgoing: 2 });
  const waits = await askChange(cluster, group, { setAckQuorum: { ackQuorum: 3 } });
  expect(waits?.doing).toContain(`${gone.id} does not respond: start it, or if a disk is permanently lost`);
  await cluster.until(
    () => meta()?.members.every(({ node }) => node !== gone.id) === true && meta()?.members.length === 3,
    'it has three copies again',
    120_000,
  );
  expect(meta()?.configuration).toMatchObject({ ackQuorum: 3, votersOutgoing: [] });
  await sale.buy(2);
  await sale.expectKept();
});
