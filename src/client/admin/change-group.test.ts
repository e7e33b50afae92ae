import { describe, expect, test } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { ADMIN } from '../../proto/services.js';
import { addressOf, type FakeCluster } from '../testing/fake-cluster.js';
import { testClient } from '../testing/test-client.js';
import type { GroupChange } from './change-group-types.js';

const JINGHU = 7;
const THREE: GroupChange = { kind: 'setAckQuorum', ackQuorum: 3 };

interface Asked {
  readonly address: string;
  readonly request: pb.ChangeGroupRequest;
}

/** @param says what a node answers to the nth question, from 1 */
function answerChanges(
  cluster: FakeCluster,
  says: (address: string, nth: number) => pb.ChangeGroupResponse.$Properties,
): Asked[] {
  const asked: Asked[] = [];
  cluster.answer(ADMIN.changeGroup, (request, address) => {
    asked.push({ address, request });
    return says(address, asked.length);
  });
  return asked;
}

async function withJinghu(leader: string | null = 'n2') {
  const client = await testClient();
  client.cluster.addLine('jinghu', JINGHU, leader);
  return client;
}

const notLeader = (leader: string): RailkvError =>
  new RailkvError('NOT_LEADER', 'ask the leader', {
    metadata: { leader_node: leader, leader_address: addressOf(leader) },
  });

describe('a change of a group', () => {
  test('is polled at the leader with one request until it is done, and reports each step once', async () => {
    const { cluster, railkv, run } = await withJinghu();
    const steps = ['waits for n3', 'waits for n3', 'leaves the joint configuration', ''];
    const asked = answerChanges(cluster, (_, nth) => ({ doing: steps[nth - 1] ?? '', done: nth === 4 }));
    const heard: string[] = [];
    const onProgress = ({ doing }: { doing: string }) => heard.push(doing);
    expect(await run(railkv.cluster.changeGroup(JINGHU, THREE, { onProgress }))).toMatchObject({
      done: true,
    });
    expect(heard).toEqual(['waits for n3', 'leaves the joint configuration', '']);
    expect(new Set(asked.map(({ address }) => address))).toEqual(new Set([addressOf('n2')]));
    expect(new Set(asked.map(({ request }) => request.askingId)).size).toBe(1);
  });

  test('continues at the next leader', async () => {
    const { cluster, railkv, run } = await withJinghu();
    const asked = answerChanges(cluster, (address, nth) => {
      if (nth > 1 && address !== addressOf('n3')) throw notLeader('n3');
      return { done: nth > 3, doing: 'waits' };
    });
    await run(railkv.cluster.changeGroup(JINGHU, THREE));
    expect(asked.at(-1)?.address).toBe(addressOf('n3'));
  });

  test('finds the leader although the known one is gone and there is no hint', async () => {
    const { cluster, railkv, run } = await withJinghu();
    cluster.down.add(addressOf('n2'));
    answerChanges(cluster, (address, nth) => {
      if (address !== addressOf('n3') || nth < 5)
        throw new RailkvError('NO_LEADER', 'an election is under way');
      return { done: true };
    });
    expect(await run(railkv.cluster.changeGroup(JINGHU, THREE))).toMatchObject({ done: true });
  });

  test.each(['CHANGE_PENDING', 'NODE_AWAY', 'LAST_COPY', 'ACK_QUORUM_AWAY'] as const)(
    'that is refused as %s is not asked for again',
    async (reason) => {
      const { cluster, railkv, run } = await withJinghu();
      const asked = answerChanges(cluster, () => {
        throw new RailkvError(reason, 'no');
      });
      await expect(run(railkv.cluster.changeGroup(JINGHU, THREE))).rejects.toMatchObject({ reason });
      expect(asked).toHaveLength(1);
    },
  );

  test('fails after 30 seconds without a leader', async () => {
    const { clock, cluster, railkv, run } = await withJinghu(null);
    answerChanges(cluster, () => {
      throw new RailkvError('NO_LEADER', 'an election is under way');
    });
    const begunMs = clock.monotonicMs();
    await expect(run(railkv.cluster.changeGroup(JINGHU, THREE))).rejects.toMatchObject({
      reason: 'NO_LEADER',
    });
    const lastedMs = clock.monotonicMs() - begunMs;
    expect(lastedMs).toBeGreaterThan(25_000);
    expect(lastedMs).toBeLessThan(35_000);
  });

  test.each([
    ['it is not done', () => ({ doing: 'waits for n3' })],
    [
      'nobody leads',
      () => {
        throw new RailkvError('NO_LEADER', 'an election is under way');
      },
    ],
  ])('continues in the background when the call times out and %s', async (_, says) => {
    const { cluster, railkv, run } = await withJinghu();
    answerChanges(cluster, says);
    const change = run(railkv.cluster.changeGroup(JINGHU, THREE, { timeoutMs: 2_000 }));
    await expect(change).rejects.toMatchObject({
      reason: 'DEADLINE_EXCEEDED',
      message: expect.stringContaining('repeat the request to keep waiting'),
    });
  });

  test('fails if the group does not exist', async () => {
    const { railkv, run } = await withJinghu();
    await expect(run(railkv.cluster.changeGroup(99, THREE))).rejects.toMatchObject({
      reason: 'GROUP_NOT_FOUND',
    });
  });
});
