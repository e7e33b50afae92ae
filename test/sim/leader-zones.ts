/**
 * The last phase of some seeds: an administrator prefers zones for leaders, in whatever cluster the faults have left behind.
 * LeadersInPreferredZone: every leader reaches its zone, returns after a crash or a drain, and then stays.
 */

import { pb } from '../../src/proto/index.js';
import { isolatingKeys } from '../../src/rules/cluster/line-ranges.js';
import { changeGroup } from './change-group.js';
import type { Cluster } from './cluster.js';
import { hanging } from './convergence.js';
import { ask } from './operators.js';
import type { RequestRecord } from './request-record.js';
import type { SeededRandom } from './seeded-random.js';

const SHARE_OF_SEEDS = 0.3;
/** The time covers a failed transfer, and a leader's backoff after transfers that faults have undone. */
const RETURN_WITHIN_MS = 300_000;
const STAY_MS = 5_000;

/** Waits until `missing` returns undefined, and fails the property otherwise. */
type Eventually = (withinMs: number, missing: () => string | undefined) => Promise<void>;

export async function preferZones(
  cluster: Cluster,
  record: RequestRecord,
  random: SeededRandom,
  eventually: Eventually,
): Promise<void> {
  // The repair of a lost machine's replicas takes priority, and may wait for half an hour.
  if (!random.chance(SHARE_OF_SEEDS) || cluster.nodes.some(({ lost }) => lost)) return;
  const machine = (await cluster.waitForLeader(0)).running.core.placement?.machine;
  if (machine === undefined) return;
  // The placement driver never promotes a learner that an administrator added, so its node cannot lead that group.
  const learners = machine.view.groups().flatMap(({ replicas }) => replicas.filter(({ learner }) => learner));
  const able = machine.view
    .nodes()
    .filter(({ node, state }) => state === 'active' && !learners.some((each) => each.node === node));
  if (able.length === 0) return;
  const [ofCluster, ofLine] = [random.pick(able), random.pick(able)];
  const line = random.pick(machine.listLines().lines ?? []).line ?? '';
  await isolate(cluster, line, eventually);
  for (const [scope, { labels }] of [
    ['', ofCluster],
    [line, ofLine],
  ] as const)
    await ask(cluster, (operations, caller) =>
      operations.setLeaderZone(caller, { line: scope, zone: labels.get('zone') ?? '' }, Infinity),
    );

  // Every simulated node has a zone of its own.
  const misplaced = (): string | undefined => {
    const view = cluster.leaderOf(0)?.running.core.view;
    if (view === undefined) return 'group 0 has no leader';
    for (const placed of view.groups()) {
      const { node } = view.groupsForLine(line).includes(placed) ? ofLine : ofCluster;
      // No replica is moved into the zone for an hour after an administrator has chosen the group's replicas or its leader.
      if (record.hasChoice(placed.group) && !placed.replicas.some((each) => each.node === node)) continue;
      const leader = cluster.leaderOf(placed.group)?.id ?? 'no node';
      if (leader !== node) return `${leader} leads group ${placed.group}, which prefers the zone of ${node}`;
    }
    return undefined;
  };
  const unsettled = (): string | undefined => misplaced() ?? hanging(cluster);
  await eventually(RETURN_WITHIN_MS, unsettled);
  await interrupt(cluster, ofCluster.node, random);
  await eventually(RETURN_WITHIN_MS, unsettled);
  await cluster.run(STAY_MS);
  await eventually(0, misplaced);
}

/** A line needs a group of its own before it can prefer a zone. */
async function isolate(cluster: Cluster, line: string, eventually: Eventually): Promise<void> {
  const missingSplits = (): { group: number; key: Uint8Array }[] | undefined =>
    cluster
      .leaderOf(0)
      ?.running.core.view.groupsForLine(line)
      .flatMap(({ group, range }) => isolatingKeys(line, range).map((key) => ({ group, key })));
  const splits = missingSplits() ?? [];
  if (splits.length === 0) return;
  for (const { group, key } of splits) await changeGroup(cluster, group, { splitGroup: { key } });
  await eventually(RETURN_WITHIN_MS, () =>
    missingSplits()?.length === 0 ? undefined : `line ${line} is not isolated`,
  );
}

async function interrupt(cluster: Cluster, nodeId: string, random: SeededRandom): Promise<void> {
  const forMs = random.pick([500, 5_000, 25_000]);
  if (random.chance(0.5)) {
    cluster.node(nodeId).kill();
    await cluster.run(forMs);
    await cluster.finish(cluster.node(nodeId).start());
    return;
  }
  await ask(cluster, (operations, caller) =>
    operations.drainNode(caller, new pb.ChangeNodeRequest({ nodeId, allowOutage: true }), Infinity),
  );
  await cluster.run(forMs);
  await ask(cluster, (operations, caller) =>
    operations.undrainNode(caller, new pb.ChangeNodeRequest({ nodeId }), Infinity),
  );
}
