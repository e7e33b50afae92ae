/**
 * Tests batching proposals into rounds, on whole nodes in virtual time. Rounds change how many commands share a log entry, but
 * not what is sold.
 */
import { expect, it, onTestFinished, vi } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { OutgoingFrames } from '../../src/server/host/replica/outgoing-frames.js';
import { ProposalRounds } from '../../src/server/host/replica/proposal-rounds.js';
import { Cluster } from '../sim/cluster.js';
import { lineEntry, publish, purchase, RUN } from '../sim/sample-commands.js';

const LINES = 24;
const PURCHASES_A_BUYER = 20;

/** Runs a sale in which each buyer cycles through the railway lines, and buys again as soon as it gets a response. */
async function sale(roundMsMax: number, buyers: number) {
  const purchases = buyers * PURCHASES_A_BUYER;
  const cluster = await Cluster.start({ seed: 1, limits: { roundMsMax } });
  const runs = Array.from({ length: LINES }, (_, at) => ({ ...RUN, line: `line-${at}` }));
  const groups = await cluster.registerLines(runs.map(({ line }) => lineEntry(line)));
  for (const [at, group] of groups.entries())
    await cluster.execute(group, publish(cluster.time.nowMs, runs[at], 20));
  const leaders = groups.map((group) => cluster.leaderOf(group)!);
  const entries = (): number =>
    groups.reduce((sum, group, at) => sum + leaders[at]!.replica(group)!.applied.index, 0);
  const entriesBefore = entries();
  const seats = new Set<string>();
  const joins = vi.spyOn(ProposalRounds.prototype, 'join').mockClear();
  const sent = vi.spyOn(OutgoingFrames.prototype, 'add').mockClear();
  onTestFinished(() => sent.mockRestore());
  let asked = 0;
  let answered = 0;
  const buy = (): void => {
    if (asked === purchases) return;
    const at = asked % LINES;
    asked += 1;
    const command = pb.Command.encode(purchase(cluster.time.nowMs, `order-${asked}`, { run: runs[at]! }));
    const commands = [{ sequence: 1, routed: { group: groups[at]! }, command: command.finish() }];
    const { services, clock } = leaders[at]!;
    const caller = { id: 'ann', role: 'operator' } as const;
    services.tickets.executeBatch(
      caller,
      new pb.CommandBatch({ commands }),
      clock.wallMs() + 10_000,
      ([outcome]) => {
        const seat = outcome?.answer?.order?.tickets?.[0]?.seat;
        if (seat) seats.add(`${at}/${seat}`);
        answered += 1;
        buy();
      },
    );
  };
  for (let buyer = 0; buyer < buyers; buyer += 1) buy();
  await cluster.until(() => answered === purchases, 'all purchases are answered');
  await cluster.run(40);
  const behind = groups.filter(
    (group) => new Set(cluster.live().map((node) => node.replica(group)!.raft.commit)).size > 1,
  );
  const waits = joins.mock.results.filter(({ value }) => value === false).length;
  return { seats, entries: entries() - entriesBefore, behind, waits, messages: sent.mock.calls.length };
}

it('sells the same seats in fewer entries, and followers learn of the last commit', async () => {
  const [without, withRounds] = [await sale(0, 96), await sale(100, 96)];
  expect(withRounds.seats.size).toBe(96 * PURCHASES_A_BUYER);
  expect(withRounds.waits).toBeGreaterThan(0);
  expect(withRounds.seats).toEqual(without.seats);
  expect(withRounds.entries).toBeLessThan(0.85 * without.entries); // Seeds give 0.76 to 0.81.
  expect(withRounds.behind).toEqual([]);
});

it('needs little more than an append and an acknowledgement for each entry and follower', async () => {
  const { messages, entries } = await sale(100, 96);
  expect(messages / entries).toBeLessThan(5);
});

it('lets a follower of a busy node serve a session read without waiting for a heartbeat', async () => {
  const cluster = await Cluster.start({ seed: 1, limits: { electionTicks: 40, heartbeatTicks: 10 } });
  const [group = 0] = await cluster.registerLines([lineEntry()]);
  await cluster.execute(group, publish(cluster.time.nowMs));
  await cluster.run(100);
  const busy = vi.spyOn(ProposalRounds.prototype, 'busyForMs', 'get').mockReturnValue(20);
  onTestFinished(() => busy.mockRestore());
  await cluster.execute(group, purchase(cluster.time.nowMs, 'order'));
  await cluster.run(100);
  const { commit } = cluster.leaderOf(group)!.replica(group)!.raft;
  const follower = cluster
    .live()
    .map((node) => node.replica(group)!)
    .find(({ isLeader }) => !isLeader)!;
  expect(follower.raft.commit).toBeLessThan(commit);
  const applied = vi.fn();
  follower.whenApplied(commit, applied);
  await cluster.run(100);
  expect(applied).toHaveBeenCalledOnce();
});

it('never makes a lone buyer wait for a round', async () => {
  const { seats, waits } = await sale(100, 1);
  expect([seats.size, waits]).toEqual([PURCHASES_A_BUYER, 0]);
});
