/**
 * Saves all groups at a consistent cut. It pins the logs, exports the groups as a base, copies the logs until a round ends at an exact
 * point, and replays them on the base. If that is impossible, the base itself is the snapshot.
 *
 * The temporary data is in the snapshot's own folder, because a deployed job can write nowhere else.
 */

import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Cluster, type RailkvClient, RailkvError } from '../../client/index.js';
import { silentLogger } from '../../env/env.js';
import { sleep } from '../../env/sleep.js';
import { pb } from '../../proto/index.js';
import type { SaveJob } from './backup-job.js';
import { type Chunk, groupFilesIn, readGroup } from './group-file.js';
import { LogGap, LogTail, type Positions, type Round } from './log/log-tail.js';
import { FOLDER_MODE, fileOf, type Manifest, type SavedGroup, SCRATCH_FOLDER } from './manifest.js';
import { replayToSnapshot } from './replay/to-snapshot.js';
import { saveGroups } from './save-groups.js';

/** Nodes drop a snapshot's pins after a minute without a renewal. */
const RENEW_PINS_MS = 10_000;
const CUT_MS_MAX = 30_000;
const CUT_AGAIN_MS = 250;

export interface SavedFiles {
  readonly manifest: Manifest;
  /** Why there is no consistent cut. */
  readonly whyInexact?: string;
}

/** Writes the group files into an empty folder, and returns the manifest without writing it. */
export async function saveAtCut(job: SaveJob, cluster: Cluster, directory: string): Promise<SavedFiles> {
  const client = await job.client();
  const manifestOf = (groups: readonly SavedGroup[]): Manifest => ({
    clusterId: cluster.clusterId,
    savedAt: new Date(job.nowMs()).toISOString(),
    version: job.version,
    replicas: cluster.defaultReplicas,
    ackQuorum: cluster.defaultAckQuorum,
    groups,
    exact: false,
    ...(job.usesTls?.() && { usesTls: true }),
  });
  const tail = new LogTail(client, { clock: job.clock, log: silentLogger }, { snapshot: randomUUID() });
  const pins = await tail.begin();
  const scratch = join(directory, SCRATCH_FOLDER);
  try {
    const logs = new LogFiles(scratch);
    let manifest: Manifest;
    let cut: Round | string;
    try {
      manifest = manifestOf(await saveBase(job, client, directory, () => tail.hold(pins)));
      cut = await copyLogs(job, tail, pins, logs);
    } finally {
      await tail.release();
    }
    if (typeof cut === 'string') return { manifest, whyInexact: cut };
    const base = { manifest, chunks: (group: number) => readGroup(directory, { file: fileOf(group) }) };
    const input = { base, logs: logs.read(), until: cut.positions, exact: true, atMs: cut.endedMs };
    const replayed = await replayToSnapshot(job, input, scratch, scratch);
    for (const { file } of replayed.groups) renameSync(join(scratch, file), join(directory, file));
    return { manifest: replayed };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Every group is read linearizably, so that the base has all acknowledged writes even if no cut is found. */
function saveBase(
  job: SaveJob,
  client: RailkvClient,
  directory: string,
  renewPins: () => Promise<void>,
): Promise<SavedGroup[]> {
  let renewedMs = job.clock.monotonicMs();
  async function* renewing(chunks: AsyncIterable<Chunk>): AsyncGenerator<Chunk> {
    for await (const chunk of chunks) {
      yield chunk;
      if (job.clock.monotonicMs() - renewedMs < RENEW_PINS_MS) continue;
      await renewPins();
      renewedMs = job.clock.monotonicMs();
    }
  }
  const write = groupFilesIn(directory);
  return saveGroups(job, client, new Map(), (group, chunks, seen) => write(group, renewing(chunks), seen));
}

/**
 * An exact point is never before the base, because it contains everything that was read before its round began.
 * @returns the first round with an exact point, or the reason why there was none
 */
async function copyLogs(
  { clock }: SaveJob,
  tail: LogTail,
  pins: Positions,
  logs: LogFiles,
): Promise<Round | string> {
  let after = pins;
  let untilMs: number | undefined;
  for (;;) {
    let why: string;
    try {
      const round = await tail.round(after, async (log) => logs.add(log));
      if (round.point === 'exact') return round;
      [after, why] = [round.positions, round.why];
    } catch (error) {
      if (error instanceof LogGap) return error.message;
      if (!(error instanceof RailkvError)) throw error;
      why = error.message;
    }
    untilMs ??= clock.monotonicMs() + CUT_MS_MAX; // the first round does not count, because it copies the backlog
    if (clock.monotonicMs() >= untilMs) return why;
    await sleep(clock, CUT_AGAIN_MS);
  }
}

/** Keeps the copied logs on disk, because those of a long save under load may not fit in memory. */
class LogFiles {
  #count = 0;

  constructor(private readonly folder: string) {
    mkdirSync(folder, { mode: FOLDER_MODE });
  }

  add(log: pb.GroupLog): void {
    writeFileSync(join(this.folder, `log-${this.#count++}`), pb.GroupLog.encode(log).finish());
  }

  async *read(): AsyncGenerator<pb.GroupLog> {
    for (let at = 0; at < this.#count; at += 1)
      yield pb.GroupLog.decode(readFileSync(join(this.folder, `log-${at}`)));
  }
}
