import { describe, expect, test } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { plainKey, SPACE_PLAIN } from '../../proto/keys.js';
import { KV, TICKETS } from '../../proto/services.js';
import { addressOf, NODES } from '../testing/fake-cluster.js';
import { type TestClient, testClient } from '../testing/test-client.js';

async function withKeys(): Promise<TestClient> {
  const client = await testClient();
  client.cluster.answer(KV.get, ({ routed }, address) => ({
    found: true,
    value: Buffer.from(address),
    asOf: { position: { group: routed?.group ?? 0, index: 10 }, ageMs: 5, nodeId: address },
  }));
  return client;
}

/** Who was asked by each read, in order. */
function asked({ cluster }: TestClient): string[] {
  return cluster.calls.filter(({ path }) => path === KV.get.path).map(({ address }) => address);
}

function readOptions({ cluster }: TestClient): pb.ReadOptions.$Properties[] {
  return cluster.calls
    .filter(({ path }) => path === KV.get.path)
    .map(({ request }) => (request as pb.KvGetRequest).read ?? {});
}

/** Moves the keys from 'm' on to group 9, and returns the route that group 1 had before. */
function splitAtM(cluster: TestClient['cluster']) {
  const whole = cluster.group(1).route;
  const cut = { confVersion: 1, rangeVersion: 2 };
  cluster.addGroup(9, plainKey('m'), Uint8Array.of(SPACE_PLAIN + 1), 'n1');
  cluster.group(9).route.epoch = cut;
  cluster.group(1).route = {
    ...whole,
    range: { start: whole.range?.start ?? null, end: plainKey('m') },
    epoch: cut,
  };
  return whole;
}

describe('a stale read', () => {
  test('uses the replicas round-robin and reports its age', async () => {
    const client = await withKeys();
    const { railkv, run } = client;
    const values = [];
    for (let n = 0; n < 6; n += 1) values.push(await run(railkv.kv.get('k', { read: 'stale' })));
    expect(new Set(asked(client))).toEqual(new Set(NODES.map(addressOf)));
    expect(values[0]?.asOf).toEqual({ group: 1, index: 10, ageMs: 5, nodeId: asked(client)[0] });
  });

  test('fails over when a replica is down, and avoids that replica for a while', async () => {
    const client = await withKeys();
    const { cluster, railkv, run } = client;
    cluster.down.add(addressOf('n2'));
    for (let n = 0; n < 6; n += 1) await run(railkv.kv.get('k', { read: 'stale' }));
    expect(asked(client).filter((address) => address === addressOf('n2'))).toHaveLength(1);
  });

  test('fails over when a replica does not respond', async () => {
    const client = await withKeys();
    const { clock, cluster, railkv, run } = client;
    cluster.answer(KV.get, (_request, address) =>
      address === addressOf('n1') ? ('silence' as never) : { found: false },
    );
    for (let n = 0; n < 3; n += 1) await run(railkv.kv.get('k', { read: 'stale' }));
    expect(asked(client)).toHaveLength(4);
    expect(clock.monotonicMs()).toBe(1_500);
  });
});

describe('a session read', () => {
  test('requires the highest position that this client has seen', async () => {
    const client = await withKeys();
    const { cluster, railkv, run } = client;
    await run(railkv.kv.get('k', { read: 'session' }));
    expect(readOptions(client)[0]).toMatchObject({ level: pb.ReadLevel.READ_LEVEL_SESSION });
    expect(readOptions(client)[0]?.minPosition ?? undefined).toBeUndefined();
    cluster.group(1).index = 41;
    await run(railkv.kv.put('k', 'v'));
    await run(railkv.kv.get('k', { read: 'session' }));
    expect(readOptions(client).at(-1)?.minPosition).toMatchObject({ group: 1, index: 42 });
  });

  test('is retried at the leader when a follower is too far behind', async () => {
    const client = await withKeys();
    const { cluster, railkv, run } = client;
    await run(railkv.kv.put('k', 'v')); // the client learns who leads
    cluster.answer(KV.get, (_request, address) => {
      if (address !== addressOf('n1')) throw new RailkvError('READ_TOO_OLD', 'not applied yet');
      return { found: false };
    });
    for (let n = 0; n < 3; n += 1) await run(railkv.kv.get('k', { read: 'session' }));
    expect(asked(client).length).toBeLessThanOrEqual(6);
  });

  test('requires of the child of a split the position seen of its parent', async () => {
    const client = await withKeys();
    const { cluster, railkv, run } = client;
    cluster.group(1).index = 41;
    await run(railkv.kv.put('m', 'v'));
    cluster.addGroup(9, plainKey('m'), Uint8Array.of(SPACE_PLAIN + 1), 'n1');
    cluster.group(9).route.epoch = { confVersion: 1, rangeVersion: 2 };
    cluster.group(9).index = 42;
    const parent = cluster.group(1).route;
    cluster.group(1).route = {
      ...parent,
      range: { start: parent.range?.start ?? null, end: plainKey('m') },
      epoch: { confVersion: 1, rangeVersion: 2 },
    };
    await run(railkv.kv.put('m', 'w'));
    cluster.group(9).index = 60;
    await run(railkv.kv.get('m', { read: 'session' }));
    expect(readOptions(client).at(-1)?.minPosition).toMatchObject({ group: 9, index: 43 });
  });

  test('becomes linearizable when only a route from before a split is available', async () => {
    const client = await withKeys();
    const { cluster, railkv, run } = client;
    const whole = splitAtM(cluster);
    await run(Promise.all([railkv.kv.put('a', 'v'), railkv.kv.put('m', 'w')]));
    // Both ranges have moved off the node that the client asks, and the node that it asks for routes does not know of the split.
    cluster.groups.delete(9);
    cluster.group(1).route = whole;
    cluster.answer(KV.get, ({ routed }) => {
      if (routed?.epoch?.rangeVersion === 2) throw new RailkvError('GROUP_NOT_FOUND', 'it is not here');
      return { found: false, asOf: { position: { group: 1, index: 11 }, ageMs: 5, nodeId: 'n1' } };
    });
    await run(
      Promise.all([railkv.kv.get('a', { read: 'session' }), railkv.kv.get('m', { read: 'session' })]),
    );
    const linearizable = pb.ReadLevel.READ_LEVEL_LINEARIZABLE;
    expect(
      readOptions(client)
        .slice(-2)
        .map(({ level }) => level),
    ).toEqual([linearizable, linearizable]);
    await run(railkv.kv.get('b', { read: 'stale' }));
    expect(readOptions(client).at(-1)?.level).toBe(pb.ReadLevel.READ_LEVEL_STALE);
  });

  test('becomes linearizable when a scan on an old route covers keys written after a split', async () => {
    const { cluster, railkv, run } = await withKeys();
    const whole = splitAtM(cluster);
    await run(railkv.kv.put('m', 'w'));
    cluster.groups.delete(9);
    cluster.group(1).route = whole;
    const asOf = { position: { group: 1, index: 11 } };
    cluster.answer(KV.get, ({ routed }) => {
      if (routed?.group === 9) throw new RailkvError('GROUP_NOT_FOUND', 'it is not here');
      return { found: false, asOf };
    });
    await run(railkv.kv.get('m', { read: 'stale' })); // replaces the newer route with the older one
    const levels: unknown[] = [];
    cluster.answer(KV.scan, ({ read }) => {
      levels.push(read?.level);
      return { asOf };
    });
    await run(railkv.kv.scan({ from: 'a', read: 'session' })[Symbol.asyncIterator]().next());
    expect(levels).toEqual([pb.ReadLevel.READ_LEVEL_LINEARIZABLE]);
  });
});

describe('a linearizable read', () => {
  test('asks the leader first, when it is known', async () => {
    const client = await withKeys();
    const { cluster, railkv, run } = client;
    cluster.group(1).leader = 'n3';
    await run(railkv.kv.put('k', 'v'));
    for (let n = 0; n < 3; n += 1) await run(railkv.kv.get('k', { read: 'linearizable' }));
    expect(new Set(asked(client))).toEqual(new Set([addressOf('n3')]));
    expect(readOptions(client)[0]?.level).toBe(pb.ReadLevel.READ_LEVEL_LINEARIZABLE);
  });
});

test('a read without any response fails with the last reason, within its deadline', async () => {
  const { clock, cluster, railkv, run } = await withKeys();
  for (const node of NODES) cluster.down.add(addressOf(node));
  const read = railkv.kv.get('k', { timeoutMs: 3_000 });
  await expect(run(read)).rejects.toMatchObject({ reason: 'UNREACHABLE' });
  expect(clock.monotonicMs()).toBeLessThanOrEqual(3_000);
});

test('an aborted read throws the reason of the signal', async () => {
  const { clock, cluster, railkv, run } = await withKeys();
  cluster.answer(KV.get, () => 'silence' as never);
  const controller = new AbortController();
  const reason = new Error('the page was left');
  clock.after(30, () => controller.abort(reason));
  await expect(run(railkv.kv.get('k', { signal: controller.signal }))).rejects.toBe(reason);
});

describe('a read of a group whose every node was replaced', () => {
  test('looks the route up again, although no old node is left to redirect it', async () => {
    const client = await withKeys();
    const { cluster, railkv, run } = client;
    const onlyOn = (nodeId: string, confVersion: number): void => {
      const group = cluster.group(1);
      group.leader = nodeId;
      group.route = {
        ...group.route,
        replicas: [{ replicaId: confVersion, nodeId }],
        epoch: { confVersion, rangeVersion: 1 },
      };
    };
    onlyOn('n1', 1);
    await run(railkv.kv.get('k'));
    onlyOn('n2', 2);
    cluster.down.add(addressOf('n1'));
    await run(railkv.kv.get('k'));
    expect(asked(client).at(-1)).toBe(addressOf('n2'));
  });
});

test('a leader that does not answer is not asked again by the next short read', async () => {
  const client = await withKeys();
  const { cluster, railkv, run } = client;
  await run(railkv.kv.put('k', 'v')); // n1 leads
  const isSilent = (address: string): boolean => address === addressOf('n1');
  cluster.answer(KV.get, (_request, address) =>
    isSilent(address) ? ('silence' as never) : { found: true, value: Buffer.from('v') },
  );
  const read = () => run(railkv.kv.get('k', { read: 'linearizable', timeoutMs: 500 }));
  await expect(read()).rejects.toMatchObject({ reason: 'DEADLINE_EXCEEDED' });
  expect(await read()).toBeDefined();
});

describe('the route from a split is looked up again', () => {
  /** Reads from a group that has moved since its split, and returns the number of refusals by its former replicas. */
  async function refusals(refuse: (address: string, moved: pb.Route) => RailkvError): Promise<number> {
    const client = await withKeys();
    const { cluster, railkv, run } = client;
    const routeAt = (confVersion: number) =>
      new pb.Route({ ...cluster.group(1).route, epoch: { confVersion, rangeVersion: 2 } });
    await run(railkv.kv.get('k', { read: 'stale' }));
    cluster.group(1).route = routeAt(2);
    cluster.answer(KV.get, ({ routed }, address) => {
      if (routed?.epoch?.rangeVersion === 1)
        throw new RailkvError('EPOCH_STALE', 'it was split', { routes: [routeAt(1)] });
      if (routed?.epoch?.confVersion === 2) return { found: false };
      throw refuse(address, routeAt(2));
    });
    await run(railkv.kv.get('k', { read: 'stale', timeoutMs: 10_000 }));
    return asked(client).slice(2, -1).length;
  }
  const missing = (...routes: pb.Route[]) => new RailkvError('GROUP_NOT_FOUND', 'it is not here', { routes });

  test('once a node knows newer members', async () => {
    expect(await refusals((_, moved) => missing(moved))).toBe(1);
  });

  test('once every replica lacks the group', async () => {
    expect(await refusals(() => missing())).toBe(3);
  });

  test('after some seconds if the last replica is corrupt', async () => {
    const corrupt = new RailkvError('REPLICA_DAMAGED', 'it is corrupt');
    expect(await refusals((address) => (address === addressOf('n3') ? corrupt : missing()))).toBeGreaterThan(
      3,
    );
  });
});

test('a preview gives one node ten seconds, because another attempt would begin again', async () => {
  const { cluster, railkv, clock } = await testClient();
  cluster.addLine('jinghu', 2, 'n1');
  cluster.answer(TICKETS.previewAmend, () => 'silence' as never);
  const run = { line: 'jinghu', train: 'G1', date: '2026-12-01' };
  railkv.tickets.previewCancelRun({ run, reason: 'Storm' }).catch(() => {});
  const attempts = () => cluster.calls.filter(({ path }) => path === TICKETS.previewAmend.path).length;
  await clock.advance(9_000);
  expect(attempts()).toBe(1);
  await clock.advance(2_000);
  expect(attempts()).toBe(2);
});
