/** The gateway's copy of one group's runs, in one range version and recovery epoch, with its cursors and its age. */
import type { AvailabilityCursor, GroupAvailability, Route, RunAvailability } from '../../../client/index.js';
import type { TimetableCache } from '../../sales/timetable/timetable-cache.js';
import { LineRuns } from './line-runs.js';

/** A date of origin that is followed. A date that is dropped and searched again is a new object, and so is loaded again. */
export interface FollowedDate {
  readonly date: string;
  /** When a search last needed the date, in monotonic milliseconds. */
  usedMs: number;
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
  /** Resolves when the poll in progress ends. */
  poll: Promise<void> | undefined;
  /** The monotonic time at which the last complete poll ended, and the age that its replica reported. */
  polledMs = -Infinity;
  replicaAgeMs = Infinity;
  /** Every change that was acknowledged before this monotonic time is included. */
  freshMs = -Infinity;
  retiredUntil = '';
  /** True from a failed read until the next successful poll. */
  isFailing = false;
  #revision = 0;
  #recoveryEpoch: number | undefined;
  #turn: number;

  /** The leader is asked first, because it has the changed runs in memory, whereas a follower applies entries lazily. */
  constructor(public route: Route) {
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

  /** Turns to the next replica, unless that has happened since the node was asked. */
  avoid(nodeId: string): void {
    if (nodeId === this.nodeId) this.#turn += 1;
  }

  /** True if the group has split or was recovered, so that this copy must be discarded. */
  isOutdatedBy({ rangeVersion, recoveryEpoch }: GroupAvailability): boolean {
    this.#recoveryEpoch ??= recoveryEpoch;
    return rangeVersion > this.route.epoch.rangeVersion || recoveryEpoch > this.#recoveryEpoch;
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
  async apply(
    page: GroupAvailability,
    revisionMin: number,
    dates: ReadonlyMap<string, FollowedDate>,
    timetables: TimetableCache,
  ): Promise<boolean> {
    const isSameEpoch =
      page.rangeVersion === this.route.epoch.rangeVersion && page.recoveryEpoch === this.#recoveryEpoch;
    if (!isSameEpoch || page.revision < revisionMin) return false;
    this.#revision = Math.max(this.#revision, page.revision);
    if (page.retiredUntil > this.retiredUntil) this.retiredUntil = page.retiredUntil;
    const store = (state: RunAvailability): boolean =>
      !dates.has(state.run.date) ||
      this.#line(state.run.line).update(state, ({ run, schedule }) =>
        timetables.schedule(run.line, run.train, schedule),
      );
    const unknown = page.runs.filter((state) => !store(state));
    if (unknown.length === 0) return true;
    await Promise.allSettled(
      [...new Set(unknown.map(({ run }) => run.line))].map((line) => timetables.readLine(line)),
    );
    return unknown.every(store);
  }

  drop(followed: FollowedDate): void {
    this.loading.delete(followed);
    this.loaded.delete(followed);
    for (const runs of this.lines.values()) runs.dropDate(followed.date);
  }

  #line(line: string): LineRuns {
    if (!this.lines.has(line)) this.lines.set(line, new LineRuns(this));
    return this.lines.get(line)!;
  }
}
