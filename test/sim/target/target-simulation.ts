/**
 * Runs competing backup processes, their retention and restores against a target that damages its objects. The cluster is one healthy
 * node, and idle minutes are skipped, so that a seed covers hours. test/sim/README.md lists the properties.
 */

import type { RailkvClient } from '../../../src/client/index.js';
import { describe } from '../../../src/env/describe.js';
import { silentLogger } from '../../../src/env/env.js';
import { sleep } from '../../../src/env/sleep.js';
import { periodsOf, readContents } from '../../../src/ops/backup/continuous/backup-contents.js';
import type { BackupStore } from '../../../src/ops/backup/continuous/backup-store.js';
import { replayInputOf } from '../../../src/ops/backup/continuous/point-snapshot.js';
import { choosePoint } from '../../../src/ops/backup/continuous/restore-point.js';
import { READ_RETRY_MS, retryingTarget } from '../../../src/ops/backup/continuous/retrying-target.js';
import { type Point, segmentName } from '../../../src/ops/backup/continuous/segments.js';
import { Shipper } from '../../../src/ops/backup/continuous/shipper.js';
import { seededStore } from '../../../src/ops/backup/continuous/testing/memory-target.js';
import { encodeGroupFile, type GroupWriter } from '../../../src/ops/backup/group-file.js';
import { replay } from '../../../src/ops/backup/replay/replay.js';
import { MemoryDisk } from '../../../src/store/memory/memory-disk.js';
import { testEnv } from '../../../src/store/testing/world.js';
import { CommandFailed } from '../../../src/text/command-failed.js';
import { SimClientTransport } from '../client-transport.js';
import { Cluster } from '../cluster.js';
import { connectOver } from '../connect-over.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Failure } from '../simulation.js';
import { connect } from '../split-world.js';
import { NodeClock } from '../virtual-clock.js';
import { CLUSTER_ID, Storage } from './storage.js';
import { UnreliableTarget } from './unreliable-target.js';
import { valuesIn, WriteRecord } from './write-record.js';

const ROUNDS = 9;
/** docs/backup.md promises that damage is noticed within this time. */
const NOTICED_MS = 600_000;
/** The time for the requests of a check and of a new base, with their retries. */
const REPAIR_MS = 120_000;
/** Every object must be gone after this many periods of the retention. Two suffice if no request fails. */
const EXPIRY_PERIODS = 5;
const JOB = { progress: () => ({ update() {}, stop() {} }), version: 'sim' };

export interface TargetOutcome {
  readonly failure: Failure | undefined;
  readonly figures: Record<'restores' | 'deleted' | 'refusedWriters', number>;
}

interface Writer {
  readonly clock: NodeClock;
  readonly target: UnreliableTarget;
  readonly shipper: Shipper;
}

export async function simulateTarget(seed: number): Promise<TargetOutcome> {
  const cluster = await Cluster.start({ seed, nodes: 1, replicas: 1, ackQuorum: 1 });
  const simulation = new TargetSimulation(cluster, await connect(cluster, 'shop'));
  await cluster.finish(simulation.run(), Infinity).finally(() => cluster.shutDown());
  return simulation;
}

class TargetSimulation implements TargetOutcome {
  failure: Failure | undefined;
  readonly figures = { restores: 0, deleted: 0, refusedWriters: 0 };
  readonly #random: SeededRandom;
  readonly #clock: NodeClock;
  readonly #storage: Storage;
  readonly #record: WriteRecord;
  readonly #reader: BackupStore;
  readonly #keepMs: number;
  readonly #writers = new Set<Writer>();
  readonly #events: string[] = [];

  constructor(
    private readonly cluster: Cluster,
    client: RailkvClient,
  ) {
    const [random, clock] = [cluster.random.fork(), new NodeClock(cluster.time)];
    this.#random = random;
    this.#clock = clock;
    this.#storage = new Storage(random);
    this.#record = new WriteRecord(client, clock, random);
    this.#keepMs = random.pick([1, 2, 3]) * NOTICED_MS;
    const target = new UnreliableTarget(this.#storage, clock, random);
    this.#reader = seededStore(retryingTarget(target, { clock, forMs: READ_RETRY_MS }), CLUSTER_ID, random);
  }

  async run(): Promise<void> {
    const { time } = this.cluster;
    const random = this.#random;
    for (let round = 0; round < ROUNDS && this.failure === undefined; round += 1) {
      await this.#compete();
      for (let left = random.between(0, 2); left > 0; left -= 1) this.#note(this.#storage.damage());
      await this.#compete();
      await this.#sleep(10_000);
      this.#storage.admitDamage();
      time.skipTo(time.nowMs + NOTICED_MS);
      await this.#compete();
      await this.#untilRepaired();
      // Other rounds have no listing, so that damage which `list` misses reaches the retention too.
      if (round % 3 === 2) await this.#checkList();
    }
    if (this.failure === undefined) await this.#checkExpiry();
  }

  async #checkExpiry(): Promise<void> {
    const { time } = this.cluster;
    const { objects } = this.#storage;
    let old = [...objects.keys()];
    for (let left = EXPIRY_PERIODS; left > 0 && old.length > 0; left -= 1) {
      time.skipTo(time.nowMs + this.#keepMs);
      for (let steps = 0; steps < 20; steps += 1) await this.#step();
      old = old.filter((path) => objects.has(path));
    }
    if (old.length > 0) this.#fail('ObjectsExpire', `the retention never deletes ${old.join(', ')}`);
  }

  /** Writes for some seconds, while backup processes start and crash. */
  async #compete(): Promise<void> {
    const random = this.#random;
    for (let left = random.between(0, 6); left > 0; left -= 1) {
      if (this.#writers.size === 1 && random.chance(0.15)) await this.#startWriter();
      for (const writer of this.#writers) if (random.chance(0.03)) this.#end(writer, 'it crashes');
      await this.#step();
    }
  }

  async #step(): Promise<void> {
    if (this.#writers.size === 0) await this.#startWriter();
    await this.#record.write();
    await this.#sleep(this.#random.between(100, 2_000));
  }

  async #untilRepaired(): Promise<void> {
    const sinceMs = this.#clock.wallMs();
    while (![...this.#storage.restorable()].some(({ beganMs }) => beganMs > sinceMs)) {
      if (this.#clock.wallMs() > sinceMs + REPAIR_MS) {
        const reports = JSON.stringify([...this.#writers].map(({ shipper }) => shipper.report));
        return this.#fail(
          'DamageIsRepaired',
          `no new point can be restored, and the processes report ${reports}`,
        );
      }
      await this.#step();
    }
  }

  async #startWriter(): Promise<void> {
    const { cluster } = this;
    const [random, clock] = [this.#random.fork(), new NodeClock(cluster.time)];
    const env = { clock, random, log: silentLogger };
    const seeds = cluster.nodes.map(({ address }) => address);
    const client = await connectOver(new SimClientTransport(cluster), env, { seeds, caller: 'backup' });
    const target = new UnreliableTarget(this.#storage, clock, random);
    const store = seededStore(target, CLUSTER_ID, random);
    const shipper = new Shipper({ client, env, store, keepMs: this.#keepMs, version: 'sim' });
    const writer = { clock, target, shipper };
    target.onDelete = (path, remove) => this.#checkDeletion(writer, path, remove);
    this.#writers.add(writer);
    this.#note(`a process starts, and ${this.#writers.size} run`);
    shipper.run(new AbortController().signal).catch((error: unknown) => {
      if (error instanceof CommandFailed && error.reason === 'ALREADY_EXISTS')
        this.figures.refusedWriters += 1;
      else this.#fail('DamageIsRepaired', `a process has failed: ${describe(error)}`);
      this.#end(writer, describe(error));
    });
  }

  #end(writer: Writer, why: string): void {
    writer.clock.kill();
    this.#writers.delete(writer);
    this.#note(`a process ends, because ${why}`);
  }

  #checkDeletion(writer: Writer, path: string, remove: () => void): void {
    const before = this.#storage.restorable();
    remove();
    // No process can notice damage that falls between its check and its deletion.
    const after = this.#storage.restorable({ ignoresRecentDamage: true });
    this.figures.deleted += 1;
    const sinceMs = after.size === 0 ? 0 : this.#clock.wallMs() - this.#keepMs;
    // A process may take back its own last segment, if it wrote that in place of a lost one. The backup is then as if the process had
    // never run. No other process may delete that segment, because its point can be the newest one that restores.
    const isOwnLast = writer.target.created.findLast((each) => each.includes('/log/')) === path;
    const isWithdrawn = ({ number }: Point): boolean =>
      isOwnLast && path.endsWith(segmentName(number)) && this.#storage.isDeadEnd(number);
    const lost = [...before].findLast(
      (point) => !after.has(point) && point.endedMs > sinceMs && !isWithdrawn(point),
    );
    if (lost !== undefined)
      this.#fail(
        'RetentionKeepsPoints',
        `deleting ${path} removes point ${lost.number}, and leaves ${after.size} points`,
      );
    if (!path.includes('/base/')) return;
    this.#note(`${path} is deleted`);
    const isUploading = [...this.#writers].some(
      ({ target }) => /\d$/.test(path) && target.created.findLast((each) => each.includes('/base/')) === path,
    );
    if (isUploading && !writer.target.created.some((each) => each.includes('/log/')))
      this.#fail('UploadIsLeftAlone', `a process that has written no segment deletes ${path} of an upload`);
  }

  /** Checks every listed point against the record of the objects, and restores some of each period. */
  async #checkList(): Promise<void> {
    const before = this.#storage.restorable();
    const periods = await periodsOf(await readContents(this.#reader));
    const known = new Set([...before, ...this.#storage.restorable()]);
    this.#note(`list shows ${periods.map(({ from, to }) => `${from.number} to ${to.number}`).join(', ')}`);
    if (periods.length === 0) this.#fail('DamageIsRepaired', 'list shows no period');
    for (const { from, to } of periods) {
      const points = this.#storage.pointsBetween(from.number, to.number);
      const broken = points.find((point) => !known.has(point));
      if (broken !== undefined)
        this.#fail('ListedPointRestores', `point ${broken.number} is listed, but it needs a damaged object`);
      for (const point of this.#random.shuffled(points).slice(0, 2)) await this.#checkRestore(point);
    }
  }

  async #checkRestore(point: Point): Promise<void> {
    const { number } = point;
    const rows: Uint8Array[] = [];
    const write: GroupWriter = (group, chunks, seen) =>
      encodeGroupFile(group, chunks, async (bytes) => void rows.push(bytes), seen);
    const { deleted } = this.figures;
    try {
      const chosen = await choosePoint(JOB, await readContents(this.#reader), { number });
      await replay(
        { job: JOB, env: testEnv(), scratch: new MemoryDisk(), write },
        await replayInputOf(this.#reader, chosen),
      );
    } catch (error) {
      // The retention runs meanwhile, and its deletions have their own check.
      if (!this.#storage.restorable().has(point)) return;
      if (this.figures.deleted > deleted) return await this.#checkRestore(point);
      return this.#fail('ListedPointRestores', `point ${number} is listed, but ${describe(error)}`);
    }
    this.figures.restores += 1;
    const [found, expected] = [
      valuesIn(Buffer.concat(rows).toString('latin1')),
      this.#record.statesAt(point),
    ];
    if (!expected.includes(found))
      this.#fail('ListedPointRestores', `point ${number} has ${found} instead of ${expected.join(' or ')}`);
  }

  #sleep(ms: number): Promise<void> {
    return sleep(this.#clock, ms);
  }

  #note(event: string): void {
    this.#events.push(`${(this.cluster.time.nowMs / 1_000).toFixed(1)} s: ${event}`);
  }

  #fail(property: string, message: string): void {
    this.#note(`${property} is violated`);
    this.failure ??= { property, message, dialogue: this.#events.slice(-20) };
  }
}
