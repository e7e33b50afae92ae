/** Tests that a node reports a line as unknown only if group 0 confirms that. */

import { expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { fromLatin1 } from '../../src/store/latin1.js';
import { runBucket } from '../../src/store/tickets/buckets.js';
import { changeGroup, move } from '../sim/change-group.js';
import { Cluster } from '../sim/cluster.js';
import { OPERATOR } from '../sim/operators.js';
import { lineEntry } from '../sim/sample-commands.js';
import { connect } from '../sim/split-world.js';

it('a node that lags behind group 0 never denies a registered line, and still serves the routes that it knows', async () => {
  const cluster = await Cluster.start({ seed: 1 });
  await cluster.registerLines([lineEntry('known')]);
  await cluster.run(1_000);
  const leader = cluster.leaderOf(0)!;
  const behind = cluster.live().find((node) => node !== leader)!;
  cluster.network.isolate(
    behind.id,
    cluster.nodes.map(({ id }) => id),
  );
  await cluster.finish(
    leader.services.placement.registerLines(
      OPERATOR,
      new pb.RegisterLinesRequest({ lines: [lineEntry('new')] }),
      Infinity,
    ),
  );
  const routesOf = async (line: string) => {
    const keys = [fromLatin1(runBucket(line, 'G1', '2026-12-20'))];
    const asked = behind.services.placement.getRoutes(
      OPERATOR,
      new pb.GetRoutesRequest({ keys }),
      behind.clock.wallMs() + 10_000,
    );
    return (await cluster.finish(asked)).routes;
  };
  await expect(routesOf('new')).rejects.toMatchObject({ reason: 'NO_LEADER' });
  expect(await routesOf('known')).toHaveLength(1);
  cluster.network.heal();
  expect(await routesOf('new')).toHaveLength(1);
  expect(await routesOf('absent')).toEqual([]);
});

it('the SDK does not take a line for unknown while only a restarted node without group 0 responds', async () => {
  const cluster = await Cluster.start({ seed: 1, nodes: 4, replicas: 3, withoutPlacement: 1 });
  await cluster.registerLines([lineEntry('known')]);
  const { tickets } = await connect(cluster, 'buyer');
  const reasonFor = (line: string) =>
    cluster.finish(tickets.run({ line, train: 'G1', date: '2026-12-20' }).catch((error) => error.reason));
  for (const node of cluster.nodes) node.kill();
  await cluster.finish(cluster.nodes[3]!.start());
  expect(await reasonFor('known')).toMatch(/NOT_PLACEMENT|UNREACHABLE|DEADLINE_EXCEEDED/);
  await cluster.finish(Promise.all(cluster.nodes.slice(0, 3).map((node) => node.start())));
  await cluster.run(10_000);
  expect(await reasonFor('known')).toBe('RUN_NOT_FOUND');
  expect(await reasonFor('absent')).toBe('LINE_NOT_FOUND');
});

it('the SDK reports an unknown line after group 0 has left the nodes on which the SDK knew it', async () => {
  const cluster = await Cluster.start({ seed: 1, nodes: 2, replicas: 1, ackQuorum: 1, withoutPlacement: 1 });
  const { tickets } = await connect(cluster, 'buyer');
  await changeGroup(cluster, 0, move('n1', 'n2'));
  await cluster.run(1_000);
  const read = tickets.run({ line: 'absent', train: 'G1', date: '2026-12-20' });
  expect(await cluster.finish(read.catch((error) => error.reason))).toBe('LINE_NOT_FOUND');
});
