import { describe, expect, it } from 'vitest';
import { HOST_LIMITS } from '../node-config.js';
import { PeerLiveness } from './peer-liveness.js';

const beat = (wallMs = 0) => ({ wallMs });

/** What node n1 knows of its peers, asked at a moment of its monotonic clock; its wall clock reads the same unless it has stepped. */
function watching(tickMs = 100, isVoter?: (nodeId: string) => boolean) {
  const clock = { nowMs: 0, stepMs: 0 };
  const peers = new PeerLiveness(
    { nodeId: 'n1', limits: { ...HOST_LIMITS, tickMs } },
    { monotonicMs: () => clock.nowMs, wallMs: () => clock.nowMs + clock.stepMs },
    isVoter,
  );
  return (nowMs = 0, stepMs = 0): PeerLiveness => {
    Object.assign(clock, { nowMs, stepMs });
    return peers;
  };
}

describe('peer liveness', () => {
  it('reports once that a peer is unresponsive, and once that it is reachable again', () => {
    const peers = watching();
    expect(peers(0).onFrame('n2', 1, beat())).toBe('newIncarnation');
    expect(peers(500).sweep()).toEqual([]);
    expect(peers(1_000).sweep()).toEqual(['n2']);
    expect(peers(2_000).sweep()).toEqual([]);
    expect(peers(2_000).isReachable('n2')).toBe(false);
    expect(peers(2_500).onFrame('n2', 1, beat())).toBe('heardAgain');
    expect(peers(2_600).onFrame('n2', 1, beat())).toBeUndefined();
  });

  it('marks no peer unresponsive in a late tick, because frames may be unread', () => {
    const peers = watching();
    peers(0).onFrame('n2', 1, beat());
    peers(0).onFrame('n3', 1, beat());
    expect(peers(100).sweep()).toEqual([]);
    expect(peers(3_000).sweep()).toEqual([]);
    peers(3_010).onFrame('n2', 1, beat());
    expect(peers(3_100).sweep()).toEqual(['n3']);
  });

  it('reports an outage during its own stall by the gap in the heartbeats, and none if they only waited', () => {
    const peers = watching();
    for (const node of ['n2', 'n3']) peers(0).onFrame(node, 1, { ...beat(), sentMs: 100 });
    expect(peers(3_000).onFrame('n2', 1, { ...beat(), sentMs: 300 })).toBeUndefined();
    expect(peers(3_000).onFrame('n3', 1, { ...beat(), sentMs: 3_100 })).toBe('heardAgain');
  });

  it('does not blame itself for the slowness of its only peer in contact', () => {
    const peers = watching();
    for (let nowMs = 3_000; nowMs <= 20_000; nowMs += 500) {
      peers(nowMs).onFrame('n2', 1, { ...beat(), sentMs: nowMs, echoMs: nowMs - 2_000, quick: true });
      peers(nowMs).onFrame('n3', 1, { ...beat(), sentMs: nowMs, echoMs: 1, quick: false });
    }
    expect(peers(20_000).isSlowAlone()).toBe(false);
  });

  it('marks an exited peer unresponsive immediately, and reports it once', () => {
    const peers = watching();
    expect(peers(0).markExited('n2')).toBe(false);
    peers(0).onFrame('n2', 1, beat());
    expect(peers(50).markExited('n2')).toBe(true);
    expect(peers(60).markExited('n2')).toBe(false);
    expect(peers(60).isUnavailable('n2', 7)).toBe(true);
    expect(peers(1_100).sweep()).toEqual([]);
    expect(peers(1_200).onFrame('n2', 1, beat())).toBe('heardAgain');
  });

  it('bounds the send time of a frame by the last echo, not by its arrival', () => {
    const peers = watching();
    expect(peers(0).sentAfterMs('n2')).toBe(Number.NEGATIVE_INFINITY);
    peers(100).onFrame('n2', 4, { ...beat(), sentMs: 7_000 });
    expect(peers(100).sentAfterMs('n2')).toBe(Number.NEGATIVE_INFINITY);
    expect(peers(100).echoTo('n2')).toEqual({ heardMs: 7_000, heardIncarnation: 4 });
    peers(5_000).onFrame('n2', 4, { ...beat(), sentMs: 7_200, echoMs: 90 });
    expect(peers(5_000).sentAfterMs('n2')).toBe(90);
    peers(5_100).onFrame('n2', 5, { ...beat(), sentMs: 10 });
    expect(peers(5_100).sentAfterMs('n2')).toBe(Number.NEGATIVE_INFINITY);
    expect(peers(5_100).sentAfterMs('n1')).toBe(5_100);
  });

  it('does not echo the heartbeat of an earlier process to a restarted peer', () => {
    const peers = watching();
    peers(100).onFrame('n2', 4, { ...beat(), sentMs: 7_000_000 });
    expect(peers(200).onFrame('n2', 5)).toBe('newIncarnation');
    expect(peers(200).echoTo('n2')).toEqual({ heardMs: 0, heardIncarnation: 0 });
    expect(peers(200).sentAfterMs('n2')).toBe(Number.NEGATIVE_INFINITY);
    peers(300).onFrame('n2', 5, { ...beat(), sentMs: 10 });
    expect(peers(300).echoTo('n2')).toEqual({ heardMs: 10, heardIncarnation: 5 });
  });

  it('detects an unresponsive peer even if every tick is late', () => {
    const peers = watching();
    peers(0).onFrame('n2', 1, beat());
    expect(peers(100).sweep()).toEqual([]);
    expect(peers(900).sweep()).toEqual([]);
    expect(peers(1_700).sweep()).toEqual(['n2']);
  });

  it('considers the clock of a peer suspect if it differs from most others', () => {
    const peers = watching();
    peers(0).onFrame('n2', 1, beat(3_600_000));
    expect(peers(100).clocks.isPeerSuspect('n2')).toBe(true); // with only two clocks, either may be the wrong one
    peers(0).onFrame('n3', 1, beat());
    expect(peers(100).clocks.isPeerSuspect('n2')).toBe(true);
    expect(peers(100).clocks.isPeerSuspect('n3')).toBe(false);
    expect(peers(100, 3_600_000).clocks.isPeerSuspect('n2')).toBe(false); // we are the one that is wrong
    peers(0).onFrame('n4', 1, beat(-3_600_000));
    expect(peers(100).clocks.isPeerSuspect('n4')).toBe(true);
    expect(peers(100).clocks.isPeerSuspect('n3')).toBe(true); // of four clocks only two agree
  });

  it('does not count a peer as reachable for a frame of an older incarnation', () => {
    const peers = watching();
    peers(0).onFrame('n2', 5, beat());
    peers(5_000).onFrame('n2', 4, beat());
    expect(peers(5_000).isReachable('n2')).toBe(false);
  });

  it('reports a restart that was faster than the liveness timeout', () => {
    const peers = watching();
    peers(0).onFrame('n2', 4, beat());
    expect(peers(100).onFrame('n2', 5, beat())).toBe('newIncarnation');
  });

  it('suspects our clock if it differs from more than half of the reachable peers', () => {
    const peers = watching();
    peers(0).onFrame('n2', 1, beat(60_000));
    peers(0).onFrame('n3', 1, beat(10));
    expect(peers(0).clocks.isOwnSuspect()).toBe(false);
    peers(0).onFrame('n3', 1, beat(-60_000));
    peers(0).onFrame('n3', 2, beat(-60_000));
    expect(peers(0).clocks.isOwnSuspect()).toBe(true);
    expect(peers(2_000).clocks.isOwnSuspect()).toBe(false);
  });

  it('counts a clock as agreeing only while its node is reachable', () => {
    const peers = watching();
    peers(0).onFrame('n2', 1, beat(0));
    expect(peers(500).clocks.agrees('n2')).toBe(true);
    expect(peers(500, 6_000).clocks.agrees('n2')).toBe(false);
    expect(peers(1_000).clocks.agrees('n2')).toBe(false);
    expect(peers(500).clocks.agrees('n3')).toBe(false);
  });

  it('is not misled by heartbeats that came late', () => {
    const peers = watching(1_000);
    peers(0).onFrame('n2', 1, beat(-20));
    for (let late = 1; late <= 5; late += 1) peers(late).onFrame('n2', 1, beat(-9_000));
    expect(peers(10).clocks.isOwnSuspect()).toBe(false);
  });

  it('suspects our clock as soon as it steps, before any new heartbeat', () => {
    const peers = watching();
    for (let beats = 0; beats < 8; beats += 1) peers(beats).onFrame('n2', 1, beat(beats));
    expect(peers(10).clocks.isOwnSuspect()).toBe(false);
    expect(peers(10, 3_600_000).clocks.isOwnSuspect()).toBe(true);
    expect(peers(10, -6_000).clocks.isOwnSuspect()).toBe(true);
  });

  it('suspects our clock if it steps while no peer is reachable', () => {
    const peers = watching();
    expect(peers(0, 60_000).clocks.isOwnSuspect()).toBe(false); // there is never a peer to compare with
    peers(0).onFrame('n2', 1, beat(0));
    expect(peers(20_000).clocks.isOwnSuspect()).toBe(false);
    expect(peers(20_000, 60_000).clocks.isOwnSuspect()).toBe(true);
  });

  it('accepts a step of our clock once it has been steady for longer than a leader outlives its peers', () => {
    const peers = watching();
    peers(0).onFrame('n2', 1, beat(0));
    for (let atMs = 20_000; atMs < 30_000; atMs += 100) peers(atMs, 60_000).sweep();
    for (let atMs = 30_000; atMs < 45_000; atMs += 100) peers(atMs, 120_000).sweep();
    expect(peers(44_900, 120_000).clocks.isOwnSuspect()).toBe(true);
    peers(45_000, 120_000).sweep();
    expect(peers(45_000, 120_000).clocks.isOwnSuspect()).toBe(false);
    peers(45_100, 120_000).onFrame('n2', 1, beat(45_100));
    expect(peers(45_100, 120_000).clocks.isOwnSuspect()).toBe(true);
  });

  it('lets a node that is no voter speak for our clock, but not against it', () => {
    const peers = watching(undefined, (nodeId) => nodeId === 'n2');
    peers(0).onFrame('n3', 1, beat(60_000));
    expect([peers(0).clocks.isOwnSuspect(), peers(0).clocks.disagrees('n3')]).toEqual([false, false]);
    peers(0).onFrame('n2', 1, beat(60_000));
    expect(peers(0).clocks.isOwnSuspect()).toBe(true);
    peers(0).onFrame('n4', 1, beat(0));
    expect(peers(0).clocks.isOwnSuspect()).toBe(false);
  });

  it('never doubts the clock of the only voter', () => {
    const peers = watching(undefined, () => false);
    peers(0).onFrame('n2', 1, beat(0));
    expect(peers(20_000, 60_000).clocks.isOwnSuspect()).toBe(false);
  });
});
