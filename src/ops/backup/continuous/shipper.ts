/**
 * The backup process. It ships the new entries of all groups every second, saves a base once a day and after each gap, and applies the
 * retention. It only reads from the cluster, so a target that is dead, slow or full cannot fail a sale.
 */
import { type RailkvClient, RailkvError } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import type { Env } from '../../../env/env.js';
import { DAY_MS } from '../../../proto/dates.js';
import { pb } from '../../../proto/index.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { type BackupReport, LogGap, LogTail } from '../log/log-tail.js';
import { asFault, type BackupStore, OBJECT_BYTES, type Retry } from './backup-store.js';
import { type Base, readBases, writeBaseManifest, writePieces } from './bases.js';
import { applyRetention } from './retention.js';
import { SegmentWriter, type WriterParts } from './segment-writer.js';
import { hasSegments, lastSegment, type Point } from './segments.js';

const ROUND_MS = 1_000;
/** An idle cluster gets a point this often, which shows that nothing is missing. */
export const IDLE_POINT_MS = 60_000;
/** While no round begins, the pins and the report are renewed this often. */
const HOLD_MS = 2_000;
const RETRY_MS_MAX = 4_000;
const BASE_RETRY_MS_MAX = 600_000;
const RETENTION_MS = 600_000;
/** Data leaves the backup within its retention plus this time. */
const RETENTION_SLACK_MS = 2 * DAY_MS;
/** The failures that no retry can end. */
const FATAL = new Set([
  'ALREADY_EXISTS',
  'BACKUP_KEY_WRONG',
  'NEWER_FORMAT',
  'VERSION_TOO_OLD',
  'WRONG_CLUSTER',
  'PERMISSION_DENIED',
]);

export interface ShipperParts {
  readonly client: RailkvClient;
  readonly env: Pick<Env, 'clock' | 'log'>;
  readonly store: BackupStore;
  readonly keepMs: number;
  /** The version of this program. */
  readonly version: string;
  /** Called once the process has written its first segment. */
  readonly onReady?: () => void;
}

/** The work that can fail independently, in the order in which the causes of a lag are reported. */
const WORKS = ['shipping', 'base', 'retention'] as const;
type Work = (typeof WORKS)[number];

export class Shipper {
  readonly #tail: LogTail;
  readonly #stop = new AbortController();
  readonly #failures = new Map<Work, string>();
  readonly #writing: WriterParts;
  /** Undefined until a series has begun, and after a gap. */
  #writer: SegmentWriter | undefined;
  #lastNumber = 0;
  #bases: readonly Base[] = [];
  /** The bases up to this number serve no new point, because a segment after them has vanished. */
  #brokenBase = 0;
  /** Receives the writer after the next round, which ends with a keyframe. */
  #onKeyframe: ((writer: SegmentWriter) => void) | undefined;
  /** Monotonic times: the start of the last round, of the last written one, and of the last exact one that can be restored. */
  #roundMs = -Infinity;
  #writtenMs = -Infinity;
  #restorableMs: number | undefined;
  #whyInexact = '';

  constructor(private readonly parts: ShipperParts) {
    this.#tail = new LogTail(parts.client, parts.env, 'backup');
    this.#writing = { store: parts.store, clock: parts.env.clock, retry: this.#retrying('shipping') };
  }

  /** Runs until the signal is aborted. @throws One of the errors in FATAL. All others are retried. */
  async run(signal: AbortSignal): Promise<void> {
    const stopped = new Promise<void>((resolve) => {
      if (signal.aborted) resolve();
      signal.addEventListener('abort', () => resolve(), { once: true });
    });
    const work = async (): Promise<void> => {
      await this.#writing.retry(() => this.#resume());
      await Promise.all([this.#ship(), this.#hold(), this.#maintain()]);
    };
    await Promise.race([stopped, work()]).finally(() => this.#stop.abort());
  }

  get report(): BackupReport {
    const { env, keepMs } = this.parts;
    const [failure] = WORKS.flatMap((work) => this.#failures.get(work) ?? []);
    const isSlow = env.clock.monotonicMs() - this.#roundMs > HOLD_MS;
    const waiting =
      this.#base === undefined
        ? 'a base is being saved'
        : isSlow
          ? 'a round is still being read or uploaded'
          : this.#whyInexact;
    return {
      lagMs:
        this.#restorableMs === undefined
          ? undefined
          : Math.ceil(env.clock.monotonicMs() - this.#restorableMs),
      cause: failure ?? waiting,
      retentionOverdue:
        (this.#bases[0]?.beganMs ?? Infinity) < env.clock.wallMs() - keepMs - RETENTION_SLACK_MS,
    };
  }

  /** The newest base that serves new points. */
  get #base(): Base | undefined {
    return this.#bases.findLast(
      ({ series, number }) => series === this.#writer?.last.series && number > this.#brokenBase,
    );
  }

  async #resume(): Promise<void> {
    const { store, client, env } = this.parts;
    const bases = await readBases(store);
    this.#bases = bases.complete;
    this.#lastNumber = await lastSegment(
      store,
      Math.max(bases.lastNumber, bases.complete.at(-1)?.first.number ?? 0),
    );
    const resumed =
      this.#lastNumber > 0
        ? await SegmentWriter.resume(this.#writing, this.#lastNumber).catch(asFault)
        : undefined;
    if (resumed instanceof SegmentWriter) this.#writer = resumed;
    else if (resumed?.reason === 'BACKUP_KEY_WRONG') throw resumed;
    else if (resumed !== undefined)
      env.log.warn({ why: resumed.message }, 'backup has a gap, so a new base is needed');
    await client.operations.expectBackup(true);
  }

  async #ship(): Promise<never> {
    const { env, onReady } = this.parts;
    for (let isFirst = true; ; isFirst = false) {
      await this.#writing.retry(async () => {
        const writer =
          this.#writer ??
          (await SegmentWriter.begin(this.#writing, this.#lastNumber + 1, await this.#tail.begin()));
        this.#writer = writer;
        try {
          await this.#round(writer);
        } catch (error) {
          if (!(error instanceof LogGap)) throw error;
          env.log.warn({ why: error.message }, 'backup has a gap, so a new base is needed');
          this.#lastNumber = writer.last.number;
          this.#writer = undefined;
        }
      });
      if (isFirst) onReady?.();
      await this.#sleep(this.#roundMs + ROUND_MS - env.clock.monotonicMs());
    }
  }

  async #round(writer: SegmentWriter): Promise<void> {
    const beganMs = this.parts.env.clock.monotonicMs();
    const { report } = this;
    this.#roundMs = beganMs;
    const logs: Uint8Array[] = [];
    let bytes = 0;
    const take = async (log: pb.GroupLog): Promise<void> => {
      const encoded = pb.GroupLog.encode(log).finish();
      if (bytes > 0 && bytes + encoded.length > OBJECT_BYTES) {
        await writer.append(logs.splice(0));
        bytes = 0;
      }
      logs.push(encoded);
      bytes += encoded.length;
    };
    const round = await this.#tail.round(writer.positions, take, report);
    const [isExact, onKeyframe] = [round.point === 'exact', this.#onKeyframe];
    const isNew =
      logs.length > 0 ||
      round.positions.size !== writer.positions.size ||
      (isExact && !writer.last.point?.exact);
    if (isNew || onKeyframe !== undefined || beganMs - this.#writtenMs >= IDLE_POINT_MS) {
      await writer.append(logs, round, onKeyframe !== undefined);
      this.#writtenMs = beganMs;
      onKeyframe?.(writer);
    }
    this.#whyInexact = round.why;
    if (isExact && this.#base !== undefined) this.#restorableMs = beganMs;
  }

  async #hold(): Promise<never> {
    for (;;) {
      await this.#sleep(HOLD_MS);
      if (this.#writer !== undefined && this.parts.env.clock.monotonicMs() - this.#roundMs > HOLD_MS)
        await this.#tail.hold(this.#writer.positions, this.report);
    }
  }

  /** Bases and the retention take turns, because the retention deletes unfinished bases. It comes first, because it frees a full target. */
  async #maintain(): Promise<never> {
    const { store, keepMs, env } = this.parts;
    for (let retentionMs = -Infinity, pauseMs = ROUND_MS; ; await this.#sleep(pauseMs)) {
      const isBaseDue =
        Math.abs(env.clock.wallMs() - (this.#base?.beganMs ?? Infinity)) >= Math.min(keepMs, DAY_MS);
      if (isBaseDue || env.clock.monotonicMs() - retentionMs >= RETENTION_MS) {
        retentionMs = env.clock.monotonicMs();
        await this.#attempt('retention', async () => {
          this.#bases = await applyRetention(store, env.clock.wallMs() - keepMs);
          await this.#checkSegments();
        });
      }
      // No base can begin while shipping fails, and waiting for one would keep the retention from running.
      const isDone =
        !isBaseDue ||
        (!this.#failures.has('shipping') && (await this.#attempt('base', () => this.#saveBase())));
      pauseMs = isDone
        ? ROUND_MS
        : Math.min(2 * pauseMs, this.#base === undefined ? RETRY_MS_MAX : BASE_RETRY_MS_MAX);
    }
  }

  /** A lost segment makes all later points of its base unusable, as after writes to a directory whose volume was not mounted. */
  async #checkSegments(): Promise<void> {
    const { store, env } = this.parts;
    const [base, writer] = [this.#base, this.#writer];
    if (!base || !writer || (await hasSegments(store, base.number, writer.last.number))) return;
    env.log.warn({ why: 'the target has lost a segment' }, 'backup has a gap, so a new base is needed');
    this.#brokenBase = base.number;
  }

  async #saveBase(): Promise<void> {
    const { store, client, env, version } = this.parts;
    const { writer, last, positions } = await this.#nextKeyframe();
    const { number, series, writtenMs: beganMs } = last;
    const retry = this.#retrying('base', BASE_RETRY_MS_MAX);
    const { defaultReplicas: replicas, defaultAckQuorum: ackQuorum } = await client.cluster.describe();
    const { groups, ...pieces } = await writePieces(store, client, number, positions, retry);
    const covering = (): Point | undefined => {
      const isCovered = groups.every(({ group, index, recoveryEpoch }) => {
        const position = writer.positions.get(group);
        return position?.recoveryEpoch === recoveryEpoch && position.index >= index;
      });
      return isCovered ? writer.last.point : undefined;
    };
    let first = covering();
    for (; first === undefined; first = covering()) {
      if (this.#writer !== writer) return;
      await this.#sleep(ROUND_MS / 4);
    }
    const manifest = {
      clusterId: store.clusterId,
      savedAt: new Date(beganMs).toISOString(),
      version,
      replicas,
      ackQuorum,
      groups,
    };
    const base = { number, series, beganMs, first, ...pieces, manifest };
    await writeBaseManifest(store, base, retry);
    this.#bases = [...this.#bases, base];
    env.log.info(
      { base: number, groups: groups.length, pieces: base.pieces, point: first.number },
      'base saved',
    );
  }

  #nextKeyframe(): Promise<Pick<SegmentWriter, 'last' | 'positions'> & { writer: SegmentWriter }> {
    return new Promise((resolve) => {
      this.#onKeyframe = (writer) => {
        this.#onKeyframe = undefined;
        resolve({ writer, last: writer.last, positions: writer.positions });
      };
    });
  }

  #retrying(work: Work, forMs = Infinity): Retry {
    const { clock } = this.parts.env;
    return async (attempt) => {
      const endMs = clock.monotonicMs() + forMs;
      for (let pauseMs = ROUND_MS / 4; ; pauseMs = Math.min(2 * pauseMs, RETRY_MS_MAX)) {
        const done = await this.#attempt(work, attempt);
        if (done !== undefined) return done.result;
        if (clock.monotonicMs() > endMs) throw new Error(this.#failures.get(work));
        await this.#sleep(pauseMs);
      }
    };
  }

  /** Returns undefined after a failure, which is logged unless it repeats the previous one. */
  async #attempt<Result>(
    work: Work,
    attempt: () => Promise<Result>,
  ): Promise<{ result: Result } | undefined> {
    const { log } = this.parts.env;
    try {
      this.#stop.signal.throwIfAborted();
      const result = await attempt();
      if (this.#failures.delete(work)) log.info({ work }, 'backup works again');
      return { result };
    } catch (error) {
      const isFatal =
        (error instanceof CommandFailed || error instanceof RailkvError) && FATAL.has(error.reason);
      if (isFatal || this.#stop.signal.aborted) throw error;
      const why = describe(error);
      if (this.#failures.get(work) !== why) log.warn({ work, why }, 'backup failed, and is retried');
      this.#failures.set(work, why);
      return undefined;
    }
  }

  async #sleep(ms: number): Promise<void> {
    const { signal } = this.#stop;
    signal.throwIfAborted();
    await new Promise<void>((resolve) => {
      const end = (): void => {
        timer.cancel();
        signal.removeEventListener('abort', end);
        resolve();
      };
      const timer = this.parts.env.clock.after(Math.max(0, ms), end);
      signal.addEventListener('abort', end);
    });
    signal.throwIfAborted();
  }
}
