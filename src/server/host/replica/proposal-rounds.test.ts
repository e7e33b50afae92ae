import { describe, expect, it } from 'vitest';
import { ProposalRounds } from './proposal-rounds.js';

interface Group {
  readonly applied: { index: number; term: number };
  readonly inFlight: { size: number; unapplied: number };
}

const groups = (length: number): Group[] =>
  Array.from({ length }, () => ({ applied: { index: 1, term: 1 }, inFlight: { size: 0, unapplied: 0 } }));

/** The part of a group host that rounds depend on, with a clock that the test moves. */
class Host {
  nowMs = 0;
  /** When each round was proposed, and by how many groups. */
  readonly proposed: [atMs: number, groups: number][] = [];
  readonly rounds: ProposalRounds<Group>;
  readonly timers = new Map<() => void, number>();
  #woken: Group[] = [];

  constructor(intervalMsMax = 60) {
    const after = (delayMs: number, run: () => void) => {
      this.timers.set(run, this.nowMs + delayMs);
      return { cancel: () => void this.timers.delete(run) };
    };
    this.rounds = new ProposalRounds({ monotonicMs: () => this.nowMs, after }, intervalMsMax, (group) =>
      this.#woken.push(group),
    );
  }

  /** One turn in which these groups have commands, and further turns while groups are woken. */
  offer(...offering: Group[]): void {
    const joined = offering.filter((group) => this.rounds.join(group));
    for (const group of joined) group.inFlight.unapplied = 1;
    this.rounds.endTurn();
    if (joined.length > 0) this.proposed.push([this.nowMs, joined.length]);
    if (this.#woken.length > 0) this.offer(...this.#woken.splice(0));
  }

  apply(...applying: Group[]): void {
    for (const { applied, inFlight } of applying) {
      applied.index += 1;
      inFlight.unapplied = 0;
    }
    this.offer();
  }

  runTo(untilMs: number): void {
    while (this.nowMs < untilMs) {
      this.nowMs += 1;
      for (const [run, dueMs] of this.timers)
        if (dueMs <= this.nowMs && this.timers.delete(run)) {
          run();
          this.offer(...this.#woken.splice(0));
        }
    }
  }
}

describe('rounds of proposals', () => {
  it('never delay a lone buyer, even one who changes lines', () => {
    const host = new Host();
    for (const group of groups(3)) {
      host.offer(group);
      host.runTo(host.nowMs + 4);
      host.apply(group);
    }
    expect(host.proposed.flat()).toEqual([0, 1, 4, 1, 8, 1]);
    expect(host.timers.size).toBe(0);
  });

  it('gather the groups that get commands while a round is replicated', () => {
    const host = new Host();
    const [first, ...later] = groups(4);
    host.offer(first!);
    for (const group of later) {
      host.runTo(host.nowMs + 1);
      host.offer(group);
    }
    host.apply(first!);
    expect(host.proposed.flat()).toEqual([0, 1, 3, 3]);
  });

  it.each([
    { size: 2, tookMs: 7, nextMs: 8 },
    { size: 8, tookMs: 7, nextMs: 14 },
    { size: 100, tookMs: 7, nextMs: 14 },
    { size: 100, tookMs: 30, nextMs: 50 },
    { size: 100, tookMs: 55, nextMs: 60 },
  ])('follow a round of $size groups that took $tookMs ms at $nextMs ms', ({ size, tookMs, nextMs }) => {
    const host = new Host();
    const all = groups(size);
    host.offer(...all);
    host.runTo(tookMs);
    host.apply(...all);
    expect(host.rounds.busyForMs > 0).toBe(size > 2);
    host.offer(...all);
    host.runTo(100);
    expect(host.proposed.flat()).toEqual([0, size, nextMs, size]);
  });

  it('do not wait for a stuck group once another entry of the round is applied', () => {
    const host = new Host();
    const [stuck, healthy] = groups(2);
    host.offer(stuck!, healthy!);
    host.runTo(3);
    host.apply(healthy!);
    host.offer(healthy!);
    expect(host.proposed.flat()).toEqual([0, 2, 3, 1]);
  });

  it('wait no longer than the limit for a round whose only group is stuck', () => {
    const host = new Host();
    const [stuck, healthy] = groups(2);
    host.offer(stuck!);
    host.offer(healthy!);
    host.runTo(100);
    expect(host.proposed.flat()).toEqual([0, 1, 60, 1]);
  });

  it('end when their only leader has lost its entry', () => {
    const host = new Host();
    const [deposed, healthy] = groups(2);
    host.offer(deposed!);
    host.runTo(2);
    deposed!.inFlight.unapplied = 0;
    host.offer(healthy!);
    expect(host.proposed.flat()).toEqual([0, 1, 2, 1]);
  });

  it('delay no group when the limit is 0', () => {
    const host = new Host(0);
    host.offer(...groups(10));
    host.offer(...groups(1));
    expect(host.proposed.flat()).toEqual([0, 10, 0, 1]);
  });

  it('leave no timer behind when the host stops', () => {
    const host = new Host();
    for (const group of groups(2)) host.offer(group);
    expect(host.timers.size).toBe(1);
    host.rounds.stop();
    expect(host.timers.size).toBe(0);
  });
});
