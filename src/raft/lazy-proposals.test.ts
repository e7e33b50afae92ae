import { describe, expect, it } from 'vitest';
import { Solo } from './testing/solo.js';

function leader(): Solo {
  const solo = new Solo(undefined, { heartbeatTick: 2 });
  solo.lead();
  return solo;
}

/** Commits a lazy proposal, and discards the appends that carried it. */
function commit(solo: Solo, followers = [2, 3]): number {
  solo.node.propose([Uint8Array.of(1)], true);
  solo.settle();
  solo.sent();
  for (const id of followers) solo.ack(id);
  expect(solo.node.commit).toBe(solo.node.lastIndex);
  return solo.node.commit;
}

describe('a lazy proposal', () => {
  it('is reported as committed only when the host asks for that', () => {
    const solo = leader();
    const index = commit(solo);
    expect([solo.sent(), solo.node.hasUnannouncedCommit]).toEqual([[], true]);
    solo.node.announceCommit();
    expect(solo.sent()).toMatchObject([2, 3].map((to) => ({ type: 'app', to, commit: index })));
    expect(solo.node.hasUnannouncedCommit).toBe(false);
  });

  it('postpones the heartbeat, which then carries the commit index', () => {
    const solo = leader();
    solo.tick();
    const index = commit(solo);
    solo.tick();
    expect(solo.sent()).toEqual([]);
    solo.tick();
    expect(solo.sent('heartbeat')).toMatchObject([{ commit: index }, { commit: index }]);
    expect(solo.node.hasUnannouncedCommit).toBe(false);
  });

  it('does not postpone the heartbeat while a follower lags', () => {
    const solo = leader();
    commit(solo, [2]);
    solo.tick();
    commit(solo, [2]);
    solo.tick();
    expect(solo.sent('heartbeat')).toHaveLength(2);
  });

  it('does not delay the commit index of an earlier proposal that is not lazy', () => {
    const solo = leader();
    solo.propose('split');
    const index = commit(solo);
    expect(solo.sent('app')).toMatchObject([{ commit: index }, { commit: index }]);
  });

  it('is reported immediately to a follower that serves reads, until the next quorum check', () => {
    const solo = leader();
    const first = commit(solo);
    solo.step('readIndex', 3, { term: 0, readPosition: 1 });
    expect(solo.sent('app')).toMatchObject([{ to: 3, commit: first }]);
    const second = commit(solo);
    expect(solo.sent('app')).toMatchObject([{ to: 3, commit: second }]);
    solo.tick(10);
    commit(solo);
    expect(solo.sent('app')).toEqual([]);
  });
});
