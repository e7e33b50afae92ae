import { describe, expect, it } from 'vitest';
import { ReadRounds } from './read-rounds.js';

function rounds(answer: () => 'ok' | 'noLeader' = () => 'ok') {
  const asked: number[] = [];
  const told: string[] = [];
  const raft = {
    readIndex: (requestId: number) => {
      const result = answer();
      if (result === 'ok') asked.push(requestId);
      return result;
    },
  };
  const waiters: { readonly index: number; readonly run: () => void }[] = [];
  const whenApplied = (index: number, run: () => void) => {
    waiters.push({ index, run });
    return () => {};
  };
  const applied = (index: number): void => {
    for (const waiter of waiters) if (waiter.index <= index) waiter.run();
  };
  const reads = new ReadRounds(raft, { whenApplied }, { electionTicks: 3 });
  const add = (name: string, deadlineMs = 1_000): void =>
    reads.add({
      deadlineMs,
      ready: () => told.push(name),
      failed: () => told.push(`${name} failed`),
    });
  return { reads, applied, asked, told, add };
}

describe('read rounds', () => {
  it('serve all reads that were waiting at their start, once the read index is applied', () => {
    const { reads, applied, asked, told, add } = rounds();
    add('a');
    add('b');
    reads.begin();
    add('c');
    reads.begin();
    expect(asked).toEqual([1]);
    reads.confirmed({ requestId: 1, index: 9 });
    applied(8);
    expect(told).toEqual([]);
    applied(9);
    expect(told).toEqual(['a', 'b']);
    reads.begin();
    expect(asked).toEqual([1, 2]);
  });

  it('are repeated with a new id if no response arrives, and ignore the old response', () => {
    const { reads, applied, asked, told, add } = rounds();
    add('a');
    reads.begin();
    for (let tick = 0; tick < 4; tick += 1) reads.tick();
    reads.begin();
    expect(asked).toEqual([1, 2]);
    reads.confirmed({ requestId: 1, index: 5 });
    applied(100);
    expect(told).toEqual([]);
    reads.confirmed({ requestId: 2, index: 6 });
    applied(100);
    expect(told).toEqual(['a']);
  });

  it('wait for a leader, and fail at their own deadlines', () => {
    const { reads, told, add } = rounds(() => 'noLeader');
    add('early', 100);
    add('late', 900);
    reads.begin();
    reads.expire(500);
    expect(told).toEqual(['early failed']);
    expect(reads.size).toBe(1);
    reads.close('the replica is closed');
    expect(told).toEqual(['early failed', 'late failed']);
    expect(reads.size).toBe(0);
  });

  it('that the core dropped wait for the next round', () => {
    const { reads, asked, add } = rounds();
    add('a');
    reads.begin();
    reads.dropped(1);
    reads.begin();
    expect(asked).toEqual([1, 2]);
  });
});
