/** Adds the runs of a timetable to the waiting room of the day on which they leave, if they have another service date. The room covers them anyway, but a search that shows only a later stop of the run could not tell. */
import { type RailkvClient, RailkvError, type RunKey, type RunPlan } from '../../../client/index.js';
import { compareText } from '../../../env/sorted.js';
import { hasAddedRun, roomOfRun } from '../../../rules/orders/rooms.js';
import { dateIn } from '../../../text/time-zones.js';
import type { MatchedFeed } from '../match/match-feed.js';
import type { Retry } from '../match/published.js';
import { describeRunKey } from './published-runs.js';

/** A run with the local date of its first departure. */
interface Departure {
  readonly run: RunKey;
  readonly day: string;
}

interface AddedRun {
  readonly room: string;
  readonly run: RunKey;
}

/**
 * A room can add a run before it is published, so an import calls this first.
 * @throws RailkvError if the cluster does not respond.
 */
export async function coverRuns(
  client: RailkvClient,
  departures: Iterable<Departure>,
  nowMs: number,
  retry: Retry = (work) => work(),
): Promise<AddedRun[]> {
  const added: AddedRun[] = [];
  const rooms = (await retry(() => client.rooms.settings())).rooms.filter(({ endsMs }) => nowMs < endsMs);
  if (rooms.length === 0) return added;
  const missed: AddedRun[] = [];
  for (const { run, day } of departures) {
    const room = day === run.date ? undefined : roomOfRun(rooms, { line: run.line, date: day }, nowMs);
    if (room !== undefined && !rooms.some((each) => hasAddedRun(each, run)))
      missed.push({ room: room.id, run });
  }
  missed.sort((a, b) => compareText(describeRunKey(a.run), describeRunKey(b.run)));
  for (const [room, additions] of Map.groupBy(missed, (each) => each.room)) {
    const runs = additions.map(({ run }) => run);
    try {
      await retry(() => client.rooms.cover(room, runs, { hasKeys: true }));
      added.push(...additions);
    } catch (error) {
      if (!(error instanceof RailkvError) || error.retry !== 'never' || error.reason === 'DEADLINE_EXCEEDED')
        throw error;
    }
  }
  return added;
}

export const plannedDayOf = ({ stops: [first], timezone, dayStartMs }: RunPlan): string =>
  dateIn(first!.timezone || timezone || 'UTC', dayStartMs + 1_000 * first!.departureS);

/** Lists the runs that are not cancelled and have not arrived. A published run counts with its published times. */
export function* departuresOf(feed: MatchedFeed, nowMs: number): Generator<Departure> {
  for (const { plan, there } of feed.runs())
    if (there === undefined) {
      if (nowMs < plan.dayStartMs + 1_000 * plan.stops.at(-1)!.arrivalS)
        yield { run: plan.run, day: plannedDayOf(plan) };
    } else if (!there.cancelled && nowMs < there.arrivalMs)
      yield { run: there.run, day: dateIn(there.fromTimezone ?? 'UTC', there.departureMs) };
}
