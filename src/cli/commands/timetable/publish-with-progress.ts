/** Publishes the plan of a GTFS feed with a progress display, for `timetable import` and `start`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RailkvClient } from '../../../client/index.js';
import { type PublishValues, publishPlan } from '../../../railway/timetable/publish/publish-plan.js';
import type { Tally } from '../../../railway/timetable/publish/tally.js';
import type { TimetablePlan } from '../../../railway/timetable/timetable-plan.js';
import type { ProgressMeter } from '../../output/progress.js';
import type { Terminal } from '../../terminal.js';

/** @throws UsageError or CommandFailed, before anything is changed, if the plan exceeds a limit or belongs to another railway */
export async function publishWithProgress(
  plan: TimetablePlan,
  values: PublishValues,
  { client, terminal, progress }: { client: RailkvClient; terminal: Terminal; progress: ProgressMeter },
): Promise<Tally> {
  try {
    return await publishPlan(plan, values, {
      client,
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
