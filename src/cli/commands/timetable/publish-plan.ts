/** Publishes the plan of a GTFS feed with a progress display, for `timetable import` and `start`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RailkvClient } from '../../../client/index.js';
import {
  exceededInCluster,
  type LimitOptions,
  refuseIfExceeded,
} from '../../../timetable/publish/line-limits.js';
import { publishTimetable } from '../../../timetable/publish/publish.js';
import { checkRailway, type RailwayOptions } from '../../../timetable/publish/same-railway.js';
import { registrations } from '../../../timetable/publish/source.js';
import type { Tally } from '../../../timetable/publish/tally.js';
import type { TimetablePlan } from '../../../timetable/timetable-plan.js';
import type { ProgressMeter } from '../../output/progress.js';
import type { Terminal } from '../../terminal.js';

export interface PublishValues extends LimitOptions, RailwayOptions {
  /** False if the feed only adds trains, so that other trains on sale are not reported as cancelled. */
  readonly isWhole: boolean;
}

/** @throws UsageError or CommandFailed, before anything is changed, if the plan exceeds a limit or belongs to another railway */
export async function publishPlan(
  plan: TimetablePlan,
  values: PublishValues,
  { client, terminal, progress }: { client: RailkvClient; terminal: Terminal; progress: ProgressMeter },
): Promise<Tally> {
  try {
    return await publishTimetable({
      client,
      lines: registrations(plan),
      runs: () => plan.runs(),
      ...(values.isWhole && { whole: plan }),
      check: async () => {
        refuseIfExceeded(await exceededInCluster(client, plan, values));
        return await checkRailway(client, plan.lines, values);
      },
      nowMs: () => terminal.now(),
      wait: (ms) => sleep(ms),
      onProgress: (done, note) => progress.update(done, note),
      everySecond: (tick) => {
        const timer = setInterval(tick, 1_000);
        return () => clearInterval(timer);
      },
    });
  } finally {
    progress.stop();
  }
}
