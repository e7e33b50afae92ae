/** A continuous backup during a simulation, and its audit. test/sim/README.md lists the properties. */
import { readContents } from '../../../src/ops/backup/continuous/backup-contents.js';
import type { BackupStore } from '../../../src/ops/backup/continuous/backup-store.js';
import { baseFolder } from '../../../src/ops/backup/continuous/bases.js';
import { replayInputOf, verifyBackup } from '../../../src/ops/backup/continuous/point-snapshot.js';
import type { Usable } from '../../../src/ops/backup/continuous/restore-point.js';
import { positionsAt, readSegment, segmentName } from '../../../src/ops/backup/continuous/segments.js';
import { MemoryTarget, seededStore } from '../../../src/ops/backup/continuous/testing/memory-target.js';
import { encodeGroupFile, type GroupWriter } from '../../../src/ops/backup/group-file.js';
import type { Positions } from '../../../src/ops/backup/log/log-tail.js';
import type { SavedGroup } from '../../../src/ops/backup/manifest.js';
import { replay } from '../../../src/ops/backup/replay/replay.js';
import { MemoryDisk } from '../../../src/store/memory/memory-disk.js';
import { testEnv } from '../../../src/store/testing/world.js';
import type { Cluster } from '../cluster.js';
import { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { LogHistory } from './history.js';
import { BackupProcesses } from './processes.js';

const SAMPLE_MS = 50;
const BASE_WITHIN_MS = 60_000;
const POINT_WITHIN_MS = 5_000;
const ASLEEP_WITHIN_MS = 120_000;
/** A group that sleeps for this long has slept through two rounds. */
const ASLEEP_FOR_MS = 2_500;
/** How many exact points are replayed besides the newest, and how many inexact ones. */
const REPLAYS = 2;
const JOB = { progress: () => ({ update() {}, stop() {} }), version: 'sim', nowMs: () => 0, environment: {} };

type Eventually = (property: string, withinMs: number, missing: () => string | undefined) => Promise<void>;

interface Listed extends Usable {
  readonly positions: Positions;
  /** When both the point and its base were at the target. */
  readonly durableMs: number;
}

export class SimBackup {
  readonly history: LogHistory;
  readonly #random: SeededRandom;
  readonly #processes: BackupProcesses;
  readonly #lags: { readonly atMs: number; readonly lagMs: number }[] = [];
  readonly #sinceMs = new Map<string, number>();

  constructor(
    private readonly world: World,
    private readonly cluster: Cluster,
    private readonly eventually: Eventually,
  ) {
    this.#random = new SeededRandom(world.seed ^ 0xc07);
    this.history = new LogHistory(world);
    this.#processes = new BackupProcesses(world, cluster, this.#random);
  }

  start(): void {
    void this.#processes.ship();
    // Some seeds have no other reader, because its pins would hide a fault in those of the backup.
    for (const id of this.#random.chance(0.7) ? ['one', 'two'] : [])
      void this.#processes.cutOften(id, ({ positions, point, beganMs }) => {
        if (point !== undefined) this.history.checkPoint(positions, { exact: point === 'exact', beganMs });
      });
    this.#sample();
  }

  /** Checks everything that the backup has written. The faults must have ended, and the clients must be idle. */
  async audit(): Promise<void> {
    for (const group of await this.#restoreNewest()) this.history.checkReplayed(group);
    const store = this.#storeOf(
      new Map([...this.#processes.written].map(([name, { bytes }]) => [name, bytes])),
    );
    const points = await this.#pointsOf(store);
    for (const { positions, point } of points) this.history.checkPoint(positions, point);
    for (const exact of [true, false]) {
      const some = points.filter(({ point }) => point.exact === exact);
      for (const each of new Set(some.slice(0, REPLAYS).map(() => this.#random.pick(some))))
        for (const group of await this.#replay(store, each)) this.history.checkReplayed(group);
    }
    for (const { atMs, lagMs } of this.#lags) {
      const newest = points.findLast(({ point, durableMs }) => point.exact && durableMs <= atMs);
      const lostSinceMs =
        newest === undefined ? 0 : (this.history.firstMissing(newest.positions)?.atMs ?? atMs);
      if (atMs - lostSinceMs > lagMs + 1)
        this.world.fail(
          'LagIsNotUnderstated',
          `the backup reported a lag of ${lagMs} ms, when a restore would have lost ${atMs - lostSinceMs} ms`,
        );
    }
  }

  /** A recovery rewrites the history, so only the digests that the nodes have shipped are compared. */
  async auditAfterRecovery(): Promise<void> {
    await this.#restoreNewest();
  }

  async #awaitPoint(withinMs: number): Promise<void> {
    const sinceMs = this.world.nowMs;
    await this.eventually('BackupCatchesUp', withinMs, () => {
      const { lagMs = Number.POSITIVE_INFINITY, cause = 'no process runs' } =
        this.#processes.shipper?.report ?? {};
      return this.world.nowMs - lagMs > sinceMs ? undefined : `there is no new exact point: ${cause}`;
    });
  }

  async #restoreNewest(): Promise<readonly SavedGroup[]> {
    // The first point may need a restart and a base.
    for (const withinMs of [BASE_WITHIN_MS, POINT_WITHIN_MS]) await this.#awaitPoint(withinMs);
    const store = this.#storeOf(this.#processes.objects);
    const { newest, faults } = await verifyBackup(JOB, await readContents(store));
    if (newest === undefined || faults.length > 0)
      return this.world.fail('ReplayIsIdentical', faults[0]?.message ?? 'the backup has no exact point');
    return this.#replay(store, newest);
  }

  #storeOf(objects: Map<string, Buffer>): BackupStore {
    return seededStore(new MemoryTarget(objects), 'sim', this.#random);
  }

  async #pointsOf(store: BackupStore): Promise<Listed[]> {
    const { bases, last } = await readContents(store);
    const writtenMs = (name: string): number => this.#processes.written.get(store.pathOf(name))!.atMs;
    const points: Listed[] = [];
    for (let number = 1; number <= last; number += 1) {
      const { header } = await readSegment(store, number);
      const base = bases.find(({ series, first }) => series === header.series && first.number <= number);
      if (base === undefined || header.point === undefined) continue;
      const durableMs = Math.max(
        writtenMs(segmentName(number)),
        writtenMs(`${baseFolder(base.number)}manifest`),
      );
      points.push({
        base,
        header,
        point: header.point,
        positions: await positionsAt(store, header),
        durableMs,
      });
    }
    return points;
  }

  async #replay(store: BackupStore, usable: Usable): Promise<readonly SavedGroup[]> {
    const write: GroupWriter = (group, chunks, seen) => encodeGroupFile(group, chunks, async () => {}, seen);
    const parts = { job: JOB, env: testEnv(), scratch: new MemoryDisk(), write };
    try {
      return (await replay(parts, await replayInputOf(store, usable))).groups;
    } catch (error) {
      return this.world.fail(
        'ReplayIsIdentical',
        `point ${usable.point.number} cannot be replayed: ${String(error)}`,
      );
    }
  }

  /** The other clients must be closed. Timers wake groups too, so each group has to sleep only once. */
  async checkSleep(): Promise<void> {
    const { cluster } = this;
    // Deleting a base takes a lock. With the short retention, that write recurs before a group with a dead replica may quiesce.
    this.#processes.lengthenRetention();
    await this.#awaitPoint(BASE_WITHIN_MS);
    const open = new Set(
      cluster
        .live()
        .flatMap((node) =>
          node.replicas().flatMap(({ group, isLeader }) => (isLeader && group > 0 ? [group] : [])),
        ),
    );
    await this.eventually('BackupWakesNoGroup', ASLEEP_WITHIN_MS, () => {
      for (const group of open) {
        const raft = cluster.leaderOf(group)?.replica(group)?.raft;
        if (this.#lastedMs(`sleep ${group} ${raft?.lastIndex}`, raft?.asleep === true) > ASLEEP_FOR_MS)
          open.delete(group);
      }
      return open.size === 0 ? undefined : `groups ${[...open].join(', ')} do not stay quiesced`;
    });
  }

  /** The limits are checked only after the faults, because a suspended process runs no timer. */
  #sample(): void {
    const { world } = this;
    world.after(SAMPLE_MS, () => this.#sample());
    const lagMs = this.#processes.shipper?.report.lagMs;
    if (lagMs !== undefined) this.#lags.push({ atMs: world.wallMs, lagMs });
    for (const node of world.calm ? this.cluster.live() : []) {
      if (node.replicas().length === 0) continue;
      const { host, checkpoints, config } = node.running.core;
      if (this.#lastedMs(`pause ${node.id}`, host.cutPause.isOn) > 100 + SAMPLE_MS)
        world.fail('BackupStaysWithinLimits', `${node.id} pauses for over 100 ms`);
      if (this.#lastedMs(`pins ${node.id}`, checkpoints.pinnedBytes > config.limits.backupLogBytes) > 3_000)
        world.fail(
          'BackupStaysWithinLimits',
          `${node.id} keeps ${checkpoints.pinnedBytes} bytes of log for the backup`,
        );
    }
  }

  /** Returns for how long a condition has held in consecutive samples. */
  #lastedMs(key: string, holds: boolean): number {
    const { nowMs } = this.world;
    if (!holds) this.#sinceMs.delete(key);
    else if (!this.#sinceMs.has(key)) this.#sinceMs.set(key, nowMs);
    return nowMs - (this.#sinceMs.get(key) ?? nowMs);
  }
}
