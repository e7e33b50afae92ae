/** Passes the fares of a line's runs on to the groups that replace its old ones, so that prices survive a split without the services. */
import type { FollowedDate, FollowedDates } from './followed-dates.js';
import type { FollowedGroup } from './followed-group.js';
import type { LineGroups } from './line-groups.js';
import type { LiveRun } from './line-runs.js';
import type { RunChanges } from './run-changes.js';

interface Handover {
  readonly line: string;
  readonly old: FollowedGroup;
  /** The dates of the old group that the new groups have not loaded yet. */
  readonly dates: Set<FollowedDate>;
}

export class FareHandover {
  readonly #known = new Map<string, readonly FollowedGroup[]>();
  #pending: Handover[] = [];

  constructor(
    private readonly groups: LineGroups,
    private readonly dates: FollowedDates,
    private readonly changes: RunChanges,
  ) {}

  /** Call it in the turn in which the lines were assigned to groups, so that no search sees a run without its fares. */
  update(lines: readonly string[]): void {
    for (const line of lines) {
      const [before, groups] = [this.#known.get(line), this.groups.of(line)];
      if (before === groups) continue;
      this.#known.set(line, groups);
      for (const old of before ?? [])
        if (!groups.includes(old)) this.#pending.push({ line, old, dates: new Set(old.loaded) });
    }
    for (const handover of this.#pending) this.#passOn(handover);
    this.#pending = this.#pending.filter(({ dates }) => dates.size > 0);
  }

  #passOn({ line, old, dates }: Handover): void {
    const groups = this.groups.of(line);
    for (const followed of dates) {
      const isLoaded = groups.length > 0 && groups.every(({ loaded }) => loaded.has(followed));
      if (!isLoaded && this.dates.get(followed.date) === followed) continue;
      dates.delete(followed);
      for (const live of groups.flatMap(({ lines }) => lines.get(line)?.on(followed.date) ?? [])) {
        const before = live.fares ? undefined : old.lines.get(line)?.run(live.run.train, followed.date);
        if (before === undefined || pricedPlan(before) !== pricedPlan(live)) continue;
        live.fares = before.fares;
        this.changes.add(live.run);
      }
    }
  }
}

/** A plan's version does not identify its fares, because a recovered group can give the same version to another plan. */
const pricedPlan = ({ state }: LiveRun): string =>
  JSON.stringify([state.schedule, state.classes.map((each) => each.class)]);
