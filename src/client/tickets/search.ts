/**
 * Searches for trains: finds the lines that serve both stations, queries each line, and merges the offers by departure time. If a
 * name matches several stations, every pair is queried. A `wider` search also includes the other stations of a named
 * city, but only for trains that do not stop at an exact match.
 */

import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { compareKeys, lineKey, prefixEnd } from '../../proto/keys.js';
import { PLACEMENT, TICKETS } from '../../proto/services.js';
import { SUGGESTIONS_MAX } from '../../rules/stations/station-names.js';
import { runPath } from '../../rules/trains/run-path.js';
import type { ReadLevel } from '../call-options.js';
import type { ClientContext } from '../context.js';
import type { CallQueue } from '../delivery/call-queue.js';
import { asOfFrom, LEVELS, type Reads } from '../delivery/reads.js';
import { searchQueue } from '../delivery/search-queue.js';
import type { Deadline } from '../retry/deadline.js';
import type { Placement } from '../routing/placement.js';
import type { Station, StationLines } from '../types/catalogue-types.js';
import type { Offer, SearchRequest, SearchResult, Trip, UnansweredLine } from '../types/ticket-types.js';
import { type Lookup, StationCache } from './station-cache.js';
import { offerFrom, stationLinesFrom } from './ticket-results.js';

/**
 * The maximum number of stations per name that a `wider` search adds to the exact matches. It is limited because each pair of stations
 * costs a query to every line that serves both.
 */
const WIDER_MAX = 12;

/** The query that is sent to one line. */
interface LineQuery {
  readonly line: string;
  readonly fromStation: string;
  readonly toStation: string;
  readonly date: string;
  readonly train: string;
}

export class Search {
  readonly #cache: StationCache;
  readonly #queue: CallQueue;

  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
    private readonly reads: Reads,
  ) {
    this.#cache = new StationCache(context.env.clock);
    this.#queue = searchQueue(context.env.clock, context.directory, context.backlog);
  }

  async run(request: SearchRequest): Promise<SearchResult> {
    const deadline = this.context.readDeadline(request);
    return await this.#queue.run(0, { deadline, begin: () => this.#search(request, deadline) });
  }

  /** Only a stale search uses cached stations. If it finds no train, it looks them up after all, because the line may be new. */
  async #search(request: SearchRequest, deadline: Deadline): Promise<SearchResult> {
    const level = request.read ?? 'stale';
    const { wider = false } = request;
    const names = [...new Set([request.from, request.to])];
    const cached =
      level === 'stale' ? this.#cache.get(names, wider, this.placement.revisionWritten) : undefined;
    const result = cached && (await this.#between(cached.found, request, level, deadline));
    // A line that did not respond may have used up the deadline, and explains the lack of trains.
    if (result !== undefined && result.offers.length + result.unanswered.length > 0) return result;
    const lookup = await this.#lookUp(names, deadline, level, wider);
    this.#cache.put(names, wider, lookup);
    if (result !== undefined && lookup.revision === cached?.revision) return result;
    return await this.#between(lookup.found, request, level, deadline);
  }

  async #between(
    found: readonly StationLines[],
    request: SearchRequest,
    level: ReadLevel,
    deadline: Deadline,
  ): Promise<SearchResult> {
    const [from, to] = [matchStations(found, request.from), matchStations(found, request.to)];
    const queries = queriesFor(request, from.known, to.known);
    const asked = await Promise.allSettled(
      queries.map((query) => {
        const read = this.#line(query, level, deadline);
        deadline.permit?.watch(query.line, read);
        return read;
      }),
    );
    deadline.throwIfEnded();
    const result = merge(queries, asked);
    if (!request.wider) return result;
    const notSearched = [...from.tooMany, ...to.tooMany];
    return {
      ...result,
      offers: closestMatches(result.offers, from.known, to.known, !!request.train),
      notSearched,
      matched: found,
    };
  }

  async stations(
    asked: readonly string[],
    deadline: Deadline,
    level: ReadLevel = 'stale',
    wider = false,
    transfers = false,
  ): Promise<readonly StationLines[]> {
    const request = { stations: [...asked], level: LEVELS[level], wider, ...(transfers && { transfers }) };
    return (await this.#findStations(request, deadline)).found;
  }

  #lookUp(asked: readonly string[], deadline: Deadline, level: ReadLevel, wider: boolean): Promise<Lookup> {
    return this.#findStations({ stations: [...asked], level: LEVELS[level], wider }, deadline);
  }

  async #findStations(request: pb.FindStationsRequest.$Properties, deadline: Deadline): Promise<Lookup> {
    const { stations, revision } = await this.placement.read(PLACEMENT.findStations, request, deadline);
    return { found: stations.map(stationLinesFrom), revision };
  }

  async suggest(text: string, limit: number, deadline: Deadline): Promise<readonly Station[]> {
    if (!Number.isInteger(limit) || limit < 1 || limit > SUGGESTIONS_MAX)
      throw new RailkvError('INVALID_REQUEST', `the limit ${limit} is invalid: use 1 to ${SUGGESTIONS_MAX}`);
    const request = { stations: [text], level: LEVELS.stale, wider: true, suggestions: limit };
    const { found } = await this.#findStations(request, deadline);
    return found.flatMap(({ station, near }) => (station ? [station] : near)).slice(0, limit);
  }

  /** Queries one line. If the line has been split across several Raft groups, they are queried one after another. */
  async #line(query: LineQuery, level: ReadLevel, deadline: Deadline): Promise<readonly Offer[]> {
    const offers: Offer[] = [];
    const end = prefixEnd(lineKey(query.line));
    let at = lineKey(query.line);
    for (;;) {
      const { response, route } = await this.reads.at(at, level, deadline, TICKETS.queryLine, (read) => ({
        ...query,
        ...read,
      }));
      const asOf = asOfFrom(response.asOf);
      const nowMs = this.context.env.clock.wallMs();
      for (const offer of response.offers) offers.push(offerFrom(offer, asOf, nowMs));
      if (route.range.end.length === 0 || compareKeys(route.range.end, end) >= 0) return offers;
      at = route.range.end;
    }
  }
}

export interface KnownStation {
  readonly station: Station;
  readonly lines: readonly string[];
  readonly wider: boolean;
}

interface MatchedStations {
  readonly known: readonly KnownStation[];
  readonly tooMany: readonly Station[];
}

/**
 * Returns the stations that match a code or name.
 * @throws RailkvError STATION_NOT_FOUND, with suggestions of similar names.
 */
export function matchStations(found: readonly StationLines[], asked: string): MatchedStations {
  const answers = found.filter((answer) => answer.asked === asked);
  const known = answers.flatMap(({ station, lines, wider = false }) =>
    station === undefined ? [] : [{ station, lines, wider }],
  );
  if (known.length > 0) {
    const wider = known.filter((each) => each.wider).sort((a, b) => b.lines.length - a.lines.length);
    return {
      known: [...known.filter((each) => !each.wider), ...wider.slice(0, WIDER_MAX)],
      tooMany: wider.slice(WIDER_MAX).map(({ station }) => station),
    };
  }
  const near = answers.flatMap((answer) => answer.near).map(({ code, name }) => `${name} (${code})`);
  const hint = near.length === 0 ? '' : `; did you mean ${near.join(', ')}?`;
  throw new RailkvError('STATION_NOT_FOUND', `no station is called ${asked}, by code or by name${hint}`, {
    metadata: { station: asked, near: near.join(', ') },
  });
}

function queriesFor(
  { date, train = '' }: SearchRequest,
  from: readonly KnownStation[],
  to: readonly KnownStation[],
): readonly LineQuery[] {
  return from.flatMap((origin) =>
    to.flatMap((destination) =>
      origin.station.code === destination.station.code
        ? []
        : origin.lines
            .filter((line) => destination.lines.includes(line))
            .map((line) => ({
              line,
              fromStation: origin.station.code,
              toStation: destination.station.code,
              date,
              train,
            })),
    ),
  );
}

/** Ranks the stations of a place: 0 for an exact match, and then by their number of lines, because the main station has the most. */
export const ranksOf = (known: readonly KnownStation[]): number[] =>
  known.map(({ wider, lines }) =>
    wider ? 1 + known.filter((each) => each.lines.length > lines.length).length : 0,
  );

/**
 * Lists each train once: between the stations that rank best, and among equals for the longest ride.
 * @param isOneTrain Keeps all of a city's stations unless one matches exactly, because a buyer must choose between them.
 */
export function closestMatches<Found extends Trip>(
  offers: readonly Found[],
  from: readonly KnownStation[],
  to: readonly KnownStation[],
  isOneTrain = false,
): readonly Found[] {
  if (from.length === 1 && to.length === 1) return offers;
  const byCode = (known: readonly KnownStation[]): Map<string, number> =>
    new Map(ranksOf(known).map((rank, at) => [known[at]!.station.code, rank]));
  const [origins, destinations] = [byCode(from), byCode(to)];
  const ranked = offers.map((offer) => {
    const [first, last] = [origins.get(offer.from.station) ?? 0, destinations.get(offer.to.station) ?? 0];
    const { line, train, date } = offer.run;
    return {
      offer,
      run: runPath({ line, train, date }),
      inexact: Math.sign(first) + Math.sign(last),
      rank: first + last,
      stops: offer.to.stop - offer.from.stop,
    };
  });
  const best = new Map<string, (typeof ranked)[number]>();
  for (const each of ranked) {
    const rival = best.get(each.run);
    if (
      rival === undefined ||
      (each.inexact - rival.inexact || each.rank - rival.rank || rival.stops - each.stops) < 0
    )
      best.set(each.run, each);
  }
  return ranked
    .filter((each) =>
      isOneTrain || each.inexact === 0
        ? each.inexact === best.get(each.run)?.inexact
        : each === best.get(each.run),
    )
    .map(({ offer }) => offer);
}

/** Merges the results of all lines. Throws the first error if no line responded. */
function merge(
  queries: readonly LineQuery[],
  asked: readonly PromiseSettledResult<readonly Offer[]>[],
): SearchResult {
  const offers: Offer[] = [];
  const unanswered: UnansweredLine[] = [];
  let ageMs = 0;
  let firstError: Error | undefined;
  asked.forEach((result, at) => {
    if (result.status === 'fulfilled') {
      offers.push(...result.value);
      for (const offer of result.value) ageMs = Math.max(ageMs, offer.asOf.ageMs);
      return;
    }
    const reason: unknown = result.reason;
    if (!(reason instanceof RailkvError)) throw Error.isError(reason) ? reason : new Error(String(reason));
    firstError ??= reason;
    unanswered.push({ line: queries[at]?.line ?? '', reason: reason.reason, message: reason.message });
  });
  if (firstError !== undefined && unanswered.length === queries.length) throw firstError;
  return { offers: offers.sort(byDeparture), unanswered, ageMs };
}

/** A total order, so that the result does not depend on which line responded first. */
export function byDeparture(a: Offer, b: Offer): number {
  return (
    a.departureMs - b.departureMs ||
    compareText(a.run.train, b.run.train) ||
    compareText(a.run.date, b.run.date) ||
    compareText(a.run.line, b.run.line) ||
    a.from.stop - b.from.stop ||
    a.to.stop - b.to.stop
  );
}

function compareText(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
