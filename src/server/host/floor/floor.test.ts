import { describe, expect, it, vi } from 'vitest';
import { pb } from '../../../proto/index.js';
import { VERSIONS } from '../../../proto/versions.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import { testEnv } from '../../../store/testing/world.js';
import { PeerVersions } from '../peers/peer-versions.js';
import { Floor, type FloorNode } from './floor.js';

const RELEASES = {
  '0.2': { protocolMin: 1, protocolMax: 3, level: 13 },
  '0.8': { protocolMin: 1, protocolMax: 5, level: 30 },
  '0.9': { protocolMin: 1, protocolMax: 5, level: 31 },
  '0.10': { protocolMin: 5, protocolMax: 6, level: 32 },
  current: VERSIONS,
};

/** Node n1 of three, which knows this cluster level. Level 0 means that it has not received the state of group 0. */
function nodeAt(level: number) {
  const time = { nowMs: 0 };
  const env = testEnv();
  env.clock.monotonicMs = () => time.nowMs;
  const nodes = () => ['n1', 'n2', 'n3'].map((node) => ({ node, state: 'active' }));
  const view = { level: level || 1, revision: level, nodes } as unknown as PlacementView;
  const reachable = new Set(['n1']);
  const replica = { isCurrentLeader: true, machine: { markedFormat: 0 } };
  const versions = new PeerVersions({ nodeId: 'n1', version: 'current', versions: VERSIONS }, env);
  const liveness = { isReachable: (node: string) => reachable.has(node) };
  const node = { env, view, liveness, registry: { tickets: () => ({ replica }) } };
  const floor = new Floor(node as unknown as FloorNode, versions);
  const greet = (nodeId: string, version: keyof typeof RELEASES) => {
    const hello = new pb.Hello({ nodeId, version, ...RELEASES[version] });
    const refusal = versions.check(hello, view) ?? versions.welcome(hello);
    if (refusal === undefined) reachable.add(nodeId);
    return refusal?.reason;
  };
  return { env, time, floor, replica, reachable, greet, raised: () => floor.raise(view)?.raiseLevel?.level };
}

describe('a cluster below the floor', () => {
  it('writes nothing, and rises as soon as all nodes run this release', () => {
    const { floor, greet, raised } = nodeAt(13);
    greet('n2', 'current');
    expect([floor.admits(2), floor.refusal().reason, raised()]).toEqual([false, 'NO_LEADER', undefined]);
    greet('n3', 'current');
    expect(raised()).toBe(32);
  });

  it('rises without a dead node, once a running one would have sent its handshake', () => {
    const { time, greet, raised } = nodeAt(31);
    greet('n2', 'current');
    time.nowMs = 15_000;
    expect(raised()).toBe(32);
  });

  it.each(['0.2', '0.8', '0.9'] as const)(
    'neither rises nor ends the process while a node runs %s',
    (release) => {
      const { time, floor, greet, raised } = nodeAt(RELEASES[release].level);
      greet('n2', 'current');
      time.nowMs = 60_000;
      expect([greet('n3', release), raised()]).toEqual(['PROTOCOL', undefined]);
      expect(floor.blocker()).toContain('which runs on n3: stop all nodes');
      expect(floor.isShutOut).toBe(true);
      greet('n3', 'current');
      expect([floor.isShutOut, raised()]).toEqual([false, 32]);
    },
  );

  it('leaves the leadership to release 0.10 while that runs', () => {
    const { time, floor, reachable, greet, raised } = nodeAt(31);
    time.nowMs = 60_000;
    expect([greet('n2', '0.10'), floor.yieldsLeadership, raised()]).toEqual([undefined, true, undefined]);
    expect(floor.blocker()).toContain('railkv level release');
    reachable.delete('n2');
    expect([floor.yieldsLeadership, raised()]).toEqual([false, 32]);
  });

  it('logs the next step once', () => {
    const { env, floor, greet } = nodeAt(31);
    const warn = vi.spyOn(env.log, 'warn');
    greet('n2', '0.10');
    floor.sweep();
    floor.sweep();
    expect(warn.mock.calls).toEqual([
      [{ reason: expect.stringContaining('railkv level release') }, expect.any(String)],
    ]);
  });
});

describe('a cluster at the floor', () => {
  it('ends the process of an older node that returns, and works beside release 0.10', () => {
    const { floor, greet } = nodeAt(32);
    expect([greet('n2', '0.2'), greet('n2', '0.9'), greet('n3', '0.10')]).toEqual([
      'TOO_OLD',
      'TOO_OLD',
      undefined,
    ]);
    expect([floor.blocker(), floor.yieldsLeadership, floor.entryFormat(2)]).toEqual([undefined, false, 23]);
  });

  it("lets a restarted leader write its group's newest format, once it has applied the whole log", () => {
    const { floor, replica } = nodeAt(0);
    expect(floor.admits(2)).toBe(false);
    replica.machine.markedFormat = 24;
    expect(floor.entryFormat(2)).toBe(24);
    replica.isCurrentLeader = false;
    expect(floor.admits(2)).toBe(false);
  });
});
