import { describe, expect, it, vi } from 'vitest';
import { RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import { lineKey, plainKey, prefixEnd } from '../../../proto/keys.js';
import { ENTRY_FORMAT_MAX } from '../../../proto/versions.js';
import { testEnv } from '../../../store/testing/world.js';
import { type DecodedEntry, decodeCommandEntry } from '../../../store/tickets/commands/command-entry.js';
import { NOT_AFTER_AHEAD_MS_MAX } from '../../../store/tickets/limits.js';
import { HOST_LIMITS } from '../node-config.js';
import { DigestTurn } from '../replica/digest-turn.js';
import type { CommandChecks } from './command-checks.js';
import { Proposals, type TicketReplica } from './proposals.js';

const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-01' };

const META = {
  range: { start: new Uint8Array(0), end: new Uint8Array(0) },
  epoch: { confVersion: 1, rangeVersion: 1 },
};
const NO_BLOCKERS = {
  blocker: () => undefined,
  spaceBlocker: () => undefined,
  rewrittenBytesMax: () => Infinity,
  recordsOrderChanges: () => false,
  levelBlocker: () => undefined,
  archiveBlocker: () => undefined,
  pausing: (_: unknown, entry: Uint8Array) => entry,
  payments: { confines: () => false, refusal() {} },
};

const buy = (sequence: number, maybeDone = false, notAfterMs = 1_000): pb.SequencedCommand =>
  new pb.SequencedCommand({
    sequence,
    routed: { maybeDone },
    command: pb.Command.encode({
      requestId: `order-${sequence}`,
      notAfterMs,
      purchase: {
        run: RUN,
        fromStop: 0,
        toStop: 1,
        fromStation: 'BJP',
        toStation: 'SHH',
        class: 'second',
        passengers: [{ passengerId: 'p1' }],
      },
    }).finish(),
  });

/** A leader whose run is sold out, and whose reads no follower confirms. */
function soldOut(queuedCommandsMax: number) {
  const reads: { ready(): void; failed(why: string): void }[] = [];
  const replica = {
    group: 2,
    isLeader: true,
    isCurrentLeader: true,
    applied: { index: 9, term: 2 },
    meta: { ...META },
    machine: {
      refusalWithoutLog: () => ({ refusal: { reason: 'SOLD_OUT' }, unrecorded: true }),
      state: { timeMs: 0, forgottenMs: 0 },
    },
    readIndex: (read: { ready(): void; failed(why: string): void }) => reads.push(read),
    activate: () => {},
  };
  const checks = {
    ...NO_BLOCKERS,
    notLeader: () => new RailkvError('NOT_LEADER', 'another leads'),
    epochStale: () => new RailkvError('EPOCH_STALE', 'it is elsewhere'),
    commandFormat: () => 1,
    latestMs: () => 0,
  } as unknown as CommandChecks;
  const limits = { ...HOST_LIMITS, queuedCommandsMax };
  const proposals = new Proposals(replica as unknown as TicketReplica, testEnv(), limits, checks);
  const outcomes: pb.Outcome.$Properties[] = [];
  const submit = (sequence: number, maybeDone = false): void =>
    proposals.submit({
      caller: 'tests',
      seller: '',
      role: 'buyer',
      commands: [buy(sequence, maybeDone)],
      deadlineMs: Number.POSITIVE_INFINITY,
      reply: (part) => outcomes.push(...part),
    });
  return { replica, proposals, checks, reads, outcomes, submit };
}

describe('refusals from memory', () => {
  it('count against the queue limit while they wait for a ReadIndex round', async () => {
    const { proposals, reads, outcomes, submit } = soldOut(2);
    for (const sequence of [1, 2, 3]) submit(sequence);
    await Promise.resolve();
    expect(outcomes).toMatchObject([{ sequence: 3, failure: { reason: 'SERVER_BUSY' } }]);
    expect(proposals.size).toBe(2);
    for (const read of reads) read.ready();
    expect(outcomes.slice(1)).toMatchObject([
      { sequence: 1, answer: { refusal: { reason: 'SOLD_OUT' } } },
      { sequence: 2, answer: { refusal: { reason: 'SOLD_OUT' } } },
    ]);
    expect(proposals.size).toBe(0);
    submit(4);
    expect(reads).toHaveLength(3);
  });

  it('are not used for a command that may have run, or for a duplicate of a pending one', () => {
    const { proposals, reads, outcomes, submit } = soldOut(3);
    submit(1, true);
    submit(1);
    expect(reads).toEqual([]);
    expect(outcomes).toEqual([]);
    expect(proposals.size).toBe(2);
  });

  it('are still used for other request ids while commands are pending', () => {
    const { reads, outcomes, submit } = soldOut(3);
    submit(1, true);
    submit(2);
    for (const read of reads) read.ready();
    expect(outcomes).toMatchObject([{ sequence: 2, answer: { refusal: { reason: 'SOLD_OUT' } } }]);
  });

  it('are abandoned if a duplicate of the command was queued for the log meanwhile', () => {
    const { proposals, reads, outcomes, submit } = soldOut(3);
    submit(1);
    submit(1, true);
    for (const read of reads) read.ready();
    expect(outcomes).toEqual([]);
    expect(proposals.size).toBe(2);
  });

  it('redirect to the new leader if the leadership was lost during their round', () => {
    const { replica, proposals, reads, outcomes, submit } = soldOut(3);
    submit(1);
    replica.isLeader = false;
    replica.isCurrentLeader = false;
    for (const read of reads) read.ready();
    expect(outcomes).toMatchObject([{ sequence: 1, failure: { reason: 'NOT_LEADER' } }]);
    expect(proposals.size).toBe(0);
  });
});

describe('a command', () => {
  it('outside the range of the group is refused as stale, though it names no range version', async () => {
    const { replica, proposals, reads, outcomes, submit } = soldOut(3);
    replica.meta.range = {
      start: Uint8Array.from(lineKey('huning')),
      end: Uint8Array.from(prefixEnd(lineKey('huning'))),
    };
    submit(1);
    submit(2, true);
    await Promise.resolve();
    expect(outcomes).toMatchObject([
      { sequence: 1, failure: { reason: 'EPOCH_STALE' } },
      { sequence: 2, failure: { reason: 'EPOCH_STALE' } },
    ]);
    expect([reads.length, proposals.size]).toEqual([0, 0]);
  });
});

describe('a GetOutcome command', () => {
  it('is rejected while the cluster level is unknown, or if its notAfter is too far ahead', async () => {
    const replica = {
      group: 2,
      isLeader: true,
      meta: { ...META },
      machine: { state: { timeMs: 9_000_000_000_000 } },
      activate: () => {},
    };
    const checks = NO_BLOCKERS as unknown as CommandChecks;
    const proposals = new Proposals(replica as unknown as TicketReplica, testEnv(), HOST_LIMITS, checks);
    const ask = async (askedNotAfterMs: number): Promise<string> => {
      const outcomes: pb.Outcome.$Properties[] = [];
      const getOutcome = { run: RUN, askedRequestId: 'x', askedNotAfterMs };
      const command = pb.Command.encode({ requestId: 'q', notAfterMs: 1_000, getOutcome }).finish();
      const deadlineMs = Number.POSITIVE_INFINITY;
      const reply = (part: readonly pb.Outcome.$Properties[]) => outcomes.push(...part);
      const commands = [{ sequence: 1, command }];
      proposals.submit({ caller: 'a', seller: '', role: 'buyer', commands, deadlineMs, reply });
      await Promise.resolve();
      return outcomes[0]?.failure?.reason ?? 'taken';
    };
    const latest = 9_000_000_000_000 + 15 * 60_000;
    expect(await ask(latest + 1)).toBe('INVALID_REQUEST');
    expect(await ask(latest)).toBe('taken');
    expect(proposals.size).toBe(1);
  });
});

describe('an entry', () => {
  /** A leader with one purchase to propose, whose group is due to name a digest. */
  const leading = (seller = '', notAfterMs = 1_000) => {
    const entries: DecodedEntry[] = [];
    const digestTurn = new DigestTurn({ monotonicMs: () => 0 }, HOST_LIMITS);
    digestTurn.applied(HOST_LIMITS.digestLogBytes);
    const log = { answer: 'ok' };
    const replica = {
      group: 2,
      isLeader: true,
      isCurrentLeader: true,
      inFlight: { unapplied: 0 },
      meta: { ...META },
      machine: { refusalWithoutLog: () => undefined, state: { notifiesAll: false } },
      activate: () => {},
      digestTurn,
      joinRound: () => true,
      waitsForCut: () => false,
      waitsForCheckpoint: () => false,
      isNodeBusy: false,
      propose: (data: Uint8Array, _waiter?: unknown, _isLazy?: boolean) => {
        if (log.answer === 'ok') entries.push(decodeCommandEntry(data)!);
        return log.answer;
      },
    };
    const checks = {
      ...NO_BLOCKERS,
      commandFormat: () => ENTRY_FORMAT_MAX,
      latestMs: () => 10_000,
    } as unknown as CommandChecks;
    const proposals = new Proposals(replica as unknown as TicketReplica, testEnv(), HOST_LIMITS, checks);
    const submit = (sequence: number, maybeDone = false): void =>
      proposals.submit({
        caller: 'alice',
        seller,
        role: 'seller',
        commands: [buy(sequence, maybeDone, sequence === 1 ? notAfterMs : undefined)],
        deadlineMs: Number.POSITIVE_INFINITY,
        reply: () => {},
      });
    submit(1);
    return { log, replica, proposals, submit, entries };
  };

  it('is proposed immediately if none is in flight, and otherwise when many commands wait or that one is applied', () => {
    const { replica, proposals, submit, entries } = leading();
    const sizes = (): number[] => {
      proposals.offer();
      return entries.map(({ commands }) => commands.length);
    };
    expect(sizes()).toEqual([1]);
    replica.inFlight.unapplied = 1;
    for (let sequence = 2; sequence < 65; sequence += 1) submit(sequence);
    expect(sizes()).toEqual([1]);
    submit(65);
    expect(sizes()).toEqual([1, 64]);
    submit(66);
    expect(sizes()).toEqual([1, 64]);
    replica.inFlight.unapplied = 0;
    expect(sizes()).toEqual([1, 64, 1]);
  });

  it.each([
    [7, false, false],
    [8, false, true],
    [8, true, false],
  ])('with %i commands on plain keys (busy node: %s) is lazy: %s', (count, isNodeBusy, isLazy) => {
    const { proposals, replica } = leading();
    proposals.offer();
    replica.meta.range = { start: Uint8Array.from(plainKey('')), end: new Uint8Array(0) };
    replica.isNodeBusy = isNodeBusy;
    const propose = vi.spyOn(replica, 'propose');
    const commands = Array.from({ length: count }, (_, sequence) => {
      const put = { requestId: `put-${sequence}`, notAfterMs: 1_000, kvPut: { key: 'k' } };
      return new pb.SequencedCommand({ sequence, command: pb.Command.encode(put).finish() });
    });
    const deadlineMs = Number.POSITIVE_INFINITY;
    proposals.submit({ caller: 'alice', seller: '', role: 'keys', commands, deadlineMs, reply: () => {} });
    proposals.offer();
    expect(propose.mock.calls.map((call) => call[2])).toEqual([isLazy]);
  });

  it('records the seller beside the buyer, for audits', () => {
    for (const seller of ['kiosk-7', '']) {
      const { proposals, replica } = leading(seller);
      const propose = vi.spyOn(replica, 'propose');
      proposals.offer();
      const { purchases } = pb.CommandEntry.decode(propose.mock.calls[0]![0]);
      expect(purchases?.buyers).toMatchObject([{ caller: 'alice', seller }]);
    }
  });

  it('flags request ids that may have been sent before', () => {
    const { proposals, submit, entries } = leading();
    submit(2, true);
    proposals.offer();
    expect(entries.flatMap(({ commands }) => commands.map(({ maybeDone }) => maybeDone))).toEqual([
      false,
      true,
    ]);
  });

  it("may set the group's time back only if a client's clock agrees with the leader's", () => {
    const bound = (notAfterMs: number, hasTimelyCommand = false): number | undefined => {
      const { proposals, submit, entries } = leading('', notAfterMs);
      if (hasTimelyCommand) submit(2);
      proposals.offer();
      return entries[0]?.latestMs;
    };
    expect(bound(NOT_AFTER_AHEAD_MS_MAX)).toBe(10_000);
    expect(bound(NOT_AFTER_AHEAD_MS_MAX + 1)).toBe(0);
    expect(bound(NOT_AFTER_AHEAD_MS_MAX + 1, true)).toBe(10_000);
  });

  it('is marked as a digest point once, even if the first proposal was rejected', () => {
    const { log, proposals, submit, entries } = leading();
    log.answer = 'busy';
    proposals.offer();
    expect(entries).toEqual([]);
    log.answer = 'ok';
    proposals.offer();
    submit(2);
    proposals.offer();
    expect(entries.map(({ nameDigest }) => nameDigest)).toEqual([true, false]);
  });
});

it("a full queue takes a bounded number of the services' settlements, and nothing else", async () => {
  const { proposals, outcomes, submit } = soldOut(8);
  const send = (role: 'service' | 'buyer', commands: pb.SequencedCommand.$Properties[]): void =>
    proposals.submit({
      caller: 'tests',
      seller: '',
      role,
      commands: commands.map((each) => new pb.SequencedCommand(each)),
      deadlineMs: Infinity,
      reply: (part) => outcomes.push(...part),
    });
  const confirm = (sequence: number): pb.SequencedCommand.$Properties => {
    const command = {
      requestId: `c-${sequence}`,
      notAfterMs: 1_000,
      confirm: { order: { run: RUN, orderId: 'o' } },
    };
    return { sequence, command: pb.Command.encode(command).finish() };
  };
  // The last batch of sales overshoots the limit by more than the reserve.
  send(
    'buyer',
    Array.from({ length: 12 }, (_, at) => buy(at, true)),
  );
  send('buyer', [confirm(20)]);
  send('service', [buy(21), confirm(22), confirm(23), confirm(24)]);
  send('service', [confirm(25)]);
  submit(26);
  await Promise.resolve();
  expect(outcomes).toMatchObject(
    [20, 21, 24, 25, 26].map((sequence) => ({ sequence, failure: { reason: 'SERVER_BUSY' } })),
  );
  expect(proposals.size).toBe(14);
});
