/** The groups that the view follows, by id and by line. After a split, a line keeps its old groups until the new ones have loaded. */
import type { Route, TrainSchedule } from '../../../client/index.js';
import {
  compareKeys,
  inRange,
  isPlainSpace,
  lineKey,
  PLACEMENT_GROUP,
  prefixEnd,
} from '../../../proto/keys.js';
import type { FollowedGroup } from './followed-group.js';
import type { RunChanges } from './run-changes.js';

export class LineGroups {
  #byId = new Map<number, FollowedGroup>();
  readonly #byLine = new Map<string, readonly FollowedGroup[]>();

  constructor(
    private readonly create: (route: Route) => FollowedGroup,
    private readonly changes: RunChanges,
  ) {}

  get all(): FollowedGroup[] {
    return [...this.#byId.values()];
  }

  /** Returns the groups that answer for a line, or none unless the known routes cover all its keys. */
  of(line: string): readonly FollowedGroup[] {
    return this.#byLine.get(line) ?? [];
  }

  /**
   * Returns the monotonic time since which the polls have shown no change of the line, or Infinity if they cannot tell. They cannot while
   * the line's known schedules have a date that is being archived, because retiring a run takes no revision.
   */
  quietSinceMs(line: string, schedules: readonly TrainSchedule[]): number {
    const groups = this.of(line);
    for (const { retiredUntil } of groups)
      if (schedules.some(({ dates }) => dates[0]! <= retiredUntil)) return Infinity;
    const isKnown = groups.length > 0 && groups.every((group) => this.#isFollowed(group) && !group.isFailing);
    return isKnown ? Math.max(...groups.map(({ changedMs }) => changedMs)) : Infinity;
  }

  setRoutes(routes: readonly Route[]): void {
    const groupOf = (route: Route): FollowedGroup => {
      const known = this.#byId.get(route.group);
      if (known?.route.epoch.rangeVersion !== route.epoch.rangeVersion) return this.create(route);
      known.route = route;
      return known;
    };
    const ofLines = routes.filter(
      ({ group, range }) => group !== PLACEMENT_GROUP && !isPlainSpace(range.start),
    );
    this.#byId = new Map(ofLines.map((route) => [route.group, groupOf(route)]));
  }

  /** Stops following a group. The next routes create it again, without data. */
  discard(group: FollowedGroup): void {
    if (this.#isFollowed(group)) this.#byId.delete(group.id);
  }

  /**
   * Gives new lines their groups, and replaces the groups that are not followed any more.
   * @returns False if the routes do not cover all lines.
   */
  assign(lines: readonly string[]): boolean {
    const { all } = this;
    let isCovered = true;
    for (const line of lines) {
      const old = this.of(line);
      if (old.length > 0 && old.every((group) => this.#isFollowed(group))) continue;
      const next = covering(all, line);
      isCovered &&= next.length > 0;
      const isLoaded = next.length > 0 && next.every(({ isComplete }) => isComplete);
      const isReplaced =
        old.length === 0 ? next.length > 0 : isLoaded || old.some(({ isTooOld }) => isTooOld);
      if (!isReplaced) continue;
      this.#byLine.set(line, next);
      this.changes.addAll();
    }
    return isCovered;
  }

  #isFollowed(group: FollowedGroup): boolean {
    return this.#byId.get(group.id) === group;
  }
}

function covering(groups: readonly FollowedGroup[], line: string): FollowedGroup[] {
  const found: FollowedGroup[] = [];
  const end = prefixEnd(lineKey(line));
  for (let key = lineKey(line); key.length > 0 && compareKeys(key, end) < 0;) {
    const group = groups.find(({ route: { range } }) => inRange(key, range.start, range.end));
    if (group === undefined) return [];
    found.push(group);
    key = group.route.range.end;
  }
  return found;
}
