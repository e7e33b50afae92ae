/**
 * Keeps the free seats and the state of the searched dates' runs in memory. It polls each node for the changes of all its groups, so the
 * nodes' load does not depend on the number of searches. Only searches cause a poll, so an idle gateway sends nothing.
 */
import {
  type AvailabilityCursor,
  type GroupAvailability,
  RailkvError,
  type Route,
} from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import {
  compareKeys,
  inRange,
  isPlainSpace,
  lineKey,
  PLACEMENT_GROUP,
  prefixEnd,
} from '../../../proto/keys.js';
import { AVAILABILITY_MAX } from '../../../proto/stop-pairs.js';
import type { TimetableCache } from '../../sales/timetable/timetable-cache.js';
import type { Gateway } from '../gateway.js';
import { type FollowedDate, FollowedGroup } from './followed-group.js';

/** How long seat counts are used after they were read. */
export const OFFERS_MS = 1_000;
/** Free seats are read again from the group's leader if the replica that responded may be further behind than this. */
export const AGE_MS_MAX = 5_000;

const POLL_MS = 250;
const READ = { timeoutMs: 1_500 } as const;
/** Another replica is tried if one reports more than this age. */
const LAGGING_MS = 2_000;
const ROUTES_MS = 1_000;
/** The size of one page of a load. It is small, because the node opens these runs in the thread that sells. */
const LOAD_RUNS = 256;
const LOAD_GROUPS = 32;
const BYTES_MAX = 256 * 1_024 * 1_024;
/** Loading stops at this share of the limit. The rest is for new runs, so that dates in use are rarely dropped. */
const LOAD_SHARE = 0.9;
/** A date is dropped after this long without a search, or after the shorter time if a limit is reached. */
const UNUSED_MS = 3_600_000;
const UNUSED_WHEN_FULL_MS = 60_000;

export class SeatMirror {
  /** The estimated size in memory. */
  bytes = 0;
  readonly #dates = new Map<string, FollowedDate>();
  #groups = new Map<number, FollowedGroup>();
  readonly #groupsOfLine = new Map<string, readonly FollowedGroup[]>();
  #placementRevision = 0;
  #placementChangedMs = -Infinity;
  /** True once a node has responded since the last pause of the polls. */
  #hasResponse = false;
  #polledMs = -Infinity;
  /** When the routes were last read. It is Infinity during a read. */
  #routedMs = -Infinity;
  #needsRoutes = true;
  #isLoading = false;

  constructor(
    private readonly gateway: Pick<Gateway, 'railkv' | 'clock' | 'log'>,
    private readonly timetables: TimetableCache,
    private readonly bytesMax = BYTES_MAX,
  ) {}

  /**
   * The latest monotonic time at which group 0 may have changed. That is the present from a pause of the polls until their next response,
   * because only a response reports a change.
   */
  get placementChangedMs(): number {
    const nowMs = this.gateway.clock.monotonicMs();
    return this.#isWatching(nowMs) ? this.#placementChangedMs : nowMs;
  }

  /** Starts or continues to follow dates of origin. Returns undefined if a limit prevents that. */
  follow(dates: readonly string[]): FollowedDate[] | undefined {
    const nowMs = this.gateway.clock.monotonicMs();
    const followed: FollowedDate[] = [];
    for (const date of dates) {
      if (!this.#dates.has(date) && !this.#isFull) this.#dates.set(date, { date, usedMs: nowMs });
      const known = this.#dates.get(date);
      if (known === undefined) continue;
      known.usedMs = nowMs;
      followed.push(known);
    }
    if (nowMs - this.#polledMs >= POLL_MS) this.#beginRound(nowMs);
    return followed.length === dates.length ? followed : undefined;
  }

  /** Returns the groups of a line, or none unless the known routes cover all its keys. */
  groupsOf(line: string): readonly FollowedGroup[] {
    if (!this.#groupsOfLine.has(line))
      this.#groupsOfLine.set(line, covering([...this.#groups.values()], line));
    return this.#groupsOfLine.get(line)!;
  }

  /**
   * Resolves to true if memory has the present state of these lines on these dates. It waits for a poll that is late, because under
   * overload, reading each line instead would make the polls later still. It does not wait for a date to load.
   */
  async isCurrent(lines: Iterable<string>, dates: readonly FollowedDate[], mayWait = true): Promise<boolean> {
    const nowMs = this.gateway.clock.monotonicMs();
    const late: Promise<void>[] = [];
    for (const line of lines) {
      const groups = this.groupsOf(line);
      this.#needsRoutes ||= groups.length === 0;
      if (groups.length === 0) return false;
      for (const group of groups) {
        for (const each of dates)
          if (!group.loaded.has(each) || each.date <= group.retiredUntil) return false;
        if (group.replicaAgeMs > AGE_MS_MAX) return false;
        if (nowMs - group.polledMs < OFFERS_MS) continue;
        if (!mayWait || group.poll === undefined || group.isFailing) return false;
        late.push(group.poll);
      }
    }
    if (late.length === 0) return true;
    await Promise.all(late);
    return await this.isCurrent(lines, dates, false);
  }

  get #isFull(): boolean {
    return this.bytes >= LOAD_SHARE * this.bytesMax || this.#dates.size >= AVAILABILITY_MAX.dates;
  }

  #isWatching(nowMs: number): boolean {
    return this.#hasResponse && nowMs - this.#polledMs < OFFERS_MS;
  }

  #beginRound(nowMs: number): void {
    this.#hasResponse = this.#isWatching(nowMs);
    this.#polledMs = nowMs;
    this.#dropUnused(nowMs);
    if (this.#needsRoutes && nowMs - this.#routedMs >= ROUTES_MS) void this.#logged(this.#readRoutes());
    this.#pollAll();
  }

  #dropUnused(nowMs: number): void {
    for (const followed of [...this.#dates.values()].sort((a, b) => a.usedMs - b.usedMs)) {
      this.#weigh();
      const isUsed = nowMs - followed.usedMs < (this.#isFull ? UNUSED_WHEN_FULL_MS : UNUSED_MS);
      if (isUsed && this.bytes <= this.bytesMax) return;
      this.#dates.delete(followed.date);
      for (const group of this.#groups.values()) group.drop(followed);
    }
    this.bytes = 0;
  }

  #weigh(): void {
    this.bytes = 0;
    for (const { lines } of this.#groups.values())
      for (const { bytes } of lines.values()) this.bytes += bytes;
  }

  async #readRoutes(): Promise<void> {
    const { railkv, clock } = this.gateway;
    this.#routedMs = Infinity;
    const routes = await railkv.cluster.routes().finally(() => {
      this.#routedMs = clock.monotonicMs();
    });
    this.#needsRoutes = false;
    const groupOf = (route: Route): FollowedGroup => {
      const known = this.#groups.get(route.group);
      if (known?.route.epoch.rangeVersion !== route.epoch.rangeVersion) return new FollowedGroup(route);
      known.route = route;
      return known;
    };
    const ofLines = routes.filter(
      ({ group, range }) => group !== PLACEMENT_GROUP && !isPlainSpace(range.start),
    );
    const groups = new Map(ofLines.map((route) => [route.group, groupOf(route)]));
    if ([...groups].every(([id, group]) => this.#groups.get(id) === group)) return;
    this.#groups = groups;
    this.#groupsOfLine.clear();
    this.#pollAll();
  }

  /** Each node is polled separately, so that one that does not respond delays only its own groups. */
  #pollAll(): void {
    const idle = [...this.#groups.values()].filter(({ poll }) => poll === undefined);
    for (const [nodeId, ofNode] of byNode(idle)) {
      while (ofNode.length > 0) {
        const groups = ofNode.splice(0, AVAILABILITY_MAX.groups);
        const poll = this.#logged(this.#poll(nodeId, groups)).then(() => {
          for (const group of groups) group.poll = undefined;
          if (!this.#isLoading) void this.#logged(this.#load());
        });
        for (const group of groups) group.poll = poll;
      }
    }
  }

  async #poll(nodeId: string, groups: readonly FollowedGroup[]): Promise<void> {
    const { clock } = this.gateway;
    const [dates, sentMs] = [[...this.#dates.values()], clock.monotonicMs()];
    const unfinished: FollowedGroup[] = [];
    await this.#read(
      nodeId,
      groups,
      dates,
      ({ cursor }) => cursor,
      (group, page) => {
        group.cursor = page.next;
        group.isFailing = false;
        for (const each of dates)
          if (!group.loaded.has(each) && !group.loading.has(each) && this.#dates.get(each.date) === each)
            group.loading.set(each, { group: group.id, revision: 0, nextRun: '' });
        if (page.next.nextRun !== '') {
          unfinished.push(group);
          return;
        }
        group.polledMs = clock.monotonicMs();
        group.replicaAgeMs = page.ageMs;
        group.freshMs = Math.max(group.freshMs, sentMs - page.ageMs);
        if (page.ageMs > LAGGING_MS) group.avoid(nodeId);
      },
    );
    if (unfinished.length > 0) await this.#poll(nodeId, unfinished);
  }

  /** Loads the new dates, one page from each node at a time. The next poll resumes the groups that fail. */
  async #load(): Promise<void> {
    this.#isLoading = true;
    try {
      for (const date of this.#dates.values())
        while (this.bytes < LOAD_SHARE * this.bytesMax) {
          const waiting = [...this.#groups.values()].filter(
            (group) => group.loading.has(date) && !group.isFailing,
          );
          if (waiting.length === 0) break;
          await Promise.all(
            [...byNode(waiting)].map(([nodeId, groups]) =>
              this.#loadPage(nodeId, groups.slice(0, LOAD_GROUPS), date),
            ),
          );
          this.#weigh();
        }
    } finally {
      this.#isLoading = false;
    }
  }

  #loadPage(nodeId: string, groups: readonly FollowedGroup[], date: FollowedDate): Promise<void> {
    const advance = (group: FollowedGroup, { next }: GroupAvailability): void => {
      if (!group.loading.delete(date)) return;
      if (next.nextRun === '') group.loaded.add(date);
      else group.loading.set(date, next);
    };
    return this.#read(nodeId, groups, [date], ({ loading }) => loading.get(date)!, advance, LOAD_RUNS);
  }

  /** Reads and stores one page of each group, and then calls `stored`. A group whose page is not usable turns to its next replica. */
  async #read(
    nodeId: string,
    groups: readonly FollowedGroup[],
    dates: readonly FollowedDate[],
    cursorOf: (group: FollowedGroup) => AvailabilityCursor,
    stored: (group: FollowedGroup, page: GroupAvailability) => void,
    limit: number = AVAILABILITY_MAX.runs,
  ): Promise<void> {
    const { railkv, clock } = this.gateway;
    const revisions = groups.map(({ revision }) => revision);
    const query = { nodeId, dates: dates.map(({ date }) => date), cursors: groups.map(cursorOf), limit };
    const response = await this.#logged(railkv.itineraries.availability(query, READ));
    this.#hasResponse ||= response !== undefined;
    if (response !== undefined && response.placementRevision > this.#placementRevision) {
      this.#placementRevision = response.placementRevision;
      this.#placementChangedMs = clock.monotonicMs();
    }
    const pages = new Map(response?.groups.map((page) => [page.next.group, page]));
    const store = async (group: FollowedGroup, at: number): Promise<void> => {
      const page = pages.get(group.id);
      if (page !== undefined && group.isOutdatedBy(page)) this.#discard(group);
      else if (page !== undefined && (await group.apply(page, revisions[at]!, this.#dates, this.timetables)))
        return stored(group, page);
      group.isFailing = true;
      group.avoid(nodeId);
      this.#needsRoutes = true;
    };
    await Promise.all(groups.map(store));
  }

  #discard(group: FollowedGroup): void {
    if (this.#groups.get(group.id) !== group) return;
    this.#groups.delete(group.id);
    this.#groupsOfLine.clear();
  }

  /** A failure only sends searches to the nodes. An outage is reported elsewhere, and would fill the log. */
  #logged<Result>(work: Promise<Result>): Promise<Result | undefined> {
    return work.catch((error: unknown) => {
      const level = error instanceof RailkvError ? 'debug' : 'error';
      this.gateway.log[level]({ error: describe(error) }, 'following the free seats failed');
      return undefined;
    });
  }
}

function byNode(groups: readonly FollowedGroup[]): Map<string, FollowedGroup[]> {
  const found = new Map(groups.map(({ nodeId }): [string, FollowedGroup[]] => [nodeId, []]));
  for (const group of groups) found.get(group.nodeId)?.push(group);
  return found;
}

function covering(groups: readonly FollowedGroup[], line: string): FollowedGroup[] {
  const found: FollowedGroup[] = [];
  const end = prefixEnd(lineKey(line));
  for (let key = lineKey(line); key.length > 0 && compareKeys(key, end) < 0; ) {
    const group = groups.find(({ route: { range } }) => inRange(key, range.start, range.end));
    if (group === undefined) return [];
    found.push(group);
    key = group.route.range.end;
  }
  return found;
}
