/**
 * Runs clusters in the simulator of an older release, kills them during a sale, and records their disks with the commands that they got.
 * Usage: node dist/test/sim/floor/record.js <built checkout of the release> <its commit>
 */

import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import { pb } from '../../../src/proto/index.js';
import { trainKey } from '../../../src/proto/keys.js';
import { LEVEL_HOLD_KEY } from '../../../src/rules/cluster/level-hold.js';
import type { GroupMeta } from '../../../src/store/state/group-meta.js';
import type { WireChange } from '../change-group.js';
import type { Cluster } from '../cluster.js';
import { OPERATOR } from '../operators.js';
import { recordDisk } from '../recorded-disk.js';
import { LINE, lineEntry, publish, purchase } from '../sample-commands.js';
import { SeededRandom } from '../seeded-random.js';
import * as commands from './commands.js';
import { type Recording, recordingsPath } from './recordings.js';

const MOMENTS = ['a lagging follower', 'a deposed leader', 'a split', 'a move'] as const;
/** The migration of this many keys takes several entries. */
const KEYS = 200;

const [checkout = '', commit = ''] = process.argv.slice(2);
const older = (await import(pathToFileURL(resolve(checkout, 'dist/test/sim/cluster.js')).href)) as {
  Cluster: typeof Cluster;
};

/** @returns the group of the busy line */
async function fill(cluster: Cluster, sent: commands.Sent[], isHeld: boolean): Promise<number> {
  const lines = [LINE, commands.IDLE_RUN.line, 'unused'].map((line) => lineEntry(line));
  const [busy = 0, idle = 0] = await cluster.registerLines(lines);
  const { nowMs } = cluster.time;
  for (const run of commands.RUNS) await cluster.execute(busy, publish(nowMs, run, 120));
  await cluster.execute(idle, publish(nowMs, commands.IDLE_RUN));
  sent.push(
    commands.sentOf(purchase(nowMs, 'idle', { run: commands.IDLE_RUN })),
    commands.put(nowMs, 'counter', commands.COUNTER, String(commands.COUNTER_START)),
    ...Array.from({ length: KEYS }, (_, at) =>
      commands.put(nowMs, `k${at}`, `${commands.KEY_PREFIX}${at}`, `${at}`),
    ),
  );
  if (isHeld) sent.push(commands.put(nowMs, 'hold', LEVEL_HOLD_KEY, 'held'));
  const answered = async (each: commands.Sent): Promise<void> => {
    each.result = commands.resultOf(await commands.sendUntilAnswered(cluster, each));
  };
  await cluster.finish(Promise.all(sent.map(answered)));
  return busy;
}

async function record(moment: (typeof MOMENTS)[number], seed: number): Promise<Recording> {
  const random = new SeededRandom(seed);
  const shape = moment === 'a move' ? { nodes: 5, withoutPlacement: 2 } : { nodes: 3, withoutPlacement: 0 };
  const isHeld = moment === 'a lagging follower';
  const cluster = await older.Cluster.start({ seed, ...shape });
  const sent: commands.Sent[] = [];
  const group = await fill(cluster, sent, isHeld);
  const sell = async (count: number, gapMs: number): Promise<void> => {
    for (let left = count; left > 0; left -= 1) {
      sent.push(
        commands.sendAside(cluster, commands.drawCommand(random, cluster.time.nowMs, `o${sent.length}`)),
      );
      await cluster.run(random.between(0, gapMs));
    }
  };
  /** Sells until a replica of the line shows the change. */
  const change = async (wanted: WireChange, isShown: (meta: GroupMeta) => boolean): Promise<void> => {
    const shows = (): boolean =>
      cluster
        .live()
        .some((node) => node.replicas().some((each) => each.group === group && isShown(each.meta)));
    for (let turn = 0; !shows(); turn += 1) {
      if (turn === 1_000) throw new Error(`${moment} has not begun`);
      const { admin } = (await cluster.waitForLeader(group)).services;
      admin
        .changeGroup(OPERATOR, new pb.ChangeGroupRequest({ ...wanted, group }), Number.POSITIVE_INFINITY)
        .catch(() => {});
      if (turn < 20) await sell(1, 0);
      await cluster.time.runUntil(cluster.time.nowMs + 20, shows);
    }
  };
  // A graceful stop takes a checkpoint, so the rows of each node are at another index.
  for (const node of cluster.nodes.slice(1, 3)) {
    await sell(12, 60);
    await cluster.finish(node.stop());
    await cluster.finish(node.start());
    await cluster.run(3_000);
  }
  const leader = await cluster.waitForLeader(group);
  const { rangeVersion } = leader.replica(group)!.meta.epoch;
  const others = cluster.nodes.filter((node) => node !== leader);
  if (moment === 'a lagging follower') others[0]!.kill();
  if (moment === 'a deposed leader') {
    cluster.network.isolate(
      leader.id,
      others.map(({ id }) => id),
    );
    await sell(8, 10);
    await cluster.run(4_000);
  }
  await sell(20, 60);
  await sell(6, 2);
  if (moment === 'a split')
    await change(
      { splitGroup: { key: trainKey(LINE, 'G3') } },
      ({ epoch }) => epoch.rangeVersion > rangeVersion,
    );
  if (moment === 'a move') {
    const [fromNodeId, toNodeId] = [true, false].map(
      (has) => others.find((node) => !!node.replica(group) === has)!.id,
    );
    await change(
      { moveReplica: { fromNodeId: fromNodeId!, toNodeId: toNodeId! } },
      ({ configuration }) => configuration.votersOutgoing.length > 0,
    );
  }
  cluster.shutDown();
  const disks = cluster.nodes.map(({ disk }) => recordDisk(disk.image()));
  console.log(
    `${moment}: ${sent.length} commands, ${sent.filter(({ result }) => result === undefined).length} unanswered`,
  );
  return structuredClone({ moment, shape, isHeld, nowMs: cluster.time.nowMs, sent, disks });
}

const recordings: Recording[] = [];
for (const [at, moment] of MOMENTS.entries()) recordings.push(await record(moment, at + 1));
// The flag refuses to replace a recording, because the bytes of a release never change.
writeFileSync(recordingsPath(commit), brotliCompressSync(JSON.stringify(recordings)), { flag: 'wx' });
