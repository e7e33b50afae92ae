/** One poll of a realtime feed: reads the static feed if that is due, and applies one snapshot to the cluster. */
import type { RailkvClient } from '../../client/index.js';
import type { Clock } from '../../env/env.js';
import { addDays } from '../../proto/dates.js';
import { dateIn } from '../../text/time-zones.js';
import type { FollowOptions } from '../follow/follower.js';
import { ANY_LAYOUT } from '../layout/seat-layouts.js';
import { readSource } from '../publish/source.js';
import { RealtimeFollower, type RealtimeRound } from './realtime-follower.js';
import { TripIndex } from './run-states.js';
import type { FeedSnapshot } from './trip-updates.js';

/** Updates are matched with the runs that start up to this many days before or after today, because a train can run for several days. */
const DAYS_AROUND = 3;

export interface PollerOptions extends Pick<FollowOptions, 'source' | 'amends'> {
  /** How often the static feed is read again. */
  readonly everyMs: number;
  /** Whether a run is cancelled once the feed has reported that for 30 minutes, instead of being suspended first. */
  readonly cancelsEarly?: boolean;
}

export class RealtimePoller {
  readonly #follower: RealtimeFollower;
  #read: { readonly index: TripIndex; readonly atMs: number } | undefined;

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
    if (this.#read === undefined || clock.monotonicMs() - this.#read.atMs >= options.everyMs) {
      const earlier = this.#read?.index;
      // If the static feed has become invalid, keep applying delays with its last valid version. The periodic import reports the
      // error.
      const index = await this.#readIndex().catch((error: unknown) => earlier ?? Promise.reject(error));
      this.#read = { index, atMs: clock.monotonicMs() };
    }
    return await this.#follower.apply(await snapshot(), this.#read.index, (await this.client()).tickets);
  }

  async #readIndex(): Promise<TripIndex> {
    const nowMs = this.clock.wallMs();
    const timetable = await readSource({
      ...this.options.source(nowMs),
      layout: ANY_LAYOUT,
      from: addDays(dateIn('UTC', nowMs), -DAYS_AROUND),
      days: 2 * DAYS_AROUND + 1,
    });
    return new TripIndex(timetable);
  }
}
