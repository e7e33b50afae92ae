/** Tests that spreading the work on a large entry over several turns of the event loop changes only timing, and not results. */
import { expect, it, vi } from 'vitest';
import { pb } from '../../src/proto/index.js';
import type { Message } from '../../src/raft/message.js';
import { formatDigest } from '../../src/store/state/digest.js';
import { TicketMachine } from '../../src/store/tickets/ticket-machine.js';
import { TicketState } from '../../src/store/tickets/ticket-state.js';
import { purchase } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const WAVES = 6;
const BUYERS = 40;

/** Runs a sale with waves of buyers. Each wave starts while the previous one is still in progress. */
async function sale(longEntryBytes: number) {
  const { cluster, group } = await trainOnSale({ limits: { longEntryBytes } }, 50);
  const leader = await cluster.waitForLeader(group);
  const { nowMs } = cluster.time;
  const seats: (string | null | undefined)[] = [];
  for (let wave = 0; wave < WAVES; wave += 1) {
    const commands = Array.from({ length: BUYERS }, (_, at) => wave * BUYERS + at).map((sequence) => ({
      sequence,
      routed: { group },
      command: pb.Command.encode(purchase(nowMs, `order-${sequence}`)).finish(),
    }));
    const caller = { id: 'ann', role: 'operator' } as const;
    leader.services.tickets.executeBatch(
      caller,
      new pb.CommandBatch({ commands }),
      leader.clock.wallMs() + 10_000,
      (outcomes) => {
        for (const { answer } of outcomes) seats.push(answer?.order?.tickets?.[0]?.seat);
      },
    );
    await cluster.run(1);
  }
  await cluster.until(() => seats.length === WAVES * BUYERS, 'all are answered');
  await cluster.run(1_000);
  const digests = cluster.live().map((node) => {
    const replica = node.replica(group)!;
    replica.machine.flush();
    return formatDigest(replica.state.digest());
  });
  return { seats, digests };
}

it('a long entry sells the same seats as short ones, and leaves the same rows on every replica', async () => {
  const doDeferredWork = vi.spyOn(TicketMachine.prototype, 'doDeferredWork');
  const short = await sale(2 ** 30);
  expect(doDeferredWork).not.toHaveBeenCalled();
  const long = await sale(1);
  expect(doDeferredWork).toHaveBeenCalledWith(expect.any(Uint8Array));
  expect(new Set(long.seats).size).toBe(WAVES * BUYERS);
  expect(long.seats).toEqual(short.seats);
  for (const { digests } of [short, long]) expect(new Set(digests).size).toBe(1);
});

/**
 * Sets up a follower that has written one entry, while the appends of two more are held back. Each append reports that the
 * previous entry is committed. The test waits for the follower to apply entries, so the follower does not defer any.
 */
async function followerBehind() {
  const { cluster, group } = await trainOnSale({
    limits: { longEntryBytes: 1 },
    storeLimits: { batchBytesMax: 1 },
  });
  const leader = await cluster.waitForLeader(group);
  await cluster.run(200);
  const follower = cluster
    .live()
    .find((node) => node !== leader)!
    .replica(group)!;
  follower.whenApplied(Number.POSITIVE_INFINITY, () => {});
  const appends: Message[] = [];
  const receive = follower.receive.bind(follower);
  vi.spyOn(follower, 'receive').mockImplementation((message) => {
    if (message.entries.length > 0) appends.push(message);
  });
  for (const id of ['a', 'b', 'c']) await cluster.execute(group, purchase(cluster.time.nowMs, id));
  await cluster.until(() => appends.length === 3, 'all are sent');
  const deliver = (): void => receive(appends.shift()!, 0);
  deliver();
  await cluster.run(50);
  return { cluster, follower, deliver };
}

it('a long entry is applied one turn after the next entry was passed to the log', async () => {
  const { cluster, follower, deliver } = await followerBehind();
  const { index } = follower.applied;
  deliver();
  follower.pump();
  expect([follower.raft.commit, follower.applied.index]).toEqual([index + 1, index]);
  await cluster.run(0);
  expect(follower.applied.index).toBe(index + 1);
});

it('a long entry halts only the follower that cannot apply it, which then writes no later entries', async () => {
  const { cluster, follower, deliver } = await followerBehind();
  vi.spyOn(follower.machine as TicketMachine, 'apply').mockImplementation(() => {
    throw new Error('a row is broken');
  });
  deliver();
  follower.pump();
  deliver();
  const ready = vi.spyOn(follower.raft, 'ready');
  await cluster.run(200);
  expect([follower.closed, cluster.live().length]).toEqual([true, 3]);
  expect(ready).not.toHaveBeenCalled();
});

it('a long entry halts only the leader if its rows cannot be encoded after the responses', async () => {
  const { cluster, group } = await trainOnSale({ limits: { longEntryBytes: 1 } });
  const replica = (await cluster.waitForLeader(group)).replica(group)!;
  vi.spyOn(TicketState.prototype, 'flushWhatIsDue').mockImplementationOnce(() => {
    throw new Error('a row is broken');
  });
  await cluster.execute(group, purchase(cluster.time.nowMs, 'order-1'));
  await cluster.until(() => replica.closed, 'it halts');
  const { answer } = await cluster.execute(group, purchase(cluster.time.nowMs, 'order-2'));
  expect(answer?.order?.state).toBe('sold');
});
