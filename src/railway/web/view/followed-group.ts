/** The gateway's copy of one group's runs, in one range version and recovery epoch, with its cursors and its age. */
import type { AvailabilityCursor, GroupAvailability, Route, RunAvailability } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { DAY_MS } from '../../../rules/dates.js';
import type { TimetableCache } from '../../sales/planner/timetable-cache.js';
import type { FollowedDate, FollowedDates } from './followed-dates.js';
import { LineRuns } from './line-runs.js';
import type { RunChanges } from './run-changes.js';

/** Seat counts are shown, with their age, for this long after the last complete poll. */
export const SHOWN_MS_MAX = 30_000;
/** A group that has failed for this long is not waited for. */
const FAILING_MS = 10_000;
const PRICING_MS = 500;

export interface MirrorEvents {
  readonly changes: RunChanges;
  /** A run was loaded, published or amended, and so has no fares. */
  runAdded(date: string): void;
  /** A poll has shown a change of the lines, the stations or the trains that run. */
  timetableChanged(): void;
}

interface GroupContext extends MirrorEvents {
  readonly clock: Clock;
  readonly dates: FollowedDates;
  readonly timetables: TimetableCache;
}

/** A cursor with this revision reads no run, and returns the group's present revision. */
const FROM_NOW = Number.MAX_SAFE_INTEGER;

export class FollowedGroup {
  readonly id: number;
  readonly lines = new Map<string, LineRuns>();
  /** The cursor of the changes of all followed dates. */
  cursor: AvailabilityCursor;
  /**
   * The dates that are being loaded, each with its own cursor. A load begins only after a poll has included its date. Every change is
   * therefore read by the load or by a later poll.
   */
  readonly loading = new Map<FollowedDate, AvailabilityCursor>();
  readonly loaded = new Set<FollowedDate>();
  isPolling = false;
  /** Every change that was acknowledged before this monotonic time is included. */
  freshMs = -Infinity;
  retiredUntil = '';
  /** The monotonic time at which a read last showed a new revision. It is Infinity before the first one. */
  changedMs = Infinity;
  /** True from a failed read until the next successful poll. */
  isFailing = false;
  /** The monotonic times of the last complete poll and of a node's last response, or of the creation if there was none. */
  #polledMs: number;
  #respondedMs: number;
  #advancedMs = -Infinity;
  #revision = 0;
  #recoveryEpoch: number | undefined;
  #turn: number;

  /** The leader is asked first, because it has the changed runs in memory, whereas a follower applies entries lazily. */
  constructor(
    public route: Route,
    private readonly context: GroupContext,
  ) {
    this.#polledMs = context.clock.monotonicMs();
    this.#respondedMs = this.#polledMs;
    this.id = route.group;
    this.cursor = { group: route.group, revision: FROM_NOW, nextRun: '' };
    this.#turn = Math.max(
      0,
      route.replicas.findIndex(({ replicaId }) => replicaId === route.leaderReplicaId),
    );
  }

  get nodeId(): string {
    const { replicas } = this.route;
    return replicas[this.#turn % replicas.length]?.nodeId ?? '';
  }

  get isTooOld(): boolean {
    return this.#since(this.#polledMs) > SHOWN_MS_MAX;
  }

  /** True once the loading has ended, and the runs have had a moment to get their fares. */
  get isComplete(): boolean {
    return this.loaded.size > 0 && !this.isFailing && this.#since(this.#advancedMs) >= PRICING_MS;
  }

  get keepsFailing(): boolean {
    return this.isFailing && this.#since(this.#polledMs) > FAILING_MS;
  }

  /** True if the group has no counts to show, and a direct read would fail too. */
  get isSilent(): boolean {
    return (
      this.isFailing &&
      (this.loaded.size === 0 || this.isTooOld) &&
      this.#since(this.#respondedMs) > FAILING_MS
    );
  }

  /** Records a stored page of a poll that was sent at `sentMs` for these dates. */
  polled({ next, ageMs }: GroupAvailability, dates: readonly FollowedDate[], sentMs: number): void {
    this.cursor = next;
    this.isFailing = false;
    this.#respondedMs = this.context.clock.monotonicMs();
    const hasAllDates = this.loaded.size + this.loading.size === dates.length;
    for (const each of hasAllDates ? [] : dates)
      if (!this.loaded.has(each) && !this.loading.has(each) && this.context.dates.get(each.date) === each)
        this.loading.set(each, { group: this.id, revision: 0, nextRun: '' });
    if (next.nextRun !== '') return;
    this.#polledMs = this.#respondedMs;
    this.freshMs = Math.max(this.freshMs, sentMs - ageMs);
  }

  /** Records a stored page of a date's load. */
  advance(date: FollowedDate, next: AvailabilityCursor): void {
    if (!this.loading.delete(date)) return;
    this.#advancedMs = this.context.clock.monotonicMs();
    if (next.nextRun === '') this.loaded.add(date);
    else this.loading.set(date, next);
  }

  failed(nodeId: string, hasResponded: boolean): void {
    this.isFailing = true;
    if (hasResponded) this.#respondedMs = this.context.clock.monotonicMs();
    this.avoid(nodeId);
  }

  /** Turns to the next replica, unless that has happened since the node was asked. */
  avoid(nodeId: string): void {
    if (nodeId === this.nodeId) this.#turn += 1;
  }

  /** True if this copy must be discarded, because the group has split or was recovered, or no replica reaches its revision any more. */
  isOutdatedBy({ rangeVersion, recoveryEpoch, revision }: GroupAvailability): boolean {
    this.#recoveryEpoch ??= recoveryEpoch;
    const isBehind = revision < this.#revision || recoveryEpoch < this.#recoveryEpoch;
    return (
      rangeVersion > this.route.epoch.rangeVersion ||
      recoveryEpoch > this.#recoveryEpoch ||
      (isBehind && this.isTooOld)
    );
  }

  /** The highest revision that a replica has reported. */
  get revision(): number {
    return this.#revision;
  }

  /**
   * Stores the runs of a page.
   * @param revisionMin The value of `revision` when the page was requested.
   * @returns False if the replica lags behind another, or a schedule cannot be found. The page must then be read again.
   */
  async apply(page: GroupAvailability, revisionMin: number): Promise<boolean> {
    const isSameEpoch =
      page.rangeVersion === this.route.epoch.rangeVersion && page.recoveryEpoch === this.#recoveryEpoch;
    if (!isSameEpoch || page.revision < revisionMin) return false;
    if (page.revision > this.#revision || this.changedMs === Infinity)
      this.changedMs = this.context.clock.monotonicMs();
    this.#revision = Math.max(this.#revision, page.revision);
    if (page.retiredUntil > this.retiredUntil) this.retiredUntil = page.retiredUntil;
    const unknown = page.runs.filter((state) => !this.#store(state));
    if (unknown.length === 0) return true;
    await Promise.allSettled(
      [...new Set(unknown.map(({ run }) => run.line))].map((line) => this.context.timetables.readLine(line)),
    );
    return unknown.every((state) => this.#store(state));
  }

  drop(followed: FollowedDate): void {
    this.loading.delete(followed);
    this.loaded.delete(followed);
    for (const runs of this.lines.values()) runs.dropDate(followed.date);
    this.context.changes.addAll();
  }

  /** @returns False if the run's schedule is unknown. */
  #store(state: RunAvailability): boolean {
    const { context } = this;
    const date = context.dates.get(state.run.date);
    if (date === undefined) return true;
    const opensMs = state.sale?.opensMs[0];
    if (opensMs) date.leadDays = Math.ceil((state.dayStartMs - opensMs) / DAY_MS);
    const update = this.#line(state.run.line).update(state, ({ run, schedule }) =>
      context.timetables.schedule(run.line, run.train, schedule),
    );
    context.changes.add(state.run);
    if (update === 'new-plan') context.runAdded(date.date);
    if (update !== 'stored' && !context.timetables.agreesWith(state)) context.timetableChanged();
    return update !== 'unknown-schedule';
  }

  #since(ms: number): number {
    return this.context.clock.monotonicMs() - ms;
  }

  #line(line: string): LineRuns {
    return this.lines.getOrInsertComputed(line, () => new LineRuns(this));
  }
}
