/** Tests the commands that change the times of a waiting room, and their warnings, on whole nodes. */
import { afterEach, expect, it } from 'vitest';
import { askStatus } from '../../src/health/status.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { LEVEL_OF, VERSIONS } from '../../src/proto/versions.js';
import type { Cluster } from '../sim/cluster.js';
import { OrderServices } from '../sim/order-services.js';
import { runOf } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { runOn } from './simulated-cli.js';

const CREATE = 'room create spring --date 2026-12-02';
const caller = { id: 'ann', role: 'buyer' } as const;

let cluster: Cluster;
let shop: OrderServices;
afterEach(() => cluster.shutDown());

async function start(level = VERSIONS.level): Promise<void> {
  ({ cluster } = await trainOnSale({ versions: { ...VERSIONS, level } }, 1));
  shop = await OrderServices.start(cluster);
  await cluster.finish(shop.railkv.operations.setSettings({ sales: salesToWire('paid') }));
}

async function railkv(line: string): Promise<string> {
  const { out, err } = await runOn(cluster, line, { clock: shop.clock });
  await cluster.run(1_000);
  return out + err;
}

const settings = async () => (await cluster.finish(shop.railkv.rooms.settings())).rooms[0]!;

/** Cuts the power of all nodes, and starts them with the newest version. */
async function restart(): Promise<void> {
  for (const node of cluster.nodes) {
    node.kill();
    node.install(VERSIONS);
  }
  await cluster.finish(Promise.all(cluster.nodes.map((node) => node.start())));
  await cluster.until(
    () => cluster.live().every((node) => node.running.core.view.level === VERSIONS.level),
    'the level is the newest',
  );
}

it('keeps a pass through a postponement, an extension, a restart and a pause beyond the end', async () => {
  await start();
  await railkv(`${CREATE} --opens +30s --for 10s`);
  const pass = (await cluster.finish(shop.rooms.join(caller, { room: 'spring' }))).pass ?? '';
  expect(await railkv('room postpone spring --opens +40s')).toContain('postponed waiting room');
  await railkv('room extend spring --by 10s');
  expect(await railkv('room pause spring')).toContain('after 20.0 s of further admission');
  await restart();
  shop = await OrderServices.start(cluster, shop);
  shop.rooms.start();
  await cluster.run(70_000);
  await expect(cluster.finish(shop.place('a', { caller, pass }))).rejects.toMatchObject({
    reason: 'NOT_YOUR_TURN',
  });
  await railkv('room resume spring');
  await cluster.run(3_000);
  expect(await cluster.finish(shop.place('a', { caller, pass }))).toMatchObject({ order: { state: 'held' } });
  expect(shop.rooms.covers(runOf('G1'))).toBe(true);
  await cluster.run(20_000);
  expect(shop.rooms.covers(runOf('G1'))).toBe(false);
});

it('stores nothing new below its cluster level, and warns that a pause keeps the end', async () => {
  await start(LEVEL_OF.roomTimes - 1);
  await railkv(`${CREATE} --opens +1h`);
  const before = await settings();
  expect(await railkv('room extend spring --by 1h')).toContain('VERSION_TOO_OLD');
  expect(await railkv('room postpone spring --opens +2h')).toContain('VERSION_TOO_OLD');
  expect(await railkv('room pause spring')).toContain('still ends at its time');
  expect(await settings()).toEqual({ ...before, paused: true });
  await restart();
  expect(await railkv('room pause spring')).not.toContain('warning');
  expect(await settings()).toMatchObject({ plannedEndsMs: before.endsMs });
});

it('warns while a room misses the opening at a stop where passengers board', async () => {
  await start();
  const opensMs = [1, 1, 4, 9].map((hours) => Math.round(shop.clock.wallMs()) + hours * 3_600_000);
  await cluster.finish(shop.railkv.tickets.setSaleTimes(runOf('G1'), { opensMs }));
  await cluster.run(1_000);
  const notes = async () =>
    (await cluster.finish(askStatus(shop.railkv, {}))).problems.filter(
      ({ kind }) => kind === 'room-misses-opening',
    );
  expect(await railkv(`${CREATE} --opens +1h --timezone Europe/Berlin`)).toMatch(
    /warning: .* ends at .*Europe\/Berlin.*G1 from NKH opens at .*Asia\/Shanghai.*no queue/,
  );
  expect(await notes()).toHaveLength(1);
  expect(await railkv('room extend spring --until +5h')).not.toContain('warning');
  expect(await notes()).toEqual([]);
  expect(await railkv('room postpone spring --opens +2h')).toContain('the room delays that sale');
});
