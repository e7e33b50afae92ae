/**
 * Keeps the free seats and the state of the followed dates' runs. It polls each node for the changes of all its groups, so the nodes'
 * load does not depend on the number of searches.
 */
import type { AvailabilityCursor, GroupAvailability } from '../../../client/index.js';
import { AVAILABILITY_MAX } from '../../../rules/trains/stop-pairs.js';
import type { TimetableCache } from '../../sales/planner/timetable-cache.js';
import type { Gateway } from '../gateway.js';
import { orUndefined } from './background-read.js';
import type { DateContents, FollowedDate, FollowedDates } from './followed-dates.js';
import { FollowedGroup, type MirrorEvents } from './followed-group.js';
import { LineGroups } from './line-groups.js';

/** A shorter timeout would move the polls away from a node that is merely busy, and make another node open the same runs. */
const POLL = { timeoutMs: 2_500, limit: AVAILABILITY_MAX.runs } as const;
/** A page of a load is small, because the node opens its runs in the thread that sells. */
const LOAD = { timeoutMs: 5_000, limit: 256, groups: 32 } as const;
/** Another replica is tried if one reports more than this age. */
const LAGGING_MS = 2_000;
/** A group without a change for this long is polled only in every second round, because the requests are most of an idle node's cost. */
const QUIET_MS = 10_000;
/** A quiet group whose lines are all withdrawn is polled only this often. It cannot be left out, because the SDK may publish a run there. */
const WITHDRAWN_POLL_MS = 10_000;
const ROUTES_MS = 1_000;

export class SeatMirror implements DateContents {
  readonly groups: LineGroups;
  #placementRevision = 0;
  /** When the routes were last read. It is Infinity during a read. */
  #routedMs = -Infinity;
  #needsRoutes = true;
  /** The nodes from which a page is being loaded. */
  readonly #loadingFrom = new Set<string>();
  #skipsQuiet = false;
  #withdrawnPolledMs = -Infinity;
  #dormant: ReadonlySet<FollowedGroup> = new Set();
  #isStopped = false;

  constructor(
    private readonly gateway: Pick<Gateway, 'railkv' | 'clock' | 'log'>,
    private readonly dates: FollowedDates,
    timetables: TimetableCache,
    private readonly events: MirrorEvents,
  ) {
    const context = { clock: gateway.clock, dates, timetables, ...events };
    this.groups = new LineGroups((route) => new FollowedGroup(route, context), events.changes);
  }

  /** The estimated size in memory. */
  get bytes(): number {
    let sum = 0;
    for (const { lines } of this.groups.all) for (const { bytes } of lines.values()) sum += bytes;
    return sum;
  }

  /** The groups that are polled in every round or every second one. */
  get active(): FollowedGroup[] {
    return this.groups.all.filter((group) => !this.#dormant.has(group));
  }

  /** A group that keeps failing does not count, so that it delays neither the start nor the other dates. */
  isLoading(date: FollowedDate): boolean {
    return this.groups.all.some((group) => !group.loaded.has(date) && !group.keepsFailing);
  }

  drop(date: FollowedDate): void {
    for (const group of this.groups.all) group.drop(date);
  }

  /** Polls the groups that have no poll in progress. Each node is polled separately, so that a slow one delays only its own groups. */
  poll(lines: readonly string[], withdrawn: ReadonlySet<string> = new Set()): void {
    if (!this.groups.assign(lines)) this.#needsRoutes = true;
    if (this.#needsRoutes && this.gateway.clock.monotonicMs() - this.#routedMs >= ROUTES_MS)
      void this.#readRoutes();
    this.#skipsQuiet = !this.#skipsQuiet;
    const [quietSinceMs, dates] = [this.gateway.clock.monotonicMs() - QUIET_MS, this.dates.all.length];
    const isQuiet = ({ changedMs, isFailing, loaded }: FollowedGroup): boolean =>
      changedMs < quietSinceMs && !isFailing && loaded.size === dates;
    const dormant = new Set([...withdrawn].flatMap((line) => this.groups.of(line)).filter(isQuiet));
    for (const line of dormant.size > 0 ? lines : [])
      if (!withdrawn.has(line)) for (const group of this.groups.of(line)) dormant.delete(group);
    this.#dormant = dormant;
    const nowMs = this.gateway.clock.monotonicMs();
    const skipsDormant = nowMs - this.#withdrawnPolledMs < WITHDRAWN_POLL_MS;
    if (!skipsDormant) this.#withdrawnPolledMs = nowMs;
    const isSkipped = (group: FollowedGroup): boolean =>
      dormant.has(group) ? skipsDormant : this.#skipsQuiet && isQuiet(group);
    const idle = this.groups.all.filter((group) => !group.isPolling && !isSkipped(group));
    for (const nodeId of new Set(idle.map((group) => group.nodeId))) {
      const ofNode = idle.filter((group) => group.nodeId === nodeId);
      while (ofNode.length > 0) void this.#poll(nodeId, ofNode.splice(0, AVAILABILITY_MAX.groups));
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #readRoutes(): Promise<void> {
    const { railkv, clock, log } = this.gateway;
    this.#routedMs = Infinity;
    const routes = await orUndefined(railkv.cluster.routes(), log);
    this.#routedMs = clock.monotonicMs();
    this.#needsRoutes = routes === undefined;
    if (routes !== undefined) this.groups.setRoutes(routes);
  }

  async #poll(nodeId: string, groups: readonly FollowedGroup[]): Promise<void> {
    for (const group of groups) group.isPolling = true;
    for (let left = groups; left.length > 0;) {
      const [dates, sentMs] = [this.dates.all, this.gateway.clock.monotonicMs()];
      const pages = await this.#read(nodeId, left, dates, ({ cursor }) => cursor, POLL);
      for (const [group, page] of pages) {
        group.polled(page, dates, sentMs);
        if (page.ageMs > LAGGING_MS) group.avoid(nodeId);
      }
      // A group that is complete is polled again in the next round, however many pages the others have.
      for (const group of left) group.isPolling = Boolean(pages.get(group)?.next.nextRun);
      left = left.filter(({ isPolling }) => isPolling);
    }
    for (const each of new Set(groups.map((group) => group.nodeId))) void this.#load(each);
  }

  /** Loads the new dates of a node's groups, one page at a time. The next poll resumes the groups that fail. */
  async #load(nodeId: string): Promise<void> {
    if (this.#loadingFrom.has(nodeId)) return;
    this.#loadingFrom.add(nodeId);
    while (!this.#isStopped) {
      const waiting = this.groups.all.filter(
        (group) => group.loading.size > 0 && group.nodeId === nodeId && !group.isFailing,
      );
      const date = this.dates.all.find((each) => waiting.some(({ loading }) => loading.has(each)));
      if (date === undefined || this.dates.isFull(this.bytes)) break;
      const groups = waiting.filter(({ loading }) => loading.has(date)).slice(0, LOAD.groups);
      const pages = await this.#read(nodeId, groups, [date], ({ loading }) => loading.get(date)!, LOAD);
      for (const [group, { next }] of pages) group.advance(date, next);
    }
    this.#loadingFrom.delete(nodeId);
  }

  /** Reads and stores one page of each group, and returns the usable pages. The other groups turn to their next replica. */
  async #read(
    nodeId: string,
    groups: readonly FollowedGroup[],
    dates: readonly FollowedDate[],
    cursorOf: (group: FollowedGroup) => AvailabilityCursor,
    { timeoutMs, limit }: typeof POLL | typeof LOAD,
  ): Promise<Map<FollowedGroup, GroupAvailability>> {
    const { railkv, log } = this.gateway;
    const revisions = groups.map(({ revision }) => revision);
    const query = { nodeId, dates: dates.map(({ date }) => date), cursors: groups.map(cursorOf), limit };
    const response = await orUndefined(railkv.itineraries.availability(query, { timeoutMs }), log);
    if (response !== undefined && response.placementRevision > this.#placementRevision) {
      this.#placementRevision = response.placementRevision;
      this.events.timetableChanged();
    }
    const pages = new Map(response?.groups.map((page) => [page.next.group, page]));
    const usable = new Map<FollowedGroup, GroupAvailability>();
    const store = async (group: FollowedGroup, at: number): Promise<void> => {
      const page = pages.get(group.id);
      if (page !== undefined && group.isOutdatedBy(page)) this.groups.discard(group);
      else if (page !== undefined && (await group.apply(page, revisions[at]!))) {
        usable.set(group, page);
        return;
      }
      group.failed(nodeId, response !== undefined);
      this.#needsRoutes = true;
    };
    await Promise.all(groups.map(store));
    return usable;
  }
}
