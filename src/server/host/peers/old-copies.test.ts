import { describe, expect, it } from 'vitest';
import { pb } from '../../../proto/index.js';
import { PEERS_FILE, PeerBootIds } from '../../../store/directory/peer-boot-ids.js';
import { SlotFile } from '../../../store/log/slot-file.js';
import { MemoryDisk } from '../../../store/memory/memory-disk.js';
import { testEnv } from '../../../store/testing/world.js';
import { OldCopies } from './old-copies.js';

/** Starts node n1 of three in its boot 3, whose id is 30 and whose log ends at batch 100. */
async function witness(disk = new MemoryDisk()) {
  const env = testEnv();
  const peerBootIds = await PeerBootIds.open(disk, env);
  const reachable = new Set<string>();
  const incarnations = new Map<string, number>();
  const closed: string[] = [];
  const identity = { cluster: 'c', node: 'n1', format: 1, incarnation: 3, bootIds: [30], starts: [90] };
  const copies = new OldCopies(
    {
      env,
      neighbours: { peers: ['n2', 'n3'] },
      liveness: {
        isReachable: (node) => reachable.has(node),
        incarnation: (node) => incarnations.get(node) ?? 0,
        forget: (node) => void incarnations.delete(node),
      },
      store: { identity, log: { syncedBatch: 100 }, peerBootIds },
    },
    { refuse: (node) => void closed.push(node) },
  );
  return { copies, env, reachable, incarnations, closed, disk, flush: () => peerBootIds.flush() };
}

const hello = (incarnation: number, [bootId, ...pastBootIds]: number[], more: pb.Hello.$Properties = {}) =>
  new pb.Hello({
    nodeId: 'n2',
    incarnation,
    life: bootId ?? 0,
    pastLives: pastBootIds,
    ...more,
  });

/** Returns a witness that has seen boot 5 of n2, with the id 77, sync batch 40. */
async function sawBatch40() {
  const node = await witness();
  node.copies.greet(hello(5, [77], { starts: [10], batch: 10 }));
  node.copies.takeHeartbeat('n2', 5, new pb.NodeHeartbeat({ batch: 40, joined: 5 }));
  return node;
}

/** Boot 6 of an image of n2 that was taken at batch 30. */
const IMAGE = { nodeId: 'n2', incarnation: 6, lives: [78, 77], starts: [30, 10], batch: 50 };
const fromImage = (joined: number) =>
  new pb.Hello(hello(6, [78, 77], { starts: [30, 10], batch: 50, joined }));
const fromThird = (...witnessed: pb.BootRecord.$Properties[]) =>
  new pb.Hello({
    ...hello(1, [11], { witnessed }),
    nodeId: 'n3',
  });

describe('a node that has seen the boot ids of a peer', () => {
  it('accepts no frame until the boot id of its sender is durable', async () => {
    const { copies, flush } = await witness();
    copies.greet(hello(5, [77]));
    expect(copies.admits('n2', 5)).toBe(false);
    await flush();
    expect(copies.admits('n2', 5)).toBe(true);
  });

  it('rejects an older incarnation with the remedy, and drops its frames', async () => {
    const { copies, incarnations, flush } = await witness();
    expect(copies.greet(hello(5, [77]))).toBeUndefined();
    incarnations.set('n2', 5);
    const refusal = copies.greet(hello(4, [76]));
    expect(refusal?.reason).toBe('OLD_COPY');
    expect(refusal?.message).toContain('newest data directory');
    await flush();
    expect([4, 5, 6].map((incarnation) => copies.admits('n2', incarnation))).toEqual([false, true, false]);
  });

  it('refuses another process with an incarnation that it has seen: a copy made while the node was stopped', async () => {
    const { copies } = await witness();
    expect(copies.greet(hello(5, [77]))).toBeUndefined();
    expect(copies.greet(hello(5, [77]))).toBeUndefined(); // the same one, dialling again
    expect(copies.greet(hello(5, [78]))?.reason).toBe('OLD_COPY');
    expect(copies.greet(hello(6, [79, 77]))).toBeUndefined();
    expect(copies.greet(hello(5, [77]))?.reason).toBe('OLD_COPY');
  });

  it('refuses an old copy that was started so often that its incarnation is higher', async () => {
    const { copies } = await witness();
    copies.greet(hello(5, [77, 76]));
    expect(copies.greet(hello(7, [91, 90, 89, 76]))?.reason).toBe('OLD_COPY');
    expect(copies.greet(hello(7, [91, 90, 77, 76]))).toBeUndefined();
  });

  it('accepts a Hello without comparable boot ids, from an older version or after many boots', async () => {
    const { copies } = await sawBatch40();
    expect(copies.greet(hello(6, [78]))).toBeUndefined();
    expect(copies.greet(hello(100, [500, 499, 498]))).toBeUndefined();
  });

  it('rejects an old disk image even after this node has restarted', async () => {
    const { disk, flush } = await sawBatch40();
    await flush();
    disk.crash();
    const { copies } = await witness(disk);
    expect(copies.greet(hello(5, [78]))?.reason).toBe('OLD_COPY');
    expect(copies.greet(fromImage(5))?.reason).toBe('OLD_COPY');
    expect(copies.greet(hello(5, [77]))).toBeUndefined();
  });
});

describe('a node that has seen the log of a peer advance', () => {
  it.each([
    [39, 'OLD_COPY'],
    [40, undefined],
    [41, undefined],
  ])('judges a boot that starts from batch %i as %s', async (start, reason) => {
    const { copies } = await sawBatch40();
    expect(copies.greet(hello(6, [78, 77], { starts: [start, 10] }))?.reason).toBe(reason);
  });

  it('refuses an image whose list of boots no longer has the one that it saw', async () => {
    const { copies } = await sawBatch40();
    const bootIds = Array.from({ length: 64 }, (_, at) => 1_000 + at);
    const endedAt = (batch: number) =>
      new pb.Hello(hello(105, bootIds, { starts: bootIds.map(() => batch), joined: 5 }));
    expect(copies.greet(endedAt(30))?.reason).toBe('OLD_COPY');
    expect(copies.greet(endedAt(40))).toBeUndefined();
  });

  it('accepts a Hello that was overtaken by a heartbeat of the same process', async () => {
    const { copies } = await sawBatch40();
    expect(copies.greet(hello(5, [77], { starts: [10], batch: 20 }))).toBeUndefined();
    expect(copies.heartbeatTo('n2')).toMatchObject({ heardLife: 77, heardBatch: 40 });
  });

  it('accepts a peer that was downgraded and upgraded, and so lost the ends of its earlier boots', async () => {
    const { copies } = await sawBatch40();
    expect(copies.greet(hello(7, [79, 78, 77], { starts: [45] }))).toBeUndefined();
  });

  it('makes the peers that accept it witnesses too', async () => {
    const { copies } = await witness();
    copies.greet(fromThird({ nodeId: 'n2', incarnation: 5, lives: [77], batch: 40, joined: 5 }));
    expect(copies.greet(fromImage(5))?.reason).toBe('OLD_COPY');
  });
});

describe('a witness of an old copy that has already voted', () => {
  it('stays apart from it and from its peers, without stopping either', async () => {
    const { copies } = await sawBatch40();
    expect(copies.greet(fromImage(6))?.reason).toBe('OTHER_COPY');
    expect(copies.greet(fromThird({ ...IMAGE, joined: 6 }))?.reason).toBe('OTHER_COPY');
    expect(['n2', 'n3'].map((peer) => copies.apartFrom(peer))).toEqual(['n2', 'n2']);
  });

  it('stops it if the witness reaches a majority, and tells that majority', async () => {
    const { copies, reachable } = await sawBatch40();
    reachable.add('n3');
    expect(copies.greet(fromImage(6))?.reason).toBe('OLD_COPY');
    const other = await witness();
    other.copies.greet(fromImage(6));
    await other.flush();
    other.copies.takeHeartbeat('n3', 1, new pb.NodeHeartbeat(copies.heartbeatTo('n3')));
    expect(other.closed).toEqual(['n2']);
    expect(other.copies.admits('n2', 6)).toBe(false);
    expect(other.copies.helloFields().witnessed).toMatchObject([{ incarnation: 5, batch: 40 }]);
  });
});

describe('an old copy that has already voted', () => {
  const knowsBatch = (batch: number) =>
    new pb.Hello(
      hello(5, [77], { witnessed: [{ nodeId: 'n1', incarnation: 2, lives: [20], batch, joined: 2 }] }),
    );

  it('refuses its witness too, which could otherwise pull state and snapshots from it', async () => {
    const { copies } = await witness();
    copies.joinedWith('n3');
    expect(copies.greet(knowsBatch(90))).toBeUndefined();
    expect(copies.greet(knowsBatch(91))?.reason).toBe('OTHER_COPY');
    expect(copies.apartFrom('n2')).toBe('n1');
  });
});

it('stays with a peer that saw another process of a former node while both ran release 0.6', async () => {
  const upgraded = async (bootId: number) => {
    const disk = new MemoryDisk();
    await SlotFile.create(disk, PEERS_FILE, Buffer.from(JSON.stringify([['n9', 5, bootId]])), 64 * 1024);
    return (await witness(disk)).copies;
  };
  const [one, other] = [await upgraded(77), await upgraded(78)];
  expect(one.greet(new pb.Hello({ ...other.helloFields(), nodeId: 'n3' }))).toBeUndefined();
});

describe('an old copy that has not voted', () => {
  it('keeps no nodes apart', async () => {
    const { copies } = await sawBatch40();
    expect(copies.greet(fromThird({ ...IMAGE, joined: 5 }))).toBeUndefined();
    expect(copies.greet(fromImage(5))?.reason).toBe('OLD_COPY');
  });

  it('does not lock out the newest directory', async () => {
    const { copies } = await witness();
    copies.greet(fromImage(5));
    expect(copies.greet(hello(6, [79, 77], { starts: [40, 10], joined: 5 }))).toBeUndefined();
  });
});

describe('a node that was reverted together with its memory', () => {
  it('stops when a peer echoes a batch beyond its own, and at every later start', async () => {
    const { copies, env, disk, flush } = await witness();
    expect(copies.takeHeartbeat('n2', 5, new pb.NodeHeartbeat({ heardLife: 30, heardBatch: 100 }))).toBe(
      true,
    );
    expect(copies.takeHeartbeat('n2', 5, new pb.NodeHeartbeat({ heardLife: 29, heardBatch: 101 }))).toBe(
      true,
    );
    expect(copies.takeHeartbeat('n2', 5, new pb.NodeHeartbeat({ heardLife: 30, heardBatch: 101 }))).toBe(
      false,
    );
    await flush();
    await flush();
    expect(env.fatals).toHaveLength(1);
    const again = await witness(disk);
    expect(again.copies.earlierRefusal).toContain('was reverted to a snapshot');
  });

  it('learns that from the handshake, before it accepts a frame', async () => {
    const { copies, flush } = await witness();
    copies.greet(hello(5, [77], { witnessed: [{ nodeId: 'n1', incarnation: 3, lives: [30], batch: 101 }] }));
    await flush();
    expect(copies.admits('n2', 5)).toBe(false);
  });
});

it('notes the refusal that a peer reports, without adopting or spreading its record, until the peer is back', async () => {
  const { copies } = await witness();
  expect(copies.greet(hello(5, [77], { oldCopy: true, batch: 9 }))?.reason).toBe('OLD_COPY');
  expect(copies.isRefused('n2')).toBe(true);
  expect(copies.helloFields().witnessed).toEqual([]);
  expect(copies.heartbeatTo('n3').refused).toEqual([]);
  expect(copies.greet(hello(5, [78]))).toBeUndefined();
  expect(copies.isRefused('n2')).toBe(false);
});

it('keeps the Hello of a large cluster within the headers of a call', async () => {
  const { copies } = await witness();
  const bootIds = Array.from({ length: 64 }, (_, at) => 2 ** 32 - at);
  for (let at = 2; at < 200; at += 1)
    copies.greet(
      new pb.Hello({ ...hello(99, bootIds, { starts: bootIds, batch: 2 ** 32 }), nodeId: `node-${at}` }),
    );
  expect(pb.Hello.encode(copies.helloFields()).finish().length).toBeLessThan(16_384);
});
