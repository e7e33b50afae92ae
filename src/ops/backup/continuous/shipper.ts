/**
 * The backup process. It ships the new entries of all groups every second, saves a base once a day and after each gap, and applies the
 * retention. No sale waits for it, so a target that is dead, slow or full cannot fail one.
 */

import { type RailkvClient, RailkvError } from '../../../client/index.js';
import { backoffMs } from '../../../env/backoff.js';
import { describe } from '../../../env/describe.js';
import { sleep } from '../../../env/sleep.js';
import { pb } from '../../../proto/index.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { BASE_REQUEST_KEY } from '../backup-keys.js';
import { type BackupReport, LogGap, LogTail, type Round } from '../log/log-tail.js';
import { readContents } from './backup-contents.js';
import { asFault, type BackupStore, OBJECT_BYTES, type Retry } from './backup-store.js';
import { type Base, writeBaseManifest, writePieces } from './bases.js';
import { expireFormerBackups } from './former-backups.js';
import { retryingTarget } from './retrying-target.js';
import { SegmentWriter, type WriterParts } from './segment-writer.js';
import { IDLE_POINT_MS, type Point } from './segments.js';
import { TargetUnusable } from './target.js';
import { CHECK_MS, TargetWatch, type WatchParts } from './target-watch.js';

const ROUND_MS = 1_000;
const POLL_MS = ROUND_MS / 4;
/** While no round begins, the pins and the report are renewed this often. */
const HOLD_MS = 2_000;
const RETRY_MS_MAX = 4_000;
const CHECK_RETRY_MS_MAX = 30_000;
const BASE_RETRY_MS_MAX = 600_000;
/** The pieces of a failed base are deleted within this time. */
const CLEANUP_MS = 60_000;
/** The failures that no retry can end. */
const FATAL = new Set([
  'ALREADY_EXISTS',
  'BACKUP_KEY_WRONG',
  'NEWER_FORMAT',
  'WRONG_CLUSTER',
  'PERMISSION_DENIED',
]);

export interface ShipperParts extends WatchParts {
  readonly client: RailkvClient;
  /** The version of this program. */
  readonly version: string;
  /** Whether the client connects with TLS, which each base records. */
  readonly usesTls?: boolean;
  /** Called once the process has written its first segment. */
  readonly onReady?: () => void;
}

/** The work that can fail independently, in the order in which the causes of a lag are reported. */
const WORKS = ['shipping', 'check', 'base', 'retention', 'former'] as const;
type Work = (typeof WORKS)[number];

const withoutRequestId = (why = ''): string => why.replace(/, request id \S+/, '');

export class Shipper {
  readonly #tail: LogTail;
  /** Repeats single requests, because a check with thousands of them would otherwise rarely end. */
  readonly #patient: BackupStore;
  readonly #watch: TargetWatch;
  readonly #stop = new AbortController();
  readonly #failures = new Map<Work, string>();
  /** The works whose last attempt failed because of the target. */
  readonly #refused = new Set<Work>();
  #formerClusters: string[] = [];
  readonly #writing: WriterParts;
  /** Undefined until a series has begun, and after a gap. */
  #writer: SegmentWriter | undefined;
  #lastNumber = 0;
  /** The newest segment that this process has appended, or 0. */
  #ownNumber = 0;
  /** The base in progress has a higher number than this. */
  #savingAfter = Infinity;
  #isBaseRequested = false;
  /** Receives the writer after the next round, which ends with a keyframe. */
  #onKeyframe: ((writer: SegmentWriter) => void) | undefined;
  /** Monotonic times: the start of the last round, of the last written one, and of the last exact one that can be restored. */
  #roundMs = -Infinity;
  #writtenMs = -Infinity;
  #restorableMs: number | undefined;
  #whyInexact = '';

  constructor(private readonly parts: ShipperParts) {
    this.#tail = new LogTail(parts.client, parts.env, 'backup');
    const onWait = (): void => this.#stop.signal.throwIfAborted();
    this.#patient = parts.store.through(
      retryingTarget(parts.store.target, { clock: parts.env.clock, forMs: CHECK_RETRY_MS_MAX, onWait }),
    );
    this.#watch = new TargetWatch({ ...parts, store: this.#patient });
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
      await Promise.all([this.#ship(), this.#hold(), this.#maintain(), this.#saveBases()]);
    };
    await Promise.race([stopped, work()]).finally(() => this.#stop.abort());
  }

  get report(): BackupReport {
    const { env } = this.parts;
    const { damage, checkedMs, isRetentionOverdue } = this.#watch;
    const withoutBase = checkedMs > -Infinity ? 'a base is being saved' : 'the target is being checked';
    const [failure] = WORKS.flatMap((work) => this.#failures.get(work) ?? []);
    const isSlow = env.clock.monotonicMs() - this.#roundMs > HOLD_MS;
    const waiting =
      this.#base === undefined
        ? withoutBase
        : isSlow
          ? 'a round is still being read or uploaded'
          : this.#whyInexact;
    return {
      lagMs:
        this.#restorableMs === undefined
          ? undefined
          : Math.ceil(env.clock.monotonicMs() - this.#restorableMs),
      cause: failure ?? waiting,
      retentionOverdue: isRetentionOverdue,
      ...(damage && { damage }),
      ...(this.#formerClusters.length > 0 && { formerClusters: this.#formerClusters }),
    };
  }

  /** The newest base that serves new points. */
  get #base(): Base | undefined {
    const { base } = this.#watch;
    return base?.series === this.#writer?.last.series ? base : undefined;
  }

  /** A base is also due when its record of TLS is out of date, because every later point inherits that record. */
  get #isBaseDue(): boolean {
    return this.#watch.isBaseDue || (this.#base?.manifest.usesTls ?? false) !== (this.parts.usesTls ?? false);
  }

  /** True if no new point can be restored without a new base, or an operator waits for one. */
  get #isBaseUrgent(): boolean {
    return this.#base === undefined || this.#isBaseRequested;
  }

  async #resume(): Promise<void> {
    const { client, env } = this.parts;
    const { manifests, last } = await readContents(this.#patient);
    this.#watch.learn(manifests);
    this.#lastNumber = last;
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
          if (error instanceof CommandFailed && error.reason === 'ALREADY_EXISTS')
            await writer.withdrawIfForked(this.#patient, env.log).catch((failure: unknown) => {
              env.log.warn(
                { why: describe(failure) },
                'could not check or delete the last segment: run railkv backup verify',
              );
            });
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
        await this.#append(writer, logs.splice(0));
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
      await this.#append(writer, logs, round, onKeyframe !== undefined);
      this.#writtenMs = beganMs;
      onKeyframe?.(writer);
    }
    this.#whyInexact = round.why;
    const isUnseen = this.#failures.has('check') && beganMs - this.#watch.checkedMs > 2 * CHECK_MS;
    if (isExact && this.#base !== undefined && !isUnseen) this.#restorableMs = beganMs;
  }

  async #append(
    writer: SegmentWriter,
    logs: Uint8Array[],
    round?: Round,
    needsKeyframe = false,
  ): Promise<void> {
    const { baseRequests } = await writer.append(logs, round, needsKeyframe);
    if (baseRequests > 0) this.#isBaseRequested = true;
    if (this.#ownNumber === 0) this.#watch.checkWithin(0);
    this.#ownNumber = writer.last.number;
  }

  async #hold(): Promise<never> {
    for (;;) {
      await this.#sleep(HOLD_MS);
      if (this.#writer !== undefined && this.parts.env.clock.monotonicMs() - this.#roundMs > HOLD_MS)
        await this.#tail.hold(this.#writer.positions, this.report);
    }
  }

  /**
   * Checks the target, and applies the retention. It waits for the first segment, because a process that is refused must change nothing,
   * or else for a failure, because only the retention frees a full target.
   */
  async #maintain(): Promise<never> {
    while (this.#ownNumber === 0 && !this.#failures.has('shipping')) await this.#sleep(POLL_MS);
    const watch = this.#watch;
    for (let failures = 0; ; await this.#sleep(POLL_MS)) {
      if (!watch.isCheckDue) continue;
      const [ownedUpTo, before] = [Math.min(this.#ownNumber, this.#savingAfter), this.#base];
      const checked = await this.#attempt('check', () =>
        watch.check(this.#writer?.last.number ?? this.#lastNumber),
      );
      if (before !== undefined && watch.base === undefined) this.#restorableMs = undefined;
      const survey = checked?.result;
      const refusesWrites = this.#refused.has('shipping') || this.#refused.has('base');
      const isDone = survey
        ? await this.#attempt('retention', () => watch.applyRetention(survey, ownedUpTo, refusesWrites))
        : checked;
      failures = isDone ? 0 : failures + 1;
      const pauseMs = backoffMs(POLL_MS, CHECK_MS, failures);
      if (!isDone) watch.checkWithin(checked ? pauseMs : 0);
      if (!checked) await this.#sleep(Math.min(pauseMs, CHECK_RETRY_MS_MAX));
      else if (this.#base !== undefined) await this.#expireFormer();
    }
  }

  /** It runs only while this cluster has a base, because a former backup may be the only one until then. */
  async #expireFormer(): Promise<void> {
    const parts = { ...this.parts, store: this.#patient };
    // A fault of another cluster's backup must not end this one, as it would if it were in FATAL.
    const expire = (): Promise<string[]> =>
      expireFormerBackups(parts).catch((cause: unknown) => {
        throw new Error(`the backups of former clusters cannot be expired: ${describe(cause)}`, { cause });
      });
    this.#formerClusters = (await this.#attempt('former', expire))?.result ?? this.#formerClusters;
  }

  async #saveBases(): Promise<never> {
    while (this.#watch.checkedMs === -Infinity) await this.#sleep(POLL_MS);
    const { clock } = this.parts.env;
    for (let pauseMs = ROUND_MS, failedMs = -Infinity; ; await this.#sleep(POLL_MS)) {
      const isUrgent = this.#isBaseUrgent;
      const waitMs = Math.min(pauseMs, isUrgent ? RETRY_MS_MAX : BASE_RETRY_MS_MAX);
      if (!(isUrgent || this.#isBaseDue) || clock.monotonicMs() < failedMs + waitMs) continue;
      this.#savingAfter = this.#ownNumber;
      const isDone = await this.#attempt('base', () => this.#saveIfWanted());
      this.#savingAfter = Infinity;
      [pauseMs, failedMs] = isDone ? [ROUND_MS, -Infinity] : [2 * waitMs, clock.monotonicMs()];
      if (!isDone) this.#watch.checkWithin(CLEANUP_MS);
    }
  }

  /** The command repeats its request while it waits, so a request may be forgotten after a failure, or be fulfilled already. */
  async #saveIfWanted(): Promise<void> {
    const { kv } = this.parts.client;
    const isRequested = this.#isBaseRequested;
    this.#isBaseRequested = false;
    const request = isRequested ? await kv.get(BASE_REQUEST_KEY, { read: 'linearizable' }) : undefined;
    if (isRequested && request === undefined) return;
    if (isRequested) this.#watch.checkWithin(0);
    if ((await this.#saveBase(isRequested)) && request)
      await kv.compareAndDelete(BASE_REQUEST_KEY, request.value);
  }

  /** @returns false if a gap has ended the base's series */
  async #saveBase(isRequested: boolean): Promise<boolean> {
    const { store, client, env, version } = this.parts;
    const { writer, last, positions } = await this.#nextKeyframe();
    const { number, series, writtenMs: beganMs } = last;
    const retry = this.#retrying('base', BASE_RETRY_MS_MAX);
    const { defaultReplicas: replicas, defaultAckQuorum: ackQuorum } = await client.cluster.describe();
    const { groups, ...pieces } = await writePieces(
      store,
      client,
      number,
      positions,
      retry,
      () => isRequested || this.#isBaseUrgent,
    );
    const covering = (): Point | undefined => {
      const isCovered = groups.every(({ group, index, recoveryEpoch }) => {
        const position = writer.positions.get(group);
        return position?.recoveryEpoch === recoveryEpoch && position.index >= index;
      });
      return isCovered ? writer.last.point : undefined;
    };
    let first = covering();
    for (; first === undefined; first = covering()) {
      if (this.#writer !== writer) return false;
      await this.#sleep(POLL_MS);
    }
    const manifest = {
      clusterId: store.clusterId,
      savedAt: new Date(beganMs).toISOString(),
      version,
      replicas,
      ackQuorum,
      groups,
      ...(this.parts.usesTls && { usesTls: true as const }),
    };
    const base = {
      number,
      series,
      beganMs,
      first,
      ...pieces,
      manifest,
      knownFaults: this.#watch.faultyObjects,
      isRequested,
    };
    await writeBaseManifest(store, base, retry);
    this.#watch.saved(base);
    env.log.info(
      { base: number, groups: groups.length, pieces: base.pieces, point: first.number },
      'base saved',
    );
    return true;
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
      for (let pauses = 0; ; pauses += 1) {
        const done = await this.#attempt(work, attempt);
        if (done !== undefined) return done.result;
        if (clock.monotonicMs() > endMs) throw new Error(this.#failures.get(work));
        await this.#sleep(backoffMs(ROUND_MS / 4, RETRY_MS_MAX, pauses));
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
      this.#refused.delete(work);
      if (this.#failures.delete(work)) log.info({ work }, 'backup works again');
      return { result };
    } catch (error) {
      const isFatal =
        (error instanceof CommandFailed || error instanceof RailkvError) && FATAL.has(error.reason);
      if (isFatal || this.#stop.signal.aborted) throw error;
      if (error instanceof TargetUnusable) this.#refused.add(work);
      else this.#refused.delete(work);
      const why = describe(error);
      if (withoutRequestId(this.#failures.get(work)) !== withoutRequestId(why))
        log.warn({ work, why }, 'backup failed, and is retried');
      this.#failures.set(work, why);
      return undefined;
    }
  }

  async #sleep(ms: number): Promise<void> {
    const { signal } = this.#stop;
    await sleep(this.parts.env.clock, Math.max(0, ms), signal);
    signal.throwIfAborted();
  }
}
