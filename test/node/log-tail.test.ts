/** The cut and the pins on simulated nodes. The tests of C1 to C5 arrange the race that each rule exists for. */

import { expect, it, vi } from 'vitest';
import { type RailkvClient, RailkvError } from '../../src/client/index.js';
import { silentLogger } from '../../src/env/env.js';
import { sleep } from '../../src/env/sleep.js';
import { LogGap, LogTail, type Positions, type Round } from '../../src/ops/backup/log/log-tail.js';
import { pb } from '../../src/proto/index.js';
import { changeGroup } from '../sim/change-group.js';
import type { Cluster, ClusterOptions } from '../sim/cluster.js';
import { OPERATOR } from '../sim/operators.js';
import { OrderServices } from '../sim/order-services.js';
import { apply, planned } from '../sim/recover.js';
import { lineEntry, purchase } from '../sim/sample-commands.js';
import { at, Crowd, connect, onSale } from '../sim/split-world.js';
import { NodeClock } from '../sim/virtual-clock.js';

const SHORT_LOGS = { logKeepEntries: 0, checkpointAgeMs: 500 };

let cluster: Cluster;
let group: number;
let client: RailkvClient;
let tail: LogTail;
let positions: Positions;
let logs: pb.GroupLog[];

/** Starts a cluster in which n1 leads the line, and n3 the other groups. */
async function start(
  options: Partial<ClusterOptions> = {},
  reader: 'backup' | { snapshot: string } = 'backup',
): Promise<void> {
  ({ cluster, group } = await onSale(options));
  await cluster.hearEachOther();
  for (const each of [0, 1, group])
    await changeGroup(cluster, each, { transferLeader: { nodeId: each === group ? 'n1' : 'n3' } });
  await cluster.run(2_000);
  client = await connect(cluster, 'operator');
  tail = new LogTail(client, { clock: new NodeClock(cluster.time), log: silentLogger }, reader);
  logs = [];
  positions = await cluster.finish(tail.begin());
}

async function beginRound(): Promise<Round> {
  const ended = await tail.round(positions, async (log) => void logs.push(log));
  ({ positions } = ended);
  return ended;
}

const round = (): Promise<Round> => cluster.finish(beginRound());
const firstIndexes = (of: number): number[] =>
  cluster.live().map((node) => node.replica(of)!.log.firstIndex());

/** @returns the index of the sale */
async function sell(): Promise<number> {
  await cluster.execute(group, purchase(cluster.time.nowMs, `sale-${cluster.time.events}`));
  return cluster.leaderOf(group)!.replica(group)!.applied.index;
}

function interceptMarks(
  intercept: (
    node: string,
    isFirstPass: boolean,
    send: () => Promise<pb.MarkResponse>,
  ) => Promise<pb.MarkResponse>,
): void {
  const mark = client.cluster.mark.bind(client.cluster);
  client.cluster.mark = (node, request, options) =>
    intercept(node, request.table === true, () => mark(node, request, options));
}

function gate(): { opened: Promise<void>; open(): void } {
  const { promise: opened, resolve: open } = Promise.withResolvers<void>();
  return { opened, open };
}

it('delivers each entry once and in order, through two splits, a new line and a dead node', async () => {
  await start({ limits: SHORT_LOGS });
  const next = new Map([...positions].map(([each, { index }]) => [each, index + 1]));
  const crowd = new Crowd(cluster, [await connect(cluster, 'buyer')]);
  for (const train of ['G5', 'G3']) await changeGroup(cluster, group, { splitGroup: { key: at(train) } });
  const [line = 0] = await cluster.registerLines([lineEntry('other')]);
  next.set(line, 2);
  await cluster.run(2_000);
  expect((await round()).why).toBe('');
  cluster.node('n1').kill();
  await cluster.run(6_000);
  await crowd.end();
  expect((await round()).point).toBe('exact');
  for (const log of logs)
    for (const { index, data } of log.entries) {
      expect(index).toBe(next.get(log.group));
      next.set(log.group, index + 1);
      const split = log.group === group && pb.CommandEntry.decode(data).split;
      if (split) next.set(split.child, index + 1);
    }
  expect(next.size).toBe(6);
  for (const [each, index] of next)
    expect(cluster.leaderOf(each)!.replica(each)!.raft.commit).toBe(index - 1);
});

it('wakes no group and adds no entry, also when it reads from followers', async () => {
  await start();
  const sold = await sell();
  await cluster.run(10_000);
  interceptMarks((node, _, send) =>
    node === 'n1' ? Promise.reject(new RailkvError('UNREACHABLE', 'cut off')) : send(),
  );
  expect((await round()).point).toBe('inexact');
  expect(positions.get(group)?.index).toBe(sold);
  for (const node of cluster.nodes)
    expect(node.replica(group)!.raft).toMatchObject({ asleep: true, lastIndex: sold });
});

it('C1: a late first response cannot add an effect whose cause is missing', async () => {
  await start();
  const late = gate();
  interceptMarks((node, isFirstPass, send) =>
    node === 'n3' && isFirstPass ? late.opened.then(send) : send(),
  );
  const running = beginRound();
  await cluster.run(100);
  const cause = await sell();
  await cluster.finish(client.kv.put('effect', 'of the sale'));
  late.open();
  expect((await cluster.finish(running)).point).toBe('exact');
  expect(positions.get(group)?.index).toBe(cause);
});

it('C2: a commit between the passes repeats the cut with a pause', async () => {
  await start();
  const crowd = new Crowd(cluster, [await connect(cluster, 'buyer')], 0);
  await cluster.run(100);
  const replica = cluster.node('n1').replica(group)!;
  let committed = 0;
  interceptMarks(async (_, isFirstPass, send) => {
    if (!isFirstPass) await cluster.time.sleep(50);
    committed = replica.raft.commit;
    return send();
  });
  expect((await round()).point).toBe('exact');
  expect(positions.get(group)?.index).toBe(committed);
  // The nodes decline another pause so soon.
  expect(await round()).toMatchObject({ point: 'inexact', why: expect.stringContaining('commits faster') });
  await crowd.end();
  expect(crowd.failures).toEqual([]);
});

it('C3: a deposed leader does not make a point exact', async () => {
  await start();
  const stale = await cluster.finish(client.cluster.mark('n1', { replicas: true, table: true }));
  await changeGroup(cluster, group, { transferLeader: { nodeId: 'n2' } });
  await sell();
  interceptMarks(async (node, _, send) => {
    if (node === 'n2') throw new RailkvError('UNREACHABLE', 'cut off');
    return node === 'n1' ? stale : send();
  });
  expect(await round()).toMatchObject({
    point: 'inexact',
    why: `group ${group} has no reachable leader with a quorum`,
  });
});

it('C4: a marked entry that a new leader replaces gives no point', async () => {
  await start();
  cluster.network.isolate('n1', ['n2', 'n3']);
  const command = pb.Command.encode(purchase(cluster.time.nowMs, 'lost')).finish();
  void cluster
    .node('n1')
    .services.tickets.execute(
      OPERATOR,
      new pb.ExecuteRequest({ routed: { group }, command }),
      Number.POSITIVE_INFINITY,
    );
  await cluster.run(20);
  const late = gate();
  const readLog = client.cluster.readLog.bind(client.cluster);
  vi.spyOn(client.cluster, 'readLog').mockImplementation((...call) =>
    late.opened.then(() => readLog(...call)),
  );
  const running = beginRound();
  await cluster.run(8_000);
  cluster.network.heal();
  await cluster.run(2_000);
  late.open();
  expect(await cluster.finish(running)).toMatchObject({
    point: undefined,
    why: expect.stringContaining('replaced the marked entry'),
  });
});

it('C5: a split that group 0 has not recorded gives no point', async () => {
  await start();
  const parent = cluster.node('n1').replica(group)!;
  const { reports } = cluster.node('n1').running.core;
  // Group 0 has reserved the child's id once the parent proposes the split.
  const before = parent.raft.lastIndex;
  const split = client.cluster.changeGroup(group, { kind: 'split', key: at('G5') });
  await cluster.until(() => parent.raft.lastIndex > before, 'the split is proposed');
  const silenced = vi.spyOn(reports, 'tick').mockImplementation(() => {});
  expect(await round()).toMatchObject({ point: undefined, why: `group ${group} is being created or split` });
  silenced.mockRestore();
  await cluster.finish(split);
  await cluster.run(2_000);
  expect((await round()).point).toBe('exact');
  expect(positions.size).toBe(4);
});

it("an exact point has every paid order in its buyer's list, although the plain keys are marked first", async () => {
  await start();
  const services = await OrderServices.start(cluster);
  const paid = new Map<string, number>();
  const buy = async (): Promise<void> => {
    for (let turn = 0; turn < 40; turn += 1) {
      const reference = (await services.place(`order-${turn}-x`)).order?.reference ?? '';
      await services.pay(reference);
      paid.set(reference, cluster.node('n1').replica(group)!.applied.index);
    }
  };
  const buying = buy();
  interceptMarks(async (node, isFirstPass, send) => {
    if (isFirstPass && node === 'n1') await sleep(services.clock, 60);
    return send();
  });
  expect((await round()).point).toBe('exact');
  await cluster.finish(buying);
  const keys = Buffer.concat(
    logs.flatMap((log) => (log.group === 1 ? log.entries.map(({ data }) => data) : [])),
  );
  const inPoint = [...paid].filter(([, index]) => index <= positions.get(group)!.index);
  expect(inPoint.length).toBeGreaterThan(0);
  expect(inPoint.length).toBeLessThan(paid.size);
  expect(inPoint.filter(([reference]) => !keys.includes(reference))).toEqual([]);
});

it('a node ends a pause itself if the reader never returns', async () => {
  await start();
  await cluster.finish(client.cluster.mark('n1', { pause: true }));
  const beganMs = cluster.time.nowMs;
  await sell();
  expect(cluster.time.nowMs - beganMs).toBeGreaterThan(90);
  expect(cluster.time.nowMs - beganMs).toBeLessThan(130);
});

it('restarted nodes keep their logs for an expected backup, until it has read them', async () => {
  await start({ limits: SHORT_LOGS });
  await cluster.finish(client.operations.expectBackup(true));
  await cluster.run(2_000);
  for (const node of cluster.nodes) node.kill();
  for (const node of cluster.nodes) await cluster.finish(node.start());
  await cluster.run(5_000);
  expect((await round()).why).toBe('');
  const sold = await sell();
  await cluster.run(90_000);
  expect(Math.max(...firstIndexes(group))).toBeLessThanOrEqual(sold);
  await round();
  await round();
  await cluster.run(2_000);
  expect(Math.min(...firstIndexes(group))).toBeGreaterThan(sold);
});

it.each([
  ['is released', () => cluster.finish(tail.release())],
  ['is silent for a minute', () => cluster.run(60_000)],
])('a snapshot pins the logs until it %s', async (_, end) => {
  await start({ limits: SHORT_LOGS }, { snapshot: 'nightly' });
  const sold = await sell();
  await cluster.run(5_000);
  expect(Math.max(...firstIndexes(group))).toBeLessThanOrEqual(sold);
  await end();
  await cluster.run(2_000);
  await expect(round()).rejects.toThrow(LogGap);
});

it('reads a backlog from disk in pieces, and finds a gap beyond limits.backupLog', async () => {
  await start({
    limits: { ...SHORT_LOGS, backupLogBytes: 2 * 2 ** 20 },
    storeLimits: { logMemoryBytesMax: 4_096 },
  });
  const write = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left -= 1)
      await cluster.finish(client.kv.put('large', 'x'.repeat(50_000)));
    await cluster.run(4_000);
  };
  await write(30);
  expect((await round()).point).toBe('exact');
  const pieces = logs.filter((log) => log.group === 1);
  expect(pieces.length).toBeGreaterThan(1);
  expect(pieces.flatMap(({ entries }) => entries).length).toBeGreaterThanOrEqual(30);
  await write(30);
  await expect(round()).rejects.toThrow('no longer have the next entries of group 1');
});

it('a log with another checksum is a gap', async () => {
  await start();
  positions = new Map(positions).set(group, { ...positions.get(group)!, checksum: 7 });
  await sell();
  await expect(round()).rejects.toThrow(LogGap);
});

it('a recovery from lost quorum is a gap, after which points are exact again', async () => {
  await start();
  for (const node of ['n2', 'n3']) cluster.node(node).kill();
  await cluster.run(10_000);
  await apply(cluster, await planned(cluster, ['n2', 'n3']));
  await cluster.run(10_000);
  await expect(round()).rejects.toThrow('was recovered');
  positions = await cluster.finish(tail.begin());
  expect((await round()).why).toBe('');
});

it('nodes add the time since the last report to the lag, while a backup is expected', async () => {
  await start({ nodes: 4, replicas: 4, withoutPlacement: 1 });
  const status = async (): Promise<unknown> => {
    await cluster.run(5_000);
    return (await cluster.finish(client.cluster.nodeStatus('n4'))).backup;
  };
  await cluster.finish(client.operations.expectBackup(true));
  expect(await status()).toEqual({ cause: '', retentionOverdue: false });
  await cluster.finish(tail.hold(positions, { lagMs: 1_000, cause: 'full', retentionOverdue: true }));
  expect(await status()).toMatchObject({
    lagMs: expect.closeTo(6_000, -2),
    cause: 'full',
    retentionOverdue: true,
  });
  await cluster.finish(client.operations.expectBackup(false));
  expect(await status()).toBeUndefined();
});
