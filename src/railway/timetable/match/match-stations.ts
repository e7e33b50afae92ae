/**
 * Finds the published station for each station of a feed. There are three kinds of evidence: the name, an id, and the times at which
 * trains call there. Any two of them outweigh the third, and an id alone counts only if the feed has kept its other ids.
 */

import type { Line, RunDetail, Station } from '../../../client/index.js';
import { ALTERNATIVE_NAMES_MAX, foldName, isAlike } from '../../../rules/stations/station-names.js';
import { isOneStation, languageFieldsOf, searchFieldsOf } from '../../../rules/stations/stations.js';
import { groupBy } from '../group-by.js';
import type { FeedStation } from '../stations.js';
import type { TimetablePlan } from '../timetable-plan.js';
import { type Candidate, freeId, Pairs } from './pairs.js';
import type { Published, PublishedStation } from './published.js';
import type { Witness } from './witnesses.js';

/** For each station in doubt, at most this many published runs are read. */
const WITNESSES_MAX = 5;

interface Evidence extends Candidate<FeedStation, PublishedStation> {
  readonly byName: boolean;
  readonly byId: boolean;
  readonly byTimes: boolean;
}

export interface StationOptions {
  /** The prefix of the railway's ids, or an empty string. */
  readonly prefix: string;
  readonly isRenamed: boolean;
}

export class StationMatcher {
  /** The stations at which the plan's runs call, by their code in the feed. */
  readonly stations: ReadonlyMap<string, FeedStation>;
  readonly #pairs = new Pairs<FeedStation, PublishedStation>();
  readonly #byName: ReadonlyMap<string, readonly FeedStation[]>;

  constructor(
    private readonly plan: TimetablePlan,
    private readonly published: Published,
    private readonly options: StationOptions,
  ) {
    const served = new Set(plan.lines.flatMap(({ stations }) => stations.map(({ code }) => code)));
    this.stations = new Map(
      plan.stations.filter(({ code }) => served.has(code)).map((each) => [each.code, each]),
    );
    this.#byName = groupBy(this.stations.values(), ({ name }) => [foldName(name)]);
  }

  /** Looks the stations up. @returns the published lines that call at any station with one of their names or ids */
  async lookUp(): Promise<ReadonlySet<string>> {
    const stations = [...this.stations.values()];
    await this.published.lookUp(stations.map(({ name }) => name));
    // Ask for as few unknown texts as possible, because the cluster searches for similar names for each of them.
    await this.published.lookUp(
      stations.flatMap((station) => {
        const found = this.published.found(station.name);
        if (found.length > 0 && !found.some((each) => hasId(station, each))) return [];
        return station.ids.filter((id) => !found.some(({ code, also }) => code === id || also?.includes(id)));
      }),
    );
    return new Set(stations.flatMap((station) => this.#found(station).flatMap(({ lines }) => lines)));
  }

  /** Whether the station is published with the same name and id, and no other station has that name. */
  #isUnchanged(station: FeedStation): boolean {
    const [named, ...others] = this.#found(station).filter((each) => hasName(station, each));
    return (
      named !== undefined &&
      others.length === 0 &&
      station.ids.includes(named.code) &&
      this.#byName.get(foldName(station.name))?.length === 1
    );
  }

  get hasChanges(): boolean {
    return [...this.stations.values()].some((station) => !this.#isUnchanged(station));
  }

  #found(station: FeedStation): PublishedStation[] {
    const found = new Set([station.name, ...station.ids].flatMap((text) => this.published.found(text)));
    return [...found].filter((each) => this.#isOfRailway(station, each));
  }

  /** A feed without --railway does not take the stations of a railway that has a prefix. */
  #isOfRailway(station: FeedStation, { code, lines }: PublishedStation): boolean {
    if (this.options.prefix !== '') return code.startsWith(this.options.prefix);
    const prefix = code.slice(0, code.indexOf(':') + 1);
    return station.code.startsWith(prefix) || !lines.every((line) => line.startsWith(prefix));
  }

  async match(witnesses: readonly Witness[], lines: ReadonlyMap<string, Line>): Promise<void> {
    const timed = await this.#byTimes(witnesses, lines);
    const evidence = [...this.stations.values()].flatMap((feed) => {
      const byTimes = this.published.station(timed.get(feed) ?? '');
      return [...new Set([...this.#found(feed), ...(byTimes ? [byTimes] : [])])].map(
        (published): Evidence => ({
          feed,
          published,
          byName: hasName(feed, published),
          byId: hasId(feed, published),
          byTimes: published === byTimes,
        }),
      );
    });
    const settle = (test: (each: Evidence) => boolean): Evidence[] =>
      this.#pairs.settle(evidence.filter(test));
    const hasCode = ({ feed, published }: Evidence): boolean => feed.code === published.code;
    settle(
      (each) => each.byName && hasCode(each) && this.#byName.get(foldName(each.feed.name))?.length === 1,
    );
    settle(({ byName, byTimes }) => byName && byTimes);
    settle((each) => each.byName && hasCode(each));
    settle(({ byName, byId }) => byName && byId);
    // If several stops of a station are published as stations, any of them will do.
    for (const each of evidence)
      if (isStopOf(each.feed, each.published) && this.#pairs.open([each]).length > 0) this.#pairs.add(each);
    settle(({ byId, byTimes }) => byId && byTimes);
    settle(({ byName }) => byName);
    // If the feed still lists the published station under its name, the trains were diverted, and it was not renamed.
    const listed = new Set(this.plan.stations.map(({ name }) => foldName(name)));
    const isGone = ({ published }: Evidence): boolean => !listed.has(foldName(published.name));
    settle((each) => each.byTimes && isGone(each));
    settle((each) => isGone(each) && each.published.also?.includes(each.feed.name) === true);
    const pairs = [...this.#pairs.ofFeed];
    if (2 * pairs.filter(([feed, published]) => hasId(feed, published)).length < pairs.length) return;
    settle((each) => each.byId && isGone(each) && isAlike(each.feed.name, each.published.name));
    const unmatched = this.#pairs.open(evidence.filter(hasCode)).length;
    const isKnownRailway = unmatched < this.#pairs.ofFeed.size;
    settle(
      (each) =>
        each.byId && (this.options.isRenamed || (isKnownRailway && isGone(each) && this.#isOnSameLine(each))),
    );
  }

  /** Whether a line of the feed calls both at this station and at another known station of one of the published station's lines. */
  #isOnSameLine({ feed, published }: Evidence): boolean {
    return this.plan.lines.some(
      ({ stations }) =>
        stations.some(({ code }) => code === feed.code) &&
        stations.some(({ code }) =>
          this.publishedOf(code)?.lines.some((line) => published.lines.includes(line)),
        ),
    );
  }

  /** Returns, for each changed station, the code that most witnesses have at its position. */
  async #byTimes(
    witnesses: readonly Witness[],
    lines: ReadonlyMap<string, Line>,
  ): Promise<ReadonlyMap<FeedStation, string>> {
    const changed = new Set(
      [...this.stations.values()].filter((each) => !this.#isUnchanged(each)).map(({ code }) => code),
    );
    const rank = (each: Witness): number => 2 * each.sameTermini + Number(each.hasSameNumber);
    const byStation = groupBy(
      witnesses.filter(({ hasSameTimes }) => hasSameTimes).sort((a, b) => rank(b) - rank(a)),
      ({ planned }) => planned.stops.map(({ station }) => station).filter((code) => changed.has(code)),
    );
    const chosen = new Set([...byStation.values()].flatMap((each) => each.slice(0, WITNESSES_MAX)));
    const details = await this.published.details(new Set([...chosen].map(({ summary }) => summary)));
    const lineNames = new Map(this.plan.lines.map(({ line, name }) => [line, name]));
    const votes = [...chosen].flatMap((witness) => {
      const run = details.get(witness.summary);
      const isOnLine = lines.get(witness.summary.run.line)?.name === lineNames.get(witness.planned.run.line);
      if (run === undefined || !this.#isCredible(witness, run, isOnLine)) return [];
      return witness.planned.stops.map(({ station }, at) => ({
        station,
        code: run.stops[at]?.station ?? '',
      }));
    });
    const timed = new Map<FeedStation, string>();
    for (const [station, cast] of groupBy(votes, (vote) =>
      changed.has(vote.station) ? [vote.station] : [],
    )) {
      const feed = this.stations.get(station);
      for (const [code, { length }] of groupBy(cast, (vote) => [vote.code]))
        if (feed !== undefined && 2 * length > cast.length) timed.set(feed, code);
    }
    await this.published.lookUp(timed.values());
    return timed;
  }

  /** Equal times alone prove nothing, because trains in opposite directions or of other railways can have them too. */
  #isCredible({ planned: { stops }, hasSameNumber }: Witness, run: RunDetail, isOnLine: boolean): boolean {
    const isTimedAlike = stops.every(
      ({ arrivalS, departureS }, at) =>
        arrivalS === run.stops[at]?.arrivalS && departureS === run.stops[at].departureS,
    );
    const names = run.stops.map(({ name }) => foldName(name));
    const same = stops.filter(({ name }, at) => foldName(name) === names[at]).length;
    const isSupported = hasSameNumber ? same > 0 || stops.length > 2 : same > 0 && isOnLine;
    const hasNoKnownName = stops.every(({ name }) => !names.includes(foldName(name)));
    return (
      isTimedAlike && (2 * same > stops.length || isSupported || (this.options.isRenamed && hasNoKnownName))
    );
  }

  /** @param code A station's code in the feed. */
  publishedOf(code: string): PublishedStation | undefined {
    const station = this.stations.get(code);
    return station && this.#pairs.ofFeed.get(station);
  }

  /** Returns the other stops of a station that older versions published as separate stations. Their runs keep those codes. */
  twinsOf(code: string): PublishedStation[] {
    const station = this.stations.get(code);
    if (station === undefined) return [];
    const known = this.#pairs.ofFeed.get(station);
    return this.#found(station).filter(
      (each) =>
        !this.#pairs.ofPublished.has(each) &&
        (isStopOf(station, each) || (known !== undefined && isOneStation(known, each))),
    );
  }

  /** Returns the new stations of the feed whose code belongs to another published station. */
  async conflicts(): Promise<Candidate<FeedStation, PublishedStation>[]> {
    const unmatched = [...this.stations.values()].filter((each) => !this.#pairs.ofFeed.has(each));
    await this.published.lookUp(unmatched.flatMap(({ ids }) => ids));
    return unmatched.flatMap((feed) => {
      const published = this.published.station(feed.code);
      return published === undefined ? [] : [{ feed, published }];
    });
  }

  /** Returns each station as it is to be registered, by its code in the feed. A new station whose code is taken gets a suffix. */
  async registrations(): Promise<ReadonlyMap<string, Station>> {
    const registered = new Map<string, Station>();
    const planned = new Map(
      this.plan.lines.flatMap(({ stations }) => stations.map((each) => [each.code, each] as const)),
    );
    for (const station of this.stations.values()) {
      const known = this.#pairs.ofFeed.get(station);
      const code =
        known?.code ??
        (await freeId(station.code, async (id) => {
          if (id !== station.code) await this.published.lookUp([id]);
          return this.published.station(id) !== undefined || (id !== station.code && this.stations.has(id));
        }));
      // An alias can never be removed, so an id becomes one only if the feed keeps the station's ids and no other station has it.
      const isUsable = (alias: string): boolean =>
        !station.ids.includes(alias) ||
        ((known === undefined || hasId(station, known)) &&
          this.published.found(alias).every((each) => each === known || isStopOf(station, each)));
      // The former name stays an alias, because people still type it. A name that another station has taken over does not.
      const former = known === undefined || this.#byName.has(foldName(known.name)) ? [] : [known.name];
      const also = [...new Set([...former, ...[station.code, ...station.also].filter(isUsable)])]
        .filter((alias) => alias !== code)
        .slice(0, ALTERNATIVE_NAMES_MAX);
      registered.set(station.code, {
        code,
        name: station.name,
        ...(also.length > 0 && { also }),
        ...searchFieldsOf(planned.get(station.code) ?? station),
        ...languageFieldsOf(planned.get(station.code) ?? {}),
      });
    }
    return registered;
  }
}

const hasName = (feed: FeedStation, { name }: Station): boolean =>
  name === feed.name || (foldName(name) !== '' && foldName(name) === foldName(feed.name));

const hasId = ({ ids }: FeedStation, { code, also = [] }: Station): boolean =>
  ids.some((id) => id === code || also.includes(id));

const isStopOf = (feed: FeedStation, published: Station): boolean =>
  hasName(feed, published) && feed.ids.includes(published.code);
