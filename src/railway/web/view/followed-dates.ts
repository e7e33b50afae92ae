/**
 * Decides which dates of origin the view follows, and in which order it loads them. All published dates are followed while they fit.
 * Otherwise the nearest dates, those that open next and those that are searched replace the others, but never a date that is in use.
 */

import type { Clock } from '../../../env/env.js';
import { addDays, DAY_MS } from '../../../rules/dates.js';
import { AVAILABILITY_MAX } from '../../../rules/trains/stop-pairs.js';
import { dateIn } from '../../../text/time-zones.js';
import type { TimetableIndex } from './timetable-index.js';

/** A date that is dropped and followed again is a new object, and so is loaded again. */
export interface FollowedDate {
  readonly date: string;
  /** When a search last needed the date, in monotonic milliseconds. */
  usedMs: number;
  /** By how many days the sale of its runs opens before the date, if they have an opening time. */
  leadDays: number | undefined;
}

/** The data of the dates, as far as the choice depends on it. */
export interface DateContents {
  readonly bytes: number;
  isLoading(date: FollowedDate): boolean;
  drop(date: FollowedDate): void;
}

/** A gateway loads this many of the nearest dates before it is ready. */
export const NEAREST_DATES = 14;
/** Loading stops at this share of the memory. The rest is for the tables that sales add, so that dates in use are rarely dropped. */
const LOAD_SHARE = 0.9;
/** A date is in use for this long after a search. */
const IN_USE_MS = 60_000;
/** The most dates outside the timetable that are followed because they were searched. */
export const UNPUBLISHED_DATES_MAX = 32;
/** A date that is neither near nor searched is added only while fewer dates than this are loading. */
const LOADING_MAX = 4;

export class FollowedDates {
  /** In the order of loading. The last date is the first to be dropped. */
  #followed = new Map<string, FollowedDate>();
  /** The dates that searches have missed since the last update. Dates outside the timetable cannot crowd out the published ones. */
  readonly #missed = new Set<string>();
  #plan: { key: string; index: TimetableIndex; urgent: Set<string>; all: Set<string> } | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly bytesMax: number,
  ) {}

  get all(): FollowedDate[] {
    return [...this.#followed.values()];
  }

  get(date: string): FollowedDate | undefined {
    return this.#followed.get(date);
  }

  /** Records that a search needs the dates. Returns undefined unless all are followed. */
  use(dates: readonly string[]): FollowedDate[] | undefined {
    const nowMs = this.clock.monotonicMs();
    const found: FollowedDate[] = [];
    for (const date of dates) {
      const followed = this.#followed.get(date);
      if (followed !== undefined) {
        followed.usedMs = nowMs;
        found.push(followed);
      } else if (this.#plan?.all.has(date) || this.#missed.size < UNPUBLISHED_DATES_MAX)
        this.#missed.add(date);
    }
    return found.length === dates.length ? found : undefined;
  }

  isFull(bytes: number): boolean {
    return bytes >= LOAD_SHARE * this.bytesMax;
  }

  /** @param isStarting Follows only the urgent dates, so that the others do not delay the gateway's start. */
  update(index: TimetableIndex, contents: DateContents, isStarting: boolean): void {
    const nowMs = this.clock.monotonicMs();
    const { urgent, all: published } = this.#planOf(index);
    const isUsed = ({ usedMs }: FollowedDate): boolean => nowMs - usedMs < IN_USE_MS;
    const drop = (followed: FollowedDate): void => {
      this.#followed.delete(followed.date);
      contents.drop(followed);
    };
    const add = (date: string, usedMs = -Infinity): void => {
      if (!this.#followed.has(date)) this.#followed.set(date, { date, usedMs, leadDays: undefined });
    };

    for (const each of this.all) if (!published.has(each.date) && !isUsed(each)) drop(each);
    for (const date of urgent) add(date);
    let unpublished = this.all.filter(({ date }) => !published.has(date)).length;
    if (!isStarting)
      for (const date of this.#missed)
        if (published.has(date) || unpublished++ < UNPUBLISHED_DATES_MAX) add(date, nowMs);
    this.#missed.clear();

    const loading = new Set(this.all.filter((each) => contents.isLoading(each)));
    // A date that is loading may replace an unused one of a later rank.
    const rankOf = (each: FollowedDate): number => {
      if (isUsed(each)) return loading.has(each) ? 1 : 0;
      return urgent.has(each.date) ? 2 : 3;
    };
    const ranked = this.all.sort((a, b) => rankOf(a) - rankOf(b) || (a.date < b.date ? -1 : 1));
    this.#followed = new Map(ranked.map((each) => [each.date, each]));
    const waiting = ranked.find((each) => loading.has(each));
    for (const last of ranked.reverse()) {
      const { bytes } = contents;
      const givesWay = waiting !== undefined && rankOf(waiting) < rankOf(last) && this.isFull(bytes);
      if (!givesWay && bytes <= this.bytesMax && this.#followed.size <= AVAILABILITY_MAX.dates) break;
      drop(last);
    }

    if (isStarting || this.isFull(contents.bytes)) return;
    const sizeMax = Math.min(AVAILABILITY_MAX.dates, this.#followed.size + LOADING_MAX - loading.size);
    for (const date of published) if (this.#followed.size < sizeMax) add(date);
  }

  /** Each date comes with its neighbours, because a search also needs the dates on which its night trains start. */
  #planOf(index: TimetableIndex): { readonly urgent: Set<string>; readonly all: Set<string> } {
    // In the west, yesterday's date in UTC may still be today.
    const first = dateIn('UTC', this.clock.wallMs() - DAY_MS / 2);
    // Only the nearest date counts, because each date that is loaded could otherwise make a further one urgent.
    const leadDays = this.get(index.dates.find((date) => date >= first) ?? '')?.leadDays ?? 0;
    const key = `${first} ${leadDays}`;
    if (this.#plan?.key === key && this.#plan.index === index) return this.#plan;
    const dates = index.dates.filter((date) => date >= first);
    const opensToday = addDays(first, leadDays);
    const opening = dates.filter((date) => date >= opensToday).slice(0, 3);
    const around = (some: readonly string[]): Set<string> =>
      new Set(some.flatMap((date) => index.offsets.map((days) => addDays(date, days))).sort());
    // The last date is urgent too, because a date without an opening time opens when it is published.
    const urgent = around([...dates.slice(0, NEAREST_DATES), ...opening, ...dates.slice(-1)]);
    this.#plan = { key, index, urgent, all: around(dates) };
    return this.#plan;
  }
}
