/** Tests the decisions that read the wall clock at a node whose clock has just stepped by hours, and after all clocks were wrong. */
import { describe, expect, it } from 'vitest';
import type { RailkvClient } from '../../src/client/api.js';
import { ERRORS, type RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import { KEYS, type Rpc, SALES_CALLS } from '../../src/proto/services.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import { askChange, changeGroup } from '../sim/change-group.js';
import type { Cluster } from '../sim/cluster.js';
import { purchase } from '../sim/sample-commands.js';
import type { SimNode } from '../sim/sim-node.js';
import { at, connect, onSale, runOf } from '../sim/split-world.js';

const HOUR = 3_600_000;
const OPERATOR = { id: 'app', role: 'operator' } as const;
const RUN = runOf('G5');
const PURCHASE = {
  train: RUN.train,
  date: RUN.date,
  fromStation: 'VNP',
  toStation: 'AOH',
  seatClass: 'second',
  passengers: [{ passengerId: 'p' }],
};

let cluster: Cluster;
let group: number;
let railkv: RailkvClient;

async function start(): Promise<void> {
  ({ cluster, group } = await onSale({}));
  await cluster.run(5_000);
  railkv = await connect(cluster, 'app');
}

const trueMs = (node: SimNode): number => Math.floor(node.clock.wallMs() - node.clockOffsetMs);

function typed(node: SimNode, method: Rpc, request: object): Promise<unknown> {
  const decoded = method.requestDeserialize(method.requestSerialize(request));
  return cluster.finish(
    node.services.typed.call(method.path, OPERATOR, '', decoded, node.clock.wallMs() + 10_000),
  );
}

async function failureOfPurchase(node: SimNode): Promise<string | null | undefined> {
  const command = pb.Command.encode(purchase(cluster.time.nowMs, 'direct', { run: RUN })).finish();
  const sent = node.services.tickets.execute(
    OPERATOR,
    new pb.ExecuteRequest({ routed: { group }, command }),
    node.clock.wallMs() + 5_000,
  );
  return (await cluster.finish(sent)).failure?.reason;
}

interface Decision {
  readonly name: string;
  /** The group whose leader has the wrong clock. */
  readonly leaderOf: () => number;
  readonly check: (node: SimNode, step: () => void) => Promise<void>;
}

const DECISIONS: readonly Decision[] = [
  {
    name: 'sends a command to another node',
    leaderOf: () => group,
    async check(node, step) {
      step();
      expect(ERRORS[(await failureOfPurchase(node)) as RailkvError['reason']].retry).toBe('elsewhere');
    },
  },
  {
    name: 'serves a typed purchase with a request id',
    leaderOf: () => group,
    async check(node, step) {
      step();
      expect(await typed(node, SALES_CALLS.buy, { ...PURCHASE, requestId: 'r' })).toMatchObject({
        state: 'sold',
      });
    },
  },
  {
    name: 'gives a typed write its TTL by the true time',
    leaderOf: () => PLAIN_GROUP,
    async check(node, step) {
      step();
      await typed(node, KEYS.put, { key: 'k', text: 'v', ttlMs: HOUR });
      const { expiresMs } = (await typed(node, KEYS.get, { key: 'k' })) as { expiresMs: number };
      expect(Math.round((expiresMs - trueMs(node)) / HOUR)).toBe(1);
    },
  },
  {
    name: 'expires a key neither early nor late',
    leaderOf: () => PLAIN_GROUP,
    async check(node, step) {
      await typed(node, KEYS.put, { key: 'k', text: 'v', ttlMs: 30_000 });
      step();
      await cluster.run(15_000);
      expect(await cluster.finish(railkv.kv.get('k'))).toBeDefined();
      await cluster.run(20_000);
      expect(await cluster.finish(railkv.kv.get('k'))).toBeUndefined();
    },
  },
  {
    name: 'creates a waiting room without dropping another',
    leaderOf: () => 0,
    async check(node, step) {
      await cluster.finish(railkv.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID }));
      const times = { opensMs: trueMs(node), endsMs: trueMs(node) + HOUR };
      await cluster.finish(railkv.rooms.create({ id: 'first', date: '2026-12-02', ...times }));
      step();
      await cluster.finish(railkv.rooms.create({ id: 'second', date: '2026-12-03', ...times }));
      expect(node.running.core.view.rooms.map(({ id }) => id)).toEqual(['first', 'second']);
    },
  },
  {
    name: "gives its listener the peers' time",
    leaderOf: () => group,
    async check(node, step) {
      step();
      expect(Math.abs(node.running.peersWallMs() - trueMs(node))).toBeLessThan(5_000);
    },
  },
];

describe.each([8, -8])('a leader whose clock steps by %i hours', (hours) => {
  it.each(DECISIONS)('$name', async ({ leaderOf, check }) => {
    await start();
    const node = await cluster.waitForLeader(leaderOf());
    await check(node, () => {
      node.clock.offsetMs += hours * HOUR;
    });
  });
});

it('a leader says CLOCK_SUSPECT if its only peer disagrees, because no node can take over', async () => {
  await start();
  const node = await cluster.waitForLeader(group);
  cluster.nodes.find((each) => each !== node)?.kill();
  await cluster.run(5_000);
  node.clock.offsetMs += HOUR;
  expect(await failureOfPurchase(node)).toBe('CLOCK_SUSPECT');
});

it('a leader whose clock is ahead does not pass its time to the child of a split', async () => {
  await start();
  const node = await cluster.waitForLeader(group);
  const split = { splitGroup: { key: at('G5') } };
  await askChange(cluster, group, split);
  node.clock.offsetMs += HOUR;
  const child = (await changeGroup(cluster, group, split)).child?.group ?? 0;
  const leader = await cluster.waitForLeader(child);
  expect(leader.replica(child)?.machine.timeMs).toBeLessThanOrEqual(trueMs(leader));
});

it('after all clocks are corrected, a typed call gets advice that it can follow', async () => {
  await start();
  const node = await cluster.waitForLeader(PLAIN_GROUP);
  const put = (requestId: string) => typed(node, KEYS.put, { key: 'k', text: 'v', requestId });
  await put('before');
  // The jump must outlast the day for which the ids of callers are kept.
  for (const hours of [30, -30]) {
    for (const each of cluster.nodes) each.clock.offsetMs += hours * HOUR;
    await cluster.run(15_000);
    await put('');
  }
  await expect(put('new')).rejects.toThrow('repeat it after that time or without a request_id');
  await cluster.run(15 * 60_000);
  await put('new');
});
