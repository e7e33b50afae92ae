/** The backup process's knowledge of its target. It surveys the target periodically, and decides when a base or the retention is due. */

import type { Env } from '../../../env/env.js';
import { DAY_MS } from '../../../rules/dates.js';
import { plural } from '../../../text/format.js';
import { readContents, type Survey, surveyOf } from './backup-contents.js';
import { type Base, manifestName, readPieces } from './bases.js';
import { UnreadableObject } from './encryption.js';
import type { BlockCache } from './log-spans.js';
import { applyRetention, firstKept, graceOf, type RetentionParts } from './retention.js';
import { readSegments } from './segments.js';

export const CHECK_MS = 600_000;
/** The part of a longer log before its newest base is checked only this often, because every 1,000 segments cost a request. */
const WHOLE_CHECK_MS = 3_600_000;
const SHORT_LOG_SEGMENTS = 100_000;
/** Data leaves the backup within its retention plus this time. */
const RETENTION_SLACK_MS = 2 * DAY_MS;
const FAULTS_MAX = 1_000;

export interface WatchParts extends RetentionParts {
  readonly env: Pick<Env, 'clock' | 'log'>;
  readonly keepMs: number;
}

export class TargetWatch {
  /** The newest base that served the newest segment at the last check, or that was saved since. */
  base: Base | undefined;
  /** The monotonic time at which the last successful check began. */
  checkedMs = -Infinity;
  #wholeDueMs = -Infinity;
  /** The wall-clock time at which the next base becomes older than the retention. */
  #expiryMs = Infinity;
  #faults: readonly UnreadableObject[] = [];
  /** The bases that the target should have, oldest first. */
  #known: readonly Base[] = [];
  /** The faults of each base that the retention has read. No listing shows them. */
  readonly #read = new Map<number, readonly UnreadableObject[]>();
  readonly #cache: BlockCache = new Map();

  constructor(private readonly parts: WatchParts) {}

  get isCheckDue(): boolean {
    return this.#isWholeDue || this.parts.env.clock.monotonicMs() >= this.checkedMs + CHECK_MS;
  }

  get #isWholeDue(): boolean {
    const { clock } = this.parts.env;
    return clock.monotonicMs() >= this.#wholeDueMs || clock.wallMs() >= this.#expiryMs;
  }

  /** A base without recorded sizes is replaced, because no listing can show that it is whole. */
  get isBaseDue(): boolean {
    const { env, keepMs } = this.parts;
    return (
      this.base?.sizes === undefined ||
      Math.abs(env.clock.wallMs() - this.base.beganMs) >= Math.min(keepMs, DAY_MS) ||
      this.#faultsUnknownTo(this.#known).length > 0
    );
  }

  get isRetentionOverdue(): boolean {
    const { env, keepMs } = this.parts;
    return (this.#known[0]?.beganMs ?? Infinity) < env.clock.wallMs() - keepMs - RETENTION_SLACK_MS;
  }

  get faultyObjects(): string[] {
    return this.#faults.map(({ object }) => object);
  }

  /** Describes the faults that no operator has acknowledged by requesting a base. */
  get damage(): string | undefined {
    const [fault, ...more] = this.#faultsUnknownTo(this.#known.filter(({ isRequested }) => isRequested));
    return fault && fault.message + (more.length > 0 ? ` (and ${plural(more.length, 'more fault')})` : '');
  }

  checkWithin(ms: number): void {
    this.#wholeDueMs = Math.min(this.#wholeDueMs, this.parts.env.clock.monotonicMs() + ms);
  }

  learn(bases: readonly Base[]): void {
    const byNumber = new Map([...this.#known, ...bases].map((base) => [base.number, base]));
    this.#known = [...byNumber.values()].sort((a, b) => a.number - b.number);
  }

  saved(base: Base): void {
    this.base = base;
    this.learn([base]);
    this.checkWithin(0);
  }

  /**
   * The first check of a long log begins at the newest base, because no lag is reported before it ends.
   * @param last The newest segment that the target must have.
   * @returns the survey, if it covers the whole backup
   */
  async check(last: number): Promise<Survey | undefined> {
    const { store, env, keepMs } = this.parts;
    const [beganMs, before, known] = [env.clock.monotonicMs(), this.base, this.#known];
    const isWhole =
      last - (known[0]?.number ?? last) <= SHORT_LOG_SEGMENTS ||
      (this.#isWholeDue && this.checkedMs > -Infinity);
    const from = isWhole ? 0 : (before ?? known.at(-1)!).number;
    if (isWhole) this.#wholeDueMs = beganMs + WHOLE_CHECK_MS;
    const contents = await readContents(store, { from, last });
    const bases = contents.bases.filter(({ number }) => !this.#read.get(number)?.length);
    const faults = [...contents.faults, ...contents.finished.flatMap((each) => this.#read.get(each) ?? [])];
    const survey = await surveyOf({ ...contents, bases, faults }, this.#cache);
    const usable = [...survey.usable.keys()];
    if (this.base === before) this.base = usable.findLast((base) => survey.usable.get(base) === last);
    this.checkedMs = beganMs;
    this.learn(contents.manifests);
    const sinceMs = env.clock.wallMs() - keepMs;
    // The retention of another process may have deleted the bases before this one.
    const needed = usable.findLast(({ first }) => first.endedMs <= sinceMs)?.number ?? from;
    const vanished = known
      .filter(({ number }) => number >= needed && !contents.finished.includes(number))
      .map(({ number }) => new UnreadableObject(store.pathOf(manifestName(number)), 'is missing'));
    this.#record([...(isWhole ? [] : this.#faults), ...vanished, ...survey.faults]);
    if (!isWhole) return undefined;
    this.#expiryMs =
      (usable.find(({ first }) => first.endedMs > sinceMs)?.first.endedMs ?? Infinity) + keepMs;
    return survey;
  }

  /**
   * A base and the log up to its first point are read before older ones are deleted, because corruption can keep an object's size.
   * @param refusesWrites Whether the target may be full, in which case expired bases are deleted without a grace period.
   */
  async applyRetention(survey: Survey, ownedUpTo: number, refusesWrites: boolean): Promise<void> {
    const { store, env, keepMs } = this.parts;
    const kept = firstKept(survey, env.clock.wallMs(), keepMs);
    if (kept !== undefined && kept.number > survey.contents.first && !this.#read.has(kept.number)) {
      const faults = await readPieces(store, kept);
      for await (const segment of readSegments(store, kept.number, kept.first.number))
        if (segment instanceof UnreadableObject) faults.push(segment);
      this.#read.set(kept.number, faults);
      if (faults.length > 0) {
        this.checkWithin(0);
        const usable = new Map([...survey.usable].filter(([base]) => base !== kept));
        return await this.applyRetention({ ...survey, usable }, ownedUpTo, refusesWrites);
      }
    }
    const grace = graceOf(env.clock.wallMs(), keepMs, refusesWrites);
    const first = await applyRetention(this.parts, survey, kept, ownedUpTo, grace);
    for (const number of this.#read.keys()) if (number < first) this.#read.delete(number);
    this.#known = this.#known.filter(({ number }) => number >= first);
    if (first > survey.contents.first && this.#faults.length > 0) this.checkWithin(0);
  }

  /** An object whose key has left the key file is not damaged. */
  #record(faults: readonly UnreadableObject[]): void {
    const damaged = faults.filter(({ reason }) => reason === 'SNAPSHOT_DAMAGED');
    const logged = new Set(this.faultyObjects);
    this.#faults = [...new Map(damaged.map((fault) => [fault.object, fault])).values()].slice(-FAULTS_MAX);
    for (const { object, message } of this.#faults)
      if (!logged.has(object)) this.parts.env.log.warn({ why: message }, 'backup is damaged');
  }

  #faultsUnknownTo(bases: readonly Base[]): UnreadableObject[] {
    const known = new Set(bases.flatMap(({ knownFaults = [] }) => knownFaults));
    return this.#faults.filter(({ object }) => !known.has(object));
  }
}
