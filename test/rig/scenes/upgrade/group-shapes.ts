/**
 * Gives a cluster of three nodes a learner, a group with its own ack quorum, and moves that the placement driver has started but
 * cannot finish, and checks after an upgrade that it has kept all three.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { RailkvClient } from '../../../../src/client/index.js';
import { OPERATOR_RESULTS } from '../../../../src/proto/placement-names.js';
import { PLAIN_GROUP } from '../../../../src/shard/descriptor.js';
import type { NodeProcesses } from '../../../cluster/node-processes.js';
import { START_MS_MAX } from '../../../cluster/server-process.js';

/** The node that is being decommissioned. */
export const LEAVING = 'n3';
/** The node that is killed before it has received the replicas of `LEAVING`. The moves continue once it is started. */
export const ARRIVING = 'n5';
const SPARE = 'n4';
const CALL = { timeoutMs: 60_000 };

export interface GroupShapes {
  /** The group that has a learner. */
  readonly learning: number;
  /** The ids of the operators that move a replica to `ARRIVING`. */
  readonly moves: readonly number[];
}

/** @param client a client of the SDK that belongs to the nodes' build */
export async function writeShapes(
  nodes: NodeProcesses,
  client: RailkvClient,
  line: string,
): Promise<GroupShapes> {
  const { cluster, operations } = client;
  // Maintenance keeps the balancer from filling the new nodes.
  await operations.setMaintenance({ on: true }, CALL);
  for (const [id, zone] of [
    [SPARE, 'd'],
    [ARRIVING, 'e'],
  ] as const) {
    await nodes.join(id, { zone });
    await nodes.ready([id]);
  }
  const learning = (await cluster.routes({ lines: [line] }))[0]!.group;
  await cluster.changeGroup(learning, { kind: 'addReplica', node: SPARE, learner: true }, CALL);
  await cluster.changeGroup(PLAIN_GROUP, { kind: 'addReplica', node: SPARE, ackQuorum: 3 }, CALL);
  await operations.decommission(LEAVING, CALL);
  await sleep(2_000); // The leaders report the new configurations.
  // A stopped process keeps its connections, so the placement driver still chooses it.
  nodes.running.get(ARRIVING)?.kill('SIGSTOP');
  await operations.setMaintenance({ on: false }, CALL);
  const deadlineMs = Date.now() + START_MS_MAX;
  for (; Date.now() < deadlineMs; await sleep(250)) {
    const { operators } = await operations.operators({}, CALL);
    const moves = operators.filter(({ nodeId, step }) => !nodeId && (step ?? 0) > 0);
    if (!moves.some(({ doing }) => doing?.includes(`${ARRIVING} does not respond`))) continue;
    await nodes.end(ARRIVING, 'SIGKILL');
    return { learning, moves: moves.map(({ operatorId }) => operatorId ?? 0) };
  }
  throw new Error(`no move of the placement driver waits for ${ARRIVING}`);
}

/**
 * Returns the differences from what `writeShapes` asked for. `LEAVING` must have been removed.
 * @param client a client of this build
 * @param hasRecordedPurpose whether the older release records why a learner was added
 */
export async function checkShapes(
  { cluster, operations }: RailkvClient,
  { learning, moves }: GroupShapes,
  hasRecordedPurpose = false,
): Promise<string[]> {
  const wrong: string[] = [];
  const expect = (what: string, actual: unknown, expected: unknown): void => {
    if (!isDeepStrictEqual(actual, expected))
      wrong.push(`${what}: ${JSON.stringify(actual)}, expected ${JSON.stringify(expected)}`);
  };
  const routes = await cluster.routes(undefined, CALL);
  const shapeOf = (id: number): unknown => {
    const { replicas = [], ackQuorum } = routes.find(({ group }) => group === id) ?? {};
    const on = (isLearner: boolean): string[] =>
      replicas.flatMap(({ nodeId, learner }) => (learner === isLearner ? [nodeId] : [])).sort();
    return { voters: on(false), learners: on(true), ackQuorum };
  };
  expect(`group ${learning}`, shapeOf(learning), {
    voters: ['n1', 'n2', ARRIVING],
    learners: [SPARE],
    ackQuorum: 2,
  });
  expect(`group ${PLAIN_GROUP}`, shapeOf(PLAIN_GROUP), {
    voters: ['n1', 'n2', SPARE, ARRIVING],
    learners: [],
    ackQuorum: 3,
  });
  for (const id of moves) {
    const { group, result, message } = await operations.operator(id, CALL);
    // In any other group, the move goes to the spare node instead if its target stays away for long.
    const hasOneTarget = group === learning || group === PLAIN_GROUP;
    if (!hasOneTarget && message?.startsWith(`superseded by a drain: ${LEAVING} is being decommissioned`))
      continue;
    expect(`operator ${id}`, [OPERATOR_RESULTS[result ?? 0], message ?? ''], ['done', '']);
  }
  const { replication } = await operations.nodes(CALL);
  const own = replication?.shapes?.find(({ groups }) => groups?.includes(PLAIN_GROUP));
  expect(`the wanted numbers of group ${PLAIN_GROUP}`, [own?.wantedVoters, own?.wantedAckQuorum], [4, 3]);
  const unexplained = replication?.unexplainedLearners?.map(({ group, nodeId }) => [group, nodeId]);
  expect(
    'the learners without a recorded purpose',
    unexplained,
    hasRecordedPurpose ? [] : [[learning, SPARE]],
  );
  return wrong;
}
