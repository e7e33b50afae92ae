/** One poll of a realtime feed: reads and matches the static feed if that is due, and applies one snapshot to the cluster. */
import type { RailkvClient } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import { addDays } from '../../../rules/dates.js';
import { dateIn } from '../../../text/time-zones.js';
import { feedStamp } from '../follow/feed-stamp.js';
import type { FollowOptions } from '../follow/follower.js';
import { isHeldByRestore } from '../follow/restore-hold.js';
import { type MatchOptions, matchFeed, publishedIds } from '../match/match-feed.js';
import { readSource, type SourceOptions } from '../publish/source.js';
import { inheritSettings } from '../sources/prepare-import.js';
import { RealtimeFollower, type RealtimeRound } from './realtime-follower.js';
import { TripIndex } from './run-states.js';
import type { FeedSnapshot } from './trip-updates.js';

/** Updates are matched with the runs that start up to this many days before or after today, because a train can run for several days. */
const DAYS_AROUND = 3;

export interface PollerOptions extends Pick<FollowOptions, 'source' | 'amends'> {
  /** The options of the import, with which the static feed is matched to the published runs. */
  readonly values?: MatchOptions;
  /** How often the static feed is read again if it does not change. */
  readonly everyMs: number;
  /** Whether a run is cancelled once the feed has reported that for 30 minutes, instead of staying suspended until its arrival. */
  readonly cancelsEarly?: boolean;
}

export class RealtimePoller {
  readonly #follower: RealtimeFollower;
  #read: { readonly index: TripIndex; readonly atMs: number; readonly stamp: string } | undefined;

  constructor(
    private readonly options: PollerOptions,
    private readonly clock: Pick<Clock, 'wallMs' | 'monotonicMs'>,
    private readonly client: () => Promise<RailkvClient>,
  ) {
    this.#follower = new RealtimeFollower(clock, options.amends ?? false, options.cancelsEarly);
  }

  /**
   * @param snapshot is called after the static feed has been read, which can take long enough for a snapshot to become stale
   * @throws TimetableError if a feed is unusable, or RailkvError if the cluster is
   */
  async poll(snapshot: () => FeedSnapshot | Promise<FeedSnapshot>): Promise<RealtimeRound> {
    const { clock, options } = this;
    const client = await this.client();
    const { tickets, kv } = client;
    const source = options.source(clock.wallMs());
    // A new static feed is read immediately, because the realtime feed may already use its ids for other trains.
    const stamp = await feedStamp(source.path);
    if (this.#read?.stamp !== stamp || clock.monotonicMs() - this.#read.atMs >= options.everyMs) {
      const earlier = this.#read?.index;
      const from = addDays(dateIn('UTC', clock.wallMs()), -DAYS_AROUND);
      const days = 2 * DAYS_AROUND + 1;
      const index = await this.#index(client, { ...source, layout: undefined, from, days }).catch(
        // If the static feed has become invalid, keep applying delays with its last valid version. The periodic import reports the
        // error.
        (error: unknown) => (error instanceof RailkvError ? undefined : earlier) ?? Promise.reject(error),
      );
      this.#read = { index, stamp, atMs: clock.monotonicMs() };
    }
    const isHeld = await isHeldByRestore(kv);
    return await this.#follower.apply(await snapshot(), this.#read.index, tickets, isHeld);
  }

  async #index(client: RailkvClient, given: SourceOptions): Promise<TripIndex> {
    const request = { source: given, values: { isWhole: true, ...this.options.values }, keepsStored: true };
    const { source, values } = await inheritSettings(client, request);
    const plan = await readSource({ ...source, published: publishedIds(this.client, values) });
    return new TripIndex((await matchFeed(client.tickets, plan, values)).timetable);
  }
}
