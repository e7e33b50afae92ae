/** Tests which pods are deleted during a rolling update of the nodes. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import {
  advanceRollout,
  type ContainerStatus,
  nodeResponds,
  type PodObject,
  type RolloutApi,
  type StatefulSetObject,
} from './rollout.js';

type PodStatus = PodObject['status'];

const node = (state: ContainerStatus['state'], restartCount = 3): PodStatus => ({
  podIP: 'address',
  containerStatuses: [
    { name: 'certificates', restartCount: 3, state: { waiting: { reason: 'CrashLoopBackOff' } } },
    { name: 'node', restartCount, state },
  ],
});
const CRASHING = node({ waiting: { reason: 'CrashLoopBackOff' } });
const STARTING = node({ waiting: { reason: 'PodInitializing' } }, 0);

interface Situation {
  readonly metadata?: Partial<PodObject['metadata']>;
  readonly set?: StatefulSetObject['status'];
  /** The fields in which the second pod differs. */
  readonly highest?: object;
  readonly responds?: boolean;
  readonly hasChanged?: boolean;
}

/** Checks two pods with this status, and returns the reasons for which they are deleted. */
async function check(
  status: PodStatus,
  situation: Situation = {},
): Promise<{ reasons: string[]; hasResult: boolean }> {
  const labels = { 'controller-revision-hash': 'old' };
  const api: RolloutApi = {
    statefulSet: async () => ({
      metadata: { generation: 2 },
      spec: { replicas: 2 },
      status: { observedGeneration: 2, updateRevision: 'new', ...situation.set },
    }),
    pod: async (name) => ({
      metadata: { name, uid: name, resourceVersion: '1', labels, ...situation.metadata },
      status,
      ...(name === 'rail-1' && situation.highest),
    }),
    deleteUnchanged: async () => !situation.hasChanged,
  };
  const responds = async (): Promise<boolean> => situation.responds ?? false;
  const reasons: string[] = [];
  const onDeleted = (_: string, reason: string): void => void reasons.push(reason);
  return { reasons, hasResult: await advanceRollout({ api, release: 'rail', responds, onDeleted }) };
}

it.each<[string, PodStatus]>([
  ['CrashLoopBackOff', CRASHING],
  ['exit code 137', node({ terminated: { exitCode: 137 } })],
  ['Unschedulable', { conditions: [{ reason: 'Unschedulable' }] }],
  [
    'ErrImagePull',
    {
      ...STARTING,
      initContainerStatuses: [
        { name: 'volume', restartCount: 0, state: { waiting: { reason: 'ErrImagePull' } } },
      ],
    },
  ],
])('deletes every outdated pod that fails with %s', async (reason, status) => {
  expect(await check(status)).toEqual({ reasons: [reason, reason], hasResult: false });
});

it.each<[string, PodStatus, Situation?]>([
  ['whose node runs after earlier crashes', node({ running: {} })],
  ['whose node is starting', STARTING],
  ['whose node has exited only once', node({ terminated: { exitCode: 1 } }, 0)],
  ['whose node responds although its status is a crash', CRASHING, { responds: true }],
  ['that has changed since it was read', CRASHING, { hasChanged: true }],
  ['that has the new revision', CRASHING, { metadata: { labels: { 'controller-revision-hash': 'new' } } }],
  ['that is already being deleted', CRASHING, { metadata: { deletionTimestamp: 'now' } }],
  ['until the controller has seen the update', CRASHING, { set: { observedGeneration: 1 } }],
])('keeps a pod %s', async (_, status, situation) => {
  expect((await check(status, situation)).reasons).toEqual([]);
});

it('has a result once no outdated pod is left', async () => {
  const running = node({ running: {} });
  expect((await check(running)).hasResult).toBe(false);
  expect((await check(running, { set: { updateRevision: 'old' } })).hasResult).toBe(true);
  expect((await check(running, { set: { updatedReplicas: 2 } })).hasResult).toBe(true);
});

it('has a result if the new revision fails, and keeps the running pods of the old one', async () => {
  const updated = { metadata: { labels: { 'controller-revision-hash': 'new' } }, status: CRASHING };
  expect(await check(node({ running: {} }), { highest: updated })).toEqual({ reasons: [], hasResult: true });
});

it('asks the liveness probe whether a node runs', async () => {
  const server = createServer(({ url }, response) =>
    response.writeHead(url === '/healthz' ? 200 : 503).end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await nodeResponds('127.0.0.1', port)).toBe(true);
  await once(server.close(), 'close');
  expect(await nodeResponds('127.0.0.1', port)).toBe(false);
});
