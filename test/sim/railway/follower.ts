/** The process `railkv timetable follow FEED --amend --realtime URL`, whose rounds and polls are started by the simulation. */
import { writeFileSync } from 'node:fs';
import { followOptions } from '../../../src/cli/commands/timetable/follow.js';

import { type Round, TimetableFollower } from '../../../src/railway/timetable/follow/follower.js';
import type { RealtimeRound } from '../../../src/railway/timetable/realtime/realtime-follower.js';
import { RealtimePoller } from '../../../src/railway/timetable/realtime/realtime-poller.js';
import { decodeFeed } from '../../../src/railway/timetable/realtime/trip-updates.js';
import type { Installation } from './installation.js';
import { COACH_SEATS } from './trains.js';

/** How many days ahead tickets are on sale. */
export const WINDOW_DAYS = 9;
/** How often the realtime follower reads the static feed again. The feed changes only at night. */
const REREAD_MS = 12 * 3_600_000;

export function writeLayout(path: string): void {
  const coaches = [1, 2].map((coach) => ({ coach, class: 'second', rows: COACH_SEATS, letters: 'A' }));
  writeFileSync(path, JSON.stringify({ layouts: { small: { coaches } }, rules: [{ layout: 'small' }] }));
}

/** A restart is a new instance. */
export class Follower {
  readonly #timetable: TimetableFollower;
  readonly #realtime: RealtimePoller;

  constructor(site: Installation, feed: string, layout: string) {
    const options = followOptions(feed, { days: String(WINDOW_DAYS), every: '1h', amend: true, layout });
    const client = () => Promise.resolve(site.railkv);
    const nowMs = (): number => site.nowMs;
    const wait = (ms: number) => site.jumpTo(site.nowMs + ms);
    this.#timetable = new TimetableFollower({ ...options, client, clock: { nowMs, wait } });
    this.#realtime = new RealtimePoller(
      { ...options, everyMs: REREAD_MS },
      { wallMs: nowMs, monotonicMs: nowMs },
      client,
    );
  }

  import(): Promise<Round> {
    return this.#timetable.round();
  }

  poll(snapshot: Uint8Array): Promise<RealtimeRound> {
    return this.#realtime.poll(() => decodeFeed(snapshot));
  }
}
