import { describe, expect, it, vi } from 'vitest';
import { until } from '../../../../test/until.js';
import type { Clock } from '../../../env/env.js';
import type { RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import type { Message, SnapshotMetadata } from '../../../raft/message.js';
import * as outgoing from '../../../raft/outgoing.js';
import type { NodeStore } from '../../../store/node-store.js';
import {
  append,
  entries,
  hard,
  metaOf,
  newDisk,
  newGroup,
  openNode,
  testEnv,
} from '../../../store/testing/world.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { type InstallingNode, SnapshotInstalls } from './snapshot-installs.js';

const GROUP = 2;
const META = metaOf(GROUP, 'jinghu');

/** A follower whose log holds, durably, entries 2..last of term 1, and knows none of them to be committed. */
async function follower(last: number) {
  const store = await openNode(await newDisk());
  await newGroup(store, META);
  await append(store, GROUP, entries(2, last, 1), hard(1));
  const received: Message[] = [];
  const closed: string[] = [];
  const replica = {
    group: GROUP,
    id: 1,
    raft: { term: 1, commit: 1 },
    log: store.log.group(GROUP),
    closed: false,
    receive: (message: Message) => received.push(message),
    close: (why: string) => closed.push(why),
  };
  return { store, received, closed, replica: replica as unknown as HostedReplica };
}

/** @param pulled where the snapshot that arrives ends  @param meanwhile what happens before it arrives */
function snapshots(
  store: NodeStore,
  pulled: { index: number; term: number },
  meanwhile: () => Promise<void> = () => Promise.resolve(),
  sources: readonly string[] = [],
  clock: Partial<Clock> = {},
) {
  const env = testEnv();
  let chunks = 0;
  const pull = vi.fn(async function* (): AsyncIterable<pb.SnapshotChunk> {
    await meanwhile();
    chunks += 1;
    yield new pb.SnapshotChunk({ header: { group: GROUP, metadata: pulled, range: META.range } });
    chunks += 1;
    yield new pb.SnapshotChunk({ footer: { rows: 0, bytes: 0, checksum: 0 } });
  });
  const node = {
    env: { ...env, clock: { ...env.clock, ...clock } },
    config: { nodeId: 'n1', nodes: [], limits: { lowDiskBytes: 100 } },
    disk: { dirtyBytes: 0 },
    host: { get: () => undefined },
    liveness: {
      isReachable: () => true,
      isUnavailable: () => false,
      incarnation: () => 1,
      sentAfterMs: () => 0,
    },
    view: { group: () => ({ replicas: sources.map((source) => ({ node: source })) }) },
    registry: {
      close: async (replica: HostedReplica, why: RailkvError) => replica.close(why),
      open: () => {
        throw new Error('nothing is installed here');
      },
    },
  } as unknown as InstallingNode;
  const made = new SnapshotInstalls(node, store, { pullSnapshot: pull });
  return { made, pull, read: () => chunks };
}

const offer = (index: number, term: number): Message => {
  const snapshot: SnapshotMetadata = { index, term, configuration: META.configuration };
  return outgoing.snap(1, 2, 1, snapshot);
};

describe('an offered snapshot', () => {
  it('is left to the core if the log contains its last entry, so that later entries are kept', async () => {
    const { store, replica } = await follower(20);
    const { made, pull } = snapshots(store, { index: 10, term: 1 });
    expect(made.offered(replica, offer(10, 1), 'n2')).toBe(false);
    expect(pull).not.toHaveBeenCalled();
    await store.close();
  });

  it('replaces nothing when the entries arrived and were acknowledged while it was pulled', async () => {
    const { store, replica, received, closed } = await follower(5);
    const { made } = snapshots(store, { index: 10, term: 1 }, () =>
      append(store, GROUP, entries(6, 20, 1), hard(1)),
    );
    const message = offer(10, 1);
    expect(made.offered(replica, message, 'n2')).toBe(true);
    await until(() => !made.isInstalling(GROUP));
    expect(closed).toEqual([]);
    expect(received).toEqual([message]);
    expect(store.log.group(GROUP).lastIndex()).toBe(20);
    await store.close();
  });

  it('that fails while its replica halts is not pulled again, so the corrupt data is kept', async () => {
    const { store, replica } = await follower(5);
    const { made } = snapshots(store, { index: 10, term: 1 }, async () => {
      (replica as { closed: boolean }).closed = true;
      await store.markDamaged(GROUP, 1, 'entry 4 cannot be applied');
      throw new Error('the sender is gone');
    });
    expect(made.offered(replica, offer(10, 1), 'n2')).toBe(true);
    await until(() => !made.isInstalling(GROUP));
    await store.close();
  });

  it('is ignored while the disk lacks space for it, and the replica keeps running', async () => {
    const { store, replica, closed } = await follower(5);
    let free = 99;
    let nowMs = 0;
    vi.spyOn(store, 'freeBytes').mockImplementation(() => Promise.resolve(free));
    const { made, pull, read } = snapshots(store, { index: 10, term: 1 }, undefined, [], {
      monotonicMs: () => nowMs,
    });
    const offered = async (): Promise<void> => {
      expect(made.offered(replica, offer(10, 1), 'n2')).toBe(true);
      await until(() => !made.isInstalling(GROUP));
    };
    await offered();
    await offered();
    expect([pull.mock.calls.length, read()]).toEqual([1, 1]);
    free = 100;
    nowMs += 60_000;
    await expect(offered().then(() => closed)).resolves.toHaveLength(1); // on its way into place
    await store.close();
  });

  it('is not pulled again for a replica that was removed here while it was pulled', async () => {
    const { store } = await follower(5);
    const { made, pull } = snapshots(store, { index: 10, term: 1 }, () => store.removeGroup(GROUP, 2), [
      'n2',
    ]);
    void made.repair(GROUP, 1);
    await until(() => !made.isInstalling(GROUP));
    expect(pull).toHaveBeenCalledTimes(1);
    await expect(made.repair(GROUP, 1)).resolves.toBe('removed');
    expect(pull).toHaveBeenCalledTimes(1);
    await store.close();
  });
});

/** A node where another group owns the keys that the snapshots have, as a parent does before its split is applied here. */
async function owned(): Promise<NodeStore> {
  const store = await openNode(await newDisk());
  await newGroup(store, metaOf(GROUP + 1, 'jinghu'));
  return store;
}

describe('a new replica', () => {
  it('is pulled again some time after its range overlapped, because a newer snapshot may not overlap', async () => {
    const store = await owned();
    let nowMs = 0;
    const { made, pull } = snapshots(store, { index: 9, term: 1 }, undefined, [], {
      monotonicMs: () => nowMs,
    });
    const begin = async (): Promise<void> => {
      void made.begin(GROUP, 1, 'n2');
      await until(() => !made.isInstalling(GROUP));
    };
    await begin();
    await begin();
    expect(pull).toHaveBeenCalledTimes(1);
    nowMs += 60_000;
    await begin();
    expect(pull).toHaveBeenCalledTimes(2);
    await store.close();
  });

  it('reads no rows of a snapshot whose keys another group owns', async () => {
    const store = await owned();
    const { made, read } = snapshots(store, { index: 9, term: 1 });
    void made.begin(GROUP, 1, 'n2');
    await until(() => !made.isInstalling(GROUP));
    expect(read()).toBe(1);
    await store.close();
  });

  it('is one of at most four transfers when a source becomes available for many', async () => {
    const { store } = await follower(5);
    const sources: string[] = [];
    const timers: (() => void)[] = [];
    const pass = async (): Promise<void> => {
      for (const run of timers.splice(0)) run();
      for (let turn = 0; turn < 10; turn += 1) await Promise.resolve();
    };
    const { made, pull } = snapshots(
      store,
      { index: 9, term: 1 },
      () => new Promise(() => undefined),
      sources,
      {
        after: (_ms, run) => {
          timers.push(run);
          return { cancel: () => undefined };
        },
      },
    );
    for (let group = 11; group < 19; group += 1) void made.repair(group, 1);
    expect(pull).toHaveBeenCalledTimes(0);
    sources.push('n2');
    await pass();
    expect(pull).toHaveBeenCalledTimes(4);
    await pass();
    expect(pull).toHaveBeenCalledTimes(4);
    expect(made.groups.size).toBe(8);
    await store.close();
  });

  it('starts even though other installs are waiting for unavailable nodes', async () => {
    const { store, replica } = await follower(5);
    const { made, pull } = snapshots(store, { index: 3, term: 1 });
    for (let group = 11; group < 19; group += 1) void made.repair(group, 1);
    expect(made.groups.size).toBe(8);
    void made.begin(20, 1, 'n2');
    expect(made.offered(replica, offer(10, 1), 'n2')).toBe(true);
    expect(pull).toHaveBeenCalledTimes(2);
    await until(() => !made.isInstalling(GROUP));
    await store.close();
  });
});
