/**
 * Validates the time zones and instants of a command, so that every reader can display them. Only the leader checks these rules,
 * before proposing, because replicas may have different time zone data, and because existing entries must apply as they always did.
 */

import type { pb } from '../../../proto/index.js';
import { DAY_MS, LAST_INSTANT_MS } from '../../../rules/dates.js';
import { STOP_TIME_S_MAX } from '../limits.js';
import { isKnownZone } from '../runs/stop-clock.js';
import type { Problem } from './field-rules.js';

export function timeProblem({
  publish,
  amend,
  checked,
  notAfterMs,
}: pb.Command.$Properties): Problem | undefined {
  if (publish) {
    if ((publish.dayStartMs ?? 0) + 1_000 * STOP_TIME_S_MAX > LAST_INSTANT_MS)
      return {
        field: 'day_start_ms',
        message: 'is beyond the year 9999: give it in milliseconds since the epoch',
      };
    return zoneProblem('timezone', publish.timezone) ?? stopZonesProblem(publish.stops);
  }
  if (amend) return stopZonesProblem(amend.stops);
  // not_after_ms is at most minutes ahead of the leader's clock. The day allows for the clock of a device that checked offline.
  if (checked && (checked.atMs ?? 0) > (notAfterMs ?? 0) + DAY_MS)
    return { field: 'at_ms', message: 'is more than a day in the future: correct the clock of the device' };
  return undefined;
}

function stopZonesProblem(stops: readonly pb.StopTime.$Properties[] | null | undefined): Problem | undefined {
  for (const [at, { timezone }] of (stops ?? []).entries()) {
    const problem = zoneProblem(`stops[${at}].timezone`, timezone);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** An empty zone is valid. It means UTC for a run, and the run's zone for a stop. */
const zoneProblem = (field: string, zone: string | null | undefined): Problem | undefined =>
  !zone || isKnownZone(zone)
    ? undefined
    : { field, message: `is '${zone}', which is not an IANA time zone: use a name such as Europe/Berlin` };
