/**
 * Tests links that silently drop traffic in one or both directions. A leader behind such a link must be replaced whenever that
 * happens, and clients that still reach it must find the new leader.
 */
import { afterEach, describe, expect, it } from 'vitest';
import type { RailkvClient } from '../../src/client/api.js';
import type { RailkvError } from '../../src/proto/errors.js';
import { changeGroup } from '../sim/change-group.js';
import { Cluster, type SimNode } from '../sim/cluster.js';
import { LINE, lineEntry, publish, purchase, RUN } from '../sim/sample-commands.js';
import { connect, onSale, runOf } from '../sim/split-world.js';

/** Of three nodes, the one that is behind the silent links. */
const CUT_OFF = 'n1';
/**
 * The time allowed for a new leader. The silence is noticed after 1 s, the leader steps down 2 s later, and an election takes 2
 * s.
 */
const ELECTED_MS = 8_000;

let cluster: Cluster;

const WAYS = ['neither hears nor is heard', 'does not hear', 'is not heard'] as const;
type Way = (typeof WAYS)[number];

function silence(way: Way): void {
  for (const { id } of cluster.nodes) {
    if (id === CUT_OFF) continue;
    if (way !== 'is not heard') cluster.network.silence(id, CUT_OFF);
    if (way !== 'does not hear') cluster.network.silence(CUT_OFF, id);
  }
}

async function leadAt(group: number, node: string): Promise<SimNode> {
  await changeGroup(cluster, group, { transferLeader: { nodeId: node } });
  await cluster.until(() => cluster.leaderOf(group)?.id === node, `${node} leads group ${group}`);
  return cluster.node(node);
}

describe('a leader that is about to quiesce', () => {
  /**
   * For each railway line, how long before the links go silent it makes its last sale. The values cover different phases of two
   * timers: a leader quiesces after three idle seconds, and checks its quorum every second from its first sale on.
   */
  const QUIET_MS = [1_000, 1_200, 1_400, 1_600, 1_800, 2_000, 2_200, 2_600, 3_000, 3_400];
  const WAKE_MS = 1_800;

  /** Returns one railway line for each value of `QUIET_MS`, all with their leader on the node `CUT_OFF`. */
  async function linesLedThere(): Promise<{ line: string; group: number }[]> {
    const lines = Array.from({ length: 3 * QUIET_MS.length }, (_, at) => `${LINE}-${at}`);
    const groups = await cluster.registerLines(lines.map((line) => lineEntry(line)));
    await cluster.run(10_000);
    const led = groups
      .map((group, at) => ({ line: lines[at]!, group }))
      .filter(({ group }) => cluster.leaderOf(group)?.id === CUT_OFF);
    expect(led.length).toBeGreaterThanOrEqual(QUIET_MS.length);
    return led.slice(0, QUIET_MS.length);
  }

  async function sellAndFallQuiet(): Promise<number[]> {
    cluster = await Cluster.start({ seed: 7, nodes: 3 });
    const led = await linesLedThere();
    const groups = led.map(({ group }) => group);
    const runs = led.map(({ line }) => ({ ...RUN, line }));
    for (const [at, group] of groups.entries())
      await cluster.execute(group, publish(cluster.time.nowMs, runs[at]));
    await cluster.run(6_000);
    const silentMs = cluster.time.nowMs + Math.max(...QUIET_MS) + WAKE_MS + 100;
    const sales = QUIET_MS.flatMap((quietMs, at) =>
      [quietMs + WAKE_MS, quietMs].map((beforeMs) => ({ atMs: silentMs - beforeMs, at })),
    );
    for (const { atMs, at } of sales.sort((a, b) => a.atMs - b.atMs)) {
      await cluster.run(atMs - cluster.time.nowMs);
      const order = purchase(cluster.time.nowMs, `order-${atMs}-${at}`, { run: runs[at]! });
      expect((await cluster.execute(groups[at]!, order)).answer?.order).toBeTruthy();
    }
    await cluster.run(silentMs - cluster.time.nowMs);
    return groups;
  }

  it.each(WAYS)('is replaced when its node %s', async (way) => {
    const groups = await sellAndFallQuiet();
    silence(way);
    await cluster.run(ELECTED_MS);
    const leaders = groups.map((group) =>
      cluster.nodes.filter((node) => node.replica(group)?.isLeader).map(({ id }) => id),
    );
    for (const [at, quietMs] of QUIET_MS.entries())
      expect([`quiet for ${quietMs} ms`, leaders[at]]).toEqual([
        `quiet for ${quietMs} ms`,
        [expect.not.stringMatching(CUT_OFF)],
      ]);
  });
});

describe('a client that knows the old leader and still reaches it', () => {
  let client: RailkvClient;
  let group: number;
  let old: SimNode;
  let passengers = 0;

  afterEach(() => client.close());

  function buy(): Promise<string> {
    passengers += 1;
    const trip = { from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
    const offer = { run: runOf('G1'), ...trip };
    const bought = client.tickets.buy({ offer, class: 'second', passengers: [`p${passengers}`] });
    return bought.then(
      () => 'sold',
      (error: RailkvError) => error.reason,
    );
  }

  async function begin(): Promise<void> {
    ({ cluster, group } = await onSale({ seed: 7, nodes: 3 }));
    old = await leadAt(group, CUT_OFF);
    client = await connect(cluster, 'kiosk');
    expect(await cluster.finish(buy())).toBe('sold');
  }

  const successor = (): boolean =>
    cluster.nodes.some((node) => node !== old && node.replica(group)?.isCurrentLeader === true);

  it.each(WAYS)('buys, reads and changes groups when the old leader %s', async (way) => {
    await begin();
    await cluster.run(1_600);
    silence(way);
    for (let turn = 0; turn < 4; turn += 1) {
      expect(await cluster.finish(buy())).toBe('sold');
      const read = client.tickets.run(runOf('G1'), { read: 'linearizable' });
      expect((await cluster.finish(read)).inventory[0]?.sold[0]).toBe(2 + turn);
      await cluster.run(1_000);
    }
    const change = client.cluster.changeGroup(group, { kind: 'setAckQuorum', ackQuorum: 1 });
    expect(await cluster.finish(change)).toMatchObject({ done: true });
  });

  it('buys although the old leader, on a busy machine, is slow to step down', async () => {
    await begin();
    // Stall the old leader repeatedly. A delayed turn of the event loop counts as only one tick, however long the delay.
    const { runQueue } = old.clock;
    const stall = (): void => {
      runQueue.pause();
      cluster.time.at(cluster.time.nowMs + 800, () => {
        runQueue.resume();
        cluster.time.at(cluster.time.nowMs + 40, stall);
      });
    };
    silence('neither hears nor is heard');
    stall();
    await cluster.until(successor, 'another leads');
    expect(old.replica(group)).toMatchObject({ isLeader: true, asleep: false });
    expect(await cluster.finish(buy())).toBe('sold');
    await cluster.run(10_000);
    expect(old.replica(group)).toMatchObject({ isLeader: false });
  });

  it.each(WAYS)('registers lines when it was group 0’s, and %s', async (way) => {
    await begin();
    await leadAt(0, CUT_OFF);
    const register = (line: string) =>
      client.tickets.registerLines([{ line, name: line, stations: [{ code: 'VNP', name: 'VNP' }] }]);
    await cluster.finish(register('before'));
    silence(way);
    await cluster.run(500);
    expect(await cluster.finish(register('after'))).toMatchObject({ lines: [{ line: 'after' }] });
    expect(await cluster.finish(client.operations.setSettings({ operatorsMax: 5 }))).toMatchObject({
      operatorsMax: 5,
    });
  });
});
